import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { isProtocolRefusal } from '#lib/rpc/protocol';
import { isTooOld } from '#model/levels/nodes';
import {
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  SessionRequest,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Dispatcher } from './dispatcher.ts';
import { orphanDelayMs, registrationsMax } from './limits.ts';
import { alone, context, first, hello, setUp } from './testing/sessions.ts';

const { DISCONNECTED, DOWN, READY } = NodeStatusState;
const description = NodeDescription.create({ hostname: 'w1', networkTables: true });

/** The node `w1` has a running task. */
async function started(state: NodeStatusState) {
  const bench = setUp();
  const { store, clock } = bench;
  await store.update((tx) => {
    tx.create('node', Node.create({ id: 'w1', status: NodeStatus.create({ state }) }));
    const status = TaskStatus.create({ state: TaskState.RUNNING });
    tx.create('task', Task.create({ id: 't', nodeId: 'w1', status }));
  });
  bench.dispatcher.start();
  return {
    ...bench,
    refuse: () =>
      assert.rejects(
        first(bench.session(SessionRequest.create({ description }), context('w1'))),
        (error: Error) => isProtocolRefusal(error) && /before 0.7.0.*Install/.test(error.message),
      ),
    async passDay(): Promise<void> {
      await clock.advanceAsync(60_000);
      clock.advance(orphanDelayMs);
      await clock.advanceAsync(20_000);
    },
    states: () =>
      [store.view.node.get('w1'), store.view.task.get('t')].map((one) => one?.status?.state),
    newLeader(): Dispatcher {
      bench.dispatcher.stop();
      const deps = { store, clock, random: seededRandom(2), ...alone };
      const next = new Dispatcher({ nodeId: 'm2' }, deps);
      next.start();
      return next;
    },
  };
}

for (const [name, state] of Object.entries({ ready: READY, down: DOWN })) {
  test(`too old: a node that was ${name} → refused, and keeps its tasks under any leader`, async () => {
    const bench = await started(state);
    await bench.refuse();
    assert.ok(isTooOld(bench.store.view.node.get('w1')));
    await bench.passDay();
    assert.deepEqual(bench.states(), [DISCONNECTED, TaskState.RUNNING]);
    const next = bench.newLeader();
    await bench.passDay();
    assert.deepEqual(bench.states(), [DISCONNECTED, TaskState.RUNNING]);
    next.stop();
  });
}

test('too old: the node tries often, and is then upgraded → one write; ready, and watched again', async () => {
  const bench = await started(READY);
  await bench.refuse();
  const stored = bench.store.view.node.get('w1');
  for (let count = 0; count <= registrationsMax; count++) await bench.refuse();
  assert.equal(bench.store.view.node.get('w1'), stored);
  await first(bench.session(hello, context('w1')));
  assert.deepEqual(bench.states(), [READY, TaskState.RUNNING]);
  await bench.passDay();
  assert.deepEqual(bench.states(), [DOWN, TaskState.ORPHANED]);
  bench.dispatcher.stop();
});

test('too old: a node with a session goes back → the session ends, and the tasks stay', async () => {
  const bench = await started(READY);
  const { rest } = await first(bench.session(hello, context('w1')));
  await bench.refuse();
  await assert.rejects(async () => {
    while (!(await rest.next()).done);
  }, /before 0.7.0/);
  await bench.passDay();
  assert.deepEqual(bench.states(), [DISCONNECTED, TaskState.RUNNING]);
  bench.dispatcher.stop();
});

test('too old: the refusal comes from a backup, and the node stays away → down', async () => {
  const bench = await started(READY);
  await bench.refuse();
  await bench.store.update((tx) => {
    for (const node of tx.node.all()) tx.update('node', { ...node, isFromBackup: true });
  });
  const next = bench.newLeader();
  await bench.clock.advanceAsync(60_000);
  assert.equal(bench.states()[0], DOWN);
  next.stop();
});
