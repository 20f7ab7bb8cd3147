/**
 * Reads and writes JSON without rounding large integers. A spec of Docker may have one, such as a
 * ulimit of 2^63 - 1, and Docker would refuse the rounded value.
 */

const mark = '\\u0000integer:';
/** Strings are matched too, so that digits in them are skipped. */
const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const marked = /"\\u0000integer:(-?\d+)"/g;
/** Enough for the mark and 64 bits. */
const markedCharsMax = 32;

function isTooLarge(token: string): boolean {
  return /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
}

/** A large integer becomes a text that `stringifyExact` turns back. */
export function parseExact<T>(json: string): T {
  if (!/\d{16}/.test(json)) return JSON.parse(json);
  return JSON.parse(json.replace(tokens, (one) => (isTooLarge(one) ? `"${mark}${one}"` : one)));
}

/** Like `parseExact` for the values of one key, in any case. Returns the JSON to parse. */
export function markExact(json: string, key: string): string {
  const values = new RegExp(`("${key}"\\s*:\\s*)([1-9]\\d{15,19})(?![\\d.eE])`, 'gi');
  return json.replace(values, (_, start, digits) => `${start}"${mark}${digits}"`);
}

/** The value of an integer, whether it was parsed as a number or exactly. Otherwise undefined. */
export function exactInteger(value: unknown): bigint | undefined {
  if (typeof value === 'number') return Number.isInteger(value) ? BigInt(value) : undefined;
  if (typeof value !== 'string' || value.length > markedCharsMax) return undefined;
  const digits = stringifyExact(value);
  return digits.startsWith('"') ? undefined : BigInt(digits);
}

export function stringifyExact(value: unknown): string {
  return JSON.stringify(value).replace(marked, '$1');
}
