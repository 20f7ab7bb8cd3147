/**
 * Returns freed memory to the kernel. The C library keeps what the compiler and bursts of work have
 * used, about a fifth of an idle daemon's memory.
 */
import type { Clock, Timer } from '../clock.ts';

export const trimPeriodMs = 10_000;
/** Trimming blocks the process for some milliseconds, so it waits for a period with little work. */
const quietMsMax = trimPeriodMs / 5;
/** Less work than this has freed too little to be worth a trim. */
const workMsMin = 500;

export interface TrimDeps {
  readonly clock: Clock;
  /** The processor time that the process has used. */
  cpuMs(): number;
  trim(): void;
}

export function trimWhenQuiet({ clock, cpuMs, trim }: TrimDeps): Timer {
  let [lookedAtMs, trimmedAtMs] = [cpuMs(), Number.NEGATIVE_INFINITY];
  let timer = clock.schedule(trimPeriodMs, look);
  function look(): void {
    const usedMs = cpuMs();
    if (usedMs - lookedAtMs <= quietMsMax && usedMs - trimmedAtMs >= workMsMin) {
      trim();
      trimmedAtMs = usedMs;
    }
    lookedAtMs = usedMs;
    timer = clock.schedule(trimPeriodMs, look);
  }
  return { cancel: () => timer.cancel() };
}
