/** Reads what a target has and what it has lost, before a restore chooses among its backups. */
import { byOrder, isAfter } from '#lib/restic/order';
import { imagesSeries } from '#lib/restic/tags';
import type { Repositories, Snapshot } from '#lib/restic/types';
import { orderedOf } from '#manager/data/volumes/backup-order';
import type { ReadTx } from '#manager/state/store/types';
import { accessOf, accessTo, targetName } from '#model/backups/targets';
import { trackedVolumes } from '#model/volumes/tracked';
import type { BackupTarget, RestoreBackupRequest, TrackedVolume } from '#proto/gen/swarm';
import { clusterIdOf } from '../snapshots.ts';
import { doubts, doubtsAbout, type Found } from './doubts.ts';
import { wantedBackups } from './plan.ts';
import type { Listing } from './series.ts';

/** The record of a restored state may name a backup that retention has removed since. */
function hasSuccessor(view: ReadTx, oldestFirst: readonly Found[], backup: Found): boolean {
  const invalid = doubtsAbout(view, oldestFirst).filter(({ doubt }) => !doubts[doubt].isGap);
  return oldestFirst.some(
    (one) =>
      !isAfter(backup, one) && !one.lacksReceipt && !invalid.some((each) => each.backup === one),
  );
}

/** The target's backups, oldest first. A volume's last one that the target lacks has `isMissing`. */
export function foundIn(
  view: ReadTx,
  stored: BackupTarget,
  snapshots: readonly Snapshot[],
  records: readonly TrackedVolume[] = trackedVolumes.all(view),
): Found[] {
  const target = targetName(stored);
  const found = snapshots
    .filter(({ volumeId }) => volumeId !== imagesSeries)
    .map((snapshot) => ({ ...snapshot, target }));
  const series = Map.groupBy(found, ({ volumeId }) => volumeId);
  const missing = records.flatMap(({ lastBackup: last, isRetired }): Found[] => {
    if (last?.target !== target || isRetired) return [];
    const { id, volumeId, volumeName, hostname, operationId, sizeBytes } = last;
    const others = series.get(volumeId) ?? [];
    if (others.some((one) => one.id === id)) return [];
    const backup = {
      ...{ id, volumeId, volumeName, hostname, operationId, sizeBytes, target, ...orderedOf(last) },
      ...{ clusterId: clusterIdOf(view), lineage: stored.formerLineages[0] ?? stored.lineage },
      isMissing: true,
    };
    return hasSuccessor(view, others, backup) ? [] : [backup];
  });
  return [...found, ...missing].sort(byOrder);
}

export async function readTarget(
  view: ReadTx,
  target: BackupTarget,
  repositories: Repositories,
  signal: AbortSignal,
): Promise<Found[]> {
  // Read first, because the listing may lack a backup that ends meanwhile.
  const records = trackedVolumes.all(view);
  const snapshots = await repositories.list(accessTo(view, target), signal, true);
  return foundIn(view, target, snapshots, records);
}

/**
 * Verifies the backups that `choose` takes, and lets it choose again until they all have their data.
 * Returns `found` with `isDamaged` on those that do not.
 */
export async function withDamage(
  { view, found: listed }: Listing,
  choose: (found: readonly Found[]) => readonly Pick<Found, 'id' | 'target'>[],
  repositories: Repositories,
  signal: AbortSignal,
): Promise<readonly Found[]> {
  const verified = new Set<string>();
  for (let found = listed; ;) {
    const due = choose(found).filter(({ id }) => !verified.has(id));
    if (due.length === 0) return found;
    for (const [target, backups] of Map.groupBy(due, (one) => one.target)) {
      const [access, ids] = [accessOf(view, target), backups.map(({ id }) => id)];
      for (const id of ids) verified.add(id);
      const suspects = await repositories.incomplete(access, ids, signal);
      if (suspects.length === 0) continue;
      // A prune that runs at the same time can look like damage.
      const damaged = await repositories.incomplete(access, suspects, signal);
      found = found.map((one) => (damaged.includes(one.id) ? { ...one, isDamaged: true } : one));
    }
  }
}

/** The listing for `planRestore`. A backup that is named by its id is verified only in a dry run. */
export function verifiedFor(
  listing: Listing,
  request: RestoreBackupRequest,
  repositories: Repositories,
  signal: AbortSignal,
): Promise<readonly Found[]> {
  const { backupId, isDryRun } = request;
  const choose = (found: readonly Found[]) =>
    wantedBackups({ ...listing, found }, request).filter(({ id }) => isDryRun || id !== backupId);
  return withDamage(listing, choose, repositories, signal);
}
