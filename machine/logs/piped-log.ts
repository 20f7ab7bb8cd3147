/**
 * Writes output that arrives through pipes into a container's rotated log. Other output comes from
 * files, see `raw-copier.ts`.
 */
import type { Clock } from '#lib/clock';
import type { OutputChunk } from '../runtime/process.ts';
import { type FrameStream, renderFrameTime } from './frame.ts';
import { pieceEnds } from './line-splitter.ts';
import { type LineTimes, renderFrames } from './raw-copier.ts';
import type { SegmentWriter } from './segments.ts';

/** The end of the log at some moment. */
export interface LogMark {
  /** Earlier lines have smaller timestamps, later lines have greater ones. */
  readonly timestamp: string;
  /** Output without a line feed yet, which the log does not have. */
  readonly unfinished: readonly OutputChunk[];
}

export interface PipedLogDeps {
  readonly clock: Clock;
  /** Lines were added to the log. */
  onWritten(): void;
  /** For example, the disk is full. The lines are lost; later ones are written again. */
  onError(error: unknown): void;
}

/** Output that may wait in memory for the disk. */
const waitingBytesMax = 1024 * 1024;

export class PipedLog {
  readonly #writer: SegmentWriter;
  readonly #times: LineTimes;
  readonly #deps: PipedLogDeps;
  /** Output without a line feed yet. */
  readonly #rest: Record<FrameStream, Buffer> = {
    stdout: Buffer.alloc(0),
    stderr: Buffer.alloc(0),
  };
  #waiting: OutputChunk[] = [];
  #waitingBytes = 0;
  #writing: Promise<void> | undefined;

  constructor(writer: SegmentWriter, times: LineTimes, deps: PipedLogDeps) {
    this.#writer = writer;
    this.#times = times;
    this.#deps = deps;
  }

  /** Resolves when more can be added. Never rejects. */
  async append(chunk: OutputChunk): Promise<void> {
    this.#waiting.push(chunk);
    this.#waitingBytes += chunk.data.length;
    this.#writing ??= this.#writeAll();
    if (this.#waitingBytes > waitingBytesMax) await this.#writing;
  }

  /** Writes the last lines, even without a line feed. */
  async finish(): Promise<void> {
    await this.#idle();
    for (const stream of ['stdout', 'stderr'] as const) await this.#write(stream, [], true);
  }

  /** Calls `onMark` at a moment when all output so far is in the log or unfinished. */
  async mark<T>(onMark: (mark: LogMark) => T): Promise<T> {
    await this.#idle();
    const chunks = (['stdout', 'stderr'] as const).map((stream) => {
      return { stream, data: this.#rest[stream] };
    });
    const unfinished = chunks.filter(({ data }) => data.length > 0);
    return onMark({
      timestamp: renderFrameTime(this.#times.next(this.#deps.clock.now())),
      unfinished,
    });
  }

  async #idle(): Promise<void> {
    while (this.#writing !== undefined) await this.#writing;
  }

  /** Writes in large pieces: what arrives during a write goes into the next one. */
  async #writeAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      const chunks = this.#waiting;
      this.#waiting = [];
      this.#waitingBytes = 0;
      for (const stream of ['stdout', 'stderr'] as const) {
        const own = chunks.filter((chunk) => chunk.stream === stream).map(({ data }) => data);
        if (own.length > 0) await this.#write(stream, own, false);
      }
      this.#deps.onWritten();
    }
    this.#writing = undefined;
  }

  async #write(stream: FrameStream, chunks: readonly Uint8Array[], atEnd: boolean): Promise<void> {
    const bytes = Buffer.concat([this.#rest[stream], ...chunks]);
    const ends = pieceEnds(bytes, atEnd);
    const consumed = ends.at(-1) ?? 0;
    this.#rest[stream] = Buffer.from(bytes.subarray(consumed));
    if (consumed === 0) return;
    const start = this.#writer.positions[stream];
    const frames = renderFrames(stream, bytes, ends, start, this.#deps.clock.now(), this.#times);
    try {
      await this.#writer.append(stream, frames, start + consumed);
    } catch (error) {
      this.#deps.onError(error);
    }
  }
}
