import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { durationOfMs, timestampOfMs } from '#model/base/time';
import {
  ContainerSpec,
  Node,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  Service,
  TaskState,
} from '#proto/gen/swarm';
import { machineStopSlackMs } from '../limits.ts';
import { makeSlot, type TaskFacts } from '../testing/tasks.ts';
import { delayEndMs, stopDeadlineMs, stoppingTasks } from './delay.ts';

const { COMPLETE, FAILED, ORPHANED, PENDING, READY, RUNNING, SHUTDOWN } = TaskState;

function nodeOf(id: string): Node | undefined {
  const isDown = ['down', 'shutting down'].includes(id);
  const state = isDown ? NodeStatusState.DOWN : NodeStatusState.READY;
  const availability = id === 'drained' ? NodeSpecAvailability.DRAIN : NodeSpecAvailability.ACTIVE;
  if (id === 'gone') return undefined;
  return Node.create({
    id,
    spec: NodeSpec.create({ availability }),
    status: NodeStatus.create({
      state,
      shutdownAt: id === 'shutting down' ? timestampOfMs(1_000) : undefined,
    }),
  });
}

const held: TaskFacts = { node: 'up', desired: READY, state: READY, createdMs: 1_000 };
const before: TaskFacts = { node: 'up', desired: SHUTDOWN, state: FAILED, reportedMs: 900 };

interface Case {
  readonly name: string;
  readonly predecessors: readonly TaskFacts[];
  readonly endMs: number;
}

const cases: readonly Case[] = [
  { name: 'no predecessor → none', predecessors: [], endMs: 1_000 },
  { name: 'it failed → five seconds', predecessors: [before], endMs: 6_000 },
  {
    name: 'it completed → five seconds',
    predecessors: [{ ...before, state: COMPLETE }],
    endMs: 6_000,
  },
  {
    name: 'it was told to stop and still runs → none',
    predecessors: [{ ...before, state: RUNNING }],
    endMs: 1_000,
  },
  {
    name: 'it was told to stop and did → none',
    predecessors: [{ ...before, state: SHUTDOWN, reportedMs: 1_000 }],
    endMs: 1_000,
  },
  {
    name: 'it was told to stop and failed → none',
    predecessors: [{ ...before, reportedMs: 1_200 }],
    endMs: 1_000,
  },
  {
    name: 'it failed on a draining node → none',
    predecessors: [{ ...before, node: 'drained' }],
    endMs: 1_000,
  },
  {
    name: 'it was orphaned → none',
    predecessors: [{ ...before, state: ORPHANED }],
    endMs: 1_000,
  },
  {
    name: 'several predecessors → the last one counts',
    predecessors: [before, { ...before, createdMs: 5, state: RUNNING }],
    endMs: 1_000,
  },
];

for (const { name, predecessors, endMs } of cases) {
  test(`restart delay: ${name}`, () => {
    const slot = makeSlot(...predecessors, held);
    const task = must(slot.tasks.at(-1), 'the prepared task');
    assert.equal(
      delayEndMs(task, slot, { service: Service.create(), nodeOf, nowMs: 2_000 }),
      endMs,
    );
  });
}

const stoppers: readonly [string, TaskFacts, boolean][] = [
  ['runs', { state: RUNNING, node: 'up' }, true],
  ['was never assigned', { state: PENDING }, false],
  ['has stopped', { state: SHUTDOWN, node: 'up' }, false],
  ['is on a node that is down', { state: RUNNING, node: 'down' }, false],
  ['is on a machine that is shutting down', { state: RUNNING, node: 'shutting down' }, true],
  ['is on a removed node', { state: RUNNING, node: 'gone' }, false],
  ['is on a draining node', { state: RUNNING, node: 'drained' }, true],
];
for (const [name, info, waits] of stoppers) {
  test(`predecessor: ${name} → ${waits ? 'waited for' : 'not waited for'}`, () => {
    const slot = makeSlot({ desired: SHUTDOWN, ...info }, held);
    assert.equal(stoppingTasks(slot, nodeOf, 2_000).length > 0, waits);
  });
}

test('predecessor: a long grace period → waited for longer than a minute', () => {
  const container = ContainerSpec.create({ stopGracePeriod: durationOfMs(300_000) });
  const slot = makeSlot({ ...before, state: RUNNING, spec: { container } }, held);
  const task = must(slot.tasks.at(-1), 'the prepared task');
  assert.equal(
    stopDeadlineMs(task, slot, { service: Service.create(), nodeOf, nowMs: 0, leadsSinceMs: 0 }),
    301_000,
  );
  const usual = makeSlot({ ...before, state: RUNNING }, held);
  assert.equal(
    stopDeadlineMs(task, usual, { service: Service.create(), nodeOf, nowMs: 0, leadsSinceMs: 0 }),
    61_000,
  );
});

test('predecessor: a new leader whose clock is an hour ahead → waited for a minute again', () => {
  const slot = makeSlot({ ...before, state: RUNNING }, held);
  const task = must(slot.tasks.at(-1), 'the prepared task');
  const nowMs = 3_600_000;
  assert.equal(
    stopDeadlineMs(task, slot, { service: Service.create(), nodeOf, nowMs, leadsSinceMs: nowMs }),
    nowMs + 60_000,
  );
});

test('predecessor: its machine shuts down → waited for until it must have stopped', () => {
  const slot = makeSlot({ ...before, state: RUNNING, node: 'shutting down' }, held);
  const task = must(slot.tasks.at(-1), 'the prepared task');
  const endMs = 1_000 + machineStopSlackMs + 10_000;
  assert.equal(
    stopDeadlineMs(task, slot, {
      service: Service.create(),
      nodeOf,
      nowMs: 2_000,
      leadsSinceMs: 0,
    }),
    endMs,
  );
  assert.equal(stoppingTasks(slot, nodeOf, endMs - 1).length, 1);
  assert.equal(stoppingTasks(slot, nodeOf, endMs).length, 0);
});
