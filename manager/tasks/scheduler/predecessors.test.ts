import assert from 'node:assert/strict';
import { test } from 'node:test';
import { statusFor } from '#model/reasons/task';
import {
  GenericResource,
  type Node,
  NodeStatusState,
  type Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { planSchedule } from './plan.ts';
import { makeNode, makeSet, makeTask, type TaskInit } from './testing/objects.ts';

const generic = [GenericResource.create({ discreteResourceSpec: { kind: 'gpu', value: 1 } })];
const n1 = makeNode('n1', { generic });
const n2 = makeNode('n2');
const big = { reserve: { nanoCpus: 3e9 } };

function old(slot: number, nodeId: string, init: TaskInit = big): Task {
  return { ...makeTask(`old${slot}`, { ...init, nodeId, state: TaskState.RUNNING }), slot };
}

function next(slot: number, init: TaskInit = big): Task {
  return { ...makeTask(`new${slot}`, init), slot };
}

function blocked(nodes: readonly Node[], running: readonly Task[], ...pending: Task[]): string[] {
  return planSchedule(pending, makeSet(nodes, running), 0)
    .filter((it) => it.kind === 'explain' && it.reason.oldTask === 'in-the-way')
    .map(({ task }) => task.id);
}

const needs: Readonly<Record<string, TaskInit>> = {
  processors: big,
  memory: { reserve: { memoryBytes: 5e9 } },
  'generic resource': { reserve: { generic } },
  'host port': { hostPort: 80 },
  'only place of the node': { placement: { maxReplicas: 1 } },
};
for (const [name, init] of Object.entries(needs)) {
  test(`predecessor: has the ${name} → named, also in a global service`, () => {
    assert.deepEqual(blocked([n1], [old(1, 'n1', init)], next(1, init)), ['new1']);
    assert.deepEqual(blocked([n1, n2], [old(0, 'n1', init)], next(0, { ...init, nodeId: 'n1' })), [
      'new0',
    ]);
    assert.deepEqual(blocked([n1], [old(2, 'n1', init)], next(1, init)), []);
  });
}

test('predecessor: its room would not be enough → not named', () => {
  const elsewhere = { ...big, placement: { constraints: ['node.id==n9'] } };
  for (const init of [{ reserve: { nanoCpus: 5e9 } }, elsewhere]) {
    assert.deepEqual(blocked([n1], [old(1, 'n1')], next(1, init)), []);
  }
});

test('predecessor: other resources are about to become free → not named', () => {
  const stopping = { ...old(2, 'n2'), desiredState: TaskState.SHUTDOWN };
  assert.deepEqual(blocked([n1, n2], [old(1, 'n1'), stopping], next(1)), []);
  const unknown = makeNode('n2', { state: NodeStatusState.UNKNOWN });
  assert.deepEqual(blocked([n1, unknown], [old(1, 'n1')], next(1)), []);
  const running = [old(1, 'n1'), old(2, 'n2')];
  assert.deepEqual(blocked([n1, n2, makeNode('n3')], running, next(1), next(2)), []);
});

test('predecessor: two on a node make room for one new task → only one is named', () => {
  const running = [1, 2].map((slot) => old(slot, 'n1', { reserve: { nanoCpus: 1e9 } }));
  assert.deepEqual(blocked([n1], running, next(1), next(2)), ['new1']);
});

test('predecessor: has stopped → its successor gets its resources before a task that waited longer', () => {
  const status = TaskStatus.create({
    state: TaskState.PENDING,
    ...statusFor({ code: 'no-node', oldTask: 'stopping' }),
  });
  const pending = [makeTask('other', { ...big, serviceId: 'db' }), { ...next(1), status }];
  const decisions = planSchedule(pending, makeSet([n1]), 0);
  assert.equal(decisions.find(({ kind }) => kind === 'assign')?.task.id, 'new1');
});

test('predecessor: the daemon of a node with room restarts → not named', () => {
  const restarting = makeNode('n2', { state: NodeStatusState.DISCONNECTED });
  assert.deepEqual(blocked([n1, restarting], [old(1, 'n1')], next(1)), []);
});
