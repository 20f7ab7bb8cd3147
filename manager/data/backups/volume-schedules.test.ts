import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { context } from '#manager/control/testing/fixture';
import { putRecord } from '#manager/state/places/records';
import { msOfTimestamp } from '#model/base/time';
import { volumeNamesOf, volumeOperations } from '#model/volumes/operations';
import {
  NodeVolume,
  ReplicaVolumes,
  Task,
  TaskState,
  VolumePlace,
  VolumeSupport,
} from '#proto/gen/swarm';
import { BackupSite, hourMs, minuteMs } from './testing/site.ts';

const hourly = { schedule: '@hourly' };

function withTarget(title: string, body: (site: BackupSite) => Promise<void>): void {
  test(`scheduled backups: ${title}`, () =>
    BackupSite.with(async (site) => {
      await site.addTarget();
      await body(site);
    }));
}

test('scheduled backups: a swarm without settings or targets → no timer, commit or restic', () =>
  BackupSite.with(async (site) => {
    await site.deploy('db', { db: {} });
    const { version } = site.store;
    assert.equal(site.clock.nextDelayMs ?? Infinity, Infinity);
    await site.pass(48 * hourMs);
    assert.deepEqual([site.store.version, site.calls], [version, []]);
  }));

withTarget('a new volume → at the next time of its time zone, to the only target', async (site) => {
  await site.deploy('db', { db: { schedule: '0 3 * * *', timezone: 'Europe/Berlin' } });
  assert.equal(msOfTimestamp(site.status('db').nextAt), site.clock.now() + 2 * hourMs);
  await site.addTarget({ name: 'added' });
  await site.pass(2 * hourMs - 1);
  assert.deepEqual(site.open, []);
  await site.pass(1);
  const begun = site.open.map(({ target, quiesce, fromNodeId }) => [target, quiesce, fromNodeId]);
  assert.deepEqual(begun, [['far', 'pause', 'w1']]);
});

withTarget('volumes of one task → one operation, strictest way, all commands', async (site) => {
  const service = await site.deploy('db', {
    db: { ...hourly, quiesce: 'none', before: 'dump' },
    wal: { ...hourly, quiesce: 'stop', before: 'flush' },
    cache: {},
  });
  await site.pass(hourMs);
  assert.deepEqual(site.open.map(volumeNamesOf), [['db', 'wal']]);
  assert.deepEqual([site.open[0]?.quiesce, site.open[0]?.before], ['stop', '']);
  await site.finish();
  const task = Task.create({ id: 't', serviceId: service.id, slot: 1 });
  await site.store.update((tx) => tx.create('task', { ...task, desiredState: TaskState.RUNNING }));
  await site.pass(hourMs);
  assert.equal(site.open[0]?.before, '(\ndump\n) && (\nflush\n)');
});

withTarget('a node is down → a warning and no writes; one backup on its return', async (site) => {
  await site.deploy('db', { db: hourly });
  await site.setState('w1', 'DOWN');
  await site.pass(hourMs + 9 * minuteMs);
  assert.equal(site.status('db').warning, '');
  await site.pass(5 * hourMs);
  assert.match(site.status('db').warning, /overdue since .*T01:00:00Z: node w1 is not ready/);
  assert.deepEqual(volumeOperations.all(site.store.view), []);
  await site.setState('w1', 'READY');
  await site.finish();
  assert.deepEqual(
    [site.snapshots('db').length, site.open, site.status('db').warning],
    [1, [], ''],
  );
});

async function minutesOfAttempts(site: BackupSite, error: string): Promise<number[]> {
  const minutes: number[] = [];
  await site.pass(24 * hourMs);
  for (let minute = 0; minute < 20; minute++) {
    if (site.open.length > 0) minutes.push(minute);
    await site.finish(error);
    await site.pass(minuteMs);
  }
  return minutes;
}

for (const [situation, quiesce, error, minutes] of [
  ['a failure → retries, ever more slowly', 'pause', 'no answer', [0, 1, 4, 16]],
  ['a failure after a stop → one retry', 'stop', 'no answer', [0, 1]],
  ['a failure that reads like a cancel → retries', 'pause', 'sh: user cancelled', [0, 1, 4, 16]],
] as const) {
  withTarget(situation, async (site) => {
    await site.deploy('db', { db: { schedule: '@daily', quiesce } });
    assert.deepEqual(await minutesOfAttempts(site, error), minutes);
    assert.equal(site.status('db').warning, `the last backup failed: ${error}`);
  });
}

withTarget('a backup by hand fails → repeated only while a scheduled one is owed', async (site) => {
  await site.deploy('db', { db: hourly });
  const isRepeated = async (): Promise<boolean> => {
    await site.run('db');
    await site.finish('no answer');
    await site.pass(2 * minuteMs);
    return site.open.length > 0;
  };
  await site.pass(hourMs);
  await site.finish();
  assert.equal(await isRepeated(), false);
  await site.pass(58 * minuteMs);
  await site.cancel();
  await site.pass(1_000);
  assert.equal(await isRepeated(), true);
});

withTarget('cancelled → no retry', async (site) => {
  await site.deploy('db', { db: hourly });
  await site.pass(hourMs);
  await site.cancel();
  await site.pass(59 * minuteMs);
  assert.deepEqual(site.open, []);
});

withTarget('the node has only a copy of the volume of another → a warning', async (site) => {
  await site.deploy('old', { db: {} });
  await site.backUp('db');
  const trackedId = site.status('db').volume?.id ?? '';
  const copy = NodeVolume.create({ name: 'db', nodeBound: true, trackedId, generation: 1 });
  await site.describe('w2', { volumes: [copy] });
  await site.deploy('new', { db: hourly }, []);
  const places = [VolumePlace.create({ name: 'db', nodeId: 'w2', hostname: 'w2' })];
  const record = ReplicaVolumes.create({ serviceName: 'new', replica: '1', places });
  await site.store.update((tx) => putRecord(tx, record));
  await site.pass(2 * hourMs);
  assert.deepEqual(site.open, []);
  assert.match(site.status('db').warning, /is a copy of the one that node w1 owns/);
});

withTarget('the second volume of a task fails → both are tried again', async (site) => {
  await site.deploy('db', { db: hourly, wal: hourly });
  await site.pass(hourMs);
  await site.finish('no answer', 1);
  await site.changeLeader(minuteMs);
  assert.deepEqual(site.open.map(volumeNamesOf), [['db', 'wal']]);
});

withTarget('restic is missing → a failed operation; a backup once it is there', async (site) => {
  await site.deploy('db', { db: hourly });
  const support = VolumeSupport.create({ rsyncVersion: '3' });
  await site.describe('w1', { volumeSupport: support });
  await site.pass(hourMs);
  assert.equal(volumeOperations.all(site.store.view).length, 1);
  assert.match(site.status('db').warning, /failed: .*install restic with the system's/);
  await site.describe('w1', { volumeSupport: { ...support, resticVersion: '0.14' } });
  await site.pass(minuteMs);
  assert.equal(site.open.length, 1);
});

withTarget('a clock was a year ahead → the schedule continues from now', async (site) => {
  await site.deploy('db', { db: hourly });
  site.clock.jump(8_760 * hourMs);
  await site.pass(minuteMs);
  await site.finish();
  site.clock.jump(-8_760 * hourMs);
  await site.pass(minuteMs);
  await site.pass(hourMs);
  assert.equal(site.open.length, 1);
});

withTarget('two services disagree → one backup, a warning, and nothing removed', async (site) => {
  await site.deploy('a', { db: { ...hourly, keep: 'last=1' } });
  await site.deploy('b', { db: { ...hourly, keep: 'last=9' } });
  for (const _ of [1, 2]) {
    await site.pass(hourMs);
    await site.finish();
  }
  assert.equal(site.snapshots('db').length, 2);
  assert.match(site.status('db').warning, /services a and b have different backup settings/);
});

test('scheduled backups: any history → at most one for each time, and none is left out', () => {
  const step = fc.oneof(
    fc.constantFrom('finish', 'leader', 'DOWN', 'READY'),
    fc.integer({ min: 1, max: 150 }),
  );
  const property = fc.property(fc.array(step, { minLength: 8, maxLength: 16 }), (steps) =>
    BackupSite.with(async (site) => {
      await site.addTarget();
      await site.deploy('db', { db: hourly });
      for (const one of [60, ...steps, 'READY', 'finish', 'finish'] as const) {
        if (typeof one === 'number') await site.pass(one * minuteMs);
        else if (one === 'finish') await site.finish();
        else if (one === 'leader') await site.changeLeader();
        else await site.setState('w1', one);
        assert.ok(site.open.length <= 1);
      }
      const hourOf = (ms: number): number => Math.floor(ms / hourMs);
      const operations = volumeOperations.all(site.store.view);
      const hours = operations.map(({ createdAt }) => hourOf(msOfTimestamp(createdAt)));
      assert.equal(new Set(hours).size, hours.length);
      assert.ok(hours.includes(hourOf(site.clock.now())));
    }),
  );
  return fc.assert(property, { numRuns: 15, seed: 29 });
});

withTarget('a failure, then neither settings nor a target → no warning stays', async (site) => {
  await site.deploy('db', { db: {} });
  await site.backUp('db');
  await site.run('db');
  await site.finish('no answer');
  assert.match(site.status('db').warning, /no answer/);
  await site.control.removeBackupTarget({ name: 'far' }, context);
  assert.deepEqual([site.status('db').warning, site.status('db').volume?.backupError], ['', '']);
});

withTarget(
  'services share a volume → the command runs in the first, or the named one',
  async (site) => {
    const share = async (volume: string, settings: Record<string, string>): Promise<string[]> => {
      const volumes = { [volume]: { before: 'dump', ...settings } };
      for (const name of ['worker', 'app']) await site.deploy(`${volume}-${name}`, volumes);
      await site.store.update((tx) => {
        for (const { id } of tx.service.all().filter((one) => !tx.task.get(one.id))) {
          const task = {
            id,
            serviceId: id,
            slot: 1,
            nodeId: 'w1',
            desiredState: TaskState.RUNNING,
          };
          tx.create('task', Task.create(task));
        }
      });
      const [operation] = await site.run(volume);
      const { serviceName, warning } = site.status(volume);
      return [operation?.beforeService ?? '', serviceName, warning.slice(0, 31)];
    };
    assert.deepEqual(await share('a', {}), ['a-app', 'a-app', '']);
    assert.deepEqual(await share('b', { service: 'b-worker' }), ['b-worker', 'b-worker', '']);
    const warning = 'shoal.backup.service names typo';
    assert.deepEqual(await share('c', { service: 'typo' }), ['typo', 'c-app', warning]);
  },
);
