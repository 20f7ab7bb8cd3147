import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { Node, NodeRole, NodeStatus, NodeStatusState } from '#proto/gen/swarm';
import { Dispatcher, type DispatcherDeps } from './dispatcher.ts';
import { alone, context, description, first, hello } from './testing/sessions.ts';

const { READY, UNKNOWN } = NodeStatusState;

/** A new leader of the workers w0, w1 and so on. With 500 nodes, they stay ready for 3 s. */
async function takeOver(nodes: number, deps: Partial<DispatcherDeps> = {}) {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const status = NodeStatus.create({ state: READY, addr: context('').peer.address });
  const worker = Node.create({ role: NodeRole.WORKER, description, status });
  await store.update((tx) => {
    tx.create('node', { ...worker, id: 'manager', role: NodeRole.MANAGER });
    const ofEngine = { ...description, level: 0 };
    tx.create('node', { ...worker, id: 'engine', description: ofEngine });
    for (let at = 0; at < nodes - 2; at++) tx.create('node', { ...worker, id: `w${at}` });
  });
  const all = { store, clock, random: seededRandom(1), ...alone, ...deps };
  const dispatcher = new Dispatcher({ nodeId: 'm1' }, all);
  dispatcher.start();
  await settle();
  const { session } = dispatcher.handlers;
  assert.ok(session);
  const states = (...ids: string[]) => ids.map((id) => store.view.node.get(id)?.status?.state);
  return { clock, store, session, states };
}

test('handover: a large cluster → a worker that returns in time costs no commit', async () => {
  const { clock, store, session, states } = await takeOver(500);
  assert.deepEqual(states('manager', 'engine', 'w0'), [UNKNOWN, UNKNOWN, READY]);
  // The first session of a leader stores its lineage.
  await first(session(hello, context('w2')));
  const { version } = store;
  await clock.advanceAsync(2_900);
  await first(session(hello, context('w0')));
  assert.equal(store.version, version);
  await clock.advanceAsync(200);
  assert.deepEqual(states('w0', 'w1'), [READY, UNKNOWN]);
  await first(session(hello, context('w1')));
  assert.deepEqual(states('w1'), [READY]);
});

test('handover: a worker returns with another description or address → it is stored', async () => {
  const { store, session } = await takeOver(500);
  await first(session({ ...hello, description: { ...description, hostname: 'x' } }, context('w0')));
  assert.equal(store.view.node.get('w0')?.description?.hostname, 'x');
  const moved = context('w1');
  await first(session(hello, { ...moved, peer: { ...moved.peer, address: '10.77.0.99' } }));
  assert.equal(store.view.node.get('w1')?.status?.addr, '10.77.0.99');
});

test('handover: no majority confirms the leader → a returning worker gets no session', async () => {
  const readIndex = () => Promise.reject(new ShoalError('unavailable', 'deposed'));
  const { session } = await takeOver(500, { raft: { readIndex } });
  await assert.rejects(first(session(hello, context('w0'))), /deposed/);
});

test('handover: a small cluster → all nodes are unknown at once', async () => {
  const { states } = await takeOver(5);
  assert.deepEqual(states('manager', 'engine', 'w0'), [UNKNOWN, UNKNOWN, UNKNOWN]);
});
