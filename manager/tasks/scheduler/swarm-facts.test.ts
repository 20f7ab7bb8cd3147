import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { ownLevel } from '#model/levels/table';
import { findingOf } from '#model/node/conditions';
import { closedPaths } from '#model/reasons/lacks';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  type Node,
  NodeSpecAvailability,
  NodeStatusState,
  Service,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import type { NodeSet } from './node-set.ts';
import { Pipeline } from './pipeline.ts';
import { Scheduler } from './scheduler.ts';
import { makeNode, makeSet, makeTask, type NodeInit } from './testing/objects.ts';

const [publicAddress, privateAddress] = ['203.0.113.1', '10.0.0.1'];
const cluster = Cluster.create({ id: 'c', encryptsPublicTraffic: true });
const overlay = { networkDriver: 'overlay' };

function nodeAt(id: string, addr: string, canEncrypt: boolean, init: NodeInit = {}): Node {
  return makeNode(id, { level: ownLevel, addr, canEncrypt, ...init });
}

function fitting(set: NodeSet, task: Task = makeTask('t', overlay)): string[] {
  set.swarm.setCluster(cluster);
  return [...set.all()].filter((info) => new Pipeline(task).allows(info)).map(({ id }) => id);
}

const machines = fc.array(
  fc.record({
    addr: fc.constantFrom(publicAddress, privateAddress),
    canEncrypt: fc.boolean(),
    state: fc.constantFrom(NodeStatusState.READY, NodeStatusState.READY, NodeStatusState.DOWN),
    availability: fc.constantFrom(NodeSpecAvailability.ACTIVE, NodeSpecAvailability.DRAIN),
  }),
  { minLength: 1, maxLength: 5 },
);

test('public paths: any swarm → only nodes that miss a working node are refused, so never all', async () => {
  const always = fc.property(machines, (inits) => {
    const all = inits.map((init, at) => ({ ...init, id: `n${at}` }));
    const set = makeSet(all.map((one) => nodeAt(one.id, one.addr, one.canEncrypt, one)));
    const available = fitting(set, makeTask('t'));
    const working = all.filter(({ id, canEncrypt }) => canEncrypt && available.includes(id));
    const expected = all.filter(
      ({ id, addr, canEncrypt }) =>
        available.includes(id) &&
        (canEncrypt || working.every((other) => ![addr, other.addr].includes(publicAddress))),
    );
    assert.deepEqual(
      fitting(set),
      expected.map(({ id }) => id),
    );
    assert.equal(expected.length === 0, available.length === 0);
  });
  await fc.assert(always, { seed: 5, numRuns: 50 });
});

test('public paths: a node is cut off → it gets only the tasks that need no tunnel', () => {
  const able = nodeAt('able', publicAddress, true, { hasMacvlan: true });
  const set = makeSet([able, nodeAt('cut', privateAddress, false, { hasMacvlan: true })]);
  const routed = { ...makeTask('t'), routePorts: { 'shop.test': 80 } };
  for (const task of [makeTask('t', overlay), makeTask('t', { meshPort: 80 }), routed])
    assert.deepEqual(fitting(set, task), ['able']);
  for (const init of [{}, { hostPort: 80 }, { networkDriver: 'macvlan' }])
    assert.deepEqual(fitting(set, makeTask('t', init)), ['able', 'cut']);
});

test("public paths: a node's WireGuard has failed → it is cut off, too", () => {
  const node = nodeAt('failed', publicAddress, true);
  const lackCodes = [findingOf(closedPaths('could not set up WireGuard'))];
  const failed = { ...node, description: node.description && { ...node.description, lackCodes } };
  assert.deepEqual(fitting(makeSet([failed, nodeAt('able', publicAddress, true)])), ['able']);
});

test('public paths: the working node has not reported to a new leader yet → tasks wait for it', () => {
  const able = nodeAt('able', publicAddress, true, { state: NodeStatusState.UNKNOWN });
  assert.deepEqual(fitting(makeSet([able, nodeAt('cut', publicAddress, false)])), []);
});

const annotations = Annotations.create({ labels: { 'shoal.public-traffic': 'clear' } });
const drained = { availability: NodeSpecAvailability.DRAIN };

for (const [situation, node] of [
  ['the node gets WireGuard', nodeAt('cut', publicAddress, true)],
  ['the other node is drained', nodeAt('able', publicAddress, true, drained)],
  ['the other node is removed', 'removed'],
  ['an admin chooses clear text', 'clear'],
] as const) {
  test(`public paths: a task waits for a node without WireGuard, until ${situation}`, async (t) => {
    const clock = new FakeClock();
    const store = createTestStore(clock);
    const scheduler = new Scheduler({ store, clock, log: nullLogger });
    await store.update((tx) => {
      tx.create('cluster', cluster);
      tx.create('service', Service.create({ id: 'web' }));
      tx.create('node', nodeAt('able', publicAddress, true));
      tx.create('node', nodeAt('cut', publicAddress, false));
      tx.create('task', makeTask('old', { ...overlay, nodeId: 'cut', state: TaskState.RUNNING }));
      tx.create('task', makeTask('new', { ...overlay, nodeId: 'cut' }));
    });
    const old = store.view.task.get('old');
    scheduler.start();
    t.after(() => scheduler.stop());
    await settle();
    assert.equal(
      store.view.task.get('new')?.status?.err,
      'no suitable node (WireGuard for public addresses not possible on 1 node)',
    );
    assert.equal(store.view.task.get('old'), old);

    await store.update((tx) => {
      const stored = must(tx.cluster.get('c'), 'it was created');
      if (node === 'removed') tx.remove('node', 'able');
      else if (node === 'clear')
        tx.update('cluster', { ...stored, spec: ClusterSpec.create({ annotations }) });
      else tx.update('node', { ...node, meta: tx.node.get(node.id)?.meta });
    });
    await settle();
    assert.equal(store.view.task.get('new')?.status?.state, TaskState.ASSIGNED);
  });
}
