/** Times in query parameters: seconds since 1970, with an optional fraction, or RFC 3339. */
import { ShoalError } from '#lib/errors';
import { msOfTimestamp, parseRfc3339 } from '#model/base/time';
import { parseTimestamp } from '#services/shared/parse/timestamp';
import type { ApiRequest } from './request.ts';

const epochPattern = /^-?\d{1,12}(?:\.\d+)?$/;

/**
 * Milliseconds since 1970. Undefined if the parameter was not sent or is zero, which means "no
 * limit".
 */
export function timeParam(request: ApiRequest, name: string): number | undefined {
  const raw = request.text(name);
  if (raw === '' || raw === '0') return undefined;
  if (epochPattern.test(raw)) return Number(raw) * 1000;
  const parsed = parseRfc3339(raw);
  if (parsed !== undefined) return msOfTimestamp(parsed);
  throw new ShoalError(
    'invalid_argument',
    `invalid value for "${name}": ${JSON.stringify(raw)}: want seconds since 1970 or RFC 3339`,
  );
}

/** Parses the filter `until`: a time, or a duration before now such as `1.5h`. */
export function parseUntil(text: string, nowMs: number): number {
  const parsed = parseRfc3339(text);
  if (parsed !== undefined) return msOfTimestamp(parsed);
  try {
    return Number(parseTimestamp(text, nowMs)) * 1000;
  } catch {
    throw new ShoalError(
      'invalid_argument',
      `invalid filter 'until=${text}': want RFC 3339, seconds since 1970 or a duration such as 24h`,
    );
  }
}
