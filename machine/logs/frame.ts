/**
 * The format of the rotated log files: a sequence of frames, each with a fixed-size head and a
 * line. Every frame has the position up to which the container's raw output is copied, so that
 * copying continues exactly there after a crash.
 *
 * Head in bytes, big endian: kind 1, length 4, milliseconds 6, nanoseconds within them 4, raw
 * position 6.
 */

import { lineFeed } from './line-splitter.ts';

export const frameHeadBytes = 21;

export type FrameStream = 'stdout' | 'stderr';

/** A mark has no line. It stores the raw position at the start of a new file. */
export type FrameKind = FrameStream | 'stdout-mark' | 'stderr-mark';

const kinds: readonly FrameKind[] = ['stdout', 'stderr', 'stdout-mark', 'stderr-mark'];

export interface FrameHead {
  readonly kind: FrameKind;
  readonly length: number;
  readonly timeMs: number;
  readonly timeNs: number;
  /** The position in the raw file after this frame's line. */
  readonly rawEnd: number;
}

// These functions run for each line, and the checks in Buffer's own methods would double their cost.

function write24(target: Buffer, at: number, value: number): void {
  target[at] = value >>> 16;
  target[at + 1] = value >>> 8;
  target[at + 2] = value;
}

function read24(source: Buffer, at: number): number {
  return ((source[at] ?? 0) << 16) | ((source[at + 1] ?? 0) << 8) | (source[at + 2] ?? 0);
}

const past24 = 2 ** 24;

function read32(source: Buffer, at: number): number {
  return (source[at] ?? 0) * past24 + read24(source, at + 1);
}

function read48(source: Buffer, at: number): number {
  return read24(source, at) * past24 + read24(source, at + 3);
}

/** Writes the head at `offset`. The line must follow it. */
export function writeFrameHead(target: Buffer, offset: number, head: FrameHead): void {
  const { kind, length, timeMs, timeNs, rawEnd } = head;
  target[offset] = kinds.indexOf(kind) + 1;
  target[offset + 1] = length >>> 24;
  write24(target, offset + 2, length);
  write24(target, offset + 5, timeMs / past24);
  write24(target, offset + 8, timeMs);
  target[offset + 11] = timeNs >>> 24;
  write24(target, offset + 12, timeNs);
  write24(target, offset + 15, rawEnd / past24);
  write24(target, offset + 18, rawEnd);
}

function kindAt(source: Buffer, offset: number): FrameKind | undefined {
  return source.length - offset < frameHeadBytes ? undefined : kinds[(source[offset] ?? 0) - 1];
}

/** Returns undefined if the head is incomplete or invalid, as after a torn write. */
export function readFrameHead(source: Buffer, offset: number): FrameHead | undefined {
  const kind = kindAt(source, offset);
  if (kind === undefined) return undefined;
  return {
    kind,
    length: read32(source, offset + 1),
    timeMs: read48(source, offset + 5),
    timeNs: read32(source, offset + 11),
    rawEnd: read48(source, offset + 15),
  };
}

/**
 * Returns the length of the frame at `offset` if it continues a run of `count` lines, which begins with
 * `first` and ends at the position `rawEnd`. Otherwise it returns -1.
 */
export function lengthIfNext(
  source: Buffer,
  offset: number,
  first: FrameHead,
  count: number,
  rawEnd: number,
): number {
  if (kindAt(source, offset) !== first.kind) return -1;
  const length = read32(source, offset + 1);
  const isNextTime =
    read48(source, offset + 5) === first.timeMs &&
    read32(source, offset + 11) === first.timeNs + count;
  return isNextTime && read48(source, offset + 15) === rawEnd + length ? length : -1;
}

/**
 * Returns the offset after the last of the complete frames with which `source` begins, that after
 * the last one that ends a line, and the times of the earliest and latest line, which are 0 without lines.
 */
export function measureFrames(
  source: Buffer,
): Record<'end' | 'linesEnd' | 'firstMs' | 'lastMs', number> {
  const found = { end: 0, linesEnd: 0, firstMs: 0, lastMs: 0 };
  while (kindAt(source, found.end) !== undefined) {
    const length = read32(source, found.end + 1);
    if (found.end + frameHeadBytes + length > source.length) break;
    const timeMs = read48(source, found.end + 5);
    if (length > 0 && (found.firstMs === 0 || timeMs < found.firstMs)) found.firstMs = timeMs;
    if (timeMs > found.lastMs) found.lastMs = timeMs;
    found.end += frameHeadBytes + length;
    if (length > 0 && source[found.end - 1] === lineFeed) found.linesEnd = found.end;
  }
  return found;
}

/** The last rendered time. Lines that were copied together share their millisecond. */
let last = { timeMs: 0, text: '1970-01-01T00:00:00.000' };

/** Returns the time in RFC 3339 with nanoseconds. */
export function renderFrameTime({ timeMs, timeNs }: Pick<FrameHead, 'timeMs' | 'timeNs'>): string {
  if (timeMs !== last.timeMs) {
    last = { timeMs, text: new Date(timeMs).toISOString().slice(0, -1) };
  }
  return `${last.text}${String(timeNs).padStart(6, '0')}Z`;
}
