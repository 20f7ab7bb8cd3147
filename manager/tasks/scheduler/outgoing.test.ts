import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { Service, type Task, TaskState, UpdateStatus } from '#proto/gen/swarm';
import { readOutgoing } from './outgoing.ts';
import { planSchedule } from './plan.ts';
import { makeNode, makeSet, makeTask, type TaskInit } from './testing/objects.ts';

const nodes = ['n1', 'n2', 'n3'].map((id) => makeNode(id, { volumes: [`data-${id}`] }));

function old(slot: number, init: TaskInit = {}): Task {
  const place = { nodeId: `n${slot}`, state: TaskState.RUNNING };
  return { ...makeTask(`old${slot}`, { ...init, ...place }), slot };
}

/** The node of the new task of the slot, or `-`. */
async function placeOf(slot: number, running: readonly Task[], init?: TaskInit): Promise<string> {
  const next = { ...makeTask('new', init), slot, specVersion: { index: 2 } };
  const store = createTestStore(new FakeClock());
  await store.update((tx) => {
    tx.create('service', Service.create({ id: 'web', updateStatus: UpdateStatus.create() }));
    for (const task of [...running, next]) tx.create('task', task);
  });
  const set = makeSet(nodes, running);
  const outgoing = readOutgoing(store.view);
  const [decision] = planSchedule([next], set, 0, undefined, [], undefined, outgoing);
  for (const task of running) assert.equal(set.task(task.id), task, 'old tasks count again');
  return decision?.kind === 'assign' ? decision.nodeId : '-';
}

test('start-first: a replica on each node → it stays so, whatever else the nodes run', () =>
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 3 }),
      fc.array(fc.constantFrom('n1', 'n2', 'n3')),
      async (slot, others) => {
        const load = others.map((nodeId, index) =>
          makeTask(`other${index}`, { serviceId: 'other', nodeId, state: TaskState.RUNNING }),
        );
        assert.equal(await placeOf(slot, [old(1), old(2), old(3), ...load]), `n${slot}`);
      },
    ),
    { numRuns: 30 },
  ));

test('start-first: the old task → keeps its processors, its port and its place in a limit', async () => {
  const needs = [
    { reserve: { nanoCpus: 3e9 } },
    { hostPort: 80 },
    { placement: { maxReplicas: 1 } },
  ];
  for (const init of needs) {
    assert.equal(await placeOf(1, [old(1, init), old(2, init)], init), 'n3');
  }
});

test('start-first: the old task has a volume → the new one starts beside it', async () => {
  const init = { volume: 'data-n2' };
  assert.equal(await placeOf(2, [old(2, init)], init), 'n2');
});

test('start-first: an update removes a limit → an older task that waits still keeps to it', () => {
  const limited = { placement: { maxReplicas: 1 } };
  const set = makeSet(nodes.slice(0, 1), [old(1, limited)]);
  const waiting = { ...makeTask('waiting', limited), slot: 2 };
  const next = { ...makeTask('new'), slot: 1, specVersion: { index: 2 } };
  const outgoing = (task: Task): string[] => (task === next ? ['old1'] : []);
  const decisions = planSchedule([waiting, next], set, 0, undefined, [], undefined, outgoing);
  assert.deepEqual(
    decisions.map(({ task, kind }) => `${task.id} ${kind}`),
    ['waiting explain', 'new assign'],
  );
});
