import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { durationOfMs } from '#model/base/time';
import { createHealthConfig } from '#proto/gen/swarm';
import type { Healthcheck } from '../images/registry-client/image-config.ts';
import type { HealthCheck, HealthState } from './health.ts';
import {
  afterProbe,
  afterReport,
  healthCheckOf,
  initialHealth,
  mergeHealthcheck,
  nextProbeMs,
} from './health.ts';

const check: HealthCheck = {
  probe: ['check'],
  intervalMs: 10_000,
  timeoutMs: 1_000,
  retries: 3,
  startPeriodMs: 0,
  startIntervalMs: 5_000,
};

/** Runs probes that take no time, with these results. Returns the times at which they ran. */
function run(config: HealthCheck, results: readonly boolean[]): { at: number[]; end: HealthState } {
  let state = initialHealth(config, true);
  const at: number[] = [];
  for (const isSuccess of results) {
    at.push(nextProbeMs(state));
    state = afterProbe(state, config, isSuccess, nextProbeMs(state));
  }
  return { at, end: state };
}

test('health: an awaited container → it is found ready within an eighth of its start, and no probe counts', () => {
  const { at, end } = run({ ...check, intervalMs: 30_000, isAwaited: true }, Array(40).fill(false));
  for (const [index, ms] of at.entries()) {
    const before = at[index - 1] ?? 0;
    assert.ok(ms - before <= Math.max(50, before / 8) + 0.001, `${ms} after ${before}`);
  }
  assert.deepEqual([end.failures, (at.at(-1) ?? 0) > 15_000], [0, true]);
});

test('health: ready early → healthy early, although only one probe per interval counts', () => {
  const { at, end } = run(check, [false, false, true]);
  assert.deepEqual(at, [250, 500, 1_000]);
  assert.equal(end.status, 'healthy');
  assert.equal(nextProbeMs(end), 11_000);
});

test('health: never ready → unhealthy after as many intervals as retries, not earlier', () => {
  let state = initialHealth(check, true);
  while (state.status === 'starting') {
    state = afterProbe(state, check, false, nextProbeMs(state));
  }
  assert.equal(state.status, 'unhealthy');
  assert.equal(state.nextCountedMs - check.intervalMs, 30_000);
});

test('health: failures in the start period → ignored, and probed with its own interval', () => {
  const patient = { ...check, startPeriodMs: 60_000 };
  let state = initialHealth(patient, true);
  while (nextProbeMs(state) < 60_000) {
    state = afterProbe(state, patient, false, nextProbeMs(state));
    assert.equal(state.failures, 0);
  }
  assert.equal(state.status, 'starting');
  assert.equal(state.nextCountedMs, 60_000);
});

test('health: occasional failures of a running container → healthy until enough in a row', () => {
  let state = initialHealth(check, false);
  for (const isSuccess of [false, false, true, false, false]) {
    state = afterProbe(state, check, isSuccess, nextProbeMs(state));
    assert.equal(state.status, 'healthy');
  }
  state = afterProbe(state, check, false, nextProbeMs(state));
  assert.equal(state.status, 'unhealthy');
});

test('health: any results → the next probe is always later than the last', async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean(), { maxLength: 40 }), fc.nat(100_000), (results, period) => {
      const { at } = run({ ...check, startPeriodMs: period }, results);
      for (const [index, time] of at.entries()) {
        assert.ok(time > (at[index - 1] ?? 0), `probe ${index} at ${time}`);
      }
    }),
  );
});

const said: Healthcheck = {
  test: [],
  intervalMs: 0,
  timeoutMs: 0,
  startPeriodMs: 0,
  startIntervalMs: 0,
  retries: 0,
};

test('health check: none, disabled, or without a command → no check', () => {
  assert.equal(healthCheckOf(undefined), undefined);
  assert.equal(healthCheckOf(said), undefined);
  assert.equal(healthCheckOf({ ...said, test: ['NONE'] }), undefined);
  assert.equal(healthCheckOf({ ...said, test: ['CMD'] }), undefined);
});

test('health check: a shell command → Docker’s defaults for missing fields', () => {
  const config = createHealthConfig({
    test: ['CMD-SHELL', 'curl -f localhost'],
    interval: durationOfMs(2_000),
  });
  assert.deepEqual(healthCheckOf(mergeHealthcheck(config, undefined)), {
    probe: ['/bin/sh', '-c', 'curl -f localhost'],
    intervalMs: 2_000,
    timeoutMs: 30_000,
    retries: 3,
    startPeriodMs: 0,
    startIntervalMs: 5_000,
  });
});

test('health check: from the image → used, with the spec’s times, and disabled by NONE', () => {
  const image = { ...said, test: ['CMD', 'probe'], intervalMs: 7_000, retries: 9 };
  assert.equal(mergeHealthcheck(undefined, image), image);
  const timed = createHealthConfig({ interval: durationOfMs(1_000) });
  assert.deepEqual(mergeHealthcheck(timed, image), { ...image, intervalMs: 1_000 });
  const off = createHealthConfig({ test: ['NONE'] });
  assert.equal(healthCheckOf(mergeHealthcheck(off, image)), undefined);
  const other = createHealthConfig({ test: ['CMD', 'mine'] });
  assert.deepEqual(healthCheckOf(mergeHealthcheck(other, image))?.probe, ['mine']);
});

test('health report: many probes → the latest five and the number of failures', () => {
  const probe = (code: number) => ({ startedAt: '', endedAt: '', code, output: '' });
  let report = afterReport(
    { status: 'starting', failures: 0, probes: [] },
    initialHealth(check, false),
    probe(0),
  );
  for (let code = 1; code <= 6; code++) {
    report = afterReport(report, { ...initialHealth(check, false), failures: code }, probe(code));
  }
  assert.deepEqual(
    report.probes.map(({ code }) => code),
    [2, 3, 4, 5, 6],
  );
  assert.equal(report.failures, 6);
  assert.equal(report.status, 'healthy');
});
