/** Durations in Go's notation, such as `1m30s`, as docker's commands and files have them. */
import { durationText } from './units.ts';

const unitNs: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  // The micro sign and the Greek letter look the same.
  µs: 1e3,
  μs: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
};

/**
 * 100 years. Up to here, a number holds the nanoseconds of all whole seconds exactly. Beyond 104 days,
 * it may round a fraction, by less than a microsecond.
 */
export const durationNsMax = 100 * 365 * 24 * 3600e9;
/** Longer than any useful duration, so that errors can quote the text. */
const lengthMax = 64;

/** Parses a Go duration such as `1h30m` or `1.5s` into nanoseconds; `0` needs no unit. */
export function parseDuration(text: string): number {
  return parseDurationWith(text, {});
}

/** Like `parseDuration`, with the nanoseconds of further units, whose names have one letter. */
export function parseDurationWith(
  text: string,
  moreUnits: Readonly<Record<string, number>>,
): number {
  const ns = nanosecondsOf(text, moreUnits);
  if (ns > durationNsMax) throw new Error(`duration "${text}" is longer than 100 years`);
  return Math.round(ns);
}

/** Parses a Go duration into milliseconds. Unlike `parseDurationWith`, it has no limit. */
export function parseDurationMs(
  text: string,
  moreUnits: Readonly<Record<string, number>> = {},
): number {
  return nanosecondsOf(text, moreUnits) / 1e6;
}

const unitWords: readonly (readonly [RegExp, string])[] = [
  [/^(s|secs?|seconds?)$/i, 's'],
  [/^(mins?|minutes?)$/i, 'm'],
  [/^(h|hrs?|hours?)$/i, 'h'],
  [/^(d|days?)$/i, 'd'],
  [/^(w|weeks?)$/i, 'w'],
];
const hourNs = 3600e9;
export const dayUnits = { d: 24 * hourNs, w: 7 * 24 * hourNs } as const;

/**
 * Rewrites `1d`, `2 Hours` or `1h 30m` in Go's notation. An invalid text stays as it is, and so does
 * `1M`, which may mean a month.
 */
export function plainDuration(text: string): string {
  if (text.length > lengthMax) return text;
  const short = text
    .trim()
    .replace(
      /(?<=\d) *([a-z]+) */gi,
      (_, unit: string) => unitWords.find(([word]) => word.test(unit))?.[1] ?? unit,
    );
  try {
    const ns = nanosecondsOf(short, dayUnits);
    if (!/[dw]/.test(short)) return short;
    const rest = Math.round(ns % hourNs);
    return `${Math.floor(ns / hourNs)}h${rest === 0 ? '' : durationText(rest)}`;
  } catch {
    return text;
  }
}

function nanosecondsOf(text: string, moreUnits: Readonly<Record<string, number>>): number {
  if (/^[+-]?0$/.test(text)) return 0;
  let rest = text.slice(0, lengthMax).replace(/^\+/, '');
  let ns = 0;
  do {
    const part = /^(\d+(?:\.\d*)?|\.\d+)([nuµμm]s|[a-z])/.exec(rest);
    const unit = unitNs[part?.[2] ?? ''] ?? moreUnits[part?.[2] ?? ''];
    if (part === null || unit === undefined || text.length > lengthMax) {
      const shown = text.length > lengthMax ? `${rest}…` : text;
      throw new Error(`invalid duration "${shown}" (write 10s, 1m30s, 500ms)`);
    }
    ns += Number(part[1]) * unit;
    rest = rest.slice(part[0].length);
  } while (rest !== '');
  return ns;
}
