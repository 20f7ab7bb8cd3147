/** The value of `shoal.log-retention`: an age, a size on each node, or both, such as `30d,10%`. */
import { humanMemory } from '#lib/text/memory';
import { parseBytes } from '#lib/text/units';
import type { ValueType } from '../values.ts';

export interface LogRetention {
  readonly keepMs: number;
  readonly size: { readonly percent: number } | { readonly bytes: number };
}

const hourMs = 3_600_000;
const unitHours: Readonly<Record<string, number>> = { h: 1, d: 24, w: 7 * 24 };
const keepMsMax = 3_650 * 24 * hourMs;
const percentMax = 80;
const bytesMin = 10 * 1024 * 1024;

export const defaultLogRetention: LogRetention = { keepMs: 14 * 24 * hourMs, size: { percent: 5 } };

const syntax = `an age (1h to 3650d), a size on each node (10MB or more, or 1% to ${percentMax}% of its disk), or both`;

/** A plain `m` is refused, because it could mean minutes, months or megabytes. */
function parsePart(part: string): Partial<LogRetention> | undefined {
  const [, digits, unit = ''] = /^(\d{1,9}(?:\.\d{1,3})?) *([a-z%]+)$/i.exec(part) ?? [];
  const number = Number(digits);
  if (/^(h|hours?|d|days?|w|weeks?)$/i.test(unit)) {
    const keepMs = Math.round(number * (unitHours[unit.charAt(0).toLowerCase()] ?? 0) * hourMs);
    return keepMs >= hourMs && keepMs <= keepMsMax ? { keepMs } : undefined;
  }
  if (unit === '%')
    return number >= 1 && number <= percentMax ? { size: { percent: number } } : undefined;
  const bytes = /^([mgt]i?b|[gt])$/i.test(unit) ? parseBytes(part) : 0;
  return bytes >= bytesMin ? { size: { bytes } } : undefined;
}

function parse(text: string): LogRetention {
  const parts = text.trim() === '' ? [] : text.split(',').map((part) => parsePart(part.trim()));
  const keys = parts.flatMap((part) => Object.keys(part ?? {}));
  if (new Set(keys).size < parts.length) {
    throw new Error(`${JSON.stringify(text)} is not ${syntax}: write 30d, 20GB or 30d,10%`);
  }
  return Object.assign({}, defaultLogRetention, ...parts);
}

export const logRetention: ValueType<LogRetention> = { syntax, parse, joiner: ',' };

/** For example `14d in 5% of each disk`. */
export function retentionText(retention: LogRetention): string {
  const { size } = retention;
  const room =
    'bytes' in size ? `${humanMemory(size.bytes)} on each node` : `${size.percent}% of each disk`;
  return `${keepText(retention)} in ${room}`;
}

/** A share and a number of bytes cannot be compared without the disks. */
export function mayKeepLess(before: LogRetention, after: LogRetention): boolean {
  const [was, is] = [before.size, after.size];
  if (after.keepMs < before.keepMs) return true;
  if ('bytes' in was) return !('bytes' in is) || is.bytes < was.bytes;
  return 'bytes' in is || is.percent < was.percent;
}

/** For example `14d` or `36h`. */
export function keepText({ keepMs }: LogRetention): string {
  const hours = keepMs / hourMs;
  return hours % 24 === 0 ? `${hours / 24}d` : `${hours}h`;
}
