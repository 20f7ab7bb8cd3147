/**
 * The leader's work on one target: it backs up the cluster's images and state, removes the backups
 * that retention does not keep, prunes and repairs. Each target has its own loop, so a dead one delays
 * no other.
 */
import { explain, ignoreExpected, isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { shortId } from '#lib/restic/problems';
import type { BackUpState, Repositories, Snapshot } from '#lib/restic/types';
import { withEither } from '#lib/signal';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import { lookMs } from '#manager/tasks/cron/decide';
import {
  accessTo,
  backupTargets,
  operationsOn,
  putTarget,
  requireTarget,
} from '#model/backups/targets';
import { deepEqual } from '#model/base/equal';
import { timestampOfMs } from '#model/base/time';
import { volumeOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import { type Backup, type BackupTarget, VolumeOperationKind } from '#proto/gen/swarm';
import { TargetChecks } from './checks.ts';
import { ImageSaver } from './images/saver.ts';
import type { ImageAccess } from './images/types.ts';
import { repairTarget } from './repair.ts';
import { hasFailed } from './restore/doubts.ts';
import { type KeptSeries, pruneDueMs, seriesToThin, surplusOf } from './retention.ts';
import { Retries } from './retries.ts';
import { never } from './schedule.ts';
import { backupOf, clusterIdOf } from './snapshots.ts';
import { type Digests, dayMs, isStateBehind, stateDueMs } from './state.ts';

export interface UpkeepDeps extends LeaderLoopDeps {
  readonly repositories: Repositories;
  readonly backUpState: BackUpState;
  /** Absent where nodes have no real images. */
  readonly imageAccess?: ImageAccess | undefined;
  /** Of the committed state. */
  readonly digests: () => Digests;
  /** Called when `holdsBackups` may have become false. */
  readonly onRelease: () => void;
}

/** If backups leave no gap for this long, the scheduled ones wait so that one arises. */
const gapWaitMsMax = dayMs;
/** New backups matter more than the removal of old ones, and one upload may take days. */
const holdMsMax = 3_600_000;
const noGap =
  'operations have used the target for a day without a gap: wait for the long ones, or back up less often';
const busy = 'operations still use the target: wait for them, or run "shoal volume cancel"';

type Job = 'thin' | 'prune' | 'repair';

/** A job that runs. It needs the repository for itself. */
interface Cleaning {
  readonly abort: AbortController;
  readonly job: Job;
  readonly ended: Promise<unknown>;
}

export class TargetUpkeep extends ReconcileLoop {
  readonly #name: string;
  readonly #deps: UpkeepDeps;
  readonly #checks: TargetChecks;
  readonly #images: ImageSaver | undefined;
  readonly #stateRetries: Retries;
  readonly #cleaningRetries: Retries;
  /** By the id of a volume, or '' for the state: the backup after which retention last ran. */
  readonly #thinned = new Map<string, string>();
  readonly #catchUps = new KeyedMutex();
  readonly #stopped = new AbortController();
  #cleaning: Cleaning | undefined;
  /** On the monotonic clock: since when some cleaning has been due. */
  #waitingSinceMs: number | undefined;
  #stateTurn: Promise<unknown> = Promise.resolve();

  constructor(name: string, deps: UpkeepDeps) {
    super({ clock: deps.clock, log: deps.log, round: (signal) => this.#round(signal) });
    this.#name = name;
    this.#deps = deps;
    this.#checks = new TargetChecks(name, {
      ...deps,
      isCleaning: () => this.#cleaning !== undefined,
      onEnd: () => this.wake(),
    });
    this.#images = deps.imageAccess && new ImageSaver(deps.imageAccess, deps);
    this.#stateRetries = new Retries(deps.clock);
    this.#cleaningRetries = new Retries(deps.clock);
    // Retention follows a new backup. What an earlier leader has left is done after the next one.
    const { view } = deps.store;
    for (const { id, lastBackup } of trackedVolumes.all(view)) {
      if (lastBackup !== undefined) this.#thinned.set(id, lastBackup.id);
    }
    this.#thinned.set('', backupTargets.get(view, name)?.lastStateBackup?.id ?? '');
  }

  override start(): void {
    super.start();
    this.#checks.start();
  }

  override async stop(): Promise<void> {
    const reason = `backup target ${this.#name} was removed, or this manager no longer leads`;
    this.#stopped.abort(new ShoalError('unavailable', reason));
    await Promise.all([super.stop(), this.#checks.stop()]);
    await this.#stateTurn;
  }

  /** The target or its secrets have changed, so what has failed may work now. */
  retryNow(): void {
    this.#stateRetries.reset();
    this.#cleaningRetries.reset();
    this.#checks.retryNow();
    this.wake();
  }

  /** Whether scheduled backups wait. One that began would keep its copy until a prune has ended. */
  get holdsBackups(): boolean {
    const isLong = (this.#cleaning?.job ?? 'thin') !== 'thin';
    const repairs = this.#target()?.wantedCheck?.repairs === true && !this.#checks.isRunning;
    return isLong || repairs || this.#waitedMs() >= gapWaitMsMax;
  }

  /**
   * Resolves once nothing needs the repository for itself. No cleaning begins while an operation on
   * the target is open. A restore does not wait for a prune, which is safe to interrupt.
   */
  async isFree(): Promise<void> {
    const cleaning = this.#cleaning;
    if (cleaning === undefined) return;
    if (this.#hasOperation(VolumeOperationKind.RESTORE)) this.#interrupt();
    await cleaning.ended;
  }

  /** Backs up the state now, after any backup of it that has begun. Stores the result. */
  backUpState(signal: AbortSignal, isManual = false): Promise<Backup> {
    this.#interrupt();
    const result = this.#stateTurn.then(() =>
      withEither([signal, this.#stopped.signal], (either) => this.#uploadState(either, isManual)),
    );
    this.#stateTurn = result.catch(() => undefined);
    return result;
  }

  /** Call it before the upload of a volume. A failure is stored, and does not keep the volume back. */
  catchUp(): Promise<void> {
    // Volumes that are due together share one backup of the state.
    return this.#catchUps.run('state', async () => {
      await this.#stateIsIdle();
      const target = this.#target();
      if (target !== undefined && isStateBehind(target, this.#deps.digests()))
        await this.backUpState(this.#stopped.signal).catch(ignoreExpected);
    });
  }

  #interrupt(): void {
    this.#cleaning?.abort.abort(new ShoalError('cancelled', 'the repository is needed'));
  }

  async #stateIsIdle(): Promise<void> {
    for (let turn: unknown; turn !== this.#stateTurn;) {
      turn = this.#stateTurn;
      await turn;
    }
  }

  #target(): BackupTarget | undefined {
    return backupTargets.get(this.#deps.store.view, this.#name);
  }

  #hasOperation(kind?: VolumeOperationKind): boolean {
    const operations = operationsOn(this.#deps.store.view, this.#name);
    return operations.some((operation) => kind === undefined || operation.kind === kind);
  }

  #stateDueMs(): number {
    const { clock, digests } = this.#deps;
    const target = this.#target();
    if (target === undefined || !this.#stateRetries.mayTry) return never;
    return stateDueMs(target, digests(), clock.now());
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock } = this.#deps;
    await this.#stateIsIdle();
    if (this.#stateDueMs() <= clock.now()) {
      await this.backUpState(signal).catch((error: unknown) => {
        // The target has the error now, and `#stateRetries` has the time of the next attempt.
        if (!isShoalError(error)) throw error;
      });
    }
    // The snapshot of an image counts as garbage until its record is stored.
    await this.#stateIsIdle();
    const hasMore = await this.#clean(signal);
    if (this.#target()?.wantedCheck?.repairs === false) this.#checks.wake();
    if (hasMore) return clock.now();
    return Math.min(this.#stateDueMs(), clock.now() + lookMs);
  }

  async #uploadState(signal: AbortSignal, isManual: boolean): Promise<Backup> {
    const { store, log, digests, backUpState } = this.#deps;
    // An upload builds on snapshots that a cleaning may be about to remove.
    await this.#cleaning?.ended;
    const target = requireTarget(store.view, this.#name);
    // Taken first, so that a change during the upload leads to another backup.
    const saved = digests();
    try {
      const unsavedImages = (await this.#images?.save(target, signal)) ?? [];
      const snapshot = await backUpState(accessTo(store.view, target), signal, isManual);
      const backup = backupOf(snapshot, this.#name);
      await this.#change(target, {
        ...saved,
        lastStateBackup: backup,
        stateError: '',
        unsavedImages,
      });
      if (unsavedImages.some(({ error }) => error !== '')) this.#stateRetries.failed();
      else this.#stateRetries.reset();
      log.info("backed up the cluster's state", { target: this.#name, id: shortId(backup.id) });
      return backup;
    } catch (error) {
      if (signal.aborted) throw signal.reason;
      const reason = explain(error);
      this.#stateRetries.failed();
      log.warn("cannot back up the cluster's state", { target: this.#name, reason });
      await this.#change(target, { stateError: reason });
      throw isShoalError(error) ? error : new ShoalError('unavailable', reason, { cause: error });
    }
  }

  #unthinned(target: BackupTarget): KeptSeries[] {
    return seriesToThin(this.#deps.store.view, target).filter(
      ({ volumeId, newestId }) => this.#thinned.get(volumeId) !== newestId,
    );
  }

  #dueJob(target: BackupTarget): Job | undefined {
    const nowMs = this.#deps.clock.now();
    if (this.#checks.isRunning) return undefined;
    if (target.wantedCheck !== undefined) return target.wantedCheck.repairs ? 'repair' : undefined;
    if (!this.#cleaningRetries.mayTry) return undefined;
    if (this.#unthinned(target).length > 0) return 'thin';
    return pruneDueMs(target, nowMs) > nowMs ? undefined : 'prune';
  }

  /** Does a repair, or retention, or else a prune. Returns whether there may be more to do at once. */
  async #clean(signal: AbortSignal): Promise<boolean> {
    const { clock } = this.#deps;
    const target = this.#target();
    if (target === undefined) return false;
    const job = this.#dueJob(target);
    if (job === undefined) {
      // A daily check must not restart the wait for a gap.
      if (!this.#checks.isRunning || this.holdsBackups) this.#stopWaiting();
      return false;
    }
    this.#waitingSinceMs ??= clock.monotonic();
    if (this.#hasOperation()) {
      const limitMs = job === 'repair' ? holdMsMax : gapWaitMsMax + holdMsMax;
      if (this.#waitedMs() >= limitMs)
        await this.#fail(target, job, job === 'repair' ? busy : noGap);
      return false;
    }
    const abort = new AbortController();
    const work = withEither([signal, abort.signal], (either) => this.#do(job, target, either));
    this.#cleaning = { abort, job, ended: work.catch(() => undefined) };
    try {
      await work;
      return true;
    } catch (error) {
      if (signal.aborted || abort.signal.aborted) return false;
      if (job !== 'repair') this.#cleaningRetries.failed();
      await this.#fail(target, job, explain(error));
      return false;
    } finally {
      this.#cleaning = undefined;
      if (job !== 'thin') this.#deps.onRelease();
    }
  }

  #do(job: Job, target: BackupTarget, signal: AbortSignal): Promise<void> {
    const { wantedCheck } = target;
    if (wantedCheck !== undefined) return repairTarget(target, wantedCheck, this.#deps, signal);
    return job === 'thin' ? this.#thin(target, signal) : this.#prune(target, signal);
  }

  async #fail(target: BackupTarget, job: Job, reason: string): Promise<void> {
    const isRepair = job === 'repair';
    const what = isRepair ? 'cannot repair a backup target' : 'cannot remove old backups';
    this.#stopWaiting();
    this.#deps.log.warn(what, { target: this.#name, reason });
    const checkError = `the repair has failed: ${reason}`;
    await this.#change(
      target,
      isRepair ? { checkError, wantedCheck: undefined } : { pruneError: reason },
    );
    if (isRepair) this.#deps.onRelease();
  }

  #waitedMs(): number {
    const nowMs = this.#deps.clock.monotonic();
    return nowMs - (this.#waitingSinceMs ?? nowMs);
  }

  #stopWaiting(): void {
    const wasHolding = this.holdsBackups;
    this.#waitingSinceMs = undefined;
    if (wasHolding) this.#deps.onRelease();
  }

  /** Thins out one series after the other, until an operation needs the repository. */
  async #thin(target: BackupTarget, signal: AbortSignal): Promise<void> {
    const { store, log, repositories } = this.#deps;
    const due = this.#unthinned(target);
    const own = (await repositories.list(accessTo(store.view, target), signal)).filter(
      ({ clusterId, lineage }) =>
        clusterId === clusterIdOf(store.view) && lineage === target.lineage,
    );
    for (const series of due) {
      const present = this.#target();
      if (present === undefined || this.#hasOperation()) return;
      // Its settings or its node may have changed meanwhile.
      if (!this.#unthinned(present).some((one) => deepEqual(one, series))) continue;
      const { volumeId, newestId } = series;
      const members = own
        .filter((one) => one.volumeId === volumeId)
        .map((one) => ({
          ...one,
          // Nodes of version 0.3.0 do not tag it.
          isManual:
            one.isManual ?? volumeOperations.get(store.view, one.operationId)?.isManual ?? false,
          isUnfinished: hasFailed(store.view, one),
        }));
      const surplus = surplusOf(members, series);
      if (surplus === undefined)
        log.warn('a target lacks the last backup', { target: this.#name, id: shortId(newestId) });
      else {
        await this.#forget(present, surplus, signal);
        const staying = own.filter(({ id }) => !surplus.some((one) => one.id === id));
        if (volumeId === '') await this.#thinImages(staying, signal);
      }
      this.#thinned.set(volumeId, newestId);
    }
  }

  /** Call it after the states are gone, so that each state that stays has its images. */
  async #thinImages(staying: readonly Snapshot[], signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const target = this.#target();
    const unused = target && (await this.#images?.release(target, staying));
    if (target && unused?.length) await this.#forget(target, unused, signal);
  }

  async #forget(
    target: BackupTarget,
    removed: readonly Snapshot[],
    signal: AbortSignal,
  ): Promise<void> {
    const { store, clock, log, repositories } = this.#deps;
    if (removed.length > 0) {
      const ids = removed.map(({ id }) => id);
      await repositories.forget(accessTo(store.view, target), clusterIdOf(store.view), ids, signal);
      const volumeId = removed[0]?.volumeId ?? '';
      log.info('removed old backups', { target: this.#name, volumeId, count: removed.length });
    }
    const found = removed.length > 0 ? timestampOfMs(clock.now()) : undefined;
    const garbageSince = target.garbageSince ?? found;
    // While a prune is due, the error may be its own.
    const isDone = pruneDueMs({ ...target, garbageSince }, clock.now()) > clock.now();
    if (isDone) this.#cleaningRetries.reset();
    await this.#change(target, { garbageSince, ...(isDone && { pruneError: '' }) });
  }

  async #prune(target: BackupTarget, signal: AbortSignal): Promise<void> {
    const { store, clock, log, repositories } = this.#deps;
    await repositories.prune(accessTo(store.view, target), clusterIdOf(store.view), signal);
    log.info('pruned a backup target', { target: this.#name });
    this.#cleaningRetries.reset();
    const prunedAt = timestampOfMs(clock.now());
    await this.#change(target, { prunedAt, garbageSince: undefined, pruneError: '' });
  }

  /** Stores a result, unless the target has been removed or has got another repository. */
  #change({ repositoryId }: BackupTarget, change: Partial<BackupTarget>): Promise<void> {
    return this.#deps.store.update((tx) => {
      const stored = backupTargets.get(tx, this.#name);
      if (stored?.repositoryId === repositoryId) putTarget(tx, { ...stored, ...change });
    });
  }
}
