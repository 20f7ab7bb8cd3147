/** Plans a rebuild from the state in a backup target, before this node is a member of any swarm. */
import { must } from '#lib/assert';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { isAfter } from '#lib/restic/order';
import type { Repositories, Snapshot } from '#lib/restic/types';
import { compareNatural } from '#lib/text/natural';
import type { Found } from '#manager/data/backups/restore/doubts';
import { foundIn, readTarget } from '#manager/data/backups/restore/read';
import { isUpTo } from '#manager/data/backups/restore/series';
import { backupOf } from '#manager/data/backups/snapshots';
import { formerNodeOf, withMachines, withOwnMachine } from '#manager/data/rebuild/machines';
import { planVerifiedData, withoutUndone } from '#manager/data/rebuild/plan';
import { addressLabelsOf, forRebuild, forRehearsal } from '#manager/data/rebuild/prepare';
import { withoutVolumes } from '#manager/data/rebuild/recover';
import { statusOfRebuild, stepsAfterRestore } from '#manager/data/rebuild/status';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { stateOfSnapshot } from '#manager/state/store/snapshot';
import { readers } from '#manager/state/store/state';
import type { ReadTx } from '#manager/state/store/types';
import { backupTargets, targetName } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { rebuildKey, rebuilds } from '#model/rebuild/record';
import { trackedVolumes } from '#model/volumes/tracked';
import { Meta, Rebuild, type RebuildStatus, type StoreSnapshot, Version } from '#proto/gen/swarm';
import type { RebuildOptions, TargetRestoreRequest } from '#services/daemon/api/target-restore';
import { restoredState } from '../recovery/restored-state.ts';
import { withAccess } from './target-access.ts';
import type { FetchedState, TargetStateDeps } from './target-state.ts';

export interface PlannedRebuild {
  /** The state to restore, with the record of the rebuild. */
  readonly state: StoreSnapshot;
  readonly plan: RebuildStatus;
  readonly warnings: readonly string[];
}

function viewOf(snapshot: StoreSnapshot): ReadTx {
  const { tables } = stateOfSnapshot(snapshot);
  return readers(() => tables);
}

/** What the user must do after a restore that is no rebuild. */
export function stepsAfter(state: StoreSnapshot): string[] {
  return stepsAfterRestore(viewOf(state));
}

/**
 * A state that was chosen by its id gets the data that was saved before the next state. Only the
 * target of that state, `name`, has its order.
 */
function isTooNew(one: Found, { next }: FetchedState, name: string | undefined): boolean {
  if (next === undefined) return false;
  return one.target === name ? isAfter(one, next) : one.timeMs >= next.timeMs;
}

/** The time of a state after which changes may have gone unsaved; 0 if its leader saved each first. */
function doubtedMsOf({ head }: FetchedState): number {
  return compareNatural(head.shoal, '0.6.0') < 0 ? Date.parse(head.createdAt) : 0;
}

interface Listed {
  readonly found: readonly Found[];
  readonly warnings: readonly string[];
}

/** Reads the other targets, too, if volumes have their backups there. */
async function listTargets(
  view: ReadTx,
  opened: { readonly name: string | undefined; readonly listed: readonly Snapshot[] },
  repositories: Repositories,
  signal: AbortSignal,
): Promise<Listed> {
  const used = new Set(trackedVolumes.all(view).map(({ lastBackup }) => lastBackup?.target));
  const [lists, warnings]: [Found[][], string[]] = [[], []];
  for (const stored of backupTargets.all(view)) {
    const target = targetName(stored);
    if (target === opened.name) lists.push(foundIn(view, stored, opened.listed));
    if (target === opened.name || !used.has(target)) continue;
    try {
      lists.push(await readTarget(view, stored, repositories, signal));
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      warnings.push(`the backups in target ${target} are not used: ${explain(error)}`);
      // The last backups that it has count as missing.
      lists.push(foundIn(view, stored, []));
    }
  }
  const found = lists.flat();
  return { found, warnings };
}

export async function planRebuild(
  fetched: FetchedState,
  request: TargetRestoreRequest,
  options: RebuildOptions,
  deps: TargetStateDeps,
  signal: AbortSignal,
): Promise<PlannedRebuild> {
  const [{ isRehearsal }, { random }, nowMs] = [options, deps, deps.clock.now()];
  const saved = fetched.state;
  if (saved.services.some(({ runsInDocker }) => runsInDocker)) {
    const why =
      'the swarm was taking over a Docker Swarm; restore it without --replace and --rehearse';
    throw new ShoalError('failed_precondition', `cannot rebuild from this backup: ${why}`);
  }
  const { name, notes, ...opened } = withAccess(saved, request, fetched.listed, { nowMs, random });
  const held = forRebuild(opened.snapshot);
  const snapshot = isRehearsal
    ? forRehearsal(held, rootCaOf(createClusterSecurity(random, nowMs)))
    : held;
  // The plan must judge the backups as the restored swarm will, which has a lineage of its own.
  const planned = restoredState(snapshot, 'planned', nowMs, random, [], doubtedMsOf(fetched));
  const view = viewOf(planned.state);
  const repositories = must(deps.repositories, 'a target was read');
  const { listed } = fetched;
  const { found, warnings } = await listTargets(view, { name, listed }, repositories, signal);
  const { usable, undoneBackupIds } = withoutUndone(
    found,
    saved,
    (one) => !isUpTo(one, request.atMs) || isTooNew(one, fetched, name),
  );
  const data = await planVerifiedData({ view, found: usable }, isRehearsal, repositories, signal);
  const now = timestampOfMs(nowMs);
  const begun = Rebuild.create({
    ...{ isRehearsal, url: request.url, startedAt: now, volumes: data.volumes, undoneBackupIds },
    notes: isRehearsal ? [] : notes,
    state: backupOf(fetched.snapshot, name ?? ''),
    nodes: saved.nodes.map(formerNodeOf),
    addressLabels: addressLabelsOf(saved.clusters[0]),
  });
  const manned = withOwnMachine(withMachines(begun, options.machines), options.hostname);
  const rebuild = withoutVolumes(manned, options.skippedVolumes);
  const version = Version.create({ index: snapshot.version });
  const meta = Meta.create({ version, createdAt: now, updatedAt: now });
  const resources = [
    ...snapshot.resources.filter(({ kind }) => kind !== rebuilds.kind),
    rebuilds.resourceOf(rebuildKey, rebuild, { meta }),
  ];
  return {
    state: { ...snapshot, resources },
    plan: statusOfRebuild(view, rebuild),
    warnings: [...warnings, ...data.notes],
  };
}
