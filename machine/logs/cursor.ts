/** Reads a container's rotated log in order, from any position. */
import { forEachFrame, type StoredBlock } from './block.ts';
import { type FrameHead, frameHeadBytes } from './frame.ts';
import { packedFrameBytesMax } from './packed.ts';
import {
  blocksOf,
  firstLineMs,
  listSegments,
  nextSegment,
  openSegment,
  type Segment,
} from './segment-files.ts';

/** Bytes per read of an uncompressed file. Must be more than the longest frame. */
const bufferBytes = 64 * 1024;

export interface Frame {
  readonly head: FrameHead;
  readonly data: Buffer;
  /** The offset after the frame in its file. */
  readonly end: number;
}

/** A place between two frames. */
export interface LogPosition {
  /** The number of the file. */
  readonly segment: number;
  /** As in the uncompressed file. */
  readonly offset: number;
}

const start: LogPosition = { segment: 0, offset: 0 };

/** Returns the numbers of the files that may have lines at or after this time. */
export async function segmentsSince(folder: string, sinceMs = 0): Promise<readonly number[]> {
  const numbers = await listSegments(folder);
  // Looks for the last file that begins earlier: from the end in growing steps, and then by halves.
  let [low, high] = [0, sinceMs === 0 ? 0 : numbers.length - 1];
  for (let step = 0; low < high; step = 2 * step + 1) {
    const at = Math.max(high - step, (low + high + 1) >> 1);
    const firstMs = await firstLineMs(folder, numbers[at] ?? 0);
    if (firstMs > 0 && firstMs < sinceMs) low = at;
    else high = at - 1;
  }
  return numbers.slice(low);
}

/** Keeps its position between calls. */
export class Cursor {
  readonly #folder: string;
  readonly #buffer: Buffer;
  #segment: number;
  #offset: number;
  #file: Segment | undefined;

  /** A search needs blocks that hold long lines whole. */
  constructor(folder: string, { segment, offset }: LogPosition = start, isForSearch = false) {
    this.#buffer = Buffer.allocUnsafeSlow(isForSearch ? packedFrameBytesMax : bufferBytes);
    this.#folder = folder;
    this.#segment = segment;
    this.#offset = offset;
  }

  /** The number of the file that the last frame came from. */
  get segment(): number {
    return this.#segment;
  }

  /** Yields all frames from the current position to the end of the log. */
  async *read(): AsyncGenerator<Frame> {
    const from = { segment: this.#segment, offset: this.#offset };
    for await (const { frameBytes, load } of this.readBlocks()) {
      const frames: Frame[] = [];
      let end = this.#offset - frameBytes;
      forEachFrame(load(), (head, data) => {
        end += frameHeadBytes + head.length;
        if (this.#segment > from.segment || end > from.offset) frames.push({ head, data, end });
      });
      yield* frames;
    }
  }

  /** Like `read`. In a compressed file, the first block may begin before the position. */
  async *readBlocks(): AsyncGenerator<StoredBlock> {
    if (this.#file === undefined && this.#segment > 0) {
      this.#file = await openSegment(this.#folder, this.#segment);
    }
    for (;;) {
      if (this.#file !== undefined) yield* this.#readRest(this.#file);
      const next = await nextSegment(this.#folder, this.#segment);
      if (next === undefined) return;
      // The next file exists, so this one is complete: read what was appended since.
      if (this.#file?.form === 'plain') yield* this.#readRest(this.#file);
      await this.close();
      this.#file = await openSegment(this.#folder, next);
      this.#segment = next;
      this.#offset = 0;
    }
  }

  async close(): Promise<void> {
    await this.#file?.handle.close();
    this.#file = undefined;
  }

  async *#readRest(file: Segment): AsyncGenerator<StoredBlock> {
    let end = file.form === 'plain' ? this.#offset : 0;
    for await (const block of blocksOf(file, end, this.#buffer)) {
      end += block.frameBytes;
      if (end <= this.#offset) continue;
      this.#offset = end;
      yield block;
    }
  }
}
