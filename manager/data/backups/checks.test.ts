import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import type { ModelRepository } from '#lib/restic/testing/model';
import { abortable } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import { context } from '#manager/control/testing/fixture';
import { noteDamage } from '#model/backups/damage';
import { RestoreBackupRequest, TargetCheck } from '#proto/gen/swarm';
import { partsCount } from './checks.ts';
import { BackupSite, hourMs, minuteMs } from './testing/site.ts';

function withBackup(
  title: string,
  body: (site: BackupSite, repository: ModelRepository) => Promise<void>,
): void {
  test(`checks: ${title}`, () =>
    BackupSite.with(async (site) => {
      await site.addTarget();
      await site.deploy('db', { db: { keep: 'last=2' } });
      await site.backUp('db');
      await body(site, must([...site.storage.repositories.values()][0], 'it was created'));
    }));
}

async function ask(site: BackupSite, init: Partial<TargetCheck> = {}): Promise<void> {
  await site.control.checkBackupTarget({ name: 'far', check: TargetCheck.create(init) }, context);
  await settle();
}

const count = (site: BackupSite, call: string): number =>
  site.calls.filter((one) => one === call).length;

function hold(site: BackupSite, held: string): () => void {
  const end = Promise.withResolvers<void>();
  site.onCall = (call, _, signal) => (call === held ? abortable(end.promise, signal) : undefined);
  return () => end.resolve();
}

withBackup('the schedule → daily under any leader, at its own times, or never', async (site) => {
  await site.changeLeader(23 * hourMs);
  assert.equal(count(site, 'findDamage'), 0);
  await site.pass(hourMs);
  await site.changeLeader(hourMs);
  assert.equal(count(site, 'findDamage'), 1);
  for (const checkSchedule of ['@hourly', 'off']) {
    const spec = { ...must(site.target().spec, 'it has one'), checkSchedule };
    await site.control.updateBackupTarget({ spec }, context);
    await site.pass(48 * hourMs);
  }
  assert.equal(count(site, 'findDamage'), 2);
  await assert.rejects(site.addTarget({ name: 'b', checkSchedule: 'x' }), /\(CheckSchedule\)/);
});

withBackup(
  'a corrupt file → found within a month; only a full read clears it',
  async (site, repository) => {
    repository.corruptByte = 200;
    for (let day = 0; day < partsCount; day++) await site.pass(24 * hourMs);
    assert.match(site.targetWarning, /wrong content .*move data\/aa\/aa out of the repository/);
    assert.match(site.status('db').warning, /may not restore: target far is damaged/);
    repository.corruptByte = undefined;
    await site.pass(24 * hourMs);
    assert.match(site.targetWarning, /wrong content/);
    await ask(site);
    assert.deepEqual([site.targetWarning, site.status('db').warning], ['', '']);
  },
);

withBackup(
  'files are missing → nothing is removed but what the user names',
  async (site, repository) => {
    await site.backUp('db');
    const [whole = '', lost = ''] = site.snapshots('db').map(({ id }) => id);
    Object.assign(repository, { isIndexStale: true, lostIds: [lost] });
    await ask(site);
    assert.match(site.targetWarning, /files are missing .*run "shoal backup repair far"/);
    await ask(site, { repairs: true });
    assert.match(site.targetWarning, /1 backup lacks data.*repair far --remove/);
    assert.equal(site.status('db').warning, 'the last backup is damaged');
    const request = RestoreBackupRequest.create({ volumeName: 'db', isDryRun: true });
    const advice = new RegExp(`is not used, because it is damaged.* --id ${whole.slice(0, 8)}"`);
    await assert.rejects(site.control.restoreBackup(request, context), advice);
    await site.backUp('db');
    const { backups } = await site.control.listBackups({ target: '', volumeName: 'db' }, context);
    assert.deepEqual(
      backups.map(({ flaw }) => flaw),
      ['', 'it is damaged', ''],
    );
    await assert.rejects(ask(site, { repairs: true, removeBackupIds: [whole] }), /only those that/);
    await ask(site, { repairs: true, removeBackupIds: [lost] });
    assert.deepEqual([site.snapshots('db').length, site.snapshots('db')[0]?.id], [2, whole]);
    assert.deepEqual([site.targetWarning, site.target().wantedCheck], ['', undefined]);
  },
);

withBackup('a backup has healed one that was to go → it stays', async (site, repository) => {
  const removeBackupIds = site.snapshots('db').map(({ id }) => id);
  repository.lostIds = removeBackupIds;
  await ask(site);
  repository.lostIds = [];
  await ask(site, { repairs: true, removeBackupIds });
  assert.deepEqual([site.snapshots('db').length, site.targetWarning], [1, '']);
});

withBackup(
  'the only backup is removed → the volume has none, and warns',
  async (site, repository) => {
    repository.lostIds = site.snapshots('db').map(({ id }) => id);
    await ask(site);
    await ask(site, { repairs: true, removeBackupIds: repository.lostIds });
    assert.equal(site.status('db').volume?.lastBackup, undefined);
    assert.match(site.status('db').warning, /was damaged, and has been removed/);
  },
);

withBackup(
  'the storage does not answer → known damage stays, and the check is repeated',
  async (site, repository) => {
    repository.isIndexStale = true;
    await ask(site);
    site.onCall = () => Promise.reject(new ShoalError('unavailable', 'no answer'));
    await ask(site);
    await ask(site, { repairs: true });
    assert.match(site.targetWarning, /files are missing/);
    assert.equal(site.target().checkError, 'the repair has failed: no answer');
    site.onCall = () => undefined;
    repository.isIndexStale = false;
    await site.pass(5 * minuteMs);
    assert.equal(site.targetWarning, '');
  },
);

withBackup(
  'a node reports damage during a check → that check does not clear it',
  async (site, repository) => {
    const release = hold(site, 'findDamage');
    await ask(site);
    await site.store.update((tx) => noteDamage(tx, 'far', { kind: 'corrupt', detail: 'bad' }, 0));
    repository.corruptByte = 7;
    release();
    await settle();
    assert.deepEqual(site.target().damage?.files, ['data/aa/aa']);
  },
);

withBackup('one runs → backups go on, and retention waits', async (site) => {
  const release = hold(site, 'findDamage');
  await ask(site);
  for (const _ of [1, 2]) await site.backUp('db');
  await site.keeper.targetIsFree('far', context.signal);
  assert.equal(site.snapshots('db').length, 3);
  release();
  await settle();
  assert.equal(site.snapshots('db').length, 2);
});

withBackup('a repair → waits for an upload, and outlasts the leader', async (site) => {
  await site.run('db');
  await ask(site, { repairs: true });
  await site.changeLeader();
  assert.equal(count(site, 'rebuildIndex'), 0);
  await site.finish();
  assert.deepEqual([count(site, 'rebuildIndex'), site.target().wantedCheck], [1, undefined]);
});

withBackup(
  'the last backups were deleted → a warning until the next, and a new state',
  async (site) => {
    const [volume, state] = [site.snapshots('db')[0], site.target().lastStateBackup];
    for (const id of [volume?.id, state?.id]) site.lose(id ?? '', 'snapshot');
    await ask(site);
    assert.equal(
      site.status('db').warning,
      'the last backup failed: it is missing from target far',
    );
    assert.deepEqual(site.target().missingVolumes, ['db']);
    await site.pass(minuteMs);
    assert.notEqual(site.target().lastStateBackup?.id, state?.id);
    await site.backUp('db');
    await ask(site);
    assert.deepEqual([site.status('db').warning, site.targetWarning], ['', '']);
    assert.deepEqual(site.target().missingVolumes, []);
  },
);

withBackup(
  'a deleted backup is put back → the next check ends the warning',
  async (site, stored) => {
    const { snapshots } = stored;
    site.lose(site.snapshots('db')[0]?.id ?? '', 'snapshot');
    await ask(site);
    assert.match(site.status('db').warning, /missing/);
    stored.snapshots = snapshots;
    await ask(site);
    assert.equal(site.status('db').warning, '');
  },
);

for (const part of ['snapshot', 'data'] as const) {
  withBackup(
    `a restore finds that a backup lacks its ${part} → the status soon warns`,
    async (site) => {
      site.lose(site.snapshots('db')[0]?.id ?? '', part);
      const request = RestoreBackupRequest.create({ volumeName: 'db', isDryRun: true });
      await assert.rejects(site.control.restoreBackup(request, context), /no intact backup/);
      await site.pass(minuteMs);
      assert.notEqual(site.status('db').warning, '');
    },
  );
}
