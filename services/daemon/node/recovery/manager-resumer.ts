/**
 * Starts the manager of a node that is a member of the Raft group, also after the manager has
 * stopped. It opens the log again once the disk takes writes. A member that has lost entries joins
 * the group under a new id, because it must not vote as if it still had them. One whose
 * log contradicts the leader's does so only after an admin has taken it out of the group.
 */

import { Backoff } from '#lib/backoff';
import type { Clock } from '#lib/clock';
import { diskProblemOf } from '#lib/disk/problem';
import type { Disks } from '#lib/disk/space';
import { isShoalError, messageOf, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { type DiskState, diskCondition } from '#machine/conditions/disk-state';
import type { NodeConditions } from '#machine/conditions/node-conditions';
import { DivergedLogError, LostEntriesError, WalFailure } from '#manager/state/raft/wal/failure';
import { nodeCondition } from '#model/node/conditions';

/** Enough for small changes, such as the removal of the service that fills the disk. */
const roomBytesMin = 128 * 1024;
/** With this much, the next segment fits, and a full disk needs no further pause. */
const ampleBytes = 16 * 1024 * 1024;
/** Each start reads the whole state, so a disk that keeps failing is tried less often. */
const retry = { firstMs: 2_000, capMs: 30_000 };
/** After a run of this length, the next failure starts at the shortest pause. */
const goodRunMs = 60_000;

export interface ManagerResumerDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly disks: Pick<Disks, 'space' | 'tryWrite'>;
  readonly conditions?: Pick<NodeConditions, 'set' | 'expect'>;
  /** Replaces the manager, if there is one, by one that starts from the log on disk. */
  restart(): Promise<void>;
  /** Keeps the log on disk until the leader has accepted the new member. */
  rejoin(signal: AbortSignal): Promise<void>;
  /** Whether another manager says that this member was removed from the group. */
  isRemoved(signal: AbortSignal): Promise<boolean>;
}

export class ManagerResumer {
  readonly #directory: string;
  readonly #deps: ManagerResumerDeps;
  readonly #backoff: Backoff;
  /** Why the manager has stopped; undefined while it runs. */
  #failure: unknown;
  #startedMs = 0;
  #retryAtMs = 0;

  /** `directory` holds the Raft log. */
  constructor(directory: string, deps: ManagerResumerDeps) {
    this.#directory = directory;
    this.#deps = deps;
    this.#backoff = new Backoff(retry, deps.random);
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** Call this when the manager has stopped by itself. */
  failed(error: unknown): void {
    const nowMs = this.#deps.clock.monotonic();
    if (!this.hasFailed && nowMs - this.#startedMs > goodRunMs) this.#backoff.reset();
    this.#failure = error;
    this.#retryAtMs = nowMs + this.#backoff.nextMs();
  }

  /** Call this when the node no longer has a manager that should run. */
  reset(): void {
    this.#failure = undefined;
    this.#deps.conditions?.set('manager', undefined);
  }

  /** Rejects with `unavailable` if a later call may succeed, and with `data_loss` if none will. */
  async resume(signal: AbortSignal): Promise<void> {
    this.#deps.conditions?.expect('manager', 'manager-stopped');
    const failure = this.#failure;
    if (failure instanceof LostEntriesError) return this.#rejoinOrRestart(failure, signal);
    if (failure instanceof DivergedLogError) return this.#rejoinIfRemoved(failure, signal);
    if (failure !== undefined) await this.#requireDisk(failure);
    try {
      await this.#restart();
    } catch (error) {
      if (error instanceof DivergedLogError) return this.#rejoinIfRemoved(error, signal);
      if (!(error instanceof LostEntriesError)) throw error;
      await this.#rejoin(error, signal);
    }
  }

  async #restart(): Promise<void> {
    const before = this.#failure;
    try {
      await this.#deps.restart();
    } catch (error) {
      if (error instanceof LostEntriesError || error instanceof DivergedLogError)
        this.failed(error);
      if (!isOfDisk(error)) throw error;
      this.failed(error);
      throw this.#stopped('unavailable', 'log not writable', messageOf(error));
    }
    this.#resumed(before);
  }

  #resumed(before: unknown): void {
    this.#startedMs = this.#deps.clock.monotonic();
    // The new manager may have failed already.
    if (this.#failure !== before) return;
    if (before !== undefined) this.#deps.log.info('this manager takes part again');
    this.reset();
  }

  /** In a group of two no leader can accept a new member, but the log may be used as it is. */
  async #rejoinOrRestart(failure: LostEntriesError, signal: AbortSignal): Promise<void> {
    try {
      await this.#rejoin(failure, signal);
    } catch (refusal) {
      if (signal.aborted || !isShoalError(refusal)) throw refusal;
      await this.#restart().catch((error: unknown) => {
        throw error instanceof LostEntriesError ? refusal : error;
      });
    }
  }

  async #rejoin(failure: LostEntriesError, signal: AbortSignal): Promise<void> {
    const advice =
      'it gets the state again once a majority of the managers runs without it; only if they are ' +
      'lost for good, run "docker swarm init --force-new-cluster" on the one with the newest state';
    const waiting = this.#stopped('unavailable', 'log damaged', `${failure.message}; ${advice}`);
    try {
      await this.#deps.rejoin(signal);
    } catch (error) {
      if (!isShoalError(error) && !isOfDisk(error)) throw error;
      throw new ShoalError('unavailable', waiting.message, { cause: error });
    }
    this.#resumed(failure);
  }

  /** The node may be promoted again before it has heard of its demotion. */
  async #rejoinIfRemoved(failure: DivergedLogError, signal: AbortSignal): Promise<void> {
    const waiting = this.#stopped('unavailable', 'log diverged', failure.message);
    if (!(await this.#deps.isRemoved(signal))) throw waiting;
    await this.#deps.rejoin(signal);
    this.#resumed(failure);
  }

  /** Throws unless the log is worth opening again now. */
  async #requireDisk(failure: unknown): Promise<void> {
    if (!isOfDisk(failure)) {
      throw this.#stopped('data_loss', 'internal error', `${messageOf(failure)}; restart shoald`);
    }
    const { state, isAmple } = await this.#look();
    if (state !== undefined) {
      const { summary } = diskCondition(state, this.#directory);
      const reason = `${summary}; it returns by itself when the disk takes writes`;
      throw this.#stopped('unavailable', summary, reason);
    }
    const isMended = isAmple && diskProblemOf(failure) === 'full';
    if (isMended || this.#deps.clock.monotonic() >= this.#retryAtMs) return;
    throw this.#stopped('unavailable', 'log not writable', messageOf(failure));
  }

  async #look(): Promise<{ readonly state: DiskState | undefined; readonly isAmple: boolean }> {
    const { disks } = this.#deps;
    try {
      const { freeBytes } = await disks.space(this.#directory);
      const state = await disks.tryWrite(this.#directory);
      const isShort = freeBytes < roomBytesMin;
      return { state: state ?? (isShort ? 'full' : undefined), isAmple: freeBytes >= ampleBytes };
    } catch (error) {
      // After other errors, the start of the manager says more.
      return { state: diskProblemOf(error), isAmple: false };
    }
  }

  /** Sets the node's condition, and returns the error with the same text. */
  #stopped(code: 'unavailable' | 'data_loss', cause: string, reason: string): ShoalError {
    const message = `this manager has stopped taking part: ${reason}`;
    const summary = `manager stopped (${cause})`;
    const condition = nodeCondition({ type: 'manager-stopped', summary, message });
    this.#deps.conditions?.set('manager', condition);
    return new ShoalError(code, message);
  }
}

function isOfDisk(error: unknown): boolean {
  const inner = isShoalError(error) ? error.cause : error;
  return inner instanceof WalFailure || diskProblemOf(error) !== undefined;
}
