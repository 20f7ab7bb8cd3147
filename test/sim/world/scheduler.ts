/**
 * The event queue that drives a simulated world in virtual time. All promises settle between two
 * events, so a run depends only on its seed.
 */
import { setImmediate } from 'node:timers';

/** Work that needs more turns of the event loop without any time passing will never end. */
const turnsMax = 20_000;
/** The same holds for timers that are due at once, again and again. */
const eventsPerMsMax = 50_000;

/**
 * Node.js settles all promises between two immediates, also within one turn of its event loop. So
 * many are queued at once, which saves the loop's system calls.
 */
const immediatesPerTurn = 64;

export interface Scheduled {
  cancel(): void;
}

class Item implements Scheduled {
  readonly at: number;
  readonly order: number;
  /** Undefined once it is cancelled. */
  run: (() => void) | undefined;

  constructor(at: number, order: number, run: () => void) {
    this.at = at;
    this.order = order;
    this.run = run;
  }

  cancel(): void {
    this.run = undefined;
  }
}

function isBefore(a: Item, b: Item): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}

/** A binary heap of events, ordered by time, then by creation. */
class Heap {
  readonly #items: Item[] = [];

  get first(): Item | undefined {
    return this.#items[0];
  }

  push(item: Item): void {
    const items = this.#items;
    let at = items.push(item) - 1;
    while (at > 0) {
      const above = (at - 1) >> 1;
      const other = items[above];
      if (other === undefined || !isBefore(item, other)) break;
      items[at] = other;
      at = above;
    }
    items[at] = item;
  }

  pop(): Item | undefined {
    const items = this.#items;
    const first = items[0];
    const last = items.pop();
    if (last !== undefined && items.length > 0) this.#sink(last);
    return first;
  }

  #sink(item: Item): void {
    const items = this.#items;
    let at = 0;
    for (;;) {
      const left = items[2 * at + 1];
      const right = items[2 * at + 2];
      if (left === undefined) break;
      const isRight = right !== undefined && isBefore(right, left);
      const below = isRight ? right : left;
      if (!isBefore(below, item)) break;
      items[at] = below;
      at = 2 * at + (isRight ? 2 : 1);
    }
    items[at] = item;
  }
}

export class Scheduler {
  readonly #heap = new Heap();
  #turn: (() => void)[] = [];
  /** Set during `runUntil`. */
  #step: (() => void) | undefined;
  #immediates = 0;
  #order = 0;
  #nowMs = 0;
  #eventsInMs = 0;
  /** Number of events that have run. */
  eventCount = 0;
  /** Called after each event, when all promises have settled. */
  onStep: () => void = () => undefined;

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Runs `run` after `delayMs` of virtual time. */
  after(delayMs: number, run: () => void): Scheduled {
    return this.at(this.#nowMs + Math.max(0, delayMs), run);
  }

  /** Runs `run` at `atMs`, or as soon as possible if that time has passed. */
  at(atMs: number, run: () => void): Scheduled {
    const item = new Item(Math.max(this.#nowMs, atMs), this.#order++, run);
    this.#heap.push(item);
    return item;
  }

  /** Runs `run` once all promises have settled, before the next event. */
  readonly nextTurn = (run: () => void): void => {
    this.#turn.push(run);
  };

  /** Resolves after `delayMs` of virtual time. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  /** Runs events until `isDone` or for `limitMs` of virtual time. Returns whether it was done. */
  runUntil(isDone: () => boolean, limitMs: number): Promise<boolean> {
    const endMs = this.#nowMs + limitMs;
    let hasEventRun = false;
    let turns = 0;
    /** Runs one turn or one event. Returns the result when there is one. */
    const step = (): boolean | undefined => {
      const turn = this.#turn.shift();
      if (turn !== undefined) {
        if (++turns === turnsMax) throw new Error('a process is busy for ever');
        turn();
        return undefined;
      }
      if (hasEventRun) this.onStep();
      if (isDone()) return true;
      turns = 0;
      hasEventRun = this.#runNext(endMs);
      return hasEventRun ? undefined : isDone();
    };
    return new Promise((resolve, reject) => {
      let failure: { readonly error: unknown } | undefined;
      this.#step = () => {
        // After an error, the waiting turns still run: `lib/slices.ts` counts on them in later runs.
        if (failure !== undefined && (this.#turn.length === 0 || turns >= turnsMax)) {
          this.#step = undefined;
          reject(failure.error);
          return;
        }
        try {
          const result = step();
          if (result === undefined) return;
          this.#step = undefined;
          resolve(result);
        } catch (error) {
          failure ??= { error };
        }
      };
      this.#queueImmediates();
    });
  }

  /** Runs the next event. If none is due until `endMs`, goes to that time and returns false. */
  #runNext(endMs: number): boolean {
    const heap = this.#heap;
    for (let next = heap.first; next !== undefined && next.at <= endMs; next = heap.first) {
      heap.pop();
      const { run } = next;
      if (run === undefined) continue;
      this.#eventsInMs = Math.floor(next.at) > this.#nowMs ? 0 : this.#eventsInMs + 1;
      if (this.#eventsInMs === eventsPerMsMax) throw new Error('a timer fires for ever');
      this.#nowMs = next.at;
      this.eventCount++;
      run();
      return true;
    }
    this.#nowMs = endMs;
    return false;
  }

  #queueImmediates(): void {
    if (this.#immediates > 0) return;
    for (; this.#immediates < immediatesPerTurn; this.#immediates++)
      setImmediate(this.#onImmediate);
  }

  readonly #onImmediate = (): void => {
    this.#immediates--;
    this.#step?.();
    if (this.#step !== undefined) this.#queueImmediates();
  };
}
