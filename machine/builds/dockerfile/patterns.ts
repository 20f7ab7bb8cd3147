/**
 * The patterns of `${V#p}`, `${V%p}` and `${V/p/r}`, with `*` and `?`. Matching follows all
 * alternatives side by side, because a RegExp could take years for `*a*a*a…`.
 */
import type { Budget } from '#lib/budget';
import { refusal } from './errors.ts';

const anyText = Symbol('*');
const anyChar = Symbol('?');
type Part = string | typeof anyText | typeof anyChar;

function charsOf(text: string, budget: Budget): string[] {
  budget.chargeSteps(text.length >> 3);
  return [...text];
}

function partsOf(pattern: string, budget: Budget): Part[] {
  budget.chargeSteps(pattern.length);
  return (pattern.match(/\\?./gsu) ?? []).map((token) => {
    if (token === '*') return anyText;
    if (token === '?') return anyChar;
    if (!token.startsWith('\\')) return token;
    if (/^\\[*?\\}/]$/.test(token)) return token.slice(1);
    throw refusal(`the pattern ${pattern} has an invalid escape: ${token}`);
  });
}

/** Returns the offsets at which a match that begins at `start` can end, in rising order. */
function endsOf(
  parts: readonly Part[],
  chars: readonly string[],
  start: number,
  budget: Budget,
): readonly number[] {
  const ends: number[] = [];
  let reached = new Set([0]);
  for (let at = start; at <= chars.length && reached.size > 0; at++) {
    const next = new Set<number>();
    const char = chars[at];
    // The iteration also visits the parts that it adds.
    for (const index of reached) {
      const part = parts[index];
      if (part === undefined) ends.push(at);
      if (part === anyText) reached.add(index + 1);
      // As in BuildKit, a wildcard does not match a line feed.
      const accepts = typeof part === 'symbol' ? char !== '\n' : part === char;
      if (accepts) next.add(part === anyText ? index : index + 1);
    }
    budget.chargeSteps(1 + (reached.size >> 2));
    reached = next;
  }
  return ends;
}

/** Removes the shortest or longest match from the start or the end of the value. */
export function trimMatch(
  value: string,
  pattern: string,
  { atEnd, isLongest }: { readonly atEnd: boolean; readonly isLongest: boolean },
  budget: Budget,
): string {
  const turned = <T>(list: T[]): T[] => (atEnd ? list.reverse() : list);
  const chars = turned(charsOf(value, budget));
  const end = endsOf(turned(partsOf(pattern, budget)), chars, 0, budget).at(isLongest ? -1 : 0);
  return turned(chars.slice(end ?? 0)).join('');
}

/** Replaces the first match, or all. Each match is as long as possible. */
export function replaceMatches(
  value: string,
  pattern: string,
  replacement: string,
  replacesAll: boolean,
  budget: Budget,
): string {
  const parts = partsOf(pattern, budget);
  const chars = charsOf(value, budget);
  let result = '';
  let lastEnd = -1;
  for (let at = 0; at <= chars.length;) {
    const end = endsOf(parts, chars, at, budget).at(-1);
    if (end !== undefined && end !== lastEnd) {
      budget.chargeBytes(replacement.length);
      result += replacement;
      if (!replacesAll) return result + chars.slice(end).join('');
      lastEnd = end;
    }
    if (end !== undefined && end > at) at = end;
    else result += chars[at++] ?? '';
  }
  return result;
}
