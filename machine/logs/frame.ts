/**
 * The format of the rotated log files: a sequence of frames, each with a fixed-size head and a
 * line. Every frame has the position up to which the container's raw output is copied, so that
 * copying continues exactly there after a crash.
 *
 * Head in bytes, big endian: kind 1, length 4, milliseconds 6, nanoseconds within them 4, raw
 * position 6.
 */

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

/** Writes the head at `offset`. The line must follow it. */
export function writeFrameHead(target: Buffer, offset: number, head: FrameHead): void {
  target.writeUInt8(kinds.indexOf(head.kind) + 1, offset);
  target.writeUInt32BE(head.length, offset + 1);
  target.writeUIntBE(head.timeMs, offset + 5, 6);
  target.writeUInt32BE(head.timeNs, offset + 11);
  target.writeUIntBE(head.rawEnd, offset + 15, 6);
}

/** Returns undefined if the head is incomplete or invalid, as after a torn write. */
export function readFrameHead(source: Buffer, offset: number): FrameHead | undefined {
  if (source.length - offset < frameHeadBytes) return undefined;
  const kind = kinds[source.readUInt8(offset) - 1];
  if (kind === undefined) return undefined;
  return {
    kind,
    length: source.readUInt32BE(offset + 1),
    timeMs: source.readUIntBE(offset + 5, 6),
    timeNs: source.readUInt32BE(offset + 11),
    rawEnd: source.readUIntBE(offset + 15, 6),
  };
}

/** Returns the offset after the last of the complete frames with which `source` begins. */
export function framesEnd(source: Buffer): number {
  let end = 0;
  while (end + frameHeadBytes <= source.length && kinds[source.readUInt8(end) - 1] !== undefined) {
    const next = end + frameHeadBytes + source.readUInt32BE(end + 1);
    if (next > source.length) break;
    end = next;
  }
  return end;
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
