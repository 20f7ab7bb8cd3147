/** The leader's checks of one target. They take no lock, so only the target's cleaning waits. */
import { explain } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Part, Repositories } from '#lib/restic/types';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import { aheadMsMax, lookMs } from '#manager/tasks/cron/decide';
import { damageKinds } from '#model/backups/damage';
import { accessTo, backupTargets, putTarget } from '#model/backups/targets';
import { deepEqual } from '#model/base/equal';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { type BackupTarget, TargetDamage, TargetDamageKind } from '#proto/gen/swarm';
import { missingBackupIds, noteMissing } from './missing.ts';
import { Retries } from './retries.ts';
import { never } from './schedule.ts';
import { dayMs } from './state.ts';
import { statePolicyOf } from './target-spec.ts';

const { LOST, CORRUPT } = TargetDamageKind;

/** Daily checks read all data in about a month. restic divides 256 values among the parts. */
export const partsCount = 32;
/** The target is one stored object. The check after their removal names the rest. */
const damagedBackupsMax = 1_000;

export interface ChecksDeps extends LeaderLoopDeps {
  readonly repositories: Repositories;
  /** Whether old backups are being removed, which a check would take for damage. */
  readonly isCleaning: () => boolean;
  readonly onEnd: () => void;
}

export function checkDueMs({ spec, checkedAt, createdAt }: BackupTarget, nowMs: number): number {
  if (spec?.checkSchedule === 'off') return never;
  const lastMs = msOfTimestamp(checkedAt ?? createdAt);
  if (lastMs > nowMs + aheadMsMax) return nowMs;
  const times = statePolicyOf(spec)?.checkTimes;
  return times === undefined ? lastMs + dayMs : (times.next(lastMs) ?? never);
}

function partOf({ wantedCheck, damage, checkCount }: BackupTarget): Part {
  if (wantedCheck === undefined) return { index: (checkCount % partsCount) + 1, count: partsCount };
  return { index: Number(wantedCheck.readsAll || damage?.kind === CORRUPT), count: 1 };
}

/** The target after a check that began with `seen`. A check clears only what it would have found. */
function afterCheck(
  stored: BackupTarget,
  seen: BackupTarget,
  found: TargetDamage | undefined,
  nowMs: number,
): BackupTarget {
  // A node has reported damage meanwhile, and has asked for another check.
  if (!deepEqual(stored.damage, seen.damage)) return stored;
  const { index, count } = partOf(seen);
  const hasReadAll = count === 1 && index === 1 && (found === undefined || found.kind === LOST);
  const isOpen = seen.damage?.kind === CORRUPT && !hasReadAll;
  const isNews = found?.kind === CORRUPT && (count === 1 || seen.damage?.files.length === 0);
  const damage = isOpen && !isNews ? seen.damage : found;
  const isNew = damage !== undefined && damage.kind !== LOST;
  return {
    ...stored,
    damage,
    checkedAt: timestampOfMs(nowMs),
    checkError: '',
    checkCount: stored.checkCount + Number(seen.wantedCheck === undefined),
    ...((isNew || damage?.kind !== seen.damage?.kind) && { doubtedUntil: timestampOfMs(nowMs) }),
    wantedCheck: stillWanted(stored, seen),
  };
}

function stillWanted(
  { wantedCheck }: BackupTarget,
  seen: BackupTarget,
): BackupTarget['wantedCheck'] {
  return deepEqual(wantedCheck, seen.wantedCheck) ? undefined : wantedCheck;
}

export class TargetChecks extends ReconcileLoop {
  isRunning = false;
  readonly #name: string;
  readonly #deps: ChecksDeps;
  readonly #retries: Retries;

  constructor(name: string, deps: ChecksDeps) {
    super({ clock: deps.clock, log: deps.log, round: (signal) => this.#round(signal) });
    this.#name = name;
    this.#deps = deps;
    this.#retries = new Retries(deps.clock);
  }

  retryNow(): void {
    this.#retries.reset();
    this.wake();
  }

  #dueMs(target: BackupTarget, nowMs: number): number {
    if (this.#deps.isCleaning()) return never;
    if (target.wantedCheck !== undefined) return target.wantedCheck.repairs ? never : nowMs;
    if (!this.#retries.mayTry) return never;
    const owes = target.checkError !== '' && target.spec?.checkSchedule !== 'off';
    return owes ? nowMs : checkDueMs(target, nowMs);
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { store, clock, onEnd } = this.#deps;
    const target = backupTargets.get(store.view, this.#name);
    if (target === undefined) return never;
    const dueMs = this.#dueMs(target, clock.now());
    if (dueMs > clock.now()) return Math.min(dueMs, clock.now() + lookMs);
    this.isRunning = true;
    try {
      const change = await this.#check(target, signal);
      await store.update((tx) => {
        const stored = backupTargets.get(tx, this.#name);
        if (stored?.repositoryId === target.repositoryId) putTarget(tx, change(stored));
      });
    } finally {
      this.isRunning = false;
      onEnd();
    }
    return clock.now();
  }

  async #check(
    seen: BackupTarget,
    signal: AbortSignal,
  ): Promise<(stored: BackupTarget) => BackupTarget> {
    const { clock, log, store, repositories } = this.#deps;
    const target = this.#name;
    try {
      const found = await this.#findDamage(seen, signal);
      if (found === undefined) {
        const missing = await missingBackupIds(store.view, seen, repositories, signal);
        await store.update((tx) => noteMissing(tx, target, missing));
      }
      this.#retries.reset();
      if (found === undefined) log.info('checked a backup target', { target });
      else log.warn('a backup target is damaged', { target, reason: found.detail });
      return (stored) => afterCheck(stored, seen, found, clock.now());
    } catch (error) {
      if (signal.aborted) throw signal.reason;
      const checkError = explain(error);
      this.#retries.failed();
      log.warn('cannot check a backup target', { target, reason: checkError });
      return (stored) => ({ ...stored, checkError, wantedCheck: stillWanted(stored, seen) });
    }
  }

  async #findDamage(target: BackupTarget, signal: AbortSignal): Promise<TargetDamage | undefined> {
    const { store, repositories } = this.#deps;
    const access = accessTo(store.view, target);
    const found = await repositories.findDamage(access, partOf(target), signal);
    if (found === undefined) return undefined;
    const damage = TargetDamage.create({ ...found, kind: damageKinds[found.kind] });
    // Only a new index tells which backups lack data. Until then, failed downloads name some.
    if (damage.kind !== LOST) return { ...damage, backupIds: target.damage?.backupIds ?? [] };
    const ids = (await repositories.list(access, signal)).map(({ id }) => id);
    const incomplete = await repositories.incomplete(access, ids, signal);
    return { ...damage, backupIds: incomplete.slice(-damagedBackupsMax) };
  }
}
