/** Counts in how many looks in a row the leader has seen something. Pure. */

/** The time between two looks while something is being counted. */
export const lookMs = 1_000;

/** The length of each streak, by a key for what was seen. */
export type Streaks = ReadonlyMap<string, number>;

/** The streaks after a look that has seen `keys`. All others end. */
export function afterLook(before: Streaks, keys: readonly string[]): Streaks {
  return new Map(keys.map((key) => [key, (before.get(key) ?? 0) + 1]));
}
