/** The work that one request does on stored logs, and its budget. */
import type { Clock } from '#lib/clock';
import { invalid, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { nextTurn } from '#lib/slices';
import { type FindLines, lineFinder, searchLimit } from '#lib/text/find-lines';
import type { LogSearch } from '#proto/gen/shoal';
import { LineSearch } from './line-search.ts';

export const contextLinesMax = 100;
/** Enough for more than 10 GB of lines. The time that a search waits for its reader is free. */
export const searchMsMax = 60_000;
/** A search that follows a log for hours may also work for this share of its time. */
const lastingShare = 0.1;
/** A merge waits for each of its sources, so a source without matches reports its progress. */
const progressMs = 100;
/** A search for the last matches reads backwards, and is silent until it has found them. */
export const searchSilenceMsMax = 2 * searchMsMax;

export class Search {
  readonly #clock: Clock;
  readonly #find: FindLines | undefined;
  readonly #contextLines: number;
  readonly #startMs: number;
  readonly #turns = new Limiter(1);
  #spentMs = 0;
  /** It ends the steps of all other sources, too. */
  #failure: unknown;

  /** Without a pattern, it selects all lines. Throws `invalid_argument`. */
  constructor(pattern: LogSearch | undefined, clock: Clock) {
    this.#clock = clock;
    this.#find =
      pattern &&
      lineFinder(pattern, clock, (ms) => {
        this.#spentMs -= ms;
      });
    this.#contextLines = pattern?.contextLines ?? 0;
    this.#startMs = clock.monotonic();
    if (this.#contextLines > contextLinesMax) {
      throw invalid(`a match can have at most ${contextLinesMax} lines of context`);
    }
  }

  /** Returns the state for one log; undefined if all lines are selected. */
  inLog<T>(): LineSearch<T> | undefined {
    return this.#find && new LineSearch(this.#find, this.#contextLines);
  }

  /** Returns a function that says whether a source should report its progress now. */
  progress(): () => boolean {
    let dueMs = 0;
    return () => {
      const nowMs = this.#clock.monotonic();
      if (nowMs < dueMs) return false;
      dueMs = nowMs + progressMs;
      return true;
    };
  }

  /** Runs one step at a time, between the daemon's other work. Errors: resource_exhausted. */
  step<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.run(async () => {
      if (this.#failure !== undefined) throw this.#failure;
      await nextTurn();
      const beginMs = this.#clock.monotonic();
      if (this.#spentMs > searchMsMax + (beginMs - this.#startMs - this.#spentMs) * lastingShare) {
        const problem = `the search has used its ${searchMsMax / 1_000} s`;
        throw new ShoalError(
          'resource_exhausted',
          `${problem}: search a shorter time, or simplify the pattern`,
          {
            details: searchLimit,
          },
        );
      }
      try {
        return await work();
      } catch (error) {
        this.#failure = error;
        throw error;
      } finally {
        this.#spentMs += this.#clock.monotonic() - beginMs;
      }
    });
  }
}
