/** Turns the frames of a container's log into batches of lines for a log server. */
import type { Cursor } from '../cursor.ts';
import type { FrameHead, FrameStream } from '../frame.ts';
import { lineBytesMax, lineFeed } from '../line-splitter.ts';
import type { SentPosition } from './sent-position.ts';
import type { PartialLine, SentLine } from './types.ts';

/** A batch is in memory while the server takes it. */
export const sentBatchBytesMax = 64 * 1024;
/** What the objects of a line take in memory besides its text. */
const headBytes = 200;

export interface UnsentBatch {
  readonly lines: readonly SentLine[];
  /** The position after the last line. */
  readonly end: SentPosition;
}

interface Unfinished {
  readonly id: string;
  pieces: number;
}

/** Marks the pieces of long lines. */
class Pieces {
  readonly #unfinished: Partial<Record<FrameStream, Unfinished>> = {};

  next(stream: FrameStream, rawEnd: number, data: Buffer): PartialLine | undefined {
    const isLast = data.at(-1) === lineFeed || data.length < lineBytesMax;
    const before = this.#unfinished[stream];
    if (before === undefined && isLast) return undefined;
    const line = before ?? { id: `${stream}-${rawEnd - data.length}`, pieces: 0 };
    line.pieces++;
    if (isLast) delete this.#unfinished[stream];
    else this.#unfinished[stream] = line;
    return { id: line.id, ordinal: line.pieces, isLast };
  }
}

function withoutLineFeed(data: Buffer): Buffer {
  return data.at(-1) === lineFeed ? data.subarray(0, -1) : data;
}

function note(lostBytes: number, { timeMs, timeNs }: FrameHead): SentLine {
  const text = `[${lostBytes} bytes of output were removed before the log server took them]`;
  return { stream: 'stderr', timeMs, timeNs, text: Buffer.from(text), partial: undefined };
}

/**
 * Yields all lines from `start` to the end of the log. A note takes the place of output that the
 * rotation removed meanwhile.
 */
export async function* unsentBatches(
  cursor: Cursor,
  start: SentPosition,
): AsyncGenerator<UnsentBatch> {
  const pieces = new Pieces();
  let end = start;
  let lines: SentLine[] = [];
  let bytes = 0;
  let lostBytes = 0;
  for await (const { head, data, end: offset } of cursor.read()) {
    const { kind, rawEnd, timeMs, timeNs } = head;
    const position = { ...end, segment: cursor.segment, offset };
    if (kind === 'stdout-mark' || kind === 'stderr-mark') {
      const stream = kind === 'stdout-mark' ? 'stdout' : 'stderr';
      lostBytes += Math.max(0, rawEnd - end[stream]);
      end = { ...position, [stream]: rawEnd };
      continue;
    }
    if (lostBytes > 0) lines.push(note(lostBytes, head));
    lostBytes = 0;
    const partial = pieces.next(kind, rawEnd, data);
    lines.push({ stream: kind, timeMs, timeNs, text: withoutLineFeed(data), partial });
    end = { ...position, [kind]: rawEnd };
    bytes += data.length + headBytes;
    if (bytes < sentBatchBytesMax) continue;
    yield { lines, end };
    lines = [];
    bytes = 0;
  }
  if (lines.length > 0) yield { lines, end };
}
