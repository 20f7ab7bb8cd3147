/**
 * Parses `--since` and `--until`: a duration before now, a date, or Unix seconds. Returns Unix
 * seconds. Unlike in Docker, a duration may have days of 24 hours, and weeks.
 */

import { dayUnits, parseDurationMs } from '#lib/text/duration';
import { msPerSecond } from '#lib/time-units';

const epochPattern = /^\d+(\.\d+)?$/;
const durationPattern = /^\d[\d.]*(ns|us|µs|ms|s|m|h|d|w)/;
/** A date with optional time; without a zone it is local time. */
const datePattern = /^\d{4}-\d\d-\d\d([T ]\d\d(:\d\d(:\d\d(\.\d+)?)?)?)?(Z|[+-]\d\d:\d\d)?$/;

function seconds(ms: number): string {
  return String(ms / msPerSecond);
}

/** Throws for any other format. */
export function parseTimestamp(text: string, nowMs: number): string {
  if (epochPattern.test(text)) return text;
  if (durationPattern.test(text)) return seconds(nowMs - parseDurationMs(text, dayUnits));
  // JavaScript reads a date alone as UTC, but with a time as local: make both local.
  const whole = text.length === 10 ? `${text}T00:00` : text.replace(' ', 'T');
  const ms = datePattern.test(text)
    ? Date.parse(/T\d\d(Z|[+-]|$)/.test(whole) ? whole.replace(/(T\d\d)/, '$1:00') : whole)
    : Number.NaN;
  // JavaScript takes February 30 for a day in March.
  const day = text.slice(0, 10);
  if (Number.isNaN(ms) || !new Date(day).toISOString().startsWith(day)) {
    throw new Error(`invalid time "${text}" (write 10m, 3d, 2026-01-31T12:00:00Z or 1767225600)`);
  }
  return seconds(ms);
}
