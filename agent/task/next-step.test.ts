import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isTerminal, taskStates } from '#model/base/task-state';
import { TaskState } from '#proto/gen/swarm';
import type { ContainerView, Step, TaskView } from './next-step.ts';
import { nextStep } from './next-step.ts';

type ContainerKind = ContainerView['kind'];
type Goal = 'hold' | 'run' | 'stop' | 'removed';

const containers: { readonly [K in ContainerKind]: ContainerView & { kind: K } } = {
  unknown: { kind: 'unknown' },
  absent: { kind: 'absent' },
  created: { kind: 'created' },
  running: { kind: 'running', pid: 7 },
  exited: { kind: 'exited', code: 3, oomKilled: false },
  lost: { kind: 'lost' },
};

const requests: Readonly<Record<Goal, Pick<TaskView, 'desired' | 'isRemoved'>>> = {
  hold: { desired: TaskState.READY, isRemoved: false },
  run: { desired: TaskState.RUNNING, isRemoved: false },
  stop: { desired: TaskState.SHUTDOWN, isRemoved: false },
  removed: { desired: TaskState.RUNNING, isRemoved: true },
};

/** The next step for each state of the container, as `kind` or `report:STATE`. */
type Row = Readonly<Record<ContainerKind, string>>;
type StateName = keyof typeof TaskState;

const all = (step: string): Row => ({
  unknown: step,
  absent: step,
  created: step,
  running: step,
  exited: step,
  lost: step,
});

const stopping: Row = {
  ...all('report:SHUTDOWN'),
  unknown: 'inspect',
  running: 'shutdown',
};
const removing: Row = {
  ...all('remove'),
  unknown: 'inspect',
  running: 'shutdown',
  absent: 'forget',
};
const ended: Row = { ...all('rest'), unknown: 'inspect', running: 'shutdown' };
const preparing: Row = { ...all('report:READY'), unknown: 'inspect', absent: 'prepare' };
const holding: Row = { ...all('rest'), unknown: 'inspect' };
const ready: Row = { ...all('report:STARTING'), unknown: 'inspect' };
const starting: Row = {
  unknown: 'inspect',
  absent: 'report:FAILED',
  created: 'start',
  running: 'report:RUNNING',
  exited: 'report:FAILED',
  lost: 'report:FAILED',
};
const running: Row = { ...starting, created: 'report:FAILED', running: 'watch' };

const early = {
  hold: all('report:ACCEPTED'),
  run: all('report:ACCEPTED'),
  stop: stopping,
  removed: removing,
};
const over = { hold: ended, run: ended, stop: ended, removed: removing };

/** A missing state does not compile. */
const table: Readonly<Record<StateName, Readonly<Record<Goal, Row>>>> = {
  NEW: early,
  PENDING: early,
  ASSIGNED: early,
  ACCEPTED: { ...early, hold: all('report:PREPARING'), run: all('report:PREPARING') },
  PREPARING: { ...early, hold: preparing, run: preparing },
  READY: { ...early, hold: holding, run: ready },
  STARTING: { ...early, hold: starting, run: starting },
  RUNNING: { ...early, hold: running, run: running },
  COMPLETE: over,
  SHUTDOWN: over,
  FAILED: over,
  REJECTED: over,
  REMOVE: over,
  ORPHANED: over,
};

const calm: TaskView = {
  desired: TaskState.RUNNING,
  observed: TaskState.ASSIGNED,
  isRemoved: false,
  container: containers.unknown,
  health: 'unchecked',
  failure: undefined,
  retryAtMs: undefined,
  restartAtMs: undefined,
  startAtMs: 0,
  holdsNetwork: false,
  isCleared: true,
};

function textOf(step: Step): string {
  if (step.kind !== 'report') return step.kind;
  const name = Object.entries(TaskState).find(([, value]) => value === step.state)?.[0];
  return `report:${name}`;
}

for (const [state, rows] of Object.entries(table)) {
  test(`next step: observed ${state} → as in the table`, () => {
    for (const [requested, row] of Object.entries(rows) as [Goal, Row][]) {
      for (const [kind, expected] of Object.entries(row) as [ContainerKind, string][]) {
        const observed = TaskState[state as StateName];
        const view = { ...calm, ...requests[requested], observed, container: containers[kind] };
        assert.equal(textOf(nextStep(view, 0)), expected, `${requested}, container ${kind}`);
      }
    }
  });
}

test('next step: exit code 0 → COMPLETE with Swarm’s message', () => {
  const container = { kind: 'exited', code: 0, oomKilled: false } as const;
  const step = nextStep({ ...calm, observed: TaskState.RUNNING, container }, 0);
  assert.deepEqual(step, {
    kind: 'report',
    state: TaskState.COMPLETE,
    message: 'finished',
  });
});

test('next step: killed because of its memory limit → the error says so', () => {
  const container = { kind: 'exited', code: 137, oomKilled: true } as const;
  const step = nextStep({ ...calm, observed: TaskState.RUNNING, container }, 0);
  assert.ok(step.kind === 'report');
  assert.deepEqual(step.reason, { code: 'out-of-memory', detail: '137' });
});

test('next step: failure before STARTING → REJECTED, from then on → FAILED', () => {
  const failure = { reason: { code: 'no-image' } } as const;
  const at = (observed: TaskState): Step =>
    nextStep({ ...calm, observed, failure, container: containers.created }, 0);
  assert.equal(textOf(at(TaskState.PREPARING)), 'report:REJECTED');
  assert.equal(textOf(at(TaskState.STARTING)), 'report:FAILED');
  const step = at(TaskState.PREPARING);
  assert.ok(step.kind === 'report');
  assert.equal(step.reason, failure.reason);
  assert.equal(step.message, undefined, 'the message of the state before stays');
});

test('next step: unhealthy → stopped first, then FAILED with any exit code', () => {
  const failure = { reason: { code: 'unhealthy' } } as const;
  const view = { ...calm, observed: TaskState.RUNNING, failure };
  assert.equal(textOf(nextStep({ ...view, container: containers.running }, 0)), 'shutdown');
  const exited = { kind: 'exited', code: 0, oomKilled: false } as const;
  assert.equal(textOf(nextStep({ ...view, container: exited }, 0)), 'report:FAILED');
});

test('next step: no successful health check yet → stays STARTING and is watched', () => {
  const view = { ...calm, observed: TaskState.STARTING, container: containers.running };
  assert.equal(textOf(nextStep({ ...view, health: 'starting' }, 0)), 'watch');
  assert.equal(textOf(nextStep({ ...view, health: 'healthy' }, 0)), 'report:RUNNING');
});

test('next step: ended with addresses → release; removed with addresses → remove', () => {
  const view = { ...calm, holdsNetwork: true, container: containers.exited };
  assert.equal(textOf(nextStep({ ...view, observed: TaskState.FAILED }, 0)), 'release');
  const absent = { ...view, isRemoved: true, container: containers.absent };
  assert.equal(textOf(nextStep(absent, 0)), 'remove');
});

test('next step: before the retry time → waits; after it → continues', () => {
  const view = { ...calm, observed: TaskState.PREPARING, container: containers.absent };
  const waiting = { ...view, retryAtMs: 50 };
  assert.deepEqual(nextStep(waiting, 49), { kind: 'wait', untilMs: 50 });
  assert.equal(textOf(nextStep(waiting, 50)), 'prepare');
});

test('next step: a saved task was never started, no manager yet → starts after the wait', () => {
  const container = containers.created;
  const view = { ...calm, observed: TaskState.STARTING, container, startAtMs: 50 };
  assert.deepEqual(nextStep(view, 49), { kind: 'wait', untilMs: 50 });
  assert.equal(textOf(nextStep(view, 50)), 'start');
});

test('next step: its container ended with the machine, no manager → starts again after the wait', () => {
  for (const observed of [TaskState.STARTING, TaskState.RUNNING]) {
    const view = { ...calm, observed, container: containers.lost, restartAtMs: 50 };
    assert.deepEqual(nextStep(view, 49), { kind: 'wait', untilMs: 50 });
    assert.equal(textOf(nextStep(view, 50)), 'start');
    const exited = { kind: 'exited', code: 0, oomKilled: false } as const;
    assert.equal(textOf(nextStep({ ...view, container: exited }, 50)), 'report:COMPLETE');
  }
});

const anyView: fc.Arbitrary<TaskView> = fc.record({
  desired: fc.constantFrom(
    TaskState.READY,
    TaskState.RUNNING,
    TaskState.COMPLETE,
    TaskState.SHUTDOWN,
    TaskState.REMOVE,
  ),
  observed: fc.constantFrom(...taskStates),
  isRemoved: fc.boolean(),
  container: fc.constantFrom(...Object.values(containers)),
  health: fc.constantFrom('unchecked' as const, 'starting' as const, 'healthy' as const),
  failure: fc.option(fc.constant({ reason: { code: 'other' } }), { nil: undefined }),
  retryAtMs: fc.constant(undefined),
  restartAtMs: fc.constantFrom(undefined, 0, 50),
  startAtMs: fc.constantFrom(0, 50),
  holdsNetwork: fc.boolean(),
  isCleared: fc.boolean(),
});

test('next step: any view → states only move forward, and terminal ones never change', async () => {
  await fc.assert(
    fc.property(anyView, (view) => {
      const step = nextStep(view, 0);
      if (step.kind !== 'report') return;
      assert.ok(step.state > view.observed);
      assert.ok(!isTerminal(view.observed));
      assert.ok(!view.isRemoved);
    }),
  );
});

test('next step: any view → only a new or lost container starts, and only if it should run', async () => {
  await fc.assert(
    fc.property(anyView, (view) => {
      if (nextStep(view, 0).kind !== 'start') return;
      const isNew = view.container.kind === 'created' && view.observed === TaskState.STARTING;
      const isLost = view.container.kind === 'lost' && view.observed >= TaskState.STARTING;
      assert.ok(isNew || (isLost && view.restartAtMs === 0));
      assert.ok(view.desired < TaskState.SHUTDOWN);
      assert.ok(!view.isRemoved);
    }),
  );
});

test('next step: any stopped, removed or ended task → its running container is shut down', async () => {
  await fc.assert(
    fc.property(anyView, (view) => {
      const isUnwanted =
        view.isRemoved || isTerminal(view.observed) || view.desired >= TaskState.SHUTDOWN;
      if (!isUnwanted || view.container.kind !== 'running') return;
      assert.equal(nextStep(view, 0).kind, 'shutdown');
    }),
  );
});

test('next step: an unhealthy container may not have stopped → the failure is not reported yet', () => {
  const failure = { reason: { code: 'unhealthy' }, wasRunning: true } as const;
  const view = { ...calm, observed: TaskState.RUNNING, failure };
  assert.equal(textOf(nextStep({ ...view, container: { kind: 'unknown' } }, 0)), 'inspect');
  assert.equal(textOf(nextStep({ ...view, container: containers.exited }, 0)), 'report:FAILED');
});
