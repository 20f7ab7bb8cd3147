/**
 * The clock of tests and of the simulator: it moves only when told to. Timers run in order of due
 * time, then of creation, so that a run is repeatable.
 */
import { createHook } from 'node:async_hooks';
import { assert } from '../assert.ts';
import type { Clock, Timer } from '../clock.ts';

interface Pending {
  readonly at: number;
  readonly order: number;
  readonly callback: () => void;
}

export class FakeClock implements Clock {
  #epochMs: number;
  #elapsedMs = 0;
  #order = 0;
  #pending: Pending[] = [];

  constructor(epochMs = Date.UTC(2026, 0, 1)) {
    this.#epochMs = epochMs;
  }

  now(): number {
    return this.#epochMs + this.#elapsedMs;
  }

  monotonic(): number {
    return this.#elapsedMs;
  }

  schedule(delayMs: number, callback: () => void): Timer {
    const entry = { at: this.#elapsedMs + Math.max(0, delayMs), order: this.#order++, callback };
    this.#pending.push(entry);
    return {
      cancel: () => {
        this.#pending = this.#pending.filter((other) => other !== entry);
      },
    };
  }

  /** Sets the wall clock forward, or back if `byMs` is negative. Timers are not affected. */
  jump(byMs: number): void {
    this.#epochMs += byMs;
  }

  /** Moves time forward as for a process that does not run. The next advance fires the timers late. */
  stall(durationMs: number): void {
    this.#elapsedMs += durationMs;
  }

  /** The number of timers that have not fired. */
  get pendingCount(): number {
    return this.#pending.length;
  }

  /** Milliseconds until the next timer is due; undefined without timers. */
  get nextDelayMs(): number | undefined {
    const next = this.#next();
    return next === undefined ? undefined : next.at - this.#elapsedMs;
  }

  /** Moves time forward and runs the timers that become due, synchronously. */
  advance(durationMs: number): void {
    const end = this.#elapsedMs + durationMs;
    for (let next = this.#next(); next !== undefined && next.at <= end; next = this.#next()) {
      this.#elapsedMs = Math.max(this.#elapsedMs, next.at);
      this.#remove(next);
      next.callback();
    }
    this.#elapsedMs = end;
  }

  /** Like `advance`, but lets promises and real files settle after each timer. */
  async advanceAsync(durationMs: number): Promise<void> {
    const end = this.#elapsedMs + durationMs;
    await settle();
    for (let next = this.#next(); next !== undefined && next.at <= end; next = this.#next()) {
      this.#elapsedMs = Math.max(this.#elapsedMs, next.at);
      this.#remove(next);
      next.callback();
      await settle();
    }
    this.#elapsedMs = end;
    await settle();
  }

  #remove(entry: Pending): void {
    this.#pending = this.#pending.filter((other) => other !== entry);
  }

  #next(): Pending | undefined {
    let best: Pending | undefined;
    for (const entry of this.#pending) {
      if (
        best === undefined ||
        entry.at < best.at ||
        (entry.at === best.at && entry.order < best.order)
      ) {
        best = entry;
      }
    }
    return best;
  }
}

/** Only a request that blocks, such as the read of an idle pipe, takes this long. */
const fileRequestMsMax = 60_000;

/** `process.getActiveResourcesInfo` omits the requests of `readFile` and `writeFile`. */
const fileRequests = new Set<number>();
createHook({
  trackPromises: false,
  init: (id, type) => {
    if (type.startsWith('FSREQ') || type === 'FILEHANDLECLOSEREQ') fileRequests.add(id);
  },
  after: (id) => fileRequests.delete(id),
}).enable();

/**
 * Resolves after every promise has settled that needs no timer, socket, thread or child process. It
 * waits for real files: otherwise the speed of the disk would decide how much fake time they take.
 */
export async function settle(): Promise<void> {
  const endMs = performance.now() + fileRequestMsMax;
  do {
    assert(performance.now() < endMs, 'a request for a real file ends');
    await new Promise((resolve) => setImmediate(resolve));
  } while (fileRequests.size > 0);
}
