/** Formats times and sizes as docker does: `2 minutes ago`, `4.26MB`. */

import { clockSkewMsMax } from '../skew.ts';
import { humanDuration } from './human-duration.ts';

/** `2 minutes ago`. A time in the future shows that a clock is wrong, or was. */
export function ago(nowMs: number, time: string | undefined): string {
  const ms = Date.parse(time ?? '');
  if (Number.isNaN(ms)) return '';
  if (ms - nowMs > clockSkewMsMax) return `${humanDuration(ms - nowMs)} in the future`;
  return `${humanDuration(Math.max(0, nowMs - ms))} ago`;
}

/** Like `ago`, for a time in seconds since 1970. */
export function secondsAgo(nowMs: number, seconds: number): string {
  return ago(nowMs, new Date(seconds * 1000).toISOString());
}

/** `2026-11-20 22:20:55.356 +0000 utc`: Go's time, as docker shows it in `inspect --pretty`. */
export function timeText(time: string): string {
  const text = time
    .replace('T', ' ')
    .replace(/0{0,9}Z$/, '')
    .replace(/\.$/, '');
  return `${text} +0000 utc`;
}

const sizeUnits = ['B', 'kB', 'MB', 'GB', 'TB'];

/** Powers of 1000 with three digits, as docker shows image sizes. */
export function humanSize(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < sizeUnits.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${Number(value.toPrecision(3))}${sizeUnits[unit]}`;
}

/** The first twelve characters, which are enough to tell objects apart. */
export function shortId(id: string, full = false): string {
  return full ? id : id.replace(/^sha256:/, '').slice(0, 12);
}

/** `a=1,b=2`, as in docker's lists. */
export function labelsText(labels: Readonly<Record<string, string>> | null | undefined): string {
  const entries = Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
  return entries.sort().join(',');
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Truncates text to `charsMax` characters, the last of which is then an ellipsis. */
export function ellipsis(text: string, charsMax: number): string {
  return text.length <= charsMax ? text : `${text.slice(0, charsMax - 1)}…`;
}

/** `1 node`, `3 nodes`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
