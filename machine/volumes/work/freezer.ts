/**
 * Freezes the containers of volumes for a moment. Nothing stays frozen: a durable note tells the
 * next run of the daemon what to thaw, and a guard process steps in if there is no next run.
 */
import { pause } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { settleAll, withEither } from '#lib/signal';
import type { ContainerInfo } from '../../runtime/types.ts';
import { namesOf } from './rules.ts';
import type { Work, WorkDeps } from './types.ts';
import { containersUsing, isAlive } from './users.ts';

/** Clients of a database, and members of its cluster, give up after about this long. */
export const freezeMsMax = 10_000;
/** The guard thaws the containers after this long, in case the daemon hangs. */
const guardMs = 2 * freezeMsMax;
const thawRetryMs = 1_000;

export class Freezer {
  readonly #deps: WorkDeps;
  /** A container may have the volumes of two operations, and one must not thaw it for the other. */
  readonly #mutex = new KeyedMutex();
  readonly #stop = new AbortController();
  /** What is frozen, by operation. The notes have the same, unless the disk has refused a write. */
  readonly #frozen = new Map<string, readonly string[]>();
  /** The operations whose thaw is being repeated. */
  readonly #retried = new Set<string>();

  constructor(deps: WorkDeps) {
    this.#deps = deps;
  }

  /**
   * Runs `copy` while no container writes to the volumes. Returns the time of the state that it saw.
   * Fails if that takes longer than `freezeMsMax`, unless no container had to be frozen.
   */
  async freeze(
    work: Work,
    signal: AbortSignal,
    copy: (signal: AbortSignal) => Promise<void>,
  ): Promise<number> {
    await this.thaw(work.operationId);
    // Without containers the copy has no time limit, so it must not make others wait.
    const isIdle = !(await containersUsing(this.#deps, namesOf(work))).some(isAlive);
    return this.#mutex.run(isIdle ? work.operationId : '', () => this.#freeze(work, signal, copy));
  }

  async #freeze(
    work: Work,
    signal: AbortSignal,
    copy: (signal: AbortSignal) => Promise<void>,
  ): Promise<number> {
    const { clock, volumes } = this.#deps;
    const names = namesOf(work);
    const late = new AbortController();
    let reason = stillBusy(names);
    const expire = (): void => late.abort(new ShoalError('deadline_exceeded', reason));
    const timer = clock.schedule(freezeMsMax, expire);
    const whileClosed = async (either: AbortSignal): Promise<number> => {
      reason = tooLong(names);
      const alive = (await containersUsing(this.#deps, names)).filter(isAlive);
      if (alive.length === 0) timer.cancel();
      return this.#whileFrozen(work, alive, () => {
        either.throwIfAborted();
        return copy(either);
      });
    };
    try {
      return await withEither([signal, late.signal], (either) =>
        volumes.gate.whileClosed(names, either, () => whileClosed(either)),
      );
    } finally {
      timer.cancel();
    }
  }

  async #whileFrozen(
    { operationId, term }: Work,
    alive: readonly ContainerInfo[],
    copy: () => Promise<void>,
  ): Promise<number> {
    const { clock, fences, runtime, volumes, volumeHost } = this.#deps;
    // What a user has paused stays paused.
    const frozen = alive.filter(({ state }) => state === 'running').map(({ id }) => id);
    const dismissGuard =
      frozen.length > 0 ? await volumeHost?.guardFreeze(frozen, guardMs) : undefined;
    const resumeProbes = volumes.gate.suspendProbes(frozen);
    try {
      if (frozen.length > 0) {
        await fences.change(operationId, (note) => ({ ...note, term, frozen }));
        this.#frozen.set(operationId, frozen);
      }
      await settleAll(frozen.map((id) => this.#pause(id)));
      const atMs = clock.now();
      const paused = await this.#paused(alive);
      await copy();
      for (const { id, name } of paused) {
        if ((await runtime.containers.inspect(id))?.state !== 'paused') throw thawedError(name);
      }
      return atMs;
    } finally {
      const isThawed = await this.#thawOrRetry(operationId);
      resumeProbes();
      if (isThawed) dismissGuard?.();
    }
  }

  async #pause(id: string): Promise<void> {
    const { containers } = this.#deps.runtime;
    try {
      await containers.pause(id);
    } catch (error) {
      // A container that has just ended writes nothing.
      const info = await containers.inspect(id);
      if (info !== undefined && isAlive(info)) throw error;
    }
  }

  /** Throws if one of the containers runs. */
  async #paused(containers: readonly ContainerInfo[]): Promise<readonly ContainerInfo[]> {
    const { runtime } = this.#deps;
    const infos = await Promise.all(containers.map(({ id }) => runtime.containers.inspect(id)));
    const running = infos.find((info) => info?.state === 'running');
    if (running !== undefined) throw thawedError(running.name);
    return infos.flatMap((info) => (info?.state === 'paused' ? [info] : []));
  }

  /** Thaws what the operation has left frozen. */
  async thaw(operationId: string): Promise<void> {
    if (this.#frozen.has(operationId)) await this.#mutex.run('', () => this.#thaw(operationId));
  }

  async #thaw(operationId: string): Promise<void> {
    const { fences, log, runtime } = this.#deps;
    const frozen = this.#frozen.get(operationId);
    if (frozen === undefined) return;
    // It does not ask first, because a paused container seems to run while its shim is slow.
    const resume = async (id: string): Promise<void> => {
      try {
        await runtime.containers.resume(id);
      } catch (error) {
        // A stop of the container thaws it, too.
        if (isShoalError(error, 'unavailable')) throw error;
        if ((await runtime.containers.inspect(id))?.state === 'paused') throw error;
      }
    };
    await settleAll(frozen.map(resume));
    try {
      await fences.change(operationId, (note) => ({ ...note, frozen: [] }));
    } catch (error) {
      // A full disk must not keep the release from deleting the copy that has filled it.
      log.warn('the thaw of containers is not saved', {
        operation: operationId,
        err: explain(error),
      });
    }
    this.#frozen.delete(operationId);
  }

  /** Thaws what an earlier run has frozen. It goes on in the background until that has worked. */
  thawLeftovers(): void {
    for (const { id, frozen } of this.#deps.fences.all()) {
      if (frozen.length === 0) continue;
      this.#frozen.set(id, frozen);
      void this.#mutex.run('', () => this.#thawOrRetry(id));
    }
  }

  async #thawOrRetry(operationId: string): Promise<boolean> {
    try {
      await this.#thaw(operationId);
      return true;
    } catch (error) {
      const fields = { operation: operationId, err: explain(error) };
      this.#deps.log.warn('the thaw of containers will be retried', fields);
      void this.#keepThawing(operationId);
      return false;
    }
  }

  async #keepThawing(operationId: string): Promise<void> {
    if (this.#retried.has(operationId)) return;
    this.#retried.add(operationId);
    const { signal } = this.#stop;
    while (this.#frozen.has(operationId)) {
      await pause(this.#deps.clock, thawRetryMs, signal);
      if (signal.aborted) break;
      // The first failure is in the log.
      await this.thaw(operationId).catch(() => undefined);
    }
    this.#retried.delete(operationId);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#mutex.settled();
  }
}

function stillBusy(names: readonly string[]): string {
  return (
    `the containers of ${names.join(', ')} cannot be frozen: for ${freezeMsMax / 1000} s, one has ` +
    'been starting, or "docker cp" or "shoal volume restore" has been running'
  );
}

function tooLong(names: readonly string[]): string {
  return (
    `the last changes of ${names.join(', ')} were not copied within ${freezeMsMax / 1000} s, so the ` +
    'containers were thawed: set shoal.backup.quiesce=stop, or write a dump with ' +
    'shoal.backup.before and set shoal.backup.quiesce=none'
  );
}

function thawedError(name: string): ShoalError {
  const message = `container ${name} was stopped or unpaused while it was frozen, so the copy is not consistent`;
  return new ShoalError('aborted', message);
}
