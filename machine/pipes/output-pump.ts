/**
 * Reads the output pipes of a process and passes each chunk on. It reads the next one only when
 * every reader has taken the chunk, so that the process waits for slow readers.
 */
import type { OutputChunk } from '../runtime/process.ts';
import type { BulkPipes } from './bulk-pipes.ts';
import type { PipeEnds } from './fifo.ts';
import type { OutputQueue } from './output-queue.ts';
import type { PipeChunk } from './pipe-reader.ts';

export interface OutputPumpDeps {
  /** The readers at the moment. */
  readers(): readonly OutputQueue[];
  /** Resolves when more can be stored. Must not reject. */
  store?(chunk: OutputChunk): Promise<void>;
  readonly bulkPipes?: BulkPipes | undefined;
}

export class OutputPump {
  /** Resolves when the last writer has closed the pipes. Never rejects. */
  readonly ended: Promise<void>;
  readonly #deps: OutputPumpDeps;
  readonly #sources: ReturnType<PipeEnds['read']>;

  constructor(pipes: PipeEnds, deps: OutputPumpDeps) {
    this.#deps = deps;
    this.#sources = pipes.read(deps.bulkPipes);
    const copying = [...this.#sources].map(([stream, source]) => this.#copy(stream, source));
    this.ended = Promise.all(copying).then(() => undefined);
  }

  /** The process has ended: reads the rest without waiting for slow readers. */
  finish(): void {
    for (const reader of this.#deps.readers()) reader.raiseLimit();
  }

  /** Stops reading, whatever the pipes still hold. */
  close(): void {
    for (const source of this.#sources.values()) source.destroy();
  }

  async #copy(stream: OutputChunk['stream'], source: AsyncIterable<PipeChunk>): Promise<void> {
    const { readers, store } = this.#deps;
    for await (const { data, release } of source) {
      const chunk = { stream, data };
      const current = readers();
      const isShared = current.length > 1 || store !== undefined;
      // Both at once: a client that attaches between them would miss the chunk or get it twice.
      for (const reader of current) reader.push(chunk, isShared ? undefined : release);
      await store?.(chunk);
      for (const reader of readers()) await reader.ready();
    }
  }
}
