/**
 * Waits for the exit of every running container and writes it into the container's record before it
 * reports it, so that each exit is reported exactly once. After a broken connection it reads the
 * task from containerd again. A container that lost its shim is killed; an exit that neither
 * containerd nor a shim remembers is recorded without an exit code.
 */
import { Backoff } from '#lib/backoff';
import { sleep } from '#lib/clock';
import { isSystemError } from '#lib/disk/problem';
import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { Limiter } from '#lib/limiter';
import { abortable, ignoreRejection } from '#lib/signal';
import { type Process, Status } from '#proto/gen/containerd/task-types';
import { callOptions } from '../../containerd-client/connection.ts';
import { isoTime } from '../../containerd-client/values.ts';
import type { ExitStatus } from '../../runtime/types.ts';
import type { TaskEnd } from '../shims/shim-exits.ts';
import { countOomKills, killCgroup } from './cgroup.ts';
import type { ContainersDeps } from './deps.ts';
import type { ContainerRecord } from './record.ts';
import { isDeadShimError, type RecordStore } from './record-store.ts';

/** The exit code that shells report for a process ended by SIGKILL (128 + 9). */
const killedCode = 137;
/** Docker's exit code for a container whose real one is not known. */
const unknownCode = 255;
/** Measured: a restarting containerd answers again after 100 ms to 1 s. */
const lookFirstMs = 50;
const lookMsMax = 2_000;
/** containerd runs `runc delete` for a dead shim, which takes a fraction of a second. */
const deadShimWaitMsMax = 30_000;
/**
 * Tasks that are deleted at once. A deletion starts the runtime and syncs the disk, so many
 * would delay the records of the exits that follow.
 */
const deletionsMax = 8;

interface Watched {
  readonly ended: PromiseWithResolvers<ExitStatus>;
  /**
   * Whether `#run` waits for the task. False if a caller waits for a container that never started.
   */
  isFollowed: boolean;
  /** Resolves once the exit is recorded and the task is deleted. */
  settled: Promise<void>;
}

/**
 * `killed`: the shim died, so the container was or will be killed. `unknown`: neither containerd
 * nor a shim knows the task any more.
 */
type End = TaskEnd | 'killed' | 'unknown';

export class ExitWatcher {
  readonly #deps: ContainersDeps;
  readonly #records: RecordStore;
  readonly #onExit: (id: string, exit: ExitStatus) => void;
  readonly #signal: AbortSignal;
  readonly #watched = new Map<string, Watched>();
  readonly #oomSeen = new Set<string>();
  /** Containers that are marked as started but whose task is still being created. */
  readonly #starting = new Set<string>();
  /** Containers whose task this process has deleted since their last start. */
  readonly #deleted = new Set<string>();
  readonly #deletions: Limiter;
  readonly #keptTasks = new KeyedMutex();

  constructor(
    deps: ContainersDeps,
    records: RecordStore,
    onExit: (id: string, exit: ExitStatus) => void,
    signal: AbortSignal,
  ) {
    this.#deps = deps;
    this.#records = records;
    this.#onExit = onExit;
    this.#signal = signal;
    this.#deletions = new Limiter(deletionsMax, deps.clock);
  }

  /** Records an OOM kill in the container, to be reported with its exit. */
  recordOom(id: string): void {
    if (this.#watched.has(id)) this.#oomSeen.add(id);
  }

  /** Until `endStart`, the container has a start mark but no task, and must not count as lost. */
  beginStart(id: string): void {
    this.#deps.shims.forget(id);
    this.#starting.add(id);
  }

  /** The containers between `beginStart` and `endStart`. They are few. */
  starting(): ReadonlySet<string> {
    return new Set(this.#starting);
  }

  /** Call this when the task has been created or could not be created. */
  endStart(id: string): void {
    this.#starting.delete(id);
    this.#deleted.delete(id);
  }

  /** Starts waiting for the container's exit, unless that has already begun. */
  follow(id: string): void {
    if (this.#starting.has(id)) return;
    const watched = this.#watch(id);
    if (watched.isFollowed) return;
    watched.isFollowed = true;
    watched.settled = this.#run(id, watched);
  }

  /** Survives broken connections. Errors: not_found, also if the container is removed meanwhile. */
  async wait(id: string, signal: AbortSignal): Promise<ExitStatus> {
    signal.throwIfAborted();
    // Register before reading the record, so that an exit in between is not missed.
    const watched = this.#watch(id);
    const record = await abortable(
      this.#retry(() => this.#records.find(id)),
      signal,
    );
    if (record === undefined || record.exit !== undefined) {
      if (!watched.isFollowed) this.#watched.delete(id);
      if (record?.exit !== undefined) return record.exit;
      throw new ShoalError('not_found', `No such container: ${id}`);
    }
    if (record.startedAt !== undefined) this.follow(id);
    return abortable(watched.ended.promise, signal);
  }

  /** Resolves once the exit of the container is recorded and its task is deleted. */
  async settled(id: string): Promise<void> {
    await this.#watched.get(id)?.settled;
  }

  /** Call this after the container was removed. */
  forget(id: string): void {
    const watched = this.#watched.get(id);
    this.#watched.delete(id);
    this.#oomSeen.delete(id);
    this.#deleted.delete(id);
    watched?.ended.reject(new ShoalError('not_found', `container ${id} was removed`));
  }

  #watch(id: string): Watched {
    const known = this.#watched.get(id);
    if (known !== undefined) return known;
    const ended = Promise.withResolvers<ExitStatus>();
    // The container may be removed while no caller waits.
    ignoreRejection(ended.promise);
    const watched = { ended, isFollowed: false, settled: Promise.resolve() };
    this.#watched.set(id, watched);
    return watched;
  }

  /** Never rejects: permanent errors go to the callers of `wait`. */
  async #run(id: string, watched: Watched): Promise<void> {
    try {
      const end = await this.#awaitEnd(id);
      const record = await this.#retry(() => this.#records.find(id));
      if (record === undefined) throw new ShoalError('not_found', `container ${id} was removed`);
      if (typeof end === 'string' && record.startedAt === undefined) {
        // The start failed before the task existed: callers keep waiting for the next start.
        watched.isFollowed = false;
        return;
      }
      const exit = record.exit ?? (await this.#retry(() => this.#recordExit(record, end)));
      watched.ended.resolve(exit);
      this.#onExit(id, exit);
      await this.#retry(() => this.settle(id));
    } catch (error) {
      watched.ended.reject(error);
      if (!this.#signal.aborted && !isShoalError(error, 'not_found')) {
        const fields = { id, reason: explain(error) };
        this.#deps.logger.error('cannot record the exit of a container', fields);
      }
    } finally {
      this.#deps.shims.forget(id);
      if (watched.isFollowed && this.#watched.get(id) === watched) this.#watched.delete(id);
      this.#oomSeen.delete(id);
    }
  }

  async #awaitEnd(id: string): Promise<End> {
    const { clock, random, connection, shims } = this.#deps;
    const backoff = new Backoff({ firstMs: lookFirstMs, capMs: lookMsMax }, random);
    let isShimDead = false;
    for (;;) {
      try {
        const request = { containerId: id, execId: '' };
        const exit = connection.clients.tasks.wait(request, { signal: this.#signal });
        const { exitStatus, exitedAt } = await this.#records.untilExit(id, exit);
        return { code: exitStatus, exitedAt };
      } catch (error) {
        this.#signal.throwIfAborted();
        const reason = explain(error);
        this.#deps.logger.debug('wait for a container was interrupted', { id, reason });
        isShimDead = isDeadShimError(error);
        if (isShoalError(error, 'unavailable')) await shims.ask();
      }
      const task = await this.#retry(() => this.#records.task(id));
      if (task === undefined) return (await shims.take(id)) ?? (isShimDead ? 'killed' : 'unknown');
      if (task.status === Status.STOPPED) return endOf(task);
      await sleep(clock, backoff.nextMs(), this.#signal);
    }
  }

  /** Records the exit. Idempotent. */
  async #recordExit(record: ContainerRecord, end: End): Promise<ExitStatus> {
    const { cgroups, clock } = this.#deps;
    const { id } = record.request;
    const kills = await countOomKills(cgroups, record.cgroupsPath);
    const known = typeof end === 'string' ? undefined : end;
    // Without a shim, no other process makes sure that the container is dead.
    const isKilledHere =
      known === undefined && (await killCgroup(cgroups, record.cgroupsPath, clock));
    const isUnknown = end === 'unknown' && !isKilledHere;
    const isShimLost = known === undefined && !isUnknown;
    const exit: ExitStatus = {
      code: known?.code ?? (isUnknown ? unknownCode : killedCode),
      ...(isUnknown ? { isUnknown } : {}),
      ...(isShimLost ? { isShimLost } : {}),
      exitedAt: isoTime(known?.exitedAt) ?? new Date(clock.now()).toISOString(),
      oomKilled: kills > 0 || this.#oomSeen.has(id),
    };
    await this.#records.markExit(id, exit, clock);
    if (isShimLost) this.#deps.logger.warn('a container was killed because its shim died', { id });
    return exit;
  }

  /** Deletes the task, which ends a shim without others, and copies the rest of the log. Idempotent. */
  async settle(id: string): Promise<void> {
    this.#deps.logs.processEnded(id);
    try {
      if (!(await this.#records.hasUnsavedExit(id))) await this.deleteTask(id);
    } finally {
      // Clients that follow the log wait for this.
      await this.#deps.logs.finish(id);
    }
  }

  /** Runs `work`, and delays `deleteTask` until `work` has ended. */
  keepingTask<T>(id: string, work: () => Promise<T>): Promise<T> {
    return this.#keptTasks.run(id, work);
  }

  /** Does nothing if there is no task. */
  async deleteTask(id: string): Promise<void> {
    await this.#keptTasks.run(id, async () => {});
    if (this.#deleted.has(id)) return;
    const { connection, clock, random, shimGroups } = this.#deps;
    await shimGroups.leave(id);
    const backoff = new Backoff({ firstMs: lookFirstMs, capMs: lookMsMax }, random);
    const endMs = clock.monotonic() + deadShimWaitMsMax;
    for (;;) {
      try {
        const request = { containerId: id };
        const deleted = await this.#deletions.run(() =>
          unlessMissing(connection.clients.tasks.delete(request, callOptions)),
        );
        if (deleted !== undefined) this.#deleted.add(id);
        return;
      } catch (error) {
        // containerd notices the dead shim a little later and removes the task itself.
        if (!isDeadShimError(error) || clock.monotonic() > endMs) throw error;
      }
      await sleep(clock, backoff.nextMs(), this.#signal);
    }
  }

  /**
   * Retries while containerd does not answer, for example during a restart, and after system
   * errors such as no free file descriptors: the exit of the container would be lost.
   */
  async #retry<T>(action: () => Promise<T>): Promise<T> {
    const { clock, random } = this.#deps;
    const backoff = new Backoff({ firstMs: lookFirstMs, capMs: lookMsMax }, random);
    for (;;) {
      try {
        return await action();
      } catch (error) {
        this.#signal.throwIfAborted();
        const isUnavailable =
          isShoalError(error, 'unavailable') || isShoalError(error, 'deadline_exceeded');
        if (!isUnavailable && !isSystemError(error)) throw error;
        if (!isUnavailable)
          this.#deps.logger.warn('retrying to record the exit of a container', {
            reason: explain(error),
          });
      }
      await sleep(clock, backoff.nextMs(), this.#signal);
    }
  }
}

function endOf(task: Process): TaskEnd {
  return { code: task.exitStatus, exitedAt: task.exitedAt };
}
