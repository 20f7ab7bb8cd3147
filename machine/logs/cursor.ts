/** Reads the frames of a container's rotated log in order, from any position. */
import type { FileHandle } from 'node:fs/promises';
import { type FrameHead, forEachFrame, framesEnd } from './frame.ts';
import { listSegments, openSegment } from './segment-files.ts';

/** Bytes per read. Must be more than the longest frame. */
const blockBytes = 64 * 1024;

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
  readonly offset: number;
}

const start: LogPosition = { segment: 0, offset: 0 };

/** Keeps its position between calls. */
export class Cursor {
  readonly #folder: string;
  readonly #block = Buffer.allocUnsafeSlow(blockBytes);
  #segment: number;
  #offset: number;
  #handle: FileHandle | undefined;

  constructor(folder: string, { segment, offset }: LogPosition = start) {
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
    for await (const block of this.readBlocks()) {
      // A copy, because lines may wait for a slow reader.
      const bytes = Buffer.from(block);
      const offset = this.#offset - bytes.length;
      const frames: Frame[] = [];
      forEachFrame(bytes, (head, first) => {
        const end = first + head.length;
        frames.push({ head, data: bytes.subarray(first, end), end: offset + end });
      });
      yield* frames;
    }
  }

  /**
   * Like `read`, but yields the bytes of one or more complete frames at a time. The caller may
   * change them; the next read overwrites them.
   */
  async *readBlocks(): AsyncGenerator<Buffer> {
    if (this.#handle === undefined && this.#segment > 0) {
      this.#handle = await openSegment(this.#folder, this.#segment);
    }
    for (;;) {
      if (this.#handle !== undefined) yield* this.#readRest(this.#handle);
      const numbers = await listSegments(this.#folder);
      const next = numbers.find((number) => number > this.#segment);
      if (next === undefined) return;
      // The next file exists, so this one is complete: read what was appended since.
      if (this.#handle !== undefined) yield* this.#readRest(this.#handle);
      await this.close();
      this.#handle = await openSegment(this.#folder, next);
      this.#segment = next;
      this.#offset = 0;
    }
  }

  async close(): Promise<void> {
    await this.#handle?.close();
    this.#handle = undefined;
  }

  async *#readRest(handle: FileHandle): AsyncGenerator<Buffer> {
    for (;;) {
      const { bytesRead } = await handle.read(this.#block, 0, blockBytes, this.#offset);
      const end = framesEnd(this.#block.subarray(0, bytesRead));
      if (end === 0) return;
      this.#offset += end;
      yield this.#block.subarray(0, end);
      if (bytesRead < blockBytes) return;
    }
  }
}
