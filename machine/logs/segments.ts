/**
 * Writes the rotated log of a container, of which it keeps the newest files. A single writer appends
 * batches of frames. After a crash it truncates an incomplete frame at the end.
 */
import { type FileHandle, open } from 'node:fs/promises';
import { assert } from '#lib/assert';
import { diskProblemOf, withPath } from '#lib/disk/problem';
import { systemDisk } from '#lib/disk/system-disk';
import { Limiter } from '#lib/limiter';
import { forEachRun } from './block.ts';
import { type FrameKind, type FrameStream, frameHeadBytes, writeFrameHead } from './frame.ts';
import type { LogLimits } from './limits.ts';
import {
  describeSegment,
  listSegments,
  removeSegment,
  segmentBlocks,
  segmentPath,
} from './segment-files.ts';

export type RawPositions = Readonly<Record<FrameStream, number>>;

interface Scan {
  /** The offset after the last complete frame. */
  readonly end: number;
  readonly positions: Partial<Record<FrameStream, number>>;
}

const emptyScan: Scan = { end: 0, positions: {} };

function streamOf(kind: FrameKind): FrameStream {
  return kind === 'stdout' || kind === 'stdout-mark' ? 'stdout' : 'stderr';
}

/** Reads the frame heads of a file up to the first incomplete frame. */
async function scanSegment(folder: string, segment: number): Promise<Scan> {
  const positions: Partial<Record<FrameStream, number>> = {};
  let end = 0;
  for await (const { frameBytes, load } of segmentBlocks(folder, segment)) {
    const block = load();
    end += frameBytes;
    if (block.isNotice) continue;
    forEachRun(block, ({ kind, rawEnd }) => {
      positions[streamOf(kind)] = rawEnd;
    });
  }
  return { end, positions };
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
  /** Called when a new file has begun. */
  onRotated: () => void = () => undefined;
  readonly folder: string;
  readonly #limits: LogLimits;
  #number: number;
  #size: number;
  #positions: RawPositions;
  /** Undefined while the file cannot be opened. Each append then tries again. */
  #handle: FileHandle | undefined;
  readonly #turns = new Limiter(1);

  private constructor(
    folder: string,
    limits: LogLimits,
    number: number,
    found: { readonly size: number; readonly positions: RawPositions },
  ) {
    this.folder = folder;
    this.#limits = limits;
    this.#number = number;
    this.#size = found.size;
    this.#positions = found.positions;
  }

  /** Opens the newest file, or creates the first one. Succeeds on a disk that takes no writes. */
  static async open(folder: string, limits: LogLimits): Promise<SegmentWriter> {
    const existing = [...(await listSegments(folder))].reverse();
    const [newest = 1] = existing;
    // The last file of an ended container may be compressed.
    const isClosed =
      existing.length > 0 && (await describeSegment(folder, newest))?.form !== 'plain';
    const number = isClosed ? newest + 1 : newest;
    const older = existing.filter((other) => other < number);
    const scan = existing.includes(number) ? await scanSegment(folder, number) : emptyScan;
    const positions = await completePositions(folder, older, scan.positions);
    const writer = new SegmentWriter(folder, limits, number, { size: scan.end, positions });
    await writer.#file().catch((error: unknown) => {
      if (diskProblemOf(error) === undefined) throw error;
    });
    return writer;
  }

  /** The position up to which each raw file has been copied. */
  get positions(): RawPositions {
    return this.#positions;
  }

  /** The number of the current file. */
  get number(): number {
    return this.#number;
  }

  /** The size of the current file. */
  get size(): number {
    return this.#size;
  }

  /** Appends complete frames of one stream. `rawEnd` is the position of the last one. */
  append(stream: FrameStream, frames: Uint8Array, rawEnd: number): Promise<void> {
    return this.#turns.run(async () => {
      assert(rawEnd >= this.#positions[stream], 'the raw position never decreases');
      if (this.#size + frames.length > this.#limits.segmentBytesMax && this.#size > 0) {
        await this.#rotate();
        await this.#keepOnly(this.#limits.segmentsMax);
        this.onRotated();
      }
      if (this.#size === 0) await this.#write(renderMarks(this.#positions));
      await this.#write(frames);
      this.#positions = { ...this.#positions, [stream]: rawEnd };
    });
  }

  /** Removes all lines, and goes on at these positions. `beforeRemoval` stops other work on the files. */
  erase(positions: Partial<RawPositions>, beforeRemoval: () => Promise<void>): Promise<void> {
    return this.#turns.run(async () => {
      this.#positions = { ...this.#positions, ...positions };
      await beforeRemoval();
      // This makes room on a full disk. The current file stays until a new one has the positions.
      await this.#keepOnly(1);
      await this.#rotate();
      await this.#write(renderMarks(this.#positions));
      await this.#keepOnly(1);
    });
  }

  close(): Promise<void> {
    return this.#turns.run(() => this.#closeFile());
  }

  /** Opens the current file and cuts off an incomplete frame at its end. */
  async #file(): Promise<FileHandle> {
    if (this.#handle !== undefined) return this.#handle;
    await systemDisk.makeDirectory(this.folder, 0o700);
    const handle = await open(segmentPath(this.folder, this.#number), 'a', 0o600);
    try {
      await handle.truncate(this.#size);
    } catch (error) {
      await handle.close();
      throw error;
    }
    this.#handle = handle;
    return handle;
  }

  async #closeFile(): Promise<void> {
    const handle = this.#handle;
    this.#handle = undefined;
    await handle?.close();
  }

  async #write(bytes: Uint8Array): Promise<void> {
    const handle = await this.#file();
    try {
      await handle.appendFile(bytes);
    } catch (error) {
      // A part may have been written: remove it, or later frames would be unreadable. If that fails,
      // too, opening the file again does it.
      await handle.truncate(this.#size).catch(() => this.#closeFile());
      throw withPath(error, segmentPath(this.folder, this.#number));
    }
    this.#size += bytes.length;
  }

  async #rotate(): Promise<void> {
    await this.#closeFile();
    this.#number++;
    this.#size = 0;
    await this.#file();
  }

  async #keepOnly(count: number): Promise<void> {
    if (count >= this.#number) return;
    for (const number of (await listSegments(this.folder)).slice(0, -count)) {
      await removeSegment(this.folder, number);
    }
  }
}
