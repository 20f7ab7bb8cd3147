/** Counts in how many looks in a row the leader has seen something. */

/** The time between two looks while something is being counted. */
export const lookMs = 1_000;

/** One look. Whatever it does not count starts from zero in the next one. */
export class Streaks {
  readonly #before: ReadonlyMap<string, number>;
  readonly #counts = new Map<string, number>();

  constructor(last?: Streaks) {
    this.#before = last === undefined ? new Map() : last.#counts;
  }

  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  /** Returns the length of the streak, with this look. */
  count(key: string): number {
    const looks = (this.#before.get(key) ?? 0) + 1;
    this.#counts.set(key, looks);
    return looks;
  }
}
