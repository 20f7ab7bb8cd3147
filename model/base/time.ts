/**
 * Converts times and durations of protobuf messages to milliseconds or nanoseconds, and times to
 * RFC 3339 text with nanoseconds, as in the HTTP API.
 */
import { msPerSecond, nsPerMs, nsPerSecond } from '#lib/time-units';
import { Duration, Timestamp } from '#proto/gen/google';

/** `ms` may have a fraction, which is kept to the nanosecond as far as a number can hold it. */
export function timestampOfMs(ms: number): Timestamp {
  const seconds = Math.floor(ms / msPerSecond);
  const nanos = Math.round((ms - seconds * msPerSecond) * nsPerMs);
  return nanos === nsPerSecond
    ? Timestamp.create({ seconds: seconds + 1, nanos: 0 })
    : Timestamp.create({ seconds, nanos });
}

/** Milliseconds since 1970. An absent time is 0, as on the wire. */
export function msOfTimestamp(time: Timestamp | undefined): number {
  return time === undefined ? 0 : time.seconds * msPerSecond + time.nanos / nsPerMs;
}

/** Seconds and nanoseconds have the same sign, as protobuf requires. */
export function durationOfNs(ns: number): Duration {
  const seconds = Math.trunc(ns / nsPerSecond);
  // Adding 0 turns -0 into 0.
  return Duration.create({ seconds: seconds + 0, nanos: ns - seconds * nsPerSecond });
}

/** A fraction of a millisecond is kept to the nanosecond. */
export function durationOfMs(ms: number): Duration {
  const seconds = Math.trunc(ms / msPerSecond);
  const rest = durationOfNs(Math.round((ms - seconds * msPerSecond) * nsPerMs));
  return Duration.create({ seconds: seconds + rest.seconds, nanos: rest.nanos });
}

export function nsOfDuration(duration: Duration): number {
  return duration.seconds * nsPerSecond + duration.nanos;
}

export function msOfDuration(duration: Duration): number {
  return duration.seconds * msPerSecond + duration.nanos / nsPerMs;
}

/** What Go prints for a time that was never set. Clients expect it. */
export const zeroTimeText = '0001-01-01T00:00:00Z';

/** RFC 3339 can represent the years 1 to 9999. */
const secondsMin = Date.parse(zeroTimeText) / msPerSecond;
const secondsMax = Date.parse('9999-12-31T23:59:59Z') / msPerSecond;

/**
 * RFC 3339 in UTC, without trailing zeros in the fraction, like Go's RFC3339Nano. Nodes may report
 * any time; one outside the range is shown as the nearest valid one.
 */
export function rfc3339(time: Timestamp | undefined): string {
  if (time === undefined) return zeroTimeText;
  const seconds = Math.min(Math.max(time.seconds, secondsMin), secondsMax);
  const whole = new Date(seconds * msPerSecond).toISOString().slice(0, -'.000Z'.length);
  const fraction = String(time.nanos)
    .padStart(9, '0')
    .replace(/(?<!0)0+$/, '');
  return fraction === '' ? `${whole}Z` : `${whole}.${fraction}Z`;
}

/** Whether the calendar has the day `YYYY-MM-DD`. `Date` takes February 30 for a day in March. */
export function isCalendarDay(day: string): boolean {
  return new Date(day).toJSON()?.startsWith(day) === true;
}

const rfc3339Pattern =
  /^(\d{4}-\d{2}-\d{2})[Tt ](\d{2}:\d{2}:\d{2})(?:\.(\d{1,9})\d*)?([Zz]|[+-]\d{2}:\d{2})$/;

/** Undefined if the text is not an RFC 3339 time. */
export function parseRfc3339(text: string): Timestamp | undefined {
  const match = rfc3339Pattern.exec(text);
  if (match === null) return undefined;
  const [, date = '', clock, fraction = '', zone = 'Z'] = match;
  const ms = Date.parse(`${date}T${clock}${zone.toUpperCase()}`);
  if (Number.isNaN(ms) || !isCalendarDay(date)) return undefined;
  return Timestamp.create({ seconds: ms / msPerSecond, nanos: Number(fraction.padEnd(9, '0')) });
}
