/**
 * Reads and writes JSON without rounding large integers. A spec may have one, such as a ulimit of
 * 2^63 - 1, and Docker would refuse the rounded value.
 */

const mark = '\\u0000integer:';
/** Strings are matched too, so that digits in them are skipped. */
const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const marked = /"\\u0000integer:(-?\d+)"/g;

function isTooLarge(token: string): boolean {
  return /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
}

/** A large integer becomes a text that `stringifyExact` turns back. */
export function parseExact<T>(json: string): T {
  if (!/\d{16}/.test(json)) return JSON.parse(json);
  return JSON.parse(json.replace(tokens, (one) => (isTooLarge(one) ? `"${mark}${one}"` : one)));
}

export function stringifyExact(value: unknown): string {
  return JSON.stringify(value).replace(marked, '$1');
}
