/**
 * The one schedule on which the networks of a machine are compared with the kernel and repaired.
 * Repairs run one at a time, the longest due first. One that fails is tried again by itself.
 */
import { Backoff, type BackoffOptions } from '#lib/backoff';
import type { Clock, Timer } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';

/** Most failures are races that pass at once. A lasting one must not keep the machine busy. */
export const retry: BackoffOptions = { firstMs: 20, capMs: 5_000 };

export interface Repair {
  /** Compares and repairs. A `ShoalError` is retried; any other error is a bug. */
  run(): Promise<void>;
  /** Time from one run to the next; absent if only `wake` causes one. */
  periodMs?(): number;
}

export interface ScheduledRepair {
  /** Causes a run that begins after this call. */
  wake(): void;
  /** Resolves when the repair does not run any more. */
  remove(): Promise<void>;
}

export interface RepairScheduleDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

interface Entry {
  readonly repair: Repair;
  readonly backoff: Backoff;
  /** Monotonic: repairs must not stop when the wall clock is set back. */
  dueMs: number;
  running?: Promise<void>;
}

export class RepairSchedule {
  readonly #deps: RepairScheduleDeps;
  readonly #entries = new Set<Entry>();
  #timer: Timer | undefined;
  #isBusy = false;

  constructor(deps: RepairScheduleDeps) {
    this.#deps = deps;
  }

  /** Adds a repair whose first run is due after `delayMs`. */
  add(repair: Repair, delayMs = 0): ScheduledRepair {
    const backoff = new Backoff(retry, this.#deps.random);
    const entry: Entry = { repair, backoff, dueMs: Number.POSITIVE_INFINITY };
    this.#entries.add(entry);
    this.#dueIn(entry, delayMs);
    return {
      wake: () => this.#dueIn(entry, 0),
      remove: async () => {
        this.#entries.delete(entry);
        this.#plan();
        await entry.running;
      },
    };
  }

  #dueIn(entry: Entry, delayMs: number): void {
    entry.dueMs = Math.min(entry.dueMs, this.#deps.clock.monotonic() + delayMs);
    this.#plan();
  }

  #plan(): void {
    const { clock } = this.#deps;
    this.#timer?.cancel();
    const [next] = [...this.#entries].sort((a, b) => a.dueMs - b.dueMs);
    if (this.#isBusy || next === undefined || !Number.isFinite(next.dueMs)) return;
    const delayMs = next.dueMs - clock.monotonic();
    if (delayMs > 0) {
      this.#timer = clock.schedule(delayMs, () => this.#plan());
      return;
    }
    this.#isBusy = true;
    // Not at once: calls of `wake` in a row share one run.
    next.running = Promise.resolve().then(() => this.#run(next));
  }

  async #run(entry: Entry): Promise<void> {
    const { repair, backoff } = entry;
    entry.dueMs = Number.POSITIVE_INFINITY;
    this.#dueIn(entry, repair.periodMs?.() ?? Number.POSITIVE_INFINITY);
    try {
      await repair.run();
      backoff.reset();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#deps.log.debug('a repair of networks failed', { reason: explain(error) });
      this.#dueIn(entry, backoff.nextMs());
    }
    this.#isBusy = false;
    this.#plan();
  }
}
