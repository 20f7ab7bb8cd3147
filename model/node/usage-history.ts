/** The steps of the history of use, on which nodes and managers agree. */

export const stepMs = 300_000;
export const stepsPerDay = 288;

/** Steps are counted from 1970. */
export function stepOf(timeMs: number): number {
  return Math.floor(timeMs / stepMs);
}
