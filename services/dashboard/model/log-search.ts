/** A search in the logs that the nodes keep: its address, its requests and the lines to show. */
import { literal } from './excerpt.ts';
import type { LogLine } from './log-parser.ts';
import { wordsOf } from './text.ts';

const hourMs = 3_600_000;

/** By their names in an address. */
export const periods: ReadonlyMap<string, readonly [label: string, ms: number]> = new Map([
  ['1h', ['Last hour', hourMs]],
  ['1d', ['Last day', 24 * hourMs]],
  ['3d', ['Last 3 days', 72 * hourMs]],
  // A minute less than nodes keep by default, so that a note does not always appear.
  ['2w', ['Last 2 weeks', 336 * hourMs - 60_000]],
]);
export const defaultPeriod = '1d';

/** Each task may send this many. */
export const foundLinesMax = 200;
/** On each side of a match, and at most an hour away. */
export const aroundLines = 100;
/** The API selects by milliseconds, and one write of a task may have many lines. */
const sameTimeLinesMax = 5_000;

export interface Search {
  /** Empty for all lines. */
  readonly text: string;
  readonly period: string;
  /** Leaves out later matches. */
  readonly untilMs?: number | undefined;
  /** Leaves out this many of the last matches, which an earlier page has shown. */
  readonly skip?: number | undefined;
  /** Asks for all lines around the one with this `time`. */
  readonly at?: string | undefined;
}

/** Undefined if the query of the address asks for no search. */
export function searchOf(query: URLSearchParams): Search | undefined {
  const [text, period] = [query.get('q'), query.get('last') ?? ''];
  if (text === null && !periods.has(period)) return undefined;
  const numberOf = (name: string): number | undefined => {
    const value = query.get(name) ?? '';
    return /^\d{1,13}$/.test(value) ? Number(value) : undefined;
  };
  const [at, skip] = [query.get('at') ?? '', numberOf('skip')];
  return {
    text: text?.trim() ?? '',
    period: periods.has(period) ? period : defaultPeriod,
    untilMs: numberOf('until'),
    skip: skip && Math.min(skip, sameTimeLinesMax),
    at: /^\d{4}-/.test(at) && Date.parse(at) > 0 ? at : undefined,
  };
}

function queryOf(values: Readonly<Record<string, string | number | undefined>>): string {
  const given = Object.entries(values).filter(([, value]) => value !== undefined && value !== '');
  return String(new URLSearchParams(given.map(([name, value]) => [name, String(value)])));
}

export function addressOf(page: string, { text, period, untilMs, skip, at }: Search): string {
  return `${page}?${queryOf({ q: text, last: period, until: untilMs, skip, at })}`;
}

export interface Found {
  /** Oldest first. */
  readonly lines: readonly LogLine[];
  /** What is not covered. */
  readonly notes: readonly string[];
  /** Earlier lines were left out. */
  readonly hasMore: boolean;
}

export const nothingFound: Found = { lines: [], notes: [], hasMore: false };

/** One request of a search. */
export interface Step {
  readonly query: string;
  /** The most lines to have after this step. */
  readonly keptMax: number;
  /** Whether the rest of the answer is not needed. */
  isEnough?(found: Found): boolean;
}

/** As under Live, a line must have all words, in any order. */
function grepOf(text: string): Readonly<Record<string, string | number>> {
  const [grep, ...others] = wordsOf(text);
  if (grep === undefined) return {};
  if (others.length === 0) return { grep, 'ignore-case': 1 };
  const conditions = [grep, ...others].map((word) => `(?=[^]*?${literal(word)})`);
  return { grep: `^${conditions.join('')}`, regexp: 1, 'ignore-case': 1 };
}

export function stepsOf(search: Search, nowMs: number): readonly Step[] {
  const { text, period, untilMs, skip = 0, at } = search;
  const between = (fromMs: number, toMs: number | undefined, more = {}): string =>
    queryOf({
      earlier: 1,
      archived: 'lost',
      since: new Date(fromMs).toISOString(),
      until: toMs && new Date(toMs).toISOString(),
      ...more,
    });
  if (at === undefined) {
    const keptMax = foundLinesMax + skip;
    const sinceMs = nowMs - (periods.get(period)?.[1] ?? 0);
    // One more than is shown tells whether there are more.
    const selection = { tail: keptMax + 1, ...grepOf(text) };
    return [{ query: between(sinceMs, untilMs, selection), keptMax }];
  }
  const atMs = Date.parse(at);
  return [
    { query: between(atMs - hourMs, atMs - 1, { tail: aroundLines }), keptMax: aroundLines },
    {
      query: between(atMs, atMs + hourMs),
      keptMax: Number.POSITIVE_INFINITY,
      isEnough: ({ lines }) =>
        lines.length > sameTimeLinesMax || (lines.at(-aroundLines)?.timeMs ?? 0) > atMs,
    },
  ];
}

/** Keeps the newest lines. Those of a slow node arrive after newer ones of the others. */
export function withLines(found: Found, added: readonly LogLine[], keptMax: number): Found {
  const notes = added.filter(({ isNote }) => isNote).map(({ text }) => text);
  const lines = found.lines
    .concat(added.filter(({ isNote }) => !isNote))
    .sort((a, b) => (a.time < b.time ? -1 : Number(a.time > b.time)));
  // The tail of a task counts each piece of a long line.
  const pieces = new Map<string, number>();
  for (const line of lines) pieces.set(line.taskId, (pieces.get(line.taskId) ?? 0) + line.pieces);
  return {
    lines: lines.slice(-keptMax),
    notes: [...new Set([...found.notes, ...notes])],
    hasMore: found.hasMore || Math.max(lines.length, ...pieces.values()) > keptMax,
  };
}

/** The search for the lines before those that were found. */
export function earlierSearch(search: Search, { lines }: Found): Search {
  const untilMs = lines[0]?.timeMs ?? 0;
  const skip = lines.filter(({ timeMs }) => timeMs === untilMs).length;
  if (skip > sameTimeLinesMax) return { ...search, untilMs: untilMs - 1, skip: undefined };
  return { ...search, untilMs, skip };
}

export function shownLines({ skip = 0, at }: Search, { lines }: Found): readonly LogLine[] {
  if (at === undefined) return lines.slice(0, Math.max(0, lines.length - skip));
  const middle = lines.filter(({ time }) => time < at).length;
  return lines.slice(Math.max(0, middle - aroundLines), middle + aroundLines + 1);
}
