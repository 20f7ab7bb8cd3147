/**
 * Applies the role in this node's certificate: starts the manager on a manager, removes it on a
 * worker. Changes run one at a time. After a failure, or when the cluster removed the manager, the
 * role is applied again.
 */
import type { Clock, Timer } from '#lib/clock';
import { diskProblemOf } from '#lib/disk/problem';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { NodeRole } from '#proto/gen/swarm';

/** Pause before the role is applied again, long enough for a new role to arrive. */
export const roleRetryMs = 3_000;

export interface RoleFollowerDeps {
  readonly clock: Clock;
  readonly log: Logger;
  /** The role in the certificate. */
  readonly role: () => NodeRole;
  /** Starts the manager unless it runs; gives up when the signal aborts. */
  readonly becomeManager: (signal: AbortSignal) => Promise<void>;
  /** Removes the manager, if there is one. */
  readonly becomeWorker: () => Promise<void>;
  /** Called for an unexpected error: the process must exit. */
  readonly onBroken: (error: unknown) => void;
}

function isDiskError(error: unknown): error is Error {
  return diskProblemOf(error) !== undefined;
}

export class RoleFollower {
  readonly #deps: RoleFollowerDeps;
  /** Aborts the current change. `resume` replaces it. */
  #abort = new AbortController();
  #isStopped = false;
  #change: Promise<void> = Promise.resolve();
  #retry: Timer | undefined;
  #problem = '';
  #isDemoted = false;

  constructor(deps: RoleFollowerDeps) {
    this.#deps = deps;
  }

  /** Why the role is not in effect; empty if it is. */
  get problem(): string {
    return this.#problem;
  }

  /** Whether the cluster removed this manager and has not added it again. */
  get isDemoted(): boolean {
    return this.#isDemoted;
  }

  /** Applies the role in the certificate, which may have changed. */
  follow(): void {
    this.#change = this.#change.then(async () => {
      const { signal } = this.#abort;
      if (signal.aborted) return;
      try {
        if (this.#deps.role() === NodeRole.MANAGER) {
          await this.#deps.becomeManager(signal);
          this.#isDemoted = false;
        } else await this.#deps.becomeWorker();
        this.#problem = '';
      } catch (error) {
        this.#failed(error);
      }
    });
  }

  #failed(error: unknown): void {
    if (!isShoalError(error) && !isDiskError(error)) {
      this.#deps.onBroken(error);
      return;
    }
    if (this.#abort.signal.aborted) return;
    if (this.#problem !== error.message) {
      this.#deps.log.error('this node cannot take its role', { reason: explain(error) });
    }
    this.#problem = error.message;
    if (!isShoalError(error, 'data_loss')) this.#followLater();
  }

  /**
   * The cluster removed this manager from the Raft group. Either the node was demoted, and its
   * session will say so, or it was demoted and promoted again while it was offline, and has to join
   * the group again.
   */
  memberRemoved(): void {
    this.#change = this.#change.then(async () => {
      if (this.#isStopped) return;
      this.#deps.log.info('this manager was taken out of the Raft group');
      this.#isDemoted = true;
      try {
        await this.#deps.becomeWorker();
        this.#followLater();
      } catch (error) {
        this.#failed(error);
      }
    });
  }

  #followLater(): void {
    if (this.#abort.signal.aborted) return;
    this.#retry?.cancel();
    this.#retry = this.#deps.clock.schedule(roleRetryMs, () => this.follow());
  }

  /**
   * Stops applying the role until `resume`, even if the cluster removes the manager meanwhile.
   * Resolves when the current change has ended.
   */
  async pause(): Promise<void> {
    this.#abort.abort(new ShoalError('cancelled', 'this node leaves the swarm, or stops'));
    this.#retry?.cancel();
    await this.#change;
  }

  resume(): void {
    if (this.#isStopped) return;
    this.#abort = new AbortController();
    this.follow();
  }

  /** Stops for good. Resolves when the current change has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.pause();
  }

  /** Resolves when all requested changes have ended, successfully or not. */
  async settled(): Promise<void> {
    await this.#change;
  }
}
