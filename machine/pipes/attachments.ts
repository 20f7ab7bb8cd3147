/**
 * The clients that are attached to containers' main processes. A client may attach before the
 * container starts: it then gets the output of the next run, from the first byte on.
 */
import { SetMap } from '#lib/collections';
import { OutputQueue } from './output-queue.ts';

export interface Attachment {
  readonly output: OutputQueue;
  /** Resolves when the process takes input, or to false if that will never happen. */
  readonly started: Promise<boolean>;
  /** Resolves when the run has ended or the client is gone. */
  readonly ended: Promise<void>;
}

interface Entry {
  readonly output: OutputQueue;
  readonly start: PromiseWithResolvers<boolean>;
  readonly end: PromiseWithResolvers<void>;
  /** Whether the client is attached to the current run, not to the next one. */
  isCurrent: boolean;
}

export class Attachments {
  readonly #entries = new SetMap<string, Entry>();

  /** `isRunning`: the client joins the current run, and its process takes input. */
  add(id: string, isRunning: boolean): Attachment {
    const start = Promise.withResolvers<boolean>();
    const end = Promise.withResolvers<void>();
    const output = new OutputQueue(() => this.#remove(id, entry));
    const entry: Entry = { output, start, end, isCurrent: isRunning };
    if (isRunning) start.resolve(true);
    this.#entries.add(id, entry);
    return { output, started: start.promise, ended: end.promise };
  }

  /** A run begins. Returns whether clients are attached to it. */
  begin(id: string): boolean {
    const entries = [...this.#entries.get(id)];
    for (const entry of entries) entry.isCurrent = true;
    return entries.length > 0;
  }

  /** The process of the current run has started. */
  started(id: string): void {
    for (const { start } of this.#current(id)) start.resolve(true);
  }

  /** The current run has ended or could not start. */
  ended(id: string): void {
    for (const entry of this.#current(id)) {
      entry.output.end();
      this.#remove(id, entry);
    }
  }

  /** The clients of the current run. */
  readers(id: string): readonly OutputQueue[] {
    return this.#current(id).map(({ output }) => output);
  }

  #current(id: string): readonly Entry[] {
    return [...this.#entries.get(id)].filter(({ isCurrent }) => isCurrent);
  }

  #remove(id: string, entry: Entry): void {
    entry.start.resolve(false);
    entry.end.resolve();
    this.#entries.delete(id, entry);
  }
}
