/** Summarizes repeated measurements. No mean, because a single outlier would change it. */

export interface Summary {
  readonly count: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
}

/**
 * Returns undefined without values. For an even count, the median is halfway between the middle
 * two.
 */
export function summarize(values: readonly number[]): Summary | undefined {
  const sorted = [...values].sort((a, b) => a - b);
  const min = sorted[0];
  const max = sorted.at(-1);
  const upper = sorted[Math.floor(sorted.length / 2)];
  const lower = sorted[Math.floor((sorted.length - 1) / 2)];
  if (min === undefined || max === undefined || lower === undefined || upper === undefined) {
    return undefined;
  }
  return { count: sorted.length, min, median: (lower + upper) / 2, max };
}

/** NaN without values. */
export function median(values: readonly number[]): number {
  return summarize(values)?.median ?? Number.NaN;
}
