/** Caches the results of a pure function of a text. */

/**
 * Callers share the results and must not change them. Errors are not cached. The cache is cleared
 * when it is full.
 */
export function memoize<T extends string | object>(
  entriesMax: number,
  compute: (text: string) => T,
): (text: string) => T {
  const results = new Map<string, T>();
  return (text) => {
    const known = results.get(text);
    if (known !== undefined) return known;
    const result = compute(text);
    if (results.size >= entriesMax) results.clear();
    results.set(text, result);
    return result;
  };
}
