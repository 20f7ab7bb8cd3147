import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ErrorCode, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { instantClock } from '../runtime/testing/defaults.ts';
import { type ProbeOutcome, probeUntilChange } from './prober.ts';

const check = {
  probe: ['check'],
  intervalMs: 10_000,
  timeoutMs: 1_000,
  retries: 3,
  startPeriodMs: 0,
  startIntervalMs: 5_000,
};

/** Probes a healthy container whose checks fail with `code`. */
function probe(code: ErrorCode): Promise<ProbeOutcome> {
  const deps = {
    clock: instantClock,
    limiter: new Limiter(1),
    exec: async () => {
      throw new ShoalError(code, 'no check was made');
    },
    connect: () => assert.fail('the check is a command'),
    onProbe: () => {},
  };
  return probeUntilChange(check, false, deps, new AbortController().signal);
}

test('prober: the runtime is away or does not answer → no result for the container', async () => {
  for (const code of ['unavailable', 'deadline_exceeded'] as const) {
    await assert.rejects(probe(code), { code });
  }
});

test('prober: the check cannot be run in the container → unhealthy', async () => {
  assert.equal((await probe('failed_precondition')).kind, 'unhealthy');
});

test('prober: a failed check prints a secret → masked before the detail is cut', async () => {
  const deps = {
    clock: instantClock,
    limiter: new Limiter(1),
    exec: async () => ({ code: 1, output: `${'x'.repeat(195)}swordfish` }),
    connect: () => assert.fail('the check is a command'),
    onProbe: () => {},
    masked: (output: string) => output.replace('swordfish', '***'),
  };
  const outcome = await probeUntilChange(check, false, deps, new AbortController().signal);
  assert.match(JSON.stringify(outcome), /x\*\*\*"/);
});

test('prober: a check passes and prints a secret → masked in the record of the probe', async () => {
  const outputs: string[] = [];
  const deps = {
    clock: instantClock,
    limiter: new Limiter(1),
    exec: async () => ({ code: 0, output: 'swordfish is valid' }),
    connect: () => assert.fail('the check is a command'),
    onProbe: (_: unknown, { output }: { output: string }) => void outputs.push(output),
    masked: (output: string) => output.replace('swordfish', '***'),
  };
  await probeUntilChange(check, true, deps, new AbortController().signal);
  assert.deepEqual(outputs, ['*** is valid']);
});
