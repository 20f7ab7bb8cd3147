import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { isAwaited, restingVolumes } from '#manager/state/places/inheritance';
import { settleLostTasks } from '#manager/tasks/orchestrator/restart/returned-node';
import { timestampOfMs } from '#model/base/time';
import { oldestLevel } from '#model/levels/table';
import { settings } from '#model/settings/table';
import { anonymousVolumeName, firstTaskIdOf } from '#model/volumes/anonymous';
import {
  DiscardedVolume,
  type Node,
  NodeDescription,
  NodeRole,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  NodeVolume,
  type Task,
} from '#proto/gen/swarm';
import { heirWaitMsMax } from './heir-plan.ts';
import { DataCluster, nodeMemoryBytes, type Settings } from './testing/data-cluster.ts';

const stepsOfWait = heirWaitMsMax / 500;

/** The replicas have an anonymous volume, and another service makes their nodes the busiest. */
async function started(t: TestContext, more: Partial<Settings> = {}, writtenPaths = ['/data']) {
  const cluster = await DataCluster.start(0);
  t.after(() => cluster.stop());
  for (const host of cluster.hosts.values())
    host.anonymous = { anonymousPaths: ['/data'], writtenPaths };
  await cluster.deploy({ sources: [], ...more });
  await cluster.run();
  const first = only(cluster);
  const constraints = [`node.id==${first.nodeId}`];
  await cluster.deploy({ sources: [], replicas: 3, constraints }, 'load');
  await cluster.run();
  return { cluster, first, home: first.nodeId };
}

function only(cluster: DataCluster): Task {
  const [task] = cluster.wanted().toSorted((a, b) => a.nodeId.localeCompare(b.nodeId));
  return must(task, 'the service has a task');
}

const volumesOf = (cluster: DataCluster): string[] =>
  cluster
    .wanted()
    .map((task) => `${task.slot} ${task.nodeId} ${firstTaskIdOf(task)}`)
    .sort();

function changeNode(cluster: DataCluster, id: string, change: Partial<Node>): Promise<unknown> {
  return cluster.store.update((tx) =>
    tx.update('node', { ...must(tx.node.get(id), id), ...change }),
  );
}

async function scale(cluster: DataCluster, replicas: number): Promise<void> {
  await cluster.deploy({ replicas });
  await cluster.run();
}

test('heirs: crashes, also on a node that keeps failing → the same node and volumes', async (t) => {
  for (const mode of ['replicated', 'global'] as const) {
    const { cluster, first, home } = await started(t, { mode });
    const before = volumesOf(cluster);
    for (let crash = 0; crash < 7; crash++) {
      await cluster.end(home);
      await cluster.run(6);
    }
    assert.notEqual(only(cluster).id, first.id);
    assert.deepEqual(volumesOf(cluster), before);
  }
});

test('heirs: a crash loop without written files → the replica tries another node', async (t) => {
  const { cluster, home } = await started(t, {}, []);
  for (let crash = 0; crash < 6; crash++) {
    await cluster.end(home);
    await cluster.run(6);
  }
  assert.notEqual(only(cluster).nodeId, home);
});

test('heirs: a scale to 0, a new leader, and back → each replica has its node and volumes', async (t) => {
  const { cluster } = await started(t, { replicas: 3 });
  const before = volumesOf(cluster);
  await scale(cluster, 0);
  await cluster.changeLeader();
  await scale(cluster, 3);
  assert.deepEqual(volumesOf(cluster), before);
  assert.deepEqual(restingVolumes.all(cluster.store.view), []);
});

test('heirs: a node of a global service is drained and returns → the same volumes', async (t) => {
  const { cluster, home } = await started(t, { mode: 'global' });
  const before = volumesOf(cluster);
  for (const availability of [NodeSpecAvailability.DRAIN, NodeSpecAvailability.ACTIVE]) {
    await cluster.changeNode(home, { availability });
    await cluster.run();
  }
  assert.deepEqual(volumesOf(cluster), before);
});

test('heirs: an update, also one back to the first spec or at 0 replicas → new volumes', async (t) => {
  for (const startsFirst of [false, true]) {
    const { cluster } = await started(t, { startsFirst });
    for (const change of [{ force: 1 }, { force: 0 }, { replicas: 0 }, { force: 2, replicas: 1 }]) {
      await cluster.deploy(change);
      await cluster.run(30);
      assert.ok(cluster.wanted().every(({ inheritance }) => inheritance === undefined));
    }
  }
});

test('heirs: disposable, or an older node or manager → a new volume after a crash', async (t) => {
  const description = NodeDescription.create({ level: oldestLevel });
  const labels = { [settings.volumesDisposable.name]: 'true' };
  const causes: ((cluster: DataCluster, home: string) => Promise<unknown>)[] = [
    (cluster) => cluster.deploy({ labels }),
    (cluster, home) => changeNode(cluster, home, { description }),
    (cluster) => changeNode(cluster, 'c', { description, role: NodeRole.MANAGER }),
  ];
  for (const cause of causes) {
    const { cluster, first, home } = await started(t);
    await cause(cluster, home);
    await cluster.end(home);
    await cluster.run();
    assert.notEqual(firstTaskIdOf(only(cluster)), first.id);
  }
});

test('heirs: the daemon is away at a scale from 0 → the replica waits for it', async (t) => {
  const { cluster, first, home } = await started(t, {}, []);
  await scale(cluster, 0);
  const status = NodeStatus.create({ state: NodeStatusState.DISCONNECTED });
  await changeNode(cluster, home, { status });
  await scale(cluster, 1);
  assert.match(only(cluster).status?.err ?? '', /^waiting up to 30s for node/);
  await cluster.connect(home, true);
  await cluster.run();
  assert.equal(firstTaskIdOf(only(cluster)), first.id);
});

test('heirs: the machine reboots → the replica waits, and has its volumes again', async (t) => {
  const { cluster, first, home } = await started(t);
  await cluster.end(home);
  await cluster.connect(home, false);
  const shutdownAt = timestampOfMs(cluster.clock.now());
  const status = NodeStatus.create({ state: NodeStatusState.DOWN, shutdownAt });
  await changeNode(cluster, home, { status });
  await cluster.run(2 * stepsOfWait);
  await cluster.connect(home, true);
  await cluster.run();
  assert.deepEqual([only(cluster).nodeId, firstTaskIdOf(only(cluster))], [home, first.id]);
});

test('heirs: after a long reboot, the former task still has the room → the replica waits for its end', async (t) => {
  const { cluster, first, home } = await started(t, { memoryBytes: nodeMemoryBytes });
  await cluster.connect(home, false);
  const shutdownAt = timestampOfMs(cluster.clock.now());
  const status = NodeStatus.create({ state: NodeStatusState.DOWN, shutdownAt });
  await changeNode(cluster, home, { status });
  await cluster.run(3 * stepsOfWait);
  await cluster.store.update((tx) => {
    const ready = NodeStatus.create({ state: NodeStatusState.READY });
    tx.update('node', { ...must(tx.node.get(home), home), status: ready });
    settleLostTasks(tx, home, new Set());
  });
  await cluster.run(2);
  cluster.host(home).isConnected = true;
  await cluster.run();
  assert.notEqual(only(cluster).id, first.id);
  assert.deepEqual([only(cluster).nodeId, firstTaskIdOf(only(cluster))], [home, first.id]);
});

test('heirs: the node stays down → the replica leaves after the wait, and never gets the old files', async (t) => {
  const { cluster, first, home } = await started(t);
  await cluster.connect(home, false);
  await cluster.run(stepsOfWait - 4);
  assert.equal(only(cluster).nodeId, '');
  await cluster.run(12);
  const other = only(cluster).nodeId;
  assert.ok(other !== '' && other !== home);
  await cluster.connect(home, true);
  for (const id of ['a', 'b', 'c'].filter((one) => one !== home))
    await cluster.changeNode(id, { availability: NodeSpecAvailability.DRAIN });
  await cluster.run(30);
  assert.equal(only(cluster).nodeId, home);
  assert.notEqual(firstTaskIdOf(only(cluster)), first.id);
});

test('heirs: the node is down, and no files matter → the replica leaves at once', async (t) => {
  const cache = { labels: { [settings.volumesShared.name]: '/data' } };
  const cases = [started(t, {}, []), started(t, cache), started(t, { moves: true })];
  for (const { cluster, home } of await Promise.all(cases)) {
    await cluster.connect(home, false);
    await cluster.run(4);
    assert.ok(!['', home].includes(only(cluster).nodeId));
  }
});

test('heirs: the copy of a replica at 0 → awaited until an update or a removal', async (t) => {
  const ends = [(one: DataCluster) => one.restart(), (one: DataCluster) => one.removeService()];
  for (const end of ends) {
    const { cluster, first, home } = await started(t);
    await scale(cluster, 0);
    const copy = NodeVolume.create({
      name: anonymousVolumeName(first.id, '/data'),
      discarded: DiscardedVolume.create({
        serviceId: first.serviceId,
        slot: 1,
        path: '/data',
        isKept: true,
      }),
    });
    const { view } = cluster.store;
    const node = must(view.node.get(home), home);
    assert.equal(isAwaited(view, node, copy), true);
    await end(cluster);
    assert.equal(isAwaited(cluster.store.view, node, copy), false);
  }
});

test('kept hostnames: one for each replica, through updates, other nodes and a removal', async (t) => {
  const { cluster, home } = await started(t, { replicas: 2 });
  const names = (): string[] => cluster.wanted().map(({ keptHostname }) => keptHostname);
  const before = names().sort();
  assert.match(before.join(), /^([0-9a-f]{12}),(?!\1)[0-9a-f]{12}$/);
  await cluster.changeNode(home, { availability: NodeSpecAvailability.DRAIN });
  await cluster.restart();
  await cluster.run(40);
  assert.deepEqual(names().sort(), before);
  await cluster.removeService();
  await scale(cluster, 2);
  assert.deepEqual(names().sort(), before);
});
