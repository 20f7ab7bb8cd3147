/** Clients that write numbered items without a pause, and record what became of each. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';
import { HangError, Session } from './session.ts';

const retryMs = 500;
const transactionMs = 200;

export interface Write {
  readonly item: string;
  readonly outcome: 'acknowledged' | 'failed' | 'hung';
  readonly detail: string;
}

/** Writes once, or a few times on one connection. `nextItem` never repeats itself. */
export type Writer = (nextItem: () => string) => Promise<readonly Write[]>;

/** One connection of a pool, which has an open transaction for most of the time. */
export function pooledWriter(command: readonly string[]): Writer {
  let session: Session | undefined;
  return async (nextItem) => {
    const item = nextItem();
    session ??= new Session(command);
    try {
      await session.query(`begin; insert into orders (item) values ('${item}')`);
      await sleep(transactionMs);
      await session.query('commit');
      return [{ item, outcome: 'acknowledged', detail: '' }];
    } catch (error) {
      session.close();
      session = undefined;
      return [
        { item, outcome: error instanceof HangError ? 'hung' : 'failed', detail: `${error}` },
      ];
    }
  };
}

export class Writers {
  readonly #name: string;
  readonly #writes: Write[] = [];
  /** For each writer, the number of the last item of its last round without a failure. */
  readonly #progress: number[] = [];
  #items = 0;
  #isStopped = false;

  constructor(name: string) {
    this.#name = name;
  }

  start(...writers: readonly Writer[]): Promise<void> {
    for (const writer of writers) void this.#run(writer, this.#progress.push(0) - 1);
    return this.awaitSuccess();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** All items so far, also those whose outcome is still open. */
  begun(): string[] {
    return Array.from({ length: this.#items }, (_, index) => `${this.#name}-${index + 1}`);
  }

  acknowledged(): string[] {
    return this.#writes.filter(isAcknowledged).map(({ item }) => item);
  }

  /** Waits until each writer has begun another round and succeeded. */
  async awaitSuccess(): Promise<void> {
    const from = this.#items;
    await waitFor(`all writers of ${this.#name} succeed`, 2 * deadlineMs, async () => {
      if (this.#progress.every((number) => number > from)) return true;
      throw new Error(this.#writes.findLast((write) => !isAcknowledged(write))?.detail);
    });
  }

  /** Returns the errors that the work has caused, once all writers succeed again. None may hang. */
  async failuresIn(work: () => Promise<unknown>): Promise<string[]> {
    const from = this.#writes.length;
    await work();
    await this.awaitSuccess();
    const failed = this.#writes.slice(from).filter((write) => !isAcknowledged(write));
    assert.deepEqual(
      failed.filter(({ outcome }) => outcome === 'hung'),
      [],
    );
    return failed.map(({ detail }) => detail);
  }

  async #run(writer: Writer, index: number): Promise<void> {
    let last = 0;
    const nextItem = (): string => {
      last = ++this.#items;
      return `${this.#name}-${last}`;
    };
    while (!this.#isStopped) {
      const writes = await writer(nextItem);
      this.#writes.push(...writes);
      if (writes.every(isAcknowledged)) this.#progress[index] = last;
      else await sleep(retryMs);
    }
  }
}

function isAcknowledged({ outcome }: Write): boolean {
  return outcome === 'acknowledged';
}

/** Each acknowledged item is among those that were found, and none was found twice. */
export function assertEachOnce(acknowledged: readonly string[], found: readonly string[]): void {
  const all = new Set(found);
  const lost = acknowledged.filter((item) => !all.has(item));
  const twice = found.toSorted().filter((item, index, sorted) => item === sorted[index - 1]);
  assert.notEqual(acknowledged.length, 0);
  assert.deepEqual({ lost, twice }, { lost: [], twice: [] });
}
