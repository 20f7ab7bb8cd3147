/** The open dry runs of a daemon. Each holds a copy of the cluster, so their size and life are limited. */
import type { Clock, Timer } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import { deepEqual } from '#model/base/equal';
import type { UserSpec } from '#proto/gen/swarm';
import type { Backend } from '../../backend.ts';

/** Enough for a script that deploys all its stacks at once. */
export const runsPerUserMax = 64;
/** The changes in all open runs of a user: some thirty configs of the largest size. */
export const bytesPerUserMax = 32 * 1024 * 1024;
/** A client may ask a slow registry for a digest between two requests. */
export const idleMsMax = 60_000;
/** A copy keeps old objects in memory, and its answers get less true. */
const lifeMsMax = 15 * 60_000;

interface Run {
  /** Undefined on the unix sockets. */
  readonly user: UserSpec | undefined;
  readonly endMs: number;
  /** Undefined until the copy is made. */
  backend?: Backend;
  bytes: number;
  timer?: Timer;
}

type Start = (charge: (bytes: number) => void) => Promise<Backend>;

export class OpenDryRuns {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #runs = new Map<string, Run>();

  constructor({ clock, random }: { readonly clock: Clock; readonly random: Random }) {
    this.#clock = clock;
    this.#random = random;
  }

  /** Returns the id of a new run on the backend that `start` makes. */
  async open(user: UserSpec | undefined, start: Start): Promise<string> {
    if (this.#runsOf(user).length >= runsPerUserMax) {
      const reason = `${runsPerUserMax} dry runs are open already: try again in a minute`;
      throw new ShoalError('resource_exhausted', reason);
    }
    const id = newId(this.#random);
    const run: Run = { user, endMs: this.#clock.monotonic() + lifeMsMax, bytes: 0 };
    this.#runs.set(id, run);
    try {
      run.backend = await start((bytes) => this.#charge(run, bytes));
    } catch (error) {
      this.#remove(id);
      throw error;
    }
    if (this.#runs.has(id)) this.#extend(id, run);
    return id;
  }

  /** Throws `failed_precondition` unless this user opened the run, with the same rights. */
  backendOf(id: string, user: UserSpec | undefined): Backend {
    const run = this.#runs.get(id);
    if (run?.backend === undefined || !deepEqual(run.user, user)) {
      // Clients would take `not_found` for an answer about the object in the path.
      throw new ShoalError('failed_precondition', `dry run ${id} has ended: start another one`);
    }
    this.#extend(id, run);
    return run.backend;
  }

  /** Does nothing if the run has ended or belongs to another user. */
  close(id: string, user: UserSpec | undefined): void {
    if (deepEqual(this.#runs.get(id)?.user, user)) this.#remove(id);
  }

  stop(): void {
    for (const id of this.#runs.keys()) this.#remove(id);
  }

  #runsOf(user: UserSpec | undefined): Run[] {
    return [...this.#runs.values()].filter((run) => run.user?.name === user?.name);
  }

  #charge(run: Run, bytes: number): void {
    const used = this.#runsOf(run.user).reduce((sum, other) => sum + other.bytes, 0);
    if (used + bytes > bytesPerUserMax) {
      throw new ShoalError(
        'resource_exhausted',
        `dry runs can hold ${bytesPerUserMax} bytes of changes: deploy fewer stacks at once, or ` +
          'create large secrets and configs first and declare them as external',
      );
    }
    run.bytes += bytes;
  }

  #extend(id: string, run: Run): void {
    run.timer?.cancel();
    const leftMs = Math.max(0, run.endMs - this.#clock.monotonic());
    run.timer = this.#clock.schedule(Math.min(idleMsMax, leftMs), () => this.#remove(id));
  }

  #remove(id: string): void {
    this.#runs.get(id)?.timer?.cancel();
    this.#runs.delete(id);
  }
}
