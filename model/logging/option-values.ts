/** Parses the values of log options. The messages are those of Docker, after the option's name. */

import { ShoalError } from '#lib/errors';
import { parseDuration } from '#lib/text/duration';
import { nsPerMs } from '#lib/time-units';

export type LogOptions = Readonly<Record<string, string>>;

export function invalidOption(option: string, reason: string): ShoalError {
  return new ShoalError('invalid_argument', `log option ${option}: ${reason}`);
}

const unitBytes: Readonly<Record<string, number>> = {
  '': 1,
  k: 2 ** 10,
  m: 2 ** 20,
  g: 2 ** 30,
  t: 2 ** 40,
};

export function sizeOf(option: string, text: string): number {
  const match = /^(\d{1,15}(?:\.\d{1,9})?) ?([kmgt]?)i?b?$/i.exec(text);
  const bytes = Number(match?.[1]) * (unitBytes[match?.[2]?.toLowerCase() ?? ''] ?? 0);
  if (Number.isSafeInteger(Math.round(bytes))) return Math.round(bytes);
  throw invalidOption(option, `invalid size: '${text}' (write 10m)`);
}

const booleans = new Map([
  ...['1', 't', 'T', 'TRUE', 'true', 'True'].map((text) => [text, true] as const),
  ...['0', 'f', 'F', 'FALSE', 'false', 'False'].map((text) => [text, false] as const),
]);

export function isTrue(text: string): boolean {
  return booleans.get(text) === true;
}

/** Returns false for an option that was not given. */
export function booleanOf(option: string, options: LogOptions): boolean {
  const text = options[option] ?? '';
  const value = text === '' ? false : booleans.get(text);
  if (value !== undefined) return value;
  throw invalidOption(option, `"${text}": invalid syntax (write true or false)`);
}

/** Returns undefined for an option that was not given. */
export function integerOf(
  option: string,
  options: LogOptions,
  [min, max]: readonly [number, number],
): number | undefined {
  const text = options[option] ?? '';
  if (text === '') return undefined;
  const value = /^[+-]?\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw invalidOption(option, `"${text}" is not a number from ${min} to ${max}`);
}

/** Returns undefined for an option that was not given. */
export function durationMsOf(option: string, options: LogOptions): number | undefined {
  const text = options[option] ?? '';
  if (text === '') return undefined;
  try {
    return parseDuration(text) / nsPerMs;
  } catch (error) {
    throw invalidOption(option, (error as Error).message);
  }
}
