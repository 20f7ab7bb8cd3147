/** Merges the requests for one key that arrive together, or while an earlier batch runs. */
import { KeyedMutex } from '#lib/keyed-mutex';

export class Batches<Item, Result> {
  readonly #run: (key: string, items: readonly Item[]) => Promise<Result>;
  readonly #mutex = new KeyedMutex();
  readonly #waiting = new Map<string, { items: Set<Item>; result: Promise<Result> }>();

  constructor(run: (key: string, items: readonly Item[]) => Promise<Result>) {
    this.#run = run;
  }

  /** Resolves to the result of a batch that contains the items and begins after this call. */
  add(key: string, items: readonly Item[]): Promise<Result> {
    const batch = this.#waiting.get(key) ?? this.#open(key);
    for (const item of items) batch.items.add(item);
    return batch.result;
  }

  #open(key: string): { items: Set<Item>; result: Promise<Result> } {
    const items = new Set<Item>();
    const result = this.#mutex.run(key, async () => {
      await Promise.resolve();
      this.#waiting.delete(key);
      return this.#run(key, [...items]);
    });
    this.#waiting.set(key, { items, result });
    return { items, result };
  }
}
