/**
 * The leader's work on one target: it backs up the cluster's state, removes the backups that
 * retention does not keep, and prunes. Each target has its own loop, so a dead one delays no other.
 */
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { shortId } from '#lib/restic/problems';
import type { BackUpState, Repositories } from '#lib/restic/types';
import { withEither } from '#lib/signal';
import { lookMs } from '#manager/cron/decide';
import type { Store } from '#manager/store/types';
import { type Backup, type BackupTarget, VolumeOperationKind } from '#proto/gen/swarm';
import {
  accessTo,
  backupTargets,
  operationsOn,
  putTarget,
  requireTarget,
} from '#proto/model/backups/targets';
import { deepEqual } from '#proto/model/equal';
import { timestampOfMs } from '#proto/model/time';
import { trackedVolumes } from '#proto/model/volumes/tracked';
import { type KeptSeries, keepIn, pruneDueMs, seriesToThin } from './retention.ts';
import { never } from './schedule.ts';
import { backupOf, clusterIdOf } from './snapshots.ts';
import { type Digests, dayMs, stateDueMs } from './state.ts';

export interface UpkeepDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
  readonly repositories: Repositories;
  readonly backUpState: BackUpState;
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

const retry = { firstMs: 60_000, factor: 4, capMs: 3_600_000 } as const;

/** Spaces out the attempts of a job that fails. */
class Retries {
  readonly #clock: Clock;
  #failures = 0;
  #untilMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  failed(): void {
    const delayMs = Math.min(retry.firstMs * retry.factor ** this.#failures, retry.capMs);
    this.#failures += 1;
    this.#untilMs = this.#clock.monotonic() + delayMs;
  }

  reset(): void {
    this.#failures = 0;
    this.#untilMs = 0;
  }

  get mayTry(): boolean {
    return this.#clock.monotonic() >= this.#untilMs;
  }
}

/** A `forget` or `prune`, which needs the repository for itself. */
interface Cleaning {
  readonly abort: AbortController;
  readonly isPrune: boolean;
  readonly ended: Promise<unknown>;
}

export class TargetUpkeep extends ReconcileLoop {
  readonly #name: string;
  readonly #deps: UpkeepDeps;
  readonly #stateRetries: Retries;
  readonly #cleaningRetries: Retries;
  /** By the id of a volume, or '' for the state: the backup after which retention last ran. */
  readonly #thinned = new Map<string, string>();
  readonly #stopped = new AbortController();
  #cleaning: Cleaning | undefined;
  /** On the monotonic clock: since when some cleaning has been due. */
  #waitingSinceMs: number | undefined;
  #stateTurn: Promise<unknown> = Promise.resolve();

  constructor(name: string, deps: UpkeepDeps) {
    super({ clock: deps.clock, log: deps.log, round: (signal) => this.#round(signal) });
    this.#name = name;
    this.#deps = deps;
    this.#stateRetries = new Retries(deps.clock);
    this.#cleaningRetries = new Retries(deps.clock);
    // Retention follows a new backup. What an earlier leader has left is done after the next one.
    const { view } = deps.store;
    for (const { id, lastBackup } of trackedVolumes.all(view)) {
      if (lastBackup !== undefined) this.#thinned.set(id, lastBackup.id);
    }
    this.#thinned.set('', backupTargets.get(view, name)?.lastStateBackup?.id ?? '');
  }

  override async stop(): Promise<void> {
    const reason = `backup target ${this.#name} was removed, or this manager no longer leads`;
    this.#stopped.abort(new ShoalError('unavailable', reason));
    await super.stop();
    await this.#stateTurn;
  }

  /** The target or its secrets have changed, so what has failed may work now. */
  retryNow(): void {
    this.#stateRetries.reset();
    this.#cleaningRetries.reset();
    this.wake();
  }

  /** Whether scheduled backups wait. One that began would keep its copy until a prune has ended. */
  get holdsBackups(): boolean {
    return this.#cleaning?.isPrune === true || this.#waitedMs() >= gapWaitMsMax;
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
  backUpState(signal: AbortSignal): Promise<Backup> {
    this.#interrupt();
    const result = this.#stateTurn.then(() =>
      withEither([signal, this.#stopped.signal], (either) => this.#uploadState(either)),
    );
    this.#stateTurn = result.catch(() => undefined);
    return result;
  }

  #interrupt(): void {
    this.#cleaning?.abort.abort(new ShoalError('cancelled', 'the repository is needed'));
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
    await this.#stateTurn;
    if (this.#stateDueMs() <= clock.now()) {
      await this.backUpState(signal).catch((error: unknown) => {
        // The target has the error now, and `#stateRetries` has the time of the next attempt.
        if (!isShoalError(error)) throw error;
      });
    }
    if (await this.#clean(signal)) return clock.now();
    return Math.min(this.#stateDueMs(), clock.now() + lookMs);
  }

  async #uploadState(signal: AbortSignal): Promise<Backup> {
    const { store, log, digests, backUpState } = this.#deps;
    const target = requireTarget(store.view, this.#name);
    // Taken first, so that a change during the upload leads to another backup.
    const saved = digests();
    try {
      const backup = backupOf(await backUpState(accessTo(store.view, target), signal), this.#name);
      await this.#change(target, { ...saved, lastStateBackup: backup, stateError: '' });
      this.#stateRetries.reset();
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

  /** Does retention, or else a prune. Returns whether there may be more to do at once. */
  async #clean(signal: AbortSignal): Promise<boolean> {
    const { clock, log } = this.#deps;
    const target = this.#target();
    if (target === undefined) return false;
    const thins = this.#unthinned(target).length > 0;
    if (
      !this.#cleaningRetries.mayTry ||
      (!thins && pruneDueMs(target, clock.now()) > clock.now())
    ) {
      this.#stopWaiting();
      return false;
    }
    this.#waitingSinceMs ??= clock.monotonic();
    if (this.#hasOperation()) {
      if (this.#waitedMs() < gapWaitMsMax + holdMsMax) return false;
      this.#stopWaiting();
      await this.#change(target, { pruneError: noGap });
      return false;
    }
    const abort = new AbortController();
    const work = withEither([signal, abort.signal], (either) =>
      thins ? this.#thin(target, either) : this.#prune(target, either),
    );
    this.#cleaning = { abort, isPrune: !thins, ended: work.catch(() => undefined) };
    try {
      await work;
      return true;
    } catch (error) {
      if (signal.aborted || abort.signal.aborted) return false;
      const reason = explain(error);
      this.#cleaningRetries.failed();
      this.#stopWaiting();
      log.warn('cannot remove old backups', { target: this.#name, reason });
      await this.#change(target, { pruneError: reason });
      return false;
    } finally {
      this.#cleaning = undefined;
      if (!thins) this.#deps.onRelease();
    }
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
      const keep = keepIn(own, series);
      if (keep !== undefined) await this.#forget(present, { ...series, keep }, signal);
      else
        log.warn('a target lacks the last backup', { target: this.#name, id: shortId(newestId) });
      this.#thinned.set(volumeId, newestId);
    }
  }

  async #forget(target: BackupTarget, series: KeptSeries, signal: AbortSignal): Promise<void> {
    const { store, clock, log, repositories } = this.#deps;
    const { volumeId, keep } = series;
    const access = accessTo(store.view, target);
    const clusterId = clusterIdOf(store.view);
    const removed = await repositories.forget(access, { clusterId, volumeId, keep }, signal);
    if (removed.length > 0) {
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
