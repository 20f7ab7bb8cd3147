import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { askManagers } from './leader-client.ts';

test('askManagers: no time left for the last attempt → the error says why the others failed', async () => {
  const clock = new FakeClock();
  const options = {
    purpose: 'join the swarm',
    addresses: () => ['m1:2377'],
    deadlineMs: 1_000,
    signal: new AbortController().signal,
  };
  const codes = ['unavailable', 'deadline_exceeded'] as const;
  let attempts = 0;
  const asking = askManagers(options, { clock, random: seededRandom(1) }, async () => {
    const code = codes[attempts++] ?? 'unavailable';
    if (code === 'deadline_exceeded') clock.advance(1_000);
    throw new ShoalError(code, code);
  });
  const refused = assert.rejects(asking, {
    code: 'deadline_exceeded',
    message: 'could not join the swarm within 1 s (m1:2377: unavailable)',
  });
  await clock.advanceAsync(500);
  await refused;
  assert.equal(attempts, 2);
});
