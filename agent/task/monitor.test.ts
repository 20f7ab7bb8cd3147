import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { durationOfMs, msOfDuration, timestampOfMs } from '#model/base/time';
import { Task, TaskState, TaskStatus } from '#proto/gen/swarm';
import { Monitor } from './monitor.ts';
import type { ContainerView } from './next-step.ts';

const { FAILED, RUNNING, STARTING } = TaskState;
const periodMs = 5_000;
const hourMs = 3_600_000;
const running: ContainerView = { kind: 'running', pid: 7 };

class Bench {
  readonly clock = new FakeClock();
  readonly passed: number[] = [];
  readonly watching = Promise.withResolvers<void>();
  isRunning = async (): Promise<boolean> => true;
  monitor = this.open(TaskStatus.create({ state: STARTING }));

  open(status: TaskStatus, task = Task.create({ monitor: durationOfMs(periodMs) })): Monitor {
    return new Monitor(task, status, {
      clock: this.clock,
      log: nullLogger,
      isRunning: () => this.isRunning(),
      onPassed: (ranFor) => this.passed.push(msOfDuration(ranFor)),
    });
  }

  measure(state: TaskState, container = running): number | undefined {
    const ranFor = this.monitor.measure(state, container);
    return ranFor && msOfDuration(ranFor);
  }

  start(): void {
    assert.equal(this.measure(RUNNING), 0);
    void this.monitor.during(this.watching.promise);
  }

  exitNow(): ContainerView {
    return { kind: 'exited', code: 1, oomKilled: false, exitedAtMs: this.clock.now() };
  }
}

test('monitor: the task runs for the period while the clock jumps → one report, after it', async () => {
  const bench = new Bench();
  bench.start();
  bench.clock.jump(hourMs);
  await bench.clock.advanceAsync(periodMs - 1);
  assert.deepEqual(bench.passed, []);
  await bench.clock.advanceAsync(hourMs);
  assert.deepEqual(bench.passed, [periodMs + 1]);
  assert.equal(bench.clock.pendingCount, 0);
});

test('monitor: an early exit is noticed late → no confirmation, and the time until the exit', async () => {
  const bench = new Bench();
  bench.start();
  await bench.clock.advanceAsync(1_000);
  const exited = bench.exitNow();
  bench.isRunning = async () => false;
  await bench.clock.advanceAsync(20_000);
  bench.watching.resolve();
  await bench.clock.advanceAsync(0);
  assert.equal(bench.measure(FAILED, exited), 1_000);
  assert.deepEqual([bench.passed, bench.clock.pendingCount], [[], 0]);
});

test('monitor: the runtime does not answer → it is asked again', async () => {
  const bench = new Bench();
  bench.isRunning = () => Promise.reject(new Error('containerd restarts'));
  bench.start();
  await bench.clock.advanceAsync(2 * periodMs);
  assert.equal(bench.passed.length, 0);
  bench.isRunning = async () => true;
  await bench.clock.advanceAsync(1_000);
  assert.equal(bench.passed.length, 1);
});

test('monitor: an unhealthy container stops slowly → the time until its check failed', () => {
  const bench = new Bench();
  bench.measure(RUNNING);
  bench.clock.advance(3_000);
  bench.monitor.noteFailure();
  bench.clock.advance(10_000);
  assert.equal(bench.measure(FAILED, bench.exitNow()), 3_000);
});

test('monitor: the daemon restarts → the period continues, or begins again after a wrong clock', async () => {
  for (const [agoMs, leftMs] of [
    [2_000, 3_000],
    [-hourMs, periodMs],
  ] as const) {
    const bench = new Bench();
    const timestamp = timestampOfMs(bench.clock.now() - agoMs);
    bench.monitor = bench.open(TaskStatus.create({ state: RUNNING, timestamp }));
    bench.start();
    assert.equal(bench.clock.nextDelayMs, leftMs);
  }
});

test('monitor: the task never ran → 0; no update monitors it → nothing', () => {
  const bench = new Bench();
  assert.equal(bench.measure(STARTING), undefined);
  assert.equal(bench.measure(FAILED, { kind: 'created' }), 0);
  bench.monitor = bench.open(TaskStatus.create(), Task.create());
  assert.equal(bench.measure(RUNNING), undefined);
});

test('monitor: a task completes that no update monitors → its run is measured', async () => {
  const bench = new Bench();
  bench.monitor = bench.open(TaskStatus.create({ state: STARTING }), Task.create());
  assert.equal(bench.measure(RUNNING), undefined);
  await bench.clock.advanceAsync(20_000);
  assert.equal(bench.measure(TaskState.COMPLETE, bench.exitNow()), 20_000);
});
