import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import { context } from '#manager/control/testing/fixture';
import { RestoreBackupRequest, VolumeOperationPhase } from '#proto/gen/swarm';
import { BackupSite, hourMs, minuteMs } from './testing/site.ts';

function fail(site: BackupSite, failing: string): void {
  site.onCall = (call) => {
    if (call === failing) throw new ShoalError('unavailable', 'no answer');
  };
}

const count = (site: BackupSite, call: string): number =>
  site.calls.filter((one) => one === call).length;

test("cluster's state: the default → at creation, hourly if changed, else daily", () =>
  BackupSite.with(async (site) => {
    await site.addTarget({ checkSchedule: 'off' });
    assert.equal(count(site, 'uploadState'), 1);
    await site.putSecret('other', 'text');
    await site.pass(59 * minuteMs);
    assert.equal(count(site, 'uploadState'), 1);
    await site.pass(minuteMs);
    assert.equal(count(site, 'uploadState'), 2);
    await site.setState('w2', 'DOWN');
    const { version } = site.store;
    await site.changeLeader(23 * hourMs);
    assert.deepEqual([count(site, 'uploadState'), site.store.version], [2, version]);
    await site.pass(hourMs);
    assert.equal(count(site, 'uploadState'), 3);
  }));

test("cluster's state: a schedule and rules of its own → each time, and thinned out", () =>
  BackupSite.with(async (site) => {
    await site.addTarget({ schedule: '*/5 * * * *', keep: 'last=2' });
    for (const _ of [1, 2, 3]) await site.pass(5 * minuteMs);
    assert.deepEqual([count(site, 'uploadState'), site.snapshots('').length], [4, 2]);
  }));

test("cluster's state: a volume's first backup → soon after; its second → not", () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: {} });
    await site.backUp('db');
    assert.equal(count(site, 'uploadState'), 2);
    await site.backUp('db');
    assert.equal(count(site, 'uploadState'), 2);
  }));

test("cluster's state: a secret has changed → it is saved before a volume's upload, and only then", () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.keeper.stateIsSaved('far', context.signal);
    await site.putSecret('password', 'second');
    assert.equal(count(site, 'uploadState'), 1);
    await Promise.all([1, 2].map(() => site.keeper.stateIsSaved('far', context.signal)));
    assert.equal(count(site, 'uploadState'), 2);
  }));

test("cluster's state: the upload of a volume fails → the target learns of that soon after", () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: {} });
    await site.backUp('db');
    await site.run('db');
    const uploading = site.open.map((one) => ({ ...one, phase: VolumeOperationPhase.UPLOADING }));
    await site.finish('a file cannot be read', 0, uploading);
    await site.pass(minuteMs);
    assert.equal(count(site, 'uploadState'), 3);
  }));

test("cluster's state: the target fails → a warning, slower retries; a new secret → at once", () =>
  BackupSite.with(async (site) => {
    await site.putSecret('keys', 'A=1');
    fail(site, 'uploadState');
    await site.addTarget({ secret: 'keys' });
    for (let minute = 0; minute < 10; minute++) await site.pass(minuteMs);
    assert.equal(count(site, 'uploadState'), 3);
    assert.match(site.targetWarning, /the cluster's state failed: no answer/);
    fail(site, '');
    await site.putSecret('keys', 'A=2');
    assert.deepEqual([site.snapshots('').length, site.targetWarning], [1, '']);
  }));

test('retention: good backups → thinned out each time, and pruned once a day', () =>
  BackupSite.with(async (site) => {
    await site.addTarget({ keep: 'all' });
    await site.deploy('db', { db: { keep: 'last=2' }, all: { keep: 'all' }, plain: {} });
    for (const _ of [1, 2, 3, 4]) for (const name of ['db', 'plain']) await site.backUp(name);
    const left = ['db', 'all', 'plain'].map((name) => site.snapshots(name).length);
    assert.deepEqual([left, count(site, 'prune')], [[2, 4, 4], 1]);
    await site.changeLeader(24 * hourMs);
    await site.pass(24 * hourMs);
    assert.equal(count(site, 'prune'), 2);
  }));

test('retention: an open operation, a failure or a lost node → every backup stays', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: { keep: 'last=1' } });
    await site.backUp('db');
    fail(site, 'forget');
    await site.backUp('db');
    assert.match(site.targetWarning, /old backups cannot be removed: no answer/);
    fail(site, '');
    await site.run('db');
    await site.pass(hourMs);
    await site.finish('no answer');
    assert.equal(site.snapshots('db').length, 2);
    await site.run('db');
    await site.setState('w1', 'DOWN');
    await site.finish();
    await site.pass(hourMs);
    assert.equal(site.snapshots('db').length, 3);
    await site.setState('w1', 'READY');
    await site.pass(minuteMs);
    assert.deepEqual([site.snapshots('db').length, site.targetWarning], [1, '']);
  }));

test('prune: under way → a backup waits for it, and a restore interrupts it', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: { keep: 'last=1' } });
    site.onCall = (call, _, signal) =>
      call === 'prune' ? abortable(Promise.withResolvers<void>().promise, signal) : undefined;
    for (const _ of [1, 2]) await site.backUp('db');
    const isFree = (): Promise<boolean> =>
      Promise.race([
        site.keeper.targetIsFree('far', context.signal).then(() => true),
        settle().then(() => false),
      ]);
    await site.run('db');
    assert.equal(await isFree(), false);
    await site.finish('no answer');
    await site.control.restoreBackup(RestoreBackupRequest.create({ volumeName: 'db' }), context);
    assert.equal(await isFree(), true);
    await site.pass(hourMs);
    assert.deepEqual([count(site, 'prune'), site.target().pruneError], [1, '']);
  }));

test("cluster's state: the schedule is off → only on command, and no warning", () =>
  BackupSite.with(async (site) => {
    await site.addTarget({ schedule: 'off' });
    await site.deploy('db', { db: {} });
    await site.backUp('db');
    await site.pass(48 * hourMs);
    assert.deepEqual([count(site, 'uploadState'), site.targetWarning], [0, '']);
    await site.run('');
    assert.equal(site.snapshots('').length, 1);
  }));

test('retention: only one volume of a task was uploaded → the last complete backup stays', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: { keep: 'last=1' }, wal: { keep: 'last=1' } });
    await site.backUp('db');
    await site.run('db');
    await site.finish('no answer', 1);
    await site.pass(minuteMs);
    assert.equal(site.snapshots('db').length, 2);
    await site.backUp('db');
    assert.equal(site.snapshots('db').length, 1);
  }));

test('retention: a clock was ahead → its backups displace none of the present', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: { keep: 'last=2' } });
    site.clock.jump(8_760 * hourMs);
    for (const _ of [1, 2]) await site.backUp('db');
    site.clock.jump(-8_760 * hourMs);
    for (const _ of [1, 2, 3]) await site.backUp('db');
    const left = site.snapshots('db');
    assert.deepEqual([left.length, left.at(-1)?.id], [2, site.status('db').volume?.lastBackup?.id]);
    assert.ok(left.every(({ timeMs }) => timeMs <= site.clock.now()));
  }));

test('retention: backups follow each other without a gap → they wait for it once a day', () =>
  BackupSite.with(async (site) => {
    await site.addTarget({ keep: 'all' });
    await site.deploy('a', { a: { schedule: '0 */2 * * *', keep: 'last=1' } });
    await site.deploy('b', { b: { schedule: '0 1-23/2 * * *', keep: 'last=1' } });
    await site.pass(hourMs);
    for (let hour = 0; hour < 26; hour++) {
      await site.pass(hourMs);
      await site.finish('', Infinity, site.open.slice(0, 1));
    }
    assert.ok(site.snapshots('a').length <= 2, `${site.snapshots('a').length} are left`);
    assert.deepEqual([count(site, 'prune'), site.targetWarning], [1, '']);
    await site.pass(hourMs);
    assert.notDeepEqual(site.open, []);
  }));

test('retention: one upload takes days → others wait an hour a day, and a warning', () =>
  BackupSite.with(async (site) => {
    await site.addTarget({ keep: 'all' });
    await site.deploy('large', { large: {} });
    await site.deploy('db', { db: { schedule: '@hourly', keep: 'last=1' } });
    const [large] = await site.run('large');
    const others = () => site.open.filter(({ id }) => id !== large?.id);
    const skipped: number[] = [];
    for (let hour = 1; hour <= 27; hour++) {
      await site.pass(hourMs);
      if (others().length === 0) skipped.push(hour);
      await site.finish('', Infinity, others());
    }
    assert.deepEqual(skipped, [25]);
    assert.match(site.targetWarning, /old backups cannot be removed: .*without a gap/);
    await site.finish();
    assert.deepEqual([site.snapshots('db').length, site.targetWarning], [1, '']);
  }));

test('prune: under way → a scheduled backup begins when it has ended', () =>
  BackupSite.with(async (site) => {
    await site.addTarget({ keep: 'all' });
    await site.deploy('db', { db: { schedule: '@hourly', keep: 'last=1' } });
    const end = Promise.withResolvers<void>();
    site.onCall = (call, _, signal) =>
      call === 'prune' ? abortable(end.promise, signal) : undefined;
    for (const _ of [1, 2]) await site.backUp('db');
    await site.pass(2 * hourMs);
    assert.deepEqual(site.open, []);
    end.resolve();
    await settle();
    assert.equal(site.open.length, 1);
  }));

test('retention: the repository had backups of this cluster before its target → they stay', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.pass(minuteMs);
    await site.control.removeBackupTarget({ name: 'far' }, context);
    const { warnings } = await site.addTarget({ keep: 'last=1' });
    assert.match(warnings.join(), /has earlier backups of this swarm/);
    await site.pass(minuteMs);
    await site.run('');
    await site.pass(minuteMs);
    assert.deepEqual(
      site.snapshots('').map(({ lineage }) => lineage === ''),
      [true, false, false],
    );
  }));

test("cluster's state: a mistake, and another backup in the same hour → the one before stays", () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    for (const _ of [1, 2]) {
      await site.pass(minuteMs);
      await site.run('');
    }
    await site.pass(minuteMs);
    assert.equal(site.snapshots('').length, 3);
  }));
