import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { RestartPauses } from './restart-pauses.ts';

const hourMs = 3_600_000;
const pauseMs = 6_400;

test('restart pause: the clock is set during it → it keeps its length', () => {
  for (const byMs of [-hourMs, hourMs]) {
    const clock = new FakeClock();
    const pauses = new RestartPauses(clock);
    const record = { id: 'a', pauseMs, restartAtMs: clock.now() + pauseMs };
    assert.equal(pauses.leftMs(record), pauseMs);
    clock.advance(400);
    clock.jump(byMs);
    assert.equal(pauses.leftMs(record), 6_000);
    clock.advance(6_000);
    assert.equal(pauses.leftMs(record), 0);
  }
});

test('restart pause: an earlier run stored an end far in the future → one pause from now', () => {
  const clock = new FakeClock();
  const pauses = new RestartPauses(clock);
  const record = { id: 'a', pauseMs, restartAtMs: clock.now() + hourMs };
  assert.equal(pauses.leftMs(record), pauseMs);
  clock.advance(pauseMs);
  assert.equal(pauses.leftMs(record), 0);
});
