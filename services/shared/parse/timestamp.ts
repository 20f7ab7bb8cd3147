/**
 * Parses `--since` and `--until`: a duration before now, a date, or Unix seconds. Returns Unix
 * seconds. Unlike in Docker, a duration may have days of 24 hours, and weeks.
 */

import { dayUnits, parseDurationMs } from '#lib/text/duration';
import { msPerSecond } from '#lib/time-units';
import { isCalendarDay } from '#model/base/time';

const epochPattern = /^\d+(\.\d+)?$/;
/** September 2001. A smaller number is a date without dashes, or a duration without a unit. */
const epochSecondsMin = 1e9;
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
  if (Number.isNaN(ms) || !isCalendarDay(text.slice(0, 10))) {
    throw new Error(`invalid time "${text}" (write 10m, 3d, 2026-01-31T12:00:00Z or 1767225600)`);
  }
  return seconds(ms);
}

/** For the flags of commands. Docker's API takes any number for seconds since 1970. */
export function parseTimeFlag(text: string, nowMs: number): string {
  if (epochPattern.test(text) && Number(text) > 0 && Number(text) < epochSecondsMin) {
    const remedy = 'add a unit, as in 30m, or write a date as 2026-01-31';
    throw new Error(`invalid time "${text}": a number counts the seconds since 1970; ${remedy}`);
  }
  return parseTimestamp(text, nowMs);
}
