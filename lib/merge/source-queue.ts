/** The items of one source of a merge that wait to be taken. */
import { must } from '../assert.ts';
import { Wakeup } from '../signal.ts';
import type { MergeInput } from './next-run.ts';

export interface ItemTraits<T> {
  /** Items of a source stay in their order, even if their times do not increase. */
  timeOf(item: T): string;
  bytesOf(item: T): number;
  /** For items that span some time: the part up to `time` and the rest, if there is a rest. */
  split?(item: T, time: string): readonly [T, T] | undefined;
}

interface Arrived<T> {
  readonly items: T[];
  readonly atMs: number;
}

/** Stands for a batch whose items were all taken, so that they do not stay in memory. */
const takenBatch = { items: [], atMs: 0 };

export class SourceQueue<T> implements MergeInput {
  readonly #traits: ItemTraits<T>;
  readonly #bytesMax: () => number;
  #batches: Arrived<T>[] = [];
  /** Positions of the next item. */
  #batch = 0;
  #item = 0;
  #emptySinceMs: number;
  #bytes = 0;
  /** Signalled when items were taken. */
  readonly hasSpace = new Wakeup();
  isLive = false;
  hasEnded = false;
  head: string | undefined;

  constructor(traits: ItemTraits<T>, bytesMax: () => number, nowMs: number) {
    this.#traits = traits;
    this.#bytesMax = bytesMax;
    this.#emptySinceMs = nowMs;
  }

  get sinceMs(): number {
    return this.#batches[this.#batch]?.atMs ?? this.#emptySinceMs;
  }

  /** Whether the source will never have an item again. */
  get isOver(): boolean {
    return this.hasEnded && this.head === undefined;
  }

  get isFull(): boolean {
    return this.#bytes >= this.#bytesMax();
  }

  push(items: readonly T[], atMs: number): void {
    if (items.length === 0) return;
    this.#batches.push({ items: [...items], atMs });
    for (const item of items) this.#bytes += this.#traits.bytesOf(item);
    if (this.head === undefined) this.#findHead();
  }

  /**
   * Moves the items within the limits to `target`, but stops after `bytesMax`. Returns their size.
   */
  take(
    target: T[],
    limits: { readonly upTo: string | undefined; readonly arrivedByMs: number },
    bytesMax: number,
    nowMs: number,
  ): number {
    const { upTo, arrivedByMs } = limits;
    let taken = 0;
    while (this.head !== undefined && taken < bytesMax) {
      if (this.sinceMs > arrivedByMs || (upTo !== undefined && this.head > upTo)) break;
      const item = this.#shift(upTo);
      target.push(item);
      taken += this.#traits.bytesOf(item);
      this.#findHead();
    }
    this.#bytes -= taken;
    if (this.head === undefined) this.#emptySinceMs = nowMs;
    return taken;
  }

  /** Removes the next item, or only its part up to this time. */
  #shift(upTo: string | undefined): T {
    const { items } = must(this.#batches[this.#batch], 'an item waits');
    const item = items[this.#item] as T;
    const traits = this.#traits;
    const parts = upTo === undefined ? undefined : traits.split?.(item, upTo);
    if (parts === undefined) {
      this.#item++;
      return item;
    }
    const [first, rest] = parts;
    items[this.#item] = rest;
    this.#bytes += traits.bytesOf(first) + traits.bytesOf(rest) - traits.bytesOf(item);
    return first;
  }

  #findHead(): void {
    const batch = this.#batches[this.#batch];
    if (batch !== undefined && this.#item >= batch.items.length) {
      this.#batches[this.#batch++] = takenBatch;
      this.#item = 0;
      if (this.#batch === this.#batches.length || this.#batch === 1024) {
        this.#batches = this.#batches.slice(this.#batch);
        this.#batch = 0;
      }
    }
    const item = this.#batches[this.#batch]?.items[this.#item];
    this.head = item === undefined ? undefined : this.#traits.timeOf(item);
  }
}
