/** The order in which compared systems take their turns. */

/** Each round begins with the next system, so that none is always the first or the last. */
export function rotated<T>(systems: readonly T[], round: number): readonly T[] {
  const first = round % systems.length;
  return [...systems.slice(first), ...systems.slice(0, first)];
}
