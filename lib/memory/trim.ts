/**
 * Returns freed memory to the kernel. The C library keeps what the compiler and bursts of work have
 * used, about a fifth of an idle daemon's memory.
 */
import type { Clock, Timer } from '../clock.ts';

export const trimPeriodMs = 10_000;
/** A trim blocks the process for some milliseconds. Less work than this has freed too little. */
const workMsMin = 200;

export interface TrimDeps {
  readonly clock: Clock;
  /** The processor time that the process has used. */
  cpuMs(): number;
  trim(): void;
}

export function trimAfterWork({ clock, cpuMs, trim }: TrimDeps): Timer {
  let trimmedAtMs = Number.NEGATIVE_INFINITY;
  let timer = clock.schedule(trimPeriodMs, look, 'rough');
  function look(): void {
    const usedMs = cpuMs();
    if (usedMs - trimmedAtMs >= workMsMin) {
      trim();
      trimmedAtMs = usedMs;
    }
    timer = clock.schedule(trimPeriodMs, look, 'rough');
  }
  return { cancel: () => timer.cancel() };
}
