import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FailedPing, pingDeadlineMs, prolonged, type Silence } from './hang.ts';

/** How many pings fail until containerd counts as hung. */
function pingsUntilHang(change: (count: number) => Partial<FailedPing>): number | undefined {
  let silence: Silence | undefined;
  for (let count = 1; count < 100; count++) {
    const endedMs = count * 12_000;
    const ping = { sentMs: endedMs - pingDeadlineMs, endedMs, cpuTicks: 7, isBusy: false };
    silence = prolonged(silence, { ...ping, ...change(count) });
    if (silence?.isHang) return count;
  }
  return undefined;
}

test('hang: containerd does nothing → hung after the second ping', () => {
  assert.equal(
    pingsUntilHang(() => ({})),
    2,
  );
});

test('hang: it computes, or waits for a processor or a disk → it gets two minutes', () => {
  assert.equal(
    pingsUntilHang((count) => ({ cpuTicks: count })),
    11,
  );
  assert.equal(
    pingsUntilHang(() => ({ isBusy: true })),
    11,
  );
});

test('hang: the daemon itself is paused during the pings → never hung', () => {
  assert.equal(
    pingsUntilHang(() => ({ sentMs: -60_000 })),
    undefined,
  );
});
