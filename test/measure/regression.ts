/** Decides whether a build is worse than an older one, from the rounds of both. */
import { median } from './summary.ts';

export type Better = 'higher' | 'lower';

export type Change =
  | 'worse'
  | 'better'
  | 'same'
  /** The medians differ, but the rounds overlap too much to tell. */
  | 'noisy'
  /** The medians differ, and no order of so few rounds could rule out chance. */
  | 'too few rounds';

/** Medians that differ by this share or less count as the same. */
const differenceShareMin = 0.1;
/** With three rounds each, this requires that every round of one build beats all of the other. */
const chanceMax = 0.05;

/**
 * The chance that two equal builds with `rounds` and `otherRounds` give at most `wins` pairs of
 * rounds in which the first is ahead: the exact, one-sided Mann-Whitney test.
 */
export function chanceOfAtMost(wins: number, rounds: number, otherRounds: number): number {
  const known = new Map<string, number>();
  const chance = (left: number, first: number, second: number): number => {
    if (left < 0) return 0;
    if (left >= first * second) return 1;
    const key = `${left} ${first} ${second}`;
    // The best round either belongs to the first build and wins against all others, or it does not.
    const result =
      known.get(key) ??
      (first * chance(left - second, first - 1, second) +
        second * chance(left, first, second - 1)) /
        (first + second);
    known.set(key, result);
    return result;
  };
  return chance(wins, rounds, otherRounds);
}

function isRare(wins: number, rounds: number, otherRounds: number): boolean {
  return chanceOfAtMost(wins, rounds, otherRounds) <= chanceMax + Number.EPSILON;
}

/** Both lists need at least one value. */
export function changeOf(own: readonly number[], old: readonly number[], better: Better): Change {
  const difference = median(own) - median(old);
  if (Math.abs(difference) <= differenceShareMin * Math.abs(median(old))) return 'same';
  if (!isRare(0, own.length, old.length)) return 'too few rounds';
  const [higher, lower] = difference > 0 ? [own, old] : [old, own];
  // A tie counts as an exception, so that coarse values do not look certain.
  const exceptions = higher.flatMap((value) => lower.filter((other) => other >= value)).length;
  if (!isRare(exceptions, own.length, old.length)) return 'noisy';
  return difference > 0 === (better === 'higher') ? 'better' : 'worse';
}
