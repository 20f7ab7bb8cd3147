import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import {
  createContainerSpec,
  createMount,
  createNetworkAttachment,
  createTask,
  createTaskSpec,
  createTaskStatus,
  type Mount,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { InterimStatuses, interimHoldMs } from './interim-statuses.ts';

const { ACCEPTED, PREPARING, READY, STARTING, RUNNING, REJECTED } = TaskState;

function taskWith(mounts: readonly Mount[]): Task {
  const spec = createTaskSpec({ container: createContainerSpec({ mounts }) });
  return createTask({ id: 'a', spec });
}

function setUp(task = taskWith([])) {
  const clock = new FakeClock();
  const passed: TaskState[] = [];
  const statuses = new InterimStatuses({
    clock,
    reporter: { offer: (_id, { state }) => void passed.push(state), forget: () => {} },
  });
  const offer = (state: TaskState, err = ''): void =>
    statuses.offer(task, createTaskStatus({ state, err }));
  return { clock, passed, statuses, offer };
}

test('interim statuses: a quick start or failure → one report, without a wait', () => {
  for (const last of [RUNNING, REJECTED]) {
    const { clock, passed, offer } = setUp();
    for (const state of [ACCEPTED, PREPARING, READY, STARTING, last]) offer(state);
    assert.deepEqual(passed, [last]);
    clock.advance(interimHoldMs);
    assert.deepEqual(passed, [last]);
  }
});

test('interim statuses: a slow start → the latest state follows the first one within the limit', () => {
  const { clock, passed, offer } = setUp();
  offer(ACCEPTED);
  clock.advance(interimHoldMs - 1);
  offer(PREPARING);
  clock.advance(1);
  offer(READY);
  assert.deepEqual(passed, [PREPARING]);
  clock.advance(interimHoldMs);
  assert.deepEqual(passed, [PREPARING, READY]);
});

test('interim statuses: an error, its end, or a task with mounts → not held', () => {
  const failing = setUp();
  failing.offer(PREPARING, 'the disk is full');
  assert.deepEqual(failing.passed, [PREPARING]);
  failing.offer(READY);
  failing.offer(STARTING);
  assert.deepEqual(failing.passed, [PREPARING, READY]);
  const mounting = setUp(taskWith([createMount()]));
  mounting.offer(STARTING);
  assert.deepEqual(mounting.passed, [STARTING]);
});

test('interim statuses: the task is forgotten → its held status is dropped', () => {
  const { clock, passed, statuses, offer } = setUp();
  offer(PREPARING);
  statuses.forget('a');
  clock.advance(interimHoldMs);
  assert.deepEqual(passed, []);
});

test('interim statuses: a task on a network → STARTING is not held', () => {
  const { passed, offer } = setUp({ ...taskWith([]), networks: [createNetworkAttachment()] });
  for (const state of [PREPARING, READY, STARTING]) offer(state);
  assert.deepEqual(passed, [STARTING]);
});

test('interim statuses: a task that is to be prepared only → READY is not held', () => {
  const { passed, offer } = setUp({ ...taskWith([]), desiredState: READY });
  for (const state of [ACCEPTED, PREPARING, READY]) offer(state);
  assert.deepEqual(passed, [READY]);
});
