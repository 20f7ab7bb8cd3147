/** Sums, counts and maps of bounded size. */

export function sumOf<K extends string>(items: readonly Record<K, number>[], key: K): number {
  return items.reduce((total, item) => total + item[key], 0);
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

/** Changes the count of `key`. A count of zero is deleted. */
export function addCount<K>(counts: Map<K, number>, key: K, by: number): void {
  const count = (counts.get(key) ?? 0) + by;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}

const none: ReadonlySet<never> = new Set();

/** A set of values for each key. A key takes no memory once its last value is deleted. */
export class SetMap<K, V> {
  readonly #sets = new Map<K, Set<V>>();

  get isEmpty(): boolean {
    return this.#sets.size === 0;
  }

  /** The result is not a copy. */
  get(key: K): ReadonlySet<V> {
    return this.#sets.get(key) ?? none;
  }

  add(key: K, value: V): void {
    const values = this.#sets.get(key) ?? new Set();
    this.#sets.set(key, values.add(value));
  }

  delete(key: K, value: V): void {
    const values = this.#sets.get(key);
    values?.delete(value);
    if (values?.size === 0) this.#sets.delete(key);
  }
}

/** A map of at most `sizeMax` entries. A new key displaces the key that was set longest ago. */
export class RecentMap<K, V> extends Map<K, V> {
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  override set(key: K, value: V): this {
    this.delete(key);
    if (this.size >= this.#sizeMax) this.delete(this.keys().next().value as K);
    return super.set(key, value);
  }

  /** The methods of `Map` insert without calling `set`, and would exceed the size. */
  override getOrInsertComputed(key: K, compute: (key: K) => V): V {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key) as V;
  }

  override getOrInsert(key: K, value: V): V {
    return this.getOrInsertComputed(key, () => value);
  }
}
