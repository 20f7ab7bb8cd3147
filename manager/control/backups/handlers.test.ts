import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { settle } from '#lib/testing/fake-clock';
import { BackupSite, specWith } from '#manager/data/backups/testing/site';
import {
  BackupTargetSpec,
  NodeVolume,
  RunBackupRequest,
  UpdateServiceRequest,
  VolumeSupport,
} from '#proto/gen/swarm';
import { context } from '../testing/fixture.ts';

test('backup target: created → a repository, and advice on the password and the place', () =>
  BackupSite.with(async (site) => {
    const { isNew, target, warnings } = await site.addTarget({ url: '/mnt/backups' });
    assert.equal(isNew, true);
    assert.equal(target?.repositoryId, site.storage.repositories.get('/mnt/backups')?.id);
    assert.match(warnings.join('\n'), /outside the swarm.*\n.*must be the same share/);
    await site.control.removeBackupTarget({ name: 'far' }, context);
    assert.equal((await site.addTarget({ url: '/mnt/backups' })).isNew, false);
  }));

test('backup target: a bad request → refused, and no repository is created', () =>
  BackupSite.with(async (site) => {
    const { target } = await site.addTarget();
    const url = target?.spec?.url ?? '';
    await site.putSecret('wrong', 'another password');
    for (const [init, error] of [
      [{ name: 'FAR' }, /backup target far already exists/],
      [{ name: 'a/b' }, /\(Name\)/],
      [{ url: 'backups' }, /\(URL\)/],
      [{ passwordSecret: '' }, /\(PasswordSecret\)/],
      [{ passwordSecret: 'hunter 2' }, /: write the name of a secret, not its content/],
      [{ passwordSecret: 'none' }, /needs secret none, which does not exist/],
      [{ secret: 'KEY' }, /need a secret each/],
      [{ schedule: '0 0 30 2 *' }, /is never due \(Schedule\)/],
      [{ keep: 'daily' }, /is not a rule.*\(Keep\)/],
      [{ url }, /backup target far is the same repository/],
      [{ url, passwordSecret: 'wrong' }, /password/],
    ] as const) {
      await assert.rejects(site.addTarget({ name: 'new', ...init }), error);
    }
    assert.equal(site.storage.repositories.size, 1);
  }));

test('backup target: updated → its history stays; another repository is refused', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    const other = (await site.addTarget({ name: 'near' })).target?.spec?.url ?? '';
    const before = site.target();
    const update = (change: Partial<BackupTargetSpec>): Promise<unknown> => {
      const spec = BackupTargetSpec.create({ ...before.spec, ...change });
      return site.control.updateBackupTarget({ spec }, context);
    };
    await assert.rejects(update({ url: other }), /repository/);
    await assert.rejects(update({ name: 'fat' }), /fat not found: use far or near/);
    await update({ keep: 'all' });
    assert.deepEqual(site.target(), { ...before, spec: { ...before.spec, keep: 'all' } });
  }));

test('backup target: in use → neither it nor its secret can be removed', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    const { id } = await site.deploy('db', { db: { schedule: '@daily' } });
    const secretId = site.store.view.secret.where('name', 'key')[0]?.id ?? '';
    const remove = (): Promise<unknown> =>
      site.control.removeBackupTarget({ name: 'far' }, context);
    await assert.rejects(site.control.removeSecret({ secretId }, context), /by backup target far/);
    await assert.rejects(remove(), /it gets the backups of db/);
    await site.run('db');
    await site.control.removeService({ serviceId: id, mark: undefined }, context);
    await assert.rejects(remove(), /a backup of volume db has not ended/);
    await site.finish();
    await remove();
    await site.control.removeSecret({ secretId }, context);
  }));

test('backup target: new data for its secrets → only if the password is known to work', () =>
  BackupSite.with(async (site) => {
    await site.putSecret('keys', 'A=1');
    await site.addTarget({ secret: 'keys' });
    await assert.rejects(site.putSecret('key', 'another one'), /keeps its data.*restic key add/);
    await site.putSecret('key', 'a long password\n');
    site.onCall = () => Promise.reject(new ShoalError('unavailable', 'no answer'));
    await assert.rejects(site.putSecret('key', 'a long password'), /no answer/);
    await site.putSecret('key', 'a long password\n');
    await site.putSecret('keys', 'A=2');
  }));

test('backup settings: no such target, or several → refused; a stored choice is kept', () =>
  BackupSite.with(async (site) => {
    const volumes = { db: { schedule: '@daily' } };
    await assert.rejects(site.deploy('db', volumes), /volume db: the swarm has no backup target/);
    await site.addTarget();
    const { id: serviceId, meta } = await site.deploy('db', volumes);
    await assert.rejects(site.deploy('b', { b: { target: 'fra' } }), /fra not found: use far/);
    await site.addTarget({ name: 'near' });
    await assert.rejects(site.deploy('b', volumes), /name far or near with the label/);
    const spec = specWith('db', { db: { schedule: '@weekly' } });
    const request = UpdateServiceRequest.create({ serviceId, serviceVersion: meta?.version, spec });
    await site.control.updateService(request, context);
    assert.equal(site.status('db').schedule, '@weekly');
  }));

test('backup run: one of two nodes is down → the other begins, and the error is told', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: {} }, ['w1', 'w2']);
    await site.setState('w1', 'DOWN');
    const request = RunBackupRequest.create({ volumeName: 'db' });
    const { operations, errors } = await site.control.runBackup(request, context);
    assert.deepEqual(
      operations.map(({ operation }) => operation?.fromNodeId),
      ['w2'],
    );
    assert.deepEqual(errors, ['cannot back up volume db: node w1 is down']);
    await assert.rejects(site.run('db', { node: 'w3' }), /node w3 has no such volume/);
  }));

test('backup run: a copy that no replica uses → only if its node is named, and the list marks it', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: {} });
    await site.describe('w2', { volumes: [NodeVolume.create({ name: 'db', nodeBound: true })] });
    await site.backUp('db', { node: 'w2' });
    await site.setState('w2', 'DOWN');
    const request = RunBackupRequest.create({ volumeName: 'db' });
    const { errors, unusedVolumes } = await site.control.runBackup(request, context);
    assert.deepEqual([errors, unusedVolumes.map(({ hostname }) => hostname)], [[], ['w2']]);
    await site.finish();
    const { backups } = await site.control.listBackups({ target: '', volumeName: 'db' }, context);
    assert.deepEqual(
      backups.map(({ hostname, isOfUnusedVolume }) => `${hostname} ${isOfUnusedVolume}`),
      ['w2 true', 'w1 false'],
    );
    await site.store.update((tx) => tx.remove('node', 'w1'));
    await assert.rejects(site.run('db'), /has the data of its replicas; "--node w2"/);
  }));

test('backup ls: one of two targets fails → the backups of the other, and a warning', () =>
  BackupSite.with(async (site) => {
    for (const name of ['far', 'near']) await site.addTarget({ name });
    await site.upload('far', {});
    site.onCall = (_, { target }) => {
      if (target === 'near') throw new ShoalError('unavailable', 'no answer');
    };
    const list = (target: string, volumeName: string) =>
      site.control.listBackups({ target, volumeName }, context);
    const { backups, warnings } = await list('', '');
    assert.deepEqual(
      [backups.map(({ volumeName }) => volumeName), warnings],
      [['', 'db'], ['no answer']],
    );
    assert.equal((await list('far', 'db')).backups.length, 1);
    await assert.rejects(list('near', ''), /no answer/);
  }));

test('backup ls: many at once → one restic at a time', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    site.calls.length = 0;
    const answer = Promise.withResolvers<void>();
    site.onCall = () => answer.promise;
    const request = { target: '', volumeName: '' };
    const lists = [1, 2, 3].map(() => site.control.listBackups(request, context));
    await settle();
    const begun = [...site.calls];
    answer.resolve();
    await Promise.all(lists);
    assert.deepEqual([begun, site.calls.length], [['list'], 3]);
  }));

test('backup target: a node has restic 0.12 → a repository that it can open, and a warning', () =>
  BackupSite.with(async (site) => {
    await site.describe('w2', { volumeSupport: VolumeSupport.create({ resticVersion: '0.12.1' }) });
    const { warnings } = await site.addTarget({ url: '/mnt' });
    assert.equal(site.storage.repositories.get('/mnt')?.isForOld, true);
    assert.match(warnings.join(), /the restic of w2 is older than 0.14, so .* format 1/);
  }));
