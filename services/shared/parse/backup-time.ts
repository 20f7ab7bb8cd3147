/** Parses `--at`, which selects the newest backup up to a time. */
import { dayUnits, parseDurationMs } from '#lib/text/duration';
import { parseTimestamp } from './timestamp.ts';

const datePattern =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d)(?::(\d\d)(?::(\d\d)(\.\d+)?)?)?)?(Z|[+-]\d\d:\d\d)?$/;
/** Seconds since 1970 have ten digits. A shorter number is a date or a duration with a typo. */
const epochPattern = /^\d{10}(\.\d+)?$/;

function durationMs(text: string): number {
  if (/^[+-]?\d*$/.test(text)) throw new Error('a duration needs a unit');
  return parseDurationMs(text, dayUnits);
}

/** A date, hour, minute or second includes all of itself: `03:00` finds the backup of 03:00:02. */
function endOfDateMs(parts: RegExpExecArray): number {
  const [, date, hour = '23', minute = '59', second = '59', fraction = '.999', zone = ''] = parts;
  return Number(parseTimestamp(`${date}T${hour}:${minute}:${second}${fraction}${zone}`, 0)) * 1000;
}

/** Returns RFC 3339. A time without a zone is local. */
export function parseAt(text: string, nowMs: number): string {
  const trimmed = text.trim();
  try {
    const date = datePattern.exec(trimmed.toUpperCase());
    if (date !== null) return new Date(Math.round(endOfDateMs(date))).toISOString();
    if (epochPattern.test(trimmed)) return new Date(Number(trimmed) * 1000).toISOString();
    return new Date(Math.max(0, nowMs - durationMs(trimmed))).toISOString();
  } catch (cause) {
    const forms =
      '2026-01-31, "2026-01-31 12:00", 2026-01-31T12:00:00Z, or an age such as 2h or 3d';
    throw new Error(`invalid time "${text}" for --at: write ${forms}`, { cause });
  }
}
