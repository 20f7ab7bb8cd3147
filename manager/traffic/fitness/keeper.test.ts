import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { oldestLevel } from '#model/levels/table';
import { nodeCondition } from '#model/node/conditions';
import { EdgePorts } from '#proto/gen/shoal';
import {
  NetworkAttachment,
  NodeStatusState,
  Service,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { heirAtStop } from './successor.ts';
import { Scene } from './testing/scene.ts';

const stalled = { conditions: [nodeCondition({ type: 'disk-stalled' })] };

test("fitness: the primary's node loses its tunnels → only that node is less fit, and still leads", async (t) => {
  const scene = await Scene.start(t, 'abc', 'a');
  // The probes of one link fail first.
  scene.cut('ab');
  assert.deepEqual(await scene.after(2), {});
  scene.cut('ab', 'ac');
  assert.deepEqual(await scene.after(6), { a: 'cut-off' });
  assert.deepEqual([scene.having('handicap'), scene.having('failsHealth')], ['a', 'a']);
  assert.deepEqual(scene.successors, []);
});

test("fitness: the leader loses only the primary's node → the third node holds and leads", async (t) => {
  const scene = await Scene.start(t, 'abc', 'b');
  scene.cut('ab');
  await scene.setDown('b');
  scene.report('c', { answeringNodes: ['b'] });
  assert.deepEqual(await scene.after(10), { a: 'misses-primary', b: 'broken-link' });
  assert.deepEqual([scene.having('isPreferred'), scene.having('failsHealth')], ['c', 'a']);
  assert.deepEqual(scene.successors, ['c']);
});

test("fitness: the primary's node dies, and a busy node does not notice → all stay fit", async (t) => {
  const scene = await Scene.start(t, 'abc', 'b');
  scene.report('a', { silentNodes: ['b'] });
  assert.deepEqual(await scene.after(10), {});
  await scene.setDown('b');
  assert.deepEqual(await scene.after(10), {});
  assert.deepEqual(scene.successors, []);
});

test('fitness: all nodes share their faults → none is less fit', async (t) => {
  const scene = await Scene.start(t, 'abc', 'b');
  scene.cut('ab', 'ac', 'bc');
  for (const id of 'abc') {
    await scene.describe(id, stalled);
    scene.report(id, { edgePorts: EdgePorts.create({ restricted: [80, 443] }) });
  }
  assert.deepEqual(await scene.after(10), {});
  scene.report('c', { edgePorts: EdgePorts.create({ closed: [443], restricted: [80] }) });
  assert.deepEqual(await scene.after(6), { c: 'closed-ports' });
  scene.cut();
  await scene.setDown('c');
  assert.deepEqual(await scene.after(40), { c: 'closed-ports' });
});

test('fitness: a fault comes and goes, also in an election → one verdict, until it stays away', async (t) => {
  const scene = await Scene.start(t);
  for (let round = 0; round < 3; round++) {
    await scene.describe('b', stalled);
    assert.deepEqual(await scene.after(6), { b: 'disk-stalled' });
    await scene.describe('b', { conditions: [] });
    if (round === 1) await scene.elect();
    assert.deepEqual(await scene.after(20), { b: 'disk-stalled' });
  }
  await scene.after(15);
  assert.equal(scene.store.view.node.get('b')?.fitness, undefined);
});

test('fitness: a node loses packets → it is the last choice for the address, unless all do', async (t) => {
  const scene = await Scene.start(t);
  const lose = (id: string, ...peerIds: string[]): Promise<unknown> =>
    scene.describe(id, {
      lacks: peerIds,
      lackCodes: peerIds.map((peerId) => ({ code: 'lossy-tunnel', subject: '', peerId })),
    });
  await Promise.all([lose('a', 'b', 'c'), lose('b', 'a'), lose('c', 'a')]);
  assert.deepEqual(await scene.after(6), { a: 'packet-loss' });
  assert.deepEqual([scene.having('handicap'), scene.having('failsHealth')], ['a', '']);
  await Promise.all([lose('b', 'a', 'c'), lose('c', 'a', 'b')]);
  assert.deepEqual(await scene.after(35), {});
});

test('fitness: the node without tunnels runs the only database → the clients stay with it', async (t) => {
  const scene = await Scene.start(t);
  const running = {
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ state: TaskState.RUNNING }),
  };
  await scene.store.update((tx) => {
    tx.create('service', Service.create({ id: 'db' }));
    const networks = [NetworkAttachment.create()];
    tx.create(
      'task',
      Task.create({ id: 'db.1', serviceId: 'db', nodeId: 'a', networks, ...running }),
    );
  });
  scene.cut('ab', 'ac');
  assert.deepEqual(await scene.after(10), {});
});

test('fitness: two holders → the former stands aside until it hears VRRP, or is the last', async (t) => {
  for (const isMended of [true, false]) {
    const scene = await Scene.start(t);
    await scene.setHolding('b', true);
    await scene.after(4);
    assert.equal(scene.having('standsAside'), '');
    await scene.after(6);
    await scene.setHolding('a', false);
    await scene.after(90);
    assert.equal(scene.having('standsAside'), 'a');
    if (isMended) scene.report('a', { hearsVrrp: true });
    else for (const id of 'bc') await scene.setDown(id);
    await scene.after(2);
    assert.equal(scene.having('standsAside'), '');
  }
});

test('fitness: any lasting faults → a node is left for the clients, and the verdict stays', async (t) => {
  const ids = [...'abcd'];
  const links = fc.subarray(['ab', 'ac', 'ad', 'bc', 'bd', 'cd']);
  const some = fc.subarray(ids);
  const property = fc.property(links, some, some, async (broken, hung, closed) => {
    const scene = await Scene.start(t, 'abcd', 'b');
    scene.cut(...broken);
    for (const id of hung) await scene.describe(id, stalled);
    for (const id of ids)
      scene.report(id, {
        edgePorts: EdgePorts.create({ closed: closed.includes(id) ? [80] : [] }),
      });
    const concerned = [...broken, ...hung, ...closed].join();
    for (const id of Object.keys(await scene.after(8))) assert.ok(concerned.includes(id));
    assert.notEqual(scene.having('handicap'), 'abcd');
    assert.notEqual(scene.having('failsHealth'), 'abcd');
    const stored = scene.store.view.node.all();
    await scene.elect();
    await scene.after(35);
    assert.deepEqual(scene.store.view.node.all(), stored);
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test("fitness: the leader's disk is slow → it hands over only to managers that are faster", async (t) => {
  const slow = { conditions: [nodeCondition({ type: 'disk-slow' })] };
  const scene = await Scene.start(t, 'abc');
  scene.isOutrun = true;
  await scene.describe('b', slow);
  await scene.after(10);
  assert.deepEqual(scene.successors, [], 'a few slow writes are no reason');
  scene.isOutrun = false;
  await scene.describe('a', slow);
  await scene.after(10);
  assert.deepEqual(scene.successors, [], 'the others may only not have noticed yet');
  scene.isOutrun = true;
  assert.deepEqual([await scene.after(3), scene.successors], [{}, ['c']]);
  await scene.describe('c', slow);
  await scene.after(120);
  assert.deepEqual(scene.successors, ['c']);
});

test('lead: Raft reaches the managers, but no node has a session → handed to the next one, not at once', async (t) => {
  const scene = await Scene.start(t);
  for (const id of 'bc') await scene.endSession(id, NodeStatusState.UNKNOWN);
  await scene.after(7);
  assert.deepEqual(scene.successors, []);
  await scene.after(10);
  assert.deepEqual(scene.successors, ['b']);
});

test('lead: the other managers are refused as too old → it stays', async (t) => {
  const scene = await Scene.start(t);
  for (const id of 'bc') {
    await scene.describe(id, { level: oldestLevel - 1 });
    await scene.endSession(id, NodeStatusState.DISCONNECTED);
  }
  await scene.after(60);
  assert.deepEqual(scene.successors, []);
});

test('lead: Raft reaches one manager that has no session → handed to that one, later', async (t) => {
  const scene = await Scene.start(t);
  await scene.setDown('c');
  await scene.after(70);
  scene.reachByRaft('c');
  await scene.after(27);
  assert.deepEqual(scene.successors, []);
  await scene.after(10);
  assert.deepEqual(scene.successors, ['c']);
});

test('lead: a manager is too old → its faster disk does not count', async (t) => {
  const scene = await Scene.start(t);
  scene.isOutrun = true;
  await scene.describe('b', { level: oldestLevel - 1 });
  await scene.describe('a', { conditions: [nodeCondition({ type: 'disk-slow' })] });
  await scene.after(3);
  assert.deepEqual(scene.successors, ['c']);
});

test('lead: the leader stops → a manager that is too old gets it only if no other can', async (t) => {
  const scene = await Scene.start(t);
  const voter = { address: '', learner: false, reachable: true };
  const members = [...'abc'].map((nodeId, raftId) => ({ ...voter, nodeId, raftId }));
  const status = { raftId: 0, members, commit: 0, isOutrun: false };
  const heirs = [heirAtStop(scene.store.view, status)?.nodeId];
  for (const id of 'bc') {
    await scene.describe(id, { level: oldestLevel - 1 });
    heirs.push(heirAtStop(scene.store.view, status)?.nodeId);
  }
  assert.deepEqual(heirs, [undefined, 'c', undefined]);
});
