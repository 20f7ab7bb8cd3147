/** Looks for the first seed that fails with a mutant and passes without it. */

/** Runs a seed, and returns its violation. */
type Run = (seed: number) => Promise<string | undefined>;

export interface Verdict {
  readonly found: { readonly seed: number; readonly violation: string } | undefined;
  /** Seeds that fail without the mutant, too, and so prove nothing. */
  readonly spoiled: readonly number[];
}

export async function search(
  firstSeed: number,
  seeds: number,
  runs: Readonly<Record<'mutated' | 'plain', Run>>,
): Promise<Verdict> {
  const spoiled: number[] = [];
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const violation = await runs.mutated(seed);
    if (violation === undefined) continue;
    if ((await runs.plain(seed)) === undefined) return { found: { seed, violation }, spoiled };
    spoiled.push(seed);
  }
  return { found: undefined, spoiled };
}
