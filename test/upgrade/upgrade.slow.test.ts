/** This version must open all files of released versions without losing data. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import { SavedDependencies } from '#agent/secrets/saved-dependencies';
import { replay } from '#agent/tables/apply';
import { TablesJournal } from '#agent/tables/journal';
import { loadTables } from '#agent/tables/table-file';
import { TaskFile } from '#agent/worker/task-file';
import { must } from '#lib/assert';
import { RecordFiles } from '#lib/disk/record-files';
import { systemDisk as disk } from '#lib/disk/system-disk';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { type Logger, nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { openRecords } from '#machine/containers/standalone/records';
import type { BridgeNetwork } from '#machine/network/bridge/types';
import { LocalVolumes } from '#machine/volumes/volumes';
import { listRevisions } from '#manager/state/history/revisions';
import { RaftNode } from '#manager/state/raft/node';
import { readSnapshot } from '#manager/state/store/snapshot';
import { MemoryStore } from '#manager/state/store/store';
import type { ReadTx } from '#manager/state/store/types';
import { userOf, users } from '#model/access/users';
import { defaultHeartbeatMs, heartbeatSettingMs } from '#model/cluster/heartbeat';
import { parseUnlockKey } from '#model/cluster/unlock-key';
import { StoreSnapshot } from '#proto/gen/swarm';
import { migrateFiles } from '#services/daemon/migration/migrate-files';
import { openBackup } from '#services/daemon/node/backups/backup-file';
import { IdentityFiles } from '#services/daemon/node/identity/files';
import { nodeSealing } from '#services/daemon/node/identity/node-sealing';
import { NodeLock } from '#services/daemon/node/lock/node-lock';
import { RaftKeys } from '#services/daemon/node/lock/raft-keys';
import { readNodeState } from '#services/daemon/node/node-state';
import { restoredState } from '#services/daemon/node/recovery/restored-state';
import { pathsOf } from '#services/shared/host/paths';
import { assertKept } from './assert-kept.ts';
import { SavedCluster, type SavedStore } from './saved-cluster.ts';

const random = seededRandom(1);
const passphrase = 'correct horse battery';

/** Fails the test on warnings, because damaged files are only logged and set aside. */
const strictLog: Logger = {
  ...nullLogger,
  warn: (message, fields) => assert.fail(`${message} ${JSON.stringify(fields)}`),
  error: (message, fields) => assert.fail(`${message} ${JSON.stringify(fields)}`),
};

/** Converts objects of this version to the form of the saved ones. */
function plain(value: unknown): unknown {
  const text = JSON.stringify(value, (_, each: unknown) => {
    if (each instanceof Uint8Array) return Buffer.from(each).toString('base64');
    const { type, data } = (each ?? {}) as { readonly type?: unknown; readonly data?: number[] };
    // `JSON.stringify` converts a Buffer before it calls this function.
    return type === 'Buffer' && data !== undefined ? Buffer.from(data).toString('base64') : each;
  });
  return JSON.parse(text);
}

type Tables = Readonly<Record<string, readonly { readonly id: string }[]>>;

function assertStoreKept(actual: Tables, saved: SavedStore): void {
  for (const [table, objects] of Object.entries(saved)) {
    const present = [...(actual[table] ?? [])].sort((a, b) => (a.id < b.id ? -1 : 1));
    assertKept(plain(present), objects, table);
  }
}

/** The tables of the store, and the users and revisions that its resources contain. */
function tablesOf(view: ReadTx): Tables {
  const services = view.service.all();
  return {
    node: view.node.all(),
    service: services,
    network: view.network.all(),
    task: view.task.all(),
    cluster: view.cluster.all(),
    secret: view.secret.all(),
    config: view.config.all(),
    resource: view.resource.all(),
    user: users.resources(view).map((resource) => userOf(view, resource)),
    history: services.map((service) => ({
      id: service.id,
      revisions: listRevisions(view, service),
    })),
  };
}

function tablesOfBackup(state: Uint8Array): Tables {
  const snapshot = StoreSnapshot.decode(state);
  return {
    node: snapshot.nodes,
    service: snapshot.services,
    network: snapshot.networks,
    task: snapshot.tasks,
    cluster: snapshot.clusters,
    secret: snapshot.secrets,
    config: snapshot.configs,
    resource: snapshot.resources,
  };
}

async function openLock(saved: SavedCluster, folder: string): Promise<NodeLock> {
  const lock = new NodeLock(disk, pathsOf(folder, '').lock, random);
  await lock.read();
  if (lock.areSealed) lock.unlock(parseUnlockKey(saved.file('unlock-key').toString().trim()));
  return lock;
}

/** Starts the manager's Raft node from its snapshot and log, and returns the store. */
async function startedStore(saved: SavedCluster, node: string): Promise<MemoryStore> {
  const folder = join(saved.folder, node);
  const paths = pathsOf(folder, '');
  const lock = await openLock(saved, folder);
  const raftDisk = new MemoryDisk();
  for (const [path, content] of saved.raftFiles(node)) raftDisk.place(path, content);
  const clock = new FakeClock();
  const state = must(await readNodeState(disk, paths.nodeState), 'the node is in a swarm');
  const identity = must(await new IdentityFiles(disk, folder, lock).load(), 'it has an identity');
  const { cipher } = await RaftKeys.open(paths.raftKey, { disk, random, secrets: lock });
  const { clusterId, nodeId } = identity;
  const proposer = { propose: () => assert.fail(), confirm: () => assert.fail() };
  const store = new MemoryStore({}, { clock, proposer, log: strictLog });
  const raft = new RaftNode(
    { clusterId, nodeId, address: state.advertiseAddr, directory: paths.raft },
    {
      disk: raftDisk.mount(),
      clock,
      random,
      log: strictLog,
      cipher,
      connect: () => assert.fail('it is the only member'),
      stateMachine: store,
      onFatal: (error) => assert.fail(error),
      onRemoved: () => assert.fail('it was not removed'),
    },
  );
  const started = raft.start({ mode: 'restart' });
  for (let turn = 0; turn < 2_000 && !raft.status().isLeader; turn++) {
    await settle();
    // A step of half a tick or more would be logged as a stalled event loop.
    clock.advance(10);
  }
  await started;
  await settle();
  assert.equal(raft.status().raftId, state.raftId);
  await raft.stop();
  return store;
}

/** What this version reads from the files of a node, in the form of `SavedNode`. */
async function readNode(saved: SavedCluster, node: string): Promise<unknown> {
  const folder = join(saved.folder, node);
  await migrateFiles(folder, disk, strictLog);
  const file = await TaskFile.open(disk, join(folder, 'worker', 'tasks'), strictLog);
  const tasks = [...file.tasks.values()];
  await file.close();
  const tables = await loadTables(disk, join(folder, 'network', 'tables.json'), strictLog);
  const journal = new TablesJournal(disk, join(folder, 'network', 'tables.journal'));
  const replayed = [...replay(tables, await journal.read()).values()];
  await journal.close();
  const records = await openRecords(join(folder, 'standalone'), { disk, log: strictLog });
  const volumes = new LocalVolumes(
    { directory: join(folder, 'volumes') },
    { clock: new FakeClock(), disk },
  );
  const format = { kind: 'network', version: 1 };
  const bridges = await RecordFiles.open<BridgeNetwork>(join(folder, 'bridges'), format, {
    disk,
    log: strictLog,
  });
  const identity = await new IdentityFiles(disk, folder, await openLock(saved, folder)).load();
  const sealing = nodeSealing(() => must(identity, 'it has an identity').keyPem, random);
  return plain({
    state: await readNodeState(disk, pathsOf(folder, '').nodeState),
    tasks,
    tables: replayed,
    standalone: records.all(),
    volumes: await volumes.list(),
    bridges: bridges.all(),
    dependencies: await new SavedDependencies(folder, { disk, sealing, log: strictLog }).read(),
  });
}

const archives = [
  { name: 'manager-0.1.0', manager: '.' },
  { name: 'cluster-0.1.0', manager: 'manager' },
  { name: 'cluster-0.2.0', manager: 'manager' },
];

for (const { name, manager } of archives) {
  describe(`files of ${name}`, () => {
    let saved: SavedCluster;
    before(async () => {
      saved = await SavedCluster.open(name);
    });
    after(() => saved.remove());

    test('encrypted Raft snapshot and log → all objects as before', async () => {
      const store = await startedStore(saved, manager);
      // The nodes are too old, so a snapshot still has the cluster as it was stored.
      const { clusters } = await readSnapshot([await buffer(store.snapshot())]);
      assertStoreKept({ ...tablesOf(store.view), cluster: clusters }, saved.objects.store);
      assert.equal(heartbeatSettingMs(store.view.cluster.all()[0]?.spec), defaultHeartbeatMs);
    });

    test('backup → all objects as before, can be restored', async () => {
      const { state } = await openBackup([saved.file('backup')], passphrase);
      const tables = tablesOfBackup(Buffer.concat(state));
      assertStoreKept(tables, saved.objects.backup ?? saved.objects.store);
      const restored = restoredState(
        await readSnapshot(state),
        'new-node',
        new FakeClock().now(),
        random,
      );
      assert.equal(restored.material.clusterId, tables.cluster?.[0]?.id);
    });

    test('state, tasks, secrets, networks, containers and volumes of nodes → as before', async () => {
      for (const [node, objects] of Object.entries(saved.objects.nodes)) {
        assertKept(await readNode(saved, node), objects, node);
      }
    });
  });
}
