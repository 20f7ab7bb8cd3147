/**
 * Decides when to poll for the end of a short operation that is measured repeatedly. Each poll
 * takes time from the measured system, so polls begin shortly before the end is expected. The
 * error is then the same fraction of the result for a fast system and for a slow one.
 */

export interface PollSchedule {
  /** From the start of the operation until the first poll. */
  readonly firstMs: number;
  /** Pause between two polls. */
  readonly periodMs: number;
}

/** A sample that ends at its first poll is the new fastest one, so the next poll comes earlier. */
const firstShare = 0.7;
const periodShare = 0.03;
/** The resolution of timers. */
const periodMsMin = 1;
const periodMsUnknown = 5;

/** `earlierMs` are the samples of the same operation so far. */
export function pollSchedule(earlierMs: readonly number[]): PollSchedule {
  if (earlierMs.length === 0) return { firstMs: 0, periodMs: periodMsUnknown };
  const fastestMs = Math.min(...earlierMs);
  return {
    firstMs: fastestMs * firstShare,
    periodMs: Math.max(periodMsMin, fastestMs * periodShare),
  };
}
