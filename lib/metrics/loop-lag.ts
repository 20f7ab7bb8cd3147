/** Measures how long work waits for the event loop. */
import type { Clock, Timer } from '../clock.ts';

/** Limits the work after a very long stall, such as a paused virtual machine. */
const missedSamplesMax = 1_000;

/**
 * Reports the lag once per period. A stall also counts for each sample that was due during it.
 * `monitorEventLoopDelay` counts it once, which hides long stalls from percentiles.
 */
export function watchLoopLag(
  clock: Clock,
  periodMs: number,
  onSample: (lagMs: number) => void,
): Timer {
  let dueMs = clock.monotonic() + periodMs;
  let timer = clock.schedule(periodMs, sample);
  function sample(): void {
    const nowMs = clock.monotonic();
    const lagMs = Math.max(0, nowMs - dueMs);
    const missed = Math.floor(lagMs / periodMs);
    for (let at = 0; at <= Math.min(missed, missedSamplesMax); at++) {
      onSample(lagMs - at * periodMs);
    }
    dueMs += (missed + 1) * periodMs;
    timer = clock.schedule(Math.ceil(dueMs - nowMs), sample);
  }
  return { cancel: () => timer.cancel() };
}
