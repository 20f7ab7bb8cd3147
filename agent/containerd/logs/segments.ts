/**
 * Writes the rotated log of a container, of which it keeps the newest files. A single writer appends
 * batches of frames. After a crash it truncates an incomplete frame at the end.
 */
import { type FileHandle, mkdir, open } from 'node:fs/promises';
import { assert } from '#lib/assert';
import {
  type FrameKind,
  type FrameStream,
  frameHeadBytes,
  readFrameHead,
  writeFrameHead,
} from './frame.ts';
import type { LogLimits } from './limits.ts';
import {
  compressSegment,
  isCompressed,
  listSegments,
  openSegment,
  removeSegment,
  segmentPath,
} from './segment-files.ts';

/** Bytes per read while looking for the last frame. */
const scanBytes = 256 * 1024;

export type RawPositions = Readonly<Record<FrameStream, number>>;

interface Scan {
  /** The offset after the last complete frame. */
  readonly end: number;
  readonly positions: Partial<Record<FrameStream, number>>;
}

function streamOf(kind: FrameKind): FrameStream {
  return kind === 'stdout' || kind === 'stdout-mark' ? 'stdout' : 'stderr';
}

/** Reads the frame heads of a file up to the first incomplete frame. */
async function scanSegment(folder: string, segment: number): Promise<Scan> {
  const handle = await openSegment(folder, segment);
  if (handle === undefined) return { end: 0, positions: {} };
  try {
    const { size } = await handle.stat();
    const positions: Partial<Record<FrameStream, number>> = {};
    const block = Buffer.alloc(Math.min(size, scanBytes));
    let end = 0;
    for (let more = size > 0; more; ) {
      const { bytesRead } = await handle.read(block, 0, block.length, end);
      const known = block.subarray(0, bytesRead);
      let at = 0;
      for (;;) {
        const head = readFrameHead(known, at);
        if (head === undefined) break;
        const next = at + frameHeadBytes + head.length;
        if (end + next > size) break;
        positions[streamOf(head.kind)] = head.rawEnd;
        at = next;
        if (at > bytesRead) break;
      }
      end += at;
      more = at > 0 && end < size;
    }
    return { end, positions };
  } finally {
    await handle.close();
  }
}

/** Renders the start of a file, which stores both positions even if a stream gets no line. */
function renderMarks(positions: RawPositions): Buffer {
  const marks = Buffer.alloc(2 * frameHeadBytes);
  const common = { length: 0, timeMs: 0, timeNs: 0 };
  writeFrameHead(marks, 0, { kind: 'stdout-mark', rawEnd: positions.stdout, ...common });
  const second = { kind: 'stderr-mark' as const, rawEnd: positions.stderr, ...common };
  writeFrameHead(marks, frameHeadBytes, second);
  return marks;
}

/** Takes missing positions from older files: after a crash the newest file may have no marks. */
async function completePositions(
  folder: string,
  older: readonly number[],
  newest: Scan['positions'],
): Promise<RawPositions> {
  let positions = newest;
  for (const number of older) {
    if (positions.stdout !== undefined && positions.stderr !== undefined) break;
    positions = { ...(await scanSegment(folder, number)).positions, ...positions };
  }
  return { stdout: 0, stderr: 0, ...positions };
}

export class SegmentWriter {
  readonly folder: string;
  readonly #limits: LogLimits;
  #number: number;
  #size: number;
  #positions: RawPositions;
  #handle: FileHandle;
  /** The files that are being compressed, one after the other. */
  #compressing = Promise.resolve();
  readonly #closing = new AbortController();

  private constructor(
    folder: string,
    limits: LogLimits,
    number: number,
    handle: FileHandle,
    found: { readonly size: number; readonly positions: RawPositions },
  ) {
    this.folder = folder;
    this.#limits = limits;
    this.#number = number;
    this.#handle = handle;
    this.#size = found.size;
    this.#positions = found.positions;
  }

  /** Opens the newest file, or creates the first one. */
  static async open(folder: string, limits: LogLimits): Promise<SegmentWriter> {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const existing = [...(await listSegments(folder))].reverse();
    const [newest] = existing;
    if (newest === undefined) {
      const first = await open(segmentPath(folder, 1), 'a', 0o600);
      const positions = { stdout: 0, stderr: 0 };
      return new SegmentWriter(folder, limits, 1, first, { size: 0, positions });
    }
    // After a power failure, the file that followed a compressed one may be missing.
    const number = (await isCompressed(folder, newest)) ? newest + 1 : newest;
    const older = existing.filter((other) => other < number);
    const handle = await open(segmentPath(folder, number), 'a', 0o600);
    const scan = await scanSegment(folder, number);
    await handle.truncate(scan.end);
    const positions = await completePositions(folder, older, scan.positions);
    const found = { size: scan.end, positions };
    return new SegmentWriter(folder, limits, number, handle, found);
  }

  /** The position up to which each raw file has been copied. */
  get positions(): RawPositions {
    return this.#positions;
  }

  /** Appends complete frames of one stream. `rawEnd` is the position of the last one. */
  async append(stream: FrameStream, frames: Uint8Array, rawEnd: number): Promise<void> {
    assert(rawEnd >= this.#positions[stream], 'the raw position never decreases');
    if (this.#size + frames.length > this.#limits.segmentBytesMax && this.#size > 0) {
      await this.#rotate();
    }
    if (this.#size === 0) await this.#write(renderMarks(this.#positions));
    await this.#write(frames);
    this.#positions = { ...this.#positions, [stream]: rawEnd };
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#compressing;
    await this.#handle.close();
  }

  async #write(bytes: Uint8Array): Promise<void> {
    try {
      await this.#handle.appendFile(bytes);
    } catch (error) {
      // On a full disk a part may have been written: remove it, or later frames would be
      // unreadable.
      await this.#handle.truncate(this.#size);
      throw error;
    }
    this.#size += bytes.length;
  }

  async #rotate(): Promise<void> {
    await this.#handle.close();
    this.#number++;
    this.#handle = await open(segmentPath(this.folder, this.#number), 'a', 0o600);
    this.#size = 0;
    const numbers = await listSegments(this.folder);
    const complete = this.#number - 1;
    if (this.#limits.isCompressed === true) {
      const compress = () => compressSegment(this.folder, complete, this.#closing.signal);
      // If it fails, the file stays as it is.
      this.#compressing = this.#compressing.then(compress).catch(() => undefined);
    }
    for (const number of numbers.slice(0, -this.#limits.segmentsMax)) {
      await removeSegment(this.folder, number);
    }
  }
}
