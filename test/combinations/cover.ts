/** Chooses few rows of a table, so that each accepted pair or triple of values is in one of them. */

type Table = Readonly<Record<string, readonly unknown[]>>;
type Row<T extends Table> = { readonly [Name in keyof T]: T[Name][number] };
/** For each column, the position of its value, or `open`. */
type Choice = readonly number[];

const open = -1;

function subsets(items: readonly number[], size: number): number[][] {
  if (size === 0) return [[]];
  return items.flatMap((item, at) =>
    subsets(items.slice(at + 1), size - 1).map((rest) => [item, ...rest]),
  );
}

/**
 * A column that is still open counts with its first value. So `accepts` must not refuse a first
 * value where it accepts another one.
 */
export class Cover<T extends Table> {
  readonly #table: T;
  readonly #sizes: readonly number[];
  readonly #accepts: (row: Row<T>) => boolean;
  readonly #verdicts = new Map<string, boolean>();
  readonly #chosen: Choice[] = [];

  constructor(table: T, accepts: (row: Row<T>) => boolean) {
    this.#table = table;
    this.#sizes = Object.values(table).map(({ length }) => length);
    this.#accepts = accepts;
  }

  get rows(): Row<T>[] {
    return this.#chosen.map((choice) => this.#rowOf(choice));
  }

  /** Adds rows until they have each accepted tuple of `size` values. Returns the number of these. */
  extend(size: number): number {
    const groups = subsets([...this.#sizes.keys()], size);
    const missing = new Map<number, Choice>();
    for (const columns of groups) {
      for (const choice of this.#tuplesOf(columns)) {
        if (this.#isAccepted(choice)) missing.set(this.#keyOf(choice, columns), choice);
      }
    }
    const total = missing.size;
    const strike = (choice: Choice): void => {
      for (const columns of groups) missing.delete(this.#keyOf(choice, columns));
    };
    this.#chosen.forEach(strike);
    for (const tuple of missing.values()) {
      const choice = this.#completed(tuple, groups, missing);
      this.#chosen.push(choice);
      strike(choice);
    }
    return total;
  }

  /** Gives each open column the value that completes the most missing tuples. */
  #completed(
    tuple: Choice,
    groups: readonly number[][],
    missing: ReadonlyMap<number, Choice>,
  ): Choice {
    let choice = tuple;
    const widestFirst = [...this.#sizes.entries()].sort(([, a], [, b]) => b - a);
    for (const [column, size] of widestFirst) {
      if (choice[column] !== open) continue;
      const isComplete = (columns: readonly number[]): boolean =>
        columns.includes(column) && columns.every((it) => it === column || choice[it] !== open);
      const complete = groups.filter(isComplete);
      const gainOf = (one: Choice): number =>
        complete.filter((columns) => missing.has(this.#keyOf(one, columns))).length;
      // Values with the same gain take turns.
      const values = Array.from({ length: size }, (_, at) => (at + this.#chosen.length) % size);
      const ranked = values.map((value) => choice.with(column, value));
      ranked.sort((a, b) => gainOf(b) - gainOf(a));
      choice = ranked.find((one) => this.#isAccepted(one)) ?? choice.with(column, 0);
    }
    return choice;
  }

  #tuplesOf(columns: readonly number[]): Choice[] {
    let tuples: Choice[] = [this.#sizes.map(() => open)];
    for (const column of columns) {
      const length = this.#sizes[column] ?? 0;
      tuples = tuples.flatMap((one) =>
        Array.from({ length }, (_, value) => one.with(column, value)),
      );
    }
    return tuples;
  }

  #keyOf(choice: Choice, columns: readonly number[]): number {
    const [width, height] = [this.#sizes.length, Math.max(...this.#sizes)];
    return columns.reduce((key, it) => (key * width + it) * height + (choice[it] ?? 0), 0);
  }

  #isAccepted(choice: Choice): boolean {
    const key = choice.map((value) => Math.max(value, 0)).join();
    const verdict = this.#verdicts.get(key) ?? this.#accepts(this.#rowOf(choice));
    this.#verdicts.set(key, verdict);
    return verdict;
  }

  #rowOf(choice: Choice): Row<T> {
    const entries = Object.entries(this.#table).map(([name, values], column) => [
      name,
      values[Math.max(choice[column] ?? 0, 0)],
    ]);
    return Object.fromEntries(entries);
  }
}
