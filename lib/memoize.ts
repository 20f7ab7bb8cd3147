/** Caches the results of a pure function of a text. */
import { RecentMap } from './collections.ts';

/**
 * Callers share the results and must not change them. Errors are not cached. A full cache drops its
 * oldest result.
 */
export function memoize<T extends string | object>(
  entriesMax: number,
  compute: (text: string) => T,
): (text: string) => T {
  const results = new RecentMap<string, T>(entriesMax);
  return (text) => results.getOrInsertComputed(text, () => compute(text));
}
