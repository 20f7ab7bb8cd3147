/**
 * Lines of a log that were stored together travel as one run, so that they share one object and one
 * message. Their times lie in one millisecond and follow each other by one nanosecond. All lines but
 * the last one end with their only line feed.
 */

export interface LineRun {
  /** The time of the first line, in RFC 3339 with nanoseconds. */
  readonly time: string;
  readonly data: Uint8Array;
  /** The number of lines after the first one. */
  readonly moreLines: number;
}

const lineFeed = 10;
/** A time ends with the nanoseconds within its millisecond, and a `Z`. */
const nsDigits = 6;
const nsStart = -(nsDigits + 1);
/** What the objects of a run take in memory. */
const runHeadBytes = 300;
/** Limits the number of short lines in a batch, because clients get a prefix with each. */
const lineHeadBytes = 32;

function nsOf(time: string): number {
  return Number(time.slice(nsStart, -1));
}

export function timeOfLine({ time }: LineRun, index: number): string {
  if (index === 0) return time;
  return `${time.slice(0, nsStart)}${String(nsOf(time) + index).padStart(nsDigits, '0')}Z`;
}

export function lastTimeOf(run: LineRun): string {
  return timeOfLine(run, run.moreLines);
}

/** Returns the offset after the line that begins at `start`. */
export function endOfLine(data: Uint8Array, start: number): number {
  const found = data.indexOf(lineFeed, start);
  return found < 0 ? data.length : found + 1;
}

/** Counts the lines between two offsets. The last one needs no line feed. */
export function countLines(data: Uint8Array, start: number, end: number): number {
  let count = 0;
  for (let at = start; at < end; at = endOfLine(data, at)) count++;
  return count;
}

/** The size with which a run counts towards the limits of queues and batches. */
export function runBytes({ data, moreLines }: LineRun): number {
  return runHeadBytes + data.length + moreLines * lineHeadBytes;
}

/** Returns the lines up to `time` and the later ones; undefined if either part would be empty. */
export function splitRun<T extends LineRun>(run: T, time: string): readonly [T, T] | undefined {
  if (time < run.time || time >= lastTimeOf(run)) return undefined;
  const { data, moreLines } = run;
  const count = nsOf(time) - nsOf(run.time) + 1;
  // The time may come from another node, and may have another form.
  if (!(count >= 1 && count <= moreLines)) return undefined;
  let end = 0;
  for (let line = 0; line < count; line++) end = endOfLine(data, end);
  return [
    { ...run, data: data.subarray(0, end), moreLines: count - 1 },
    {
      ...run,
      data: data.subarray(end),
      moreLines: moreLines - count,
      time: timeOfLine(run, count),
    },
  ];
}

/** Returns the lines that are later than `time`; undefined if there are none. */
export function runAfter<T extends LineRun>(run: T, time: string): T | undefined {
  return run.time > time ? run : splitRun(run, time)?.[1];
}
