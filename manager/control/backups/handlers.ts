/** Backup targets, and the requests to list, make and restore backups. */

import { explain, isShoalError, ShoalError } from '#lib/errors';
import { byOrder } from '#lib/restic/order';
import { usualRoot } from '#lib/restic/tags';
import { Turns } from '#lib/restic/turns';
import { beginBackup } from '#manager/data/backups/begin';
import { restoreConditionsOf } from '#manager/data/backups/conditions';
import { backupCoverage } from '#manager/data/backups/coverage';
import { withLeftVolumes } from '#manager/data/backups/left';
import { checkAfterLoss } from '#manager/data/backups/missing';
import { omissionsOf } from '#manager/data/backups/omissions';
import { beginRestore } from '#manager/data/backups/restore/begin';
import { type Found, flawText } from '#manager/data/backups/restore/doubts';
import { findBackup, planRestore } from '#manager/data/backups/restore/plan';
import { readTarget, verifiedFor } from '#manager/data/backups/restore/read';
import { planRun } from '#manager/data/backups/run';
import { backupOf } from '#manager/data/backups/snapshots';
import { backupStatus, imageWarning } from '#manager/data/backups/status';
import { drillStatuses } from '#manager/data/copies/drill-status';
import { unusedVolumeIds } from '#manager/data/volumes/guard';
import type { ReadTx } from '#manager/state/store/types';
import { backupTargets, chooseTarget, targetName } from '#model/backups/targets';
import {
  type BackupTarget,
  type GetBackupResponse,
  type ListBackupsRequest,
  ListBackupsResponse,
  type RestoreBackupRequest,
  type RunBackupRequest,
  RunBackupResponse,
  VolumeOperationStatus,
} from '#proto/gen/swarm';
import { requireId } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { requireKeeper } from './keeper.ts';
import { checkTarget, createTarget, removeTarget, updateTarget } from './targets.ts';

type BackupMethods =
  | `${'create' | 'update' | 'remove' | 'check'}BackupTarget`
  | 'getBackupStatus'
  | 'listBackups'
  | 'runBackup'
  | 'restoreBackup'
  | 'restoreBackupCopy'
  | 'getBackup';

/** A response must stay within the size of a message. */
const listedBackupsMax = 10_000;

export function backupHandlers(deps: ControlDeps): Pick<ControlHandlers, BackupMethods> {
  const listings = new Turns();
  return {
    createBackupTarget: ({ spec }, { signal }) => createTarget(deps, spec, signal),
    updateBackupTarget: ({ spec }, { signal }) => updateTarget(deps, spec, signal),
    removeBackupTarget: async ({ name }) => {
      await removeTarget(deps, requireId('backup target', name));
      return {};
    },
    checkBackupTarget: ({ name, check }) =>
      checkTarget(deps, requireId('backup target', name), check),
    getBackupStatus: async ({ all }) => {
      const { view } = deps.store;
      const status = (all ? backupCoverage : backupStatus)(view, deps.clock.now());
      return {
        ...status,
        volumes: all ? withLeftVolumes(view, status.volumes) : status.volumes,
        omissions: omissionsOf(view),
        conditions: restoreConditionsOf(view),
        drills: drillStatuses(view, deps.clock.now()),
      };
    },
    listBackups: (request, { signal }) => listBackups(deps, listings, request, signal),
    runBackup: async (request, { signal }) => {
      return request.volumeName === ''
        ? backUpState(deps, request.target, signal)
        : backUpVolumes(deps, request);
    },
    restoreBackup: (request, { signal }) =>
      restoreBackup(deps, { ...request, newName: '' }, signal),
    restoreBackupCopy: async (request, { signal }) => {
      const newName = requireId('new volume', request.newName);
      return restoreBackup(
        deps,
        { ...request, newName, isRecovery: false, includesGroup: false },
        signal,
      );
    },
    getBackup: (request, { signal }) => backupForFiles(deps, request, signal),
  };
}

/** The named target, or all. Throws if there is none. */
function targetsFor(view: ReadTx, name: string): readonly BackupTarget[] {
  const all = backupTargets.all(view);
  return name === '' && all.length > 0 ? all : [chooseTarget(view, name, '--target')];
}

interface Outcomes<T> {
  readonly results: readonly T[];
  readonly errors: readonly ShoalError[];
}

/** Lets all attempts end. Throws only if none has succeeded. */
async function outcomesOf<T>(attempts: readonly Promise<T>[]): Promise<Outcomes<T>> {
  const results: T[] = [];
  const errors: ShoalError[] = [];
  for (const outcome of await Promise.allSettled(attempts)) {
    if (outcome.status === 'fulfilled') results.push(outcome.value);
    else if (isShoalError(outcome.reason)) errors.push(outcome.reason);
    else throw outcome.reason;
  }
  if (results.length > 0 || errors[0] === undefined) return { results, errors };
  throw new ShoalError(errors[0].code, errors.map(explain).join('; '));
}

function readTargets(
  deps: ControlDeps,
  name: string,
  signal: AbortSignal,
): Promise<Outcomes<Found[]>> {
  const { view } = deps.store;
  const read = async (target: BackupTarget): Promise<Found[]> =>
    readTarget(view, target, requireKeeper(deps).repositories, signal);
  return outcomesOf(targetsFor(view, name).map(read));
}

async function listBackups(
  deps: ControlDeps,
  listings: Turns,
  { target, volumeName }: ListBackupsRequest,
  signal: AbortSignal,
): Promise<ListBackupsResponse> {
  // Viewers may list, and each restic needs much of the leader's memory.
  const { results, errors } = await listings.run(target, true, signal, () =>
    readTargets(deps, target, signal),
  );
  const found = results.flat().filter((one) => volumeName === '' || one.volumeName === volumeName);
  const newest = found.sort(byOrder).slice(-listedBackupsMax);
  const cut = `only the newest ${listedBackupsMax} of ${found.length} backups are listed: name a volume or a target`;
  const { view } = deps.store;
  const unusedIds = unusedVolumeIds(view);
  return ListBackupsResponse.create({
    backups: newest.map((one) => ({
      ...backupOf(one, one.target),
      flaw: flawText(view, one),
      isOfUnusedVolume: unusedIds.has(one.volumeId),
    })),
    warnings: [...errors.map(explain), ...(newest.length < found.length ? [cut] : [])],
  });
}

async function backUpState(
  deps: ControlDeps,
  name: string,
  signal: AbortSignal,
): Promise<RunBackupResponse> {
  const names = targetsFor(deps.store.view, name).map(targetName);
  const keeper = requireKeeper(deps);
  const { results, errors } = await outcomesOf(names.map((one) => keeper.backUpState(one, signal)));
  const gaps = results.flatMap(({ target }) => {
    const gap = imageWarning(backupTargets.get(deps.store.view, target));
    return gap === undefined ? [] : `backup target ${target}: ${gap}`;
  });
  return RunBackupResponse.create({
    stateBackups: results,
    errors: [...errors.map(explain), ...gaps],
  });
}

/** Each operation has its own transaction, so that a node that is down keeps no other from its backup. */
async function backUpVolumes(
  { store, clock, random }: ControlDeps,
  wanted: RunBackupRequest,
): Promise<RunBackupResponse> {
  const { requests, unused } = planRun(store.view, wanted);
  const { results, errors } = await outcomesOf(
    requests.map((request) =>
      store.update((tx) => {
        chooseTarget(tx, request.target, '--target');
        return beginBackup(tx, request, { nowMs: clock.now(), random });
      }),
    ),
  );
  return RunBackupResponse.create({
    operations: results.map((operation) => VolumeOperationStatus.create({ operation })),
    errors: errors.map(explain),
    unusedVolumes: unused,
  });
}

/** Ends the transaction of a dry run, so that nothing is written. */
class DryRunEnd extends ShoalError {
  readonly status: VolumeOperationStatus;

  constructor(status: VolumeOperationStatus) {
    super('cancelled', 'the restore is only a dry run');
    this.status = status;
  }
}

/** Throws unless all targets that may have the volume's backups can be read. */
async function backupsFor(
  deps: ControlDeps,
  request: RestoreBackupRequest,
  signal: AbortSignal,
): Promise<Found[]> {
  const name = requireId('volume', request.volumeName);
  const { results, errors } = await readTargets(deps, request.target, signal);
  const [error] = errors;
  if (error !== undefined) {
    const message = `cannot tell which backup of volume ${name} is the newest: ${explain(error)}; name another target with --target`;
    throw new ShoalError('failed_precondition', message);
  }
  return results.flat();
}

async function restoreBackup(
  deps: ControlDeps,
  request: RestoreBackupRequest,
  signal: AbortSignal,
): Promise<VolumeOperationStatus> {
  const { store, clock, random } = deps;
  const listing = { view: store.view, found: await backupsFor(deps, request, signal) };
  const found = await verifiedFor(listing, request, requireKeeper(deps).repositories, signal);
  await checkAfterLoss(store, found);
  try {
    return await store.update((tx) => {
      const nowMs = clock.now();
      const plan = planRestore({ view: tx, found }, request);
      chooseTarget(tx, plan.request.target, '--target');
      const operation = beginRestore(tx, plan.request, { nowMs, random });
      const status = VolumeOperationStatus.create({ operation, message: plan.notes.join('\n') });
      if (request.isDryRun) throw new DryRunEnd(status);
      return status;
    });
  } catch (thrown) {
    if (thrown instanceof DryRunEnd) return thrown.status;
    throw thrown;
  }
}

async function backupForFiles(
  deps: ControlDeps,
  wanted: RestoreBackupRequest,
  signal: AbortSignal,
): Promise<GetBackupResponse> {
  // As for a copy, the volume may be anywhere, or gone.
  const request = { ...wanted, newName: wanted.volumeName, isForFiles: true };
  const listing = { view: deps.store.view, found: await backupsFor(deps, request, signal) };
  const found = request.isDryRun
    ? await verifiedFor(listing, request, requireKeeper(deps).repositories, signal)
    : listing.found;
  await checkAfterLoss(deps.store, found);
  const { backup, notes } = findBackup({ ...listing, found }, request);
  return { backup: backupOf(backup, backup.target), root: backup.root ?? usualRoot, notes };
}
