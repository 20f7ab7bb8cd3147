/** A search in the logs that the nodes keep: its address, its requests and the lines to show. */
import type { LogLine } from './log-parser.ts';

const hourMs = 3_600_000;

/** By their names in an address. */
export const periods: ReadonlyMap<string, readonly [label: string, ms: number]> = new Map([
  ['1h', ['Last hour', hourMs]],
  ['1d', ['Last day', 24 * hourMs]],
  ['3d', ['Last 3 days', 72 * hourMs]],
  ['2w', ['Last 2 weeks', 336 * hourMs]],
]);
export const defaultPeriod = '1d';

/** Each task may send this many. */
export const foundLinesMax = 200;
/** On each side of a match, and at most an hour away. */
export const aroundLines = 100;
/** One write of a task gives all its lines the same time. */
const sameTimeLinesMax = 5_000;
/** A single letter would otherwise make thousands of elements in each line. */
const marksMax = 20;

export interface Search {
  /** Empty for all lines. */
  readonly text: string;
  readonly period: string;
  /** Leaves out later matches. */
  readonly untilMs?: number | undefined;
  /** Asks for all lines around the match with this time. */
  readonly atMs?: number | undefined;
}

/** Undefined if the query of the address asks for no search. */
export function searchOf(query: URLSearchParams): Search | undefined {
  const [text, period] = [query.get('q'), query.get('last') ?? ''];
  if (text === null && !periods.has(period)) return undefined;
  const timeOf = (name: string): number | undefined => {
    const value = query.get(name) ?? '';
    return /^\d{1,15}$/.test(value) ? Number(value) : undefined;
  };
  return {
    text: text ?? '',
    period: periods.has(period) ? period : defaultPeriod,
    untilMs: timeOf('until'),
    atMs: timeOf('at'),
  };
}

function queryOf(values: Readonly<Record<string, string | number | undefined>>): string {
  const given = Object.entries(values).filter(([, value]) => value !== undefined && value !== '');
  return String(new URLSearchParams(given.map(([name, value]) => [name, String(value)])));
}

export function addressOf(page: string, { text, period, untilMs, atMs }: Search): string {
  return `${page}?${queryOf({ q: text, last: period, until: untilMs, at: atMs })}`;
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

export function stepsOf({ text, period, untilMs, atMs }: Search, nowMs: number): readonly Step[] {
  const between = (fromMs: number, toMs: number | undefined, more = {}): string =>
    queryOf({
      earlier: 1,
      archived: 'lost',
      since: new Date(fromMs).toISOString(),
      until: toMs && new Date(toMs).toISOString(),
      ...more,
    });
  if (atMs === undefined) {
    const sinceMs = nowMs - (periods.get(period)?.[1] ?? 0);
    // One more than is shown tells whether there are more.
    const selection = { tail: foundLinesMax + 1, ...(text && { grep: text, 'ignore-case': 1 }) };
    return [{ query: between(sinceMs, untilMs, selection), keptMax: foundLinesMax }];
  }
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
    .sort((a, b) => a.timeMs - b.timeMs || (a.time < b.time ? -1 : Number(a.time > b.time)));
  return {
    lines: lines.slice(-keptMax),
    notes: [...new Set([...found.notes, ...notes])],
    hasMore: found.hasMore || lines.length > keptMax,
  };
}

/** The search for the lines before those that were found. It repeats those of one millisecond. */
export function earlierSearch(search: Search, { lines }: Found): Search {
  const firstMs = lines[0]?.timeMs ?? 0;
  return { ...search, untilMs: firstMs === lines.at(-1)?.timeMs ? firstMs - 1 : firstMs };
}

/** Splits a line so that the pieces with an odd index are `text`, in any case. */
export function piecesOf(line: string, text: string): readonly string[] {
  if (text === '') return [line];
  const pattern = new RegExp(`(${text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')})`, 'iu');
  const pieces = line.split(pattern, 2 * marksMax);
  const rest = line.slice(pieces.join('').length);
  return rest === '' ? pieces : [...pieces, rest];
}

/** The lines around the match at `atMs`, and that match. */
export function around(
  lines: readonly LogLine[],
  text: string,
  atMs: number,
): { readonly lines: readonly LogLine[]; readonly match: LogLine | undefined } {
  const match =
    lines.find((line) => line.timeMs === atMs && piecesOf(line.text, text).length > 1) ??
    lines.find(({ timeMs }) => timeMs >= atMs);
  const at = match ? lines.indexOf(match) : lines.length;
  return { lines: lines.slice(Math.max(0, at - aroundLines), at + aroundLines + 1), match };
}
