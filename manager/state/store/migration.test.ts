/** A store of this version follows a leader that writes the forms of earlier releases. */
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { durationOfMs, msOfDuration } from '#model/base/time';
import { heartbeatSettingMs } from '#model/cluster/heartbeat';
import { oldestLevel } from '#model/levels/table';
import { legacyTaskReason, legacyUpdateReason } from '#model/reasons/legacy';
import { reasonOf, updateReasonOf } from '#model/reasons/task';
import { StoredKind } from '#model/stored/stored-kind';
import { normalSource } from '#model/volumes/normal-path';
import {
  Cluster,
  ClusterSpec,
  DispatcherConfig,
  InternalRaftRequest,
  Meta,
  Node,
  NodeDescription,
  ReplicaVolumes,
  Service,
  StoreAction,
  StoreActionKind,
  StoreSnapshot,
  StoreTransaction,
  Task,
  TaskReason,
  TaskState,
  TaskStatus,
  UpdateStatus,
  VolumeOperation,
  VolumePlace,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { migrated } from './migration.ts';
import { steps } from './migration-steps.ts';
import type { MemoryStore } from './store.ts';
import { createTestStore } from './testing/test-store.ts';
import type { Objects, ReadTx, TableName } from './types.ts';

type Written = { [T in TableName]: { table: T; object: Objects[T] } }[TableName];

const options = { seed: 1, numRuns: runs(200) };
const folders = new StoredKind('shoal.replica-folders', ReplicaVolumes);
const id = fc.constantFrom('a', 'b');

const clusters = fc
  .tuple(fc.constantFrom(0, 1_000, 5_000, 20_000), fc.boolean())
  .map(([ms, isObeyed]): Written => {
    const dispatcher = DispatcherConfig.create({ heartbeatPeriod: durationOfMs(ms), isObeyed });
    const spec = ClusterSpec.create({ dispatcher });
    return { table: 'cluster', object: Cluster.create({ id: 'c', spec }) };
  });

const statuses = fc.record({
  state: fc.constantFrom(TaskState.NEW, TaskState.PENDING, TaskState.FAILED),
  err: fc.constantFrom(
    '',
    'task: non-zero exit (1)',
    'waiting for service db to be healthy',
    'odd',
  ),
  fullNetworkId: fc.constantFrom('', 'net'),
});
const tasks = fc.tuple(id, statuses).map(([id, status]): Written => {
  return { table: 'task', object: Task.create({ id, status: TaskStatus.create(status) }) };
});

const messages = fc.constantFrom(
  'update in progress',
  'update in progress; waiting for service db to be healthy',
  'update paused due to failure or early termination of task t1',
  'update completed; old tasks were stopped first, because the new ones had no room beside them',
);
const services = fc.tuple(id, messages).map(([id, message]): Written => {
  const updateStatus = UpdateStatus.create({ message });
  return { table: 'service', object: Service.create({ id, updateStatus }) };
});

const paths = fc.array(fc.constantFrom('/srv/db', '/srv//db/', '/srv/./a/../logs', '{{.X}}/db/'));
const records = fc.tuple(id, paths).map(([key, names]): Written => {
  const places = names.map((name) => VolumePlace.create({ name, nodeId: 'n' }));
  return { table: 'resource', object: folders.resourceOf(key, ReplicaVolumes.create({ places })) };
});

const operations = new StoredKind('shoal.volume-operation', VolumeOperation);
const backup = operations.resourceOf('o', VolumeOperation.create({ notes: ['warning: a', 'b'] }));

const waitText = 'no suitable node (volume "db" is on node w1, which is down)';

function waitingTask(nodeId?: string): Task {
  const place = { volume: 'db', hostname: 'w1', nodeId: nodeId ?? '' };
  const reason = TaskReason.create({ code: 'volume-away', ...place });
  const status = {
    state: TaskState.PENDING,
    err: waitText,
    ...(nodeId !== undefined && { reason }),
  };
  return Task.create({ id: 't', status: TaskStatus.create(status) });
}

/** Their steps drop a detail, so the tests of the meaning leave them out. */
const simplified = fc.constantFrom<Written>(
  { table: 'resource', object: backup },
  { table: 'task', object: waitingTask('') },
);

function nodeOf(level: number): Written {
  const description = NodeDescription.create({ level, networkTables: true });
  return { table: 'node', object: Node.create({ id: 'n', description }) };
}

const [tooOld, upgraded] = [nodeOf(0), nodeOf(oldestLevel)];
const olds = fc.oneof(clusters, tasks, services, records);
const histories = fc.array(fc.oneof(olds, olds, fc.constantFrom(tooOld, upgraded)));

function stamped({ object }: Written, at: number): Written['object'] {
  return { ...object, meta: Meta.create({ version: { index: at + 1 } }) };
}

/** Applies the entries of the history that the store does not have yet. */
function follow(store: MemoryStore, history: readonly Written[]): MemoryStore {
  for (const [at, written] of history.entries().drop(store.version)) {
    const action = StoreActionKind.STORE_ACTION_UPDATE;
    const actions = [StoreAction.create({ action, [written.table]: stamped(written, at) })];
    const transactions = [StoreTransaction.create({ version: at + 1, actions })];
    const request = InternalRaftRequest.create({ baseVersion: at, transactions });
    store.apply({ index: at + 1, data: InternalRaftRequest.encode(request) });
  }
  return store;
}

function follower(): MemoryStore {
  const store = createTestStore();
  store.leadershipChanged(false);
  return store;
}

function snapshotOf(store: MemoryStore): Promise<Buffer> {
  return buffer(store.snapshot());
}

function encoded(history: readonly Written[]): Buffer {
  const last = (table: TableName): never[] => {
    const all = history.flatMap((one, at) => (one.table === table ? [stamped(one, at)] : []));
    const byId = new Map(all.map((object) => [object.id, object]));
    return [...byId.keys()].sort().map((key) => byId.get(key) as never);
  };
  const [nodes, services, tasks] = [last('node'), last('service'), last('task')];
  const rest = { clusters: last('cluster'), resources: last('resource'), version: history.length };
  return Buffer.from(
    StoreSnapshot.encode(StoreSnapshot.create({ nodes, services, tasks, ...rest })),
  );
}

/** What the objects meant without a migration. Paths were compared only with those of other records. */
function formerMeaning(snapshot: StoreSnapshot): unknown {
  return {
    heartbeats: snapshot.clusters.map(({ spec }) => {
      const ms = msOfDuration(spec?.dispatcher?.heartbeatPeriod ?? durationOfMs(0));
      return ms === 0 || (ms === 5_000 && !spec?.dispatcher?.isObeyed) ? 1_000 : ms;
    }),
    tasks: snapshot.tasks.map(({ status = TaskStatus.create() }) => {
      const reason = status.err ? (status.reason ?? legacyTaskReason(status.err)) : undefined;
      const fullNetworkId = status.state === TaskState.NEW ? status.fullNetworkId : '';
      return [reason?.code, reason?.service, fullNetworkId];
    }),
    updates: snapshot.services.map(
      ({ updateStatus: status }) => status?.reason ?? legacyUpdateReason(status?.message ?? ''),
    ),
    folders: snapshot.resources.map((one) =>
      folders.of(one).places.map(({ name }) => normalSource(name)),
    ),
  };
}

/** The same for this version, whose readers know one form. */
function meaningOf(view: ReadTx): unknown {
  return {
    heartbeats: view.cluster.all().map(({ spec }) => heartbeatSettingMs(spec)),
    tasks: view.task
      .all()
      .map((task) => [reasonOf(task)?.code, reasonOf(task)?.service, task.status?.fullNetworkId]),
    updates: view.service.all().map(({ updateStatus }) => updateReasonOf(updateStatus)),
    folders: folders.all(view).map(({ places }) => places.map(({ name }) => name)),
  };
}

test('migration: any object → a second pass changes nothing, and each step has had work', async () => {
  const used = new Set<unknown>();
  const property = fc.property(fc.oneof(olds, simplified), ({ table, object }) => {
    const once = migrated(table, object);
    assert.equal(migrated(table, once), once);
    assert.deepEqual([once.id, once.meta], [object.id, object.meta]);
    for (const step of steps)
      if (step.table === table && step.migrate(object as never)) used.add(step);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
  assert.equal(used.size, steps.length, 'the test has an old form for each step');
});

test('migration: a task waits for a volume → its reason has the id of the node, or no volume', () => {
  for (const old of [waitingTask(), waitingTask('')]) {
    const { status } = migrated('task', old);
    assert.deepEqual(
      [status?.err, status?.reason],
      [waitText, TaskReason.create({ code: 'no-node' })],
    );
  }
  const current = waitingTask('n');
  assert.equal(migrated('task', current), current);
});

test('migration: a note of a backup is marked as a warning → it is an ordinary note', () => {
  assert.deepEqual(operations.of(migrated('resource', backup)).notes, ['a', 'b']);
});

test('migration: a log, a backup or an import of old forms → all mean what they did', async () => {
  const property = fc.property(histories, async (history) => {
    const backup = encoded(history);
    const [restored, leader] = [follower(), createTestStore()];
    await restored.restore([backup]);
    await leader.update((tx) => {
      for (const { table, object } of history) {
        if (tx[table].get(object.id)) tx.remove(table, object.id);
        tx.create(table, object as never);
      }
    });
    for (const { view } of [follow(follower(), history), restored, leader]) {
      assert.deepEqual(meaningOf(view), formerMeaning(StoreSnapshot.decode(backup)));
    }
  });
  await fc.assert(property, options);
});

test('migration: a crash after a snapshot at any point → the same objects and versions', async () => {
  const property = fc.property(histories, fc.nat(), async (history, cut) => {
    const crashed = follow(follower(), history.slice(0, cut % (history.length + 1)));
    const restarted = follower();
    await restarted.restore([await snapshotOf(crashed)]);
    const all = [...history, upgraded];
    const snapshot = await snapshotOf(follow(restarted, all));
    assert.deepEqual(snapshot, await snapshotOf(follow(follower(), all)));
    const versionsOf = (bytes: Buffer): unknown => {
      const { clusters, services, tasks, resources, version } = StoreSnapshot.decode(bytes);
      return [version, [clusters, services, tasks, resources].flat().map(({ meta }) => meta)];
    };
    assert.deepEqual(versionsOf(snapshot), versionsOf(encoded(all)));
  });
  await fc.assert(property, options);
});

test('migration: no node is too old → a snapshot has the new forms, which mean the same', async () => {
  const property = fc.property(histories, async (history) => {
    const all = [...history, upgraded];
    const saved = StoreSnapshot.decode(await snapshotOf(follow(follower(), all)));
    assert.deepEqual(formerMeaning(saved), formerMeaning(StoreSnapshot.decode(encoded(all))));
    for (const table of ['cluster', 'service', 'task', 'resource'] as const) {
      for (const object of saved[`${table}s`]) assert.equal(migrated(table, object), object);
    }
  });
  await fc.assert(property, options);
});

test('migration: a node is too old → snapshots keep the stored forms, also after a restart', async () => {
  const property = fc.property(histories, async (history) => {
    const all = [...history, tooOld];
    const restarted = follower();
    await restarted.restore([await snapshotOf(follow(follower(), all))]);
    const saved = await snapshotOf(restarted);
    assert.deepEqual(StoreSnapshot.decode(saved), StoreSnapshot.decode(encoded(all)));
  });
  await fc.assert(property, options);
});
