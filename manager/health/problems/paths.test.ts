import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { registerNode, setDown } from '#manager/nodes/dispatcher/node-writes';
import { startMembers } from '#manager/tasks/orchestrator/testing/primary';
import { startReadyMembers } from '#manager/tasks/orchestrator/testing/ready';
import type { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { alertLedgers, ledgerKey } from '#model/alerts/records';
import { nodeCondition, type PathCode, unchecked } from '#model/node/conditions';
import { openProblems } from '#model/problems/open';
import { AlertLedger, NodeDescription, NodeFitness } from '#proto/gen/swarm';
import { collectMs } from '../alerts/decide.ts';
import { changeNode, crash, pass, started, type Watched } from './testing/watch.ts';

const nodes = ['n1', 'n2', 'n3'];

async function three(t: TestContext): Promise<[TestCluster, Watched]> {
  const [cluster, watched] = await started(t);
  await cluster.addNodes('n3');
  return [cluster, watched];
}

async function describe(
  { store }: TestCluster,
  id: string,
  fields: Partial<NodeDescription>,
): Promise<void> {
  const description = NodeDescription.create({ hostname: id, ...fields });
  await store.update((tx) => registerNode(tx, id, description, ''));
}

function report(
  cluster: TestCluster,
  id: string,
  peers: readonly string[],
  code: PathCode = 'silent-tunnel',
): Promise<void> {
  const lackCodes = peers.map((peerId) => ({ code, subject: '', peerId }));
  return describe(cluster, id, { lacks: peers, lackCodes });
}

function causeOf({ store }: TestCluster): string {
  return openProblems(store.view)[0]?.cause ?? '';
}

/** The nodes in the order of their reports, with the seconds after each. */
const turns = fc.tuple(fc.shuffledSubarray(nodes, { minLength: 3 }), fc.nat(10));
const codes = fc.constantFrom<PathCode>('silent-tunnel', 'silent-wireguard', 'lossy-tunnel');

test('paths: one node or link fails and recovers, with reports in any order → one problem that names it, in time', async (t) => {
  const faults = fc.subarray(nodes, { minLength: 1, maxLength: 2 });
  const property = fc.property(faults, codes, turns, turns, async (faulty, code, begin, end) => {
    const [cluster, { list, begun }] = await three(t);
    for (const id of begin[0]) {
      const fails = (peer: string): boolean =>
        peer !== id && faulty.every((one) => one === id || one === peer);
      await report(cluster, id, nodes.filter(fails), code);
      await pass(cluster, begin[1], 1_000);
    }
    // The probes need some of the two minutes, too.
    await pass(cluster, 105 - collectMs / 1_000 - 3 * begin[1], 1_000);
    const { objectName = '' } = openProblems(cluster.store.view)[0] ?? {};
    assert.ok(faulty.includes(objectName), objectName);
    const link = /^the link between (\w+) and (\w+)/.exec(causeOf(cluster))?.slice(1).sort();
    assert.deepEqual(link ?? [objectName], faulty);
    for (const id of end[0]) {
      await report(cluster, id, []);
      await pass(cluster, end[1], 1_000);
    }
    await pass(cluster, 15, 1_000);
    assert.deepEqual([list(), begun.length], [[], 1]);
  });
  await fc.assert(property, { numRuns: 25 });
});

test('paths: a second link of a node fails → the first problem does not end, but follows', async (t) => {
  const [cluster, { list }] = await three(t);
  await report(cluster, 'n1', ['n3']);
  await pass(cluster, 60);
  await report(cluster, 'n2', ['n3']);
  await pass(cluster, 15);
  assert.deepEqual(list(), ['warning network n3', '< warning network n1']);
});

test('paths: only its peers report a node, and their daemons restart → it stays listed', async (t) => {
  const [cluster, { list }] = await three(t);
  for (const id of ['n1', 'n2']) await report(cluster, id, ['n3']);
  await pass(cluster, 60);
  for (const id of ['n1', 'n2'])
    await describe(cluster, id, { unchecked: [unchecked('silent-tunnel')] });
  await pass(cluster, 60);
  assert.deepEqual(list(), ['warning network n3']);
});

test('paths: the fault returns before its end is announced → listed again at once', async (t) => {
  const [cluster, { list }] = await three(t);
  await report(cluster, 'n3', ['n1', 'n2']);
  await pass(cluster, 60);
  const ledger = AlertLedger.create({ announced: openProblems(cluster.store.view) });
  await cluster.store.update((tx) => alertLedgers.put(tx, ledgerKey, ledger));
  await report(cluster, 'n3', []);
  await pass(cluster, 15);
  assert.deepEqual(list(), []);
  await report(cluster, 'n1', ['n3']);
  await pass(cluster, 4);
  assert.deepEqual(list(), ['warning network n3']);
});

test('paths: only the leader misses a node that is down → the link is named, until all miss it', async (t) => {
  const [cluster, { list, voters, begun }] = await three(t);
  voters.push(...nodes.map((nodeId) => ({ nodeId, reachable: nodeId !== 'n3' })));
  const fitness = NodeFitness.create({ faults: ['broken-link'], silentPeerIds: ['n1'] });
  await changeNode(cluster.store, 'n3', { fitness });
  await report(cluster, 'n1', ['n3']);
  await cluster.store.update((tx) => setDown(tx, 'n3'));
  await pass(cluster, 70);
  assert.deepEqual(list(), ['warning link-cut n3', '< critical no-spare-manager']);
  assert.match(causeOf(cluster), /between n3 and n1 is cut/);
  await changeNode(cluster.store, 'n3', { fitness: undefined });
  await report(cluster, 'n2', ['n3']);
  await pass(cluster, 4);
  assert.deepEqual([list()[0], begun.length], ['warning node-down n3', 2]);
});

test('paths: a node that loses packets is lost again and again → one root at all times', async (t) => {
  const [cluster, { list }] = await three(t);
  for (let round = 0; round < 5; round++) {
    await report(cluster, 'n3', ['n1', 'n2'], 'lossy-tunnel');
    await pass(cluster, 15, 1_000);
    await cluster.store.update((tx) => setDown(tx, 'n3'));
    for (let seconds = 0; seconds < 7; seconds++) {
      await pass(cluster, 1, 1_000);
      assert.ok(list().filter((line) => !line.startsWith('<')).length <= 1, list().join());
    }
  }
  assert.deepEqual(list(), ['warning packet-loss n3', '< warning node-down n3']);
});

test('paths: a node has no tunnels, and another is away for a moment → no healthy node is blamed', async (t) => {
  const [cluster, { list, begun }] = await three(t);
  await report(cluster, 'n2', ['n1', 'n3']);
  await pass(cluster, 60);
  for (let round = 0; round < 3; round++) {
    await cluster.store.update((tx) => setDown(tx, 'n3'));
    await pass(cluster, 5, 1_000);
    await report(cluster, 'n3', ['n1', 'n2']);
    await pass(cluster, 20, 1_000);
    assert.ok(!list().some((line) => /network n[13]/.test(line)), list().join());
    await report(cluster, 'n3', ['n2']);
    await pass(cluster, 40, 1_000);
  }
  assert.deepEqual([list()[0], begun.length], ['warning network n2', 2]);
});

test('paths: a node returns without its tunnels → listed within the usual time', async (t) => {
  const [cluster, { list }] = await three(t);
  await cluster.store.update((tx) => setDown(tx, 'n3'));
  await pass(cluster, 5, 1_000);
  await report(cluster, 'n3', ['n1', 'n2']);
  await pass(cluster, 52, 1_000);
  assert.deepEqual(list(), ['warning network n3']);
});

async function crashLoop(cluster: TestCluster): Promise<void> {
  for (let count = 0; count < 3; count++) {
    await crash(cluster, 'task: non-zero exit (1)');
    await pass(cluster, 12);
  }
}

for (const [seconds, isFollower] of [
  [0, true],
  [400, false],
] as const) {
  test(`roots: tasks crash ${seconds} s after the tunnels have failed → they ${isFollower ? 'follow, without delay' : 'have their own alert'}`, async (t) => {
    const [cluster, { list }] = await three(t);
    await cluster.createService('web', { replicas: 3 });
    await pass(cluster, 10);
    await report(cluster, 'n3', ['n1', 'n2']);
    await pass(cluster, seconds, 2_000);
    await crashLoop(cluster);
    assert.deepEqual(list(), [
      'warning network n3',
      `${isFollower ? '< ' : ''}warning crash-loop web`,
    ]);
  });
}

test('roots: a fault ends while another lasts → its follower is never without a root', async (t) => {
  const [cluster, { list }] = await three(t);
  await cluster.createService('web', { replicas: 3 });
  await pass(cluster, 10);
  await report(cluster, 'n3', ['n1', 'n2']);
  await crashLoop(cluster);
  await report(cluster, 'n3', ['n1', 'n2'], 'lossy-tunnel');
  for (let seconds = 0; seconds < 15; seconds++) {
    await pass(cluster, 1, 1_000);
    assert.ok(list().includes('< warning crash-loop web'), list().join());
  }
});

for (const disk of ['disk-full', 'disk-read-only', 'disk-stalled'] as const) {
  test(`roots: ${disk} stops a manager and containerd → the disk is the only root`, async (t) => {
    const [cluster, { list, voters }] = await three(t);
    voters.push(...nodes.map((nodeId) => ({ nodeId, reachable: nodeId !== 'n3' })));
    const conditions = (['manager-stopped', 'containerd-hung', disk] as const).map((type) =>
      nodeCondition({ type, refusesTasks: type === disk }),
    );
    await describe(cluster, 'n3', { conditions });
    await pass(cluster, 25);
    const roots = list().filter((line) => !line.startsWith('<'));
    assert.deepEqual([roots, list().length], [[`critical ${disk} n3`], 5]);
  });
}

const stalled = { conditions: [nodeCondition({ type: 'disk-stalled', refusesTasks: true })] };

test("roots: a member's disk hangs, and no primary is elected → that follows from the disk", async (t) => {
  const [cluster, { list }] = await three(t);
  await startMembers(cluster);
  await describe(cluster, 'n3', stalled);
  await pass(cluster, 75);
  assert.deepEqual(list(), ['critical disk-stalled n3', '< critical no-primary db']);
});

for (const [host, expected] of [
  ['n3', '< warning not-ready db'],
  ['n1', 'warning not-ready db'],
] as const) {
  test(`roots: the disk of n3 hangs, and a task on ${host} is not ready → ${expected}`, async (t) => {
    const [cluster, { list }] = await three(t);
    await startReadyMembers(cluster);
    await describe(cluster, 'n3', stalled);
    cluster.behave = ({ nodeId }) => (nodeId === host ? 'unready' : 'healthy');
    await pass(cluster, 75);
    assert.deepEqual(list(), ['critical disk-stalled n3', expected]);
  });
}
