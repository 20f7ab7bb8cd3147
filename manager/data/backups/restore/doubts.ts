/**
 * Tells which snapshots of a volume a restore uses only by their id. Clocks may have been wrong,
 * uploads may have failed, and copies of the swarm or its workers may have added snapshots. Pure.
 */
import { shortId } from '#lib/restic/problems';
import type { Snapshot } from '#lib/restic/types';
import { printable } from '#lib/text/printable';
import type { ReadTx } from '#manager/state/store/types';
import { aheadMsMax } from '#manager/tasks/cron/decide';
import { isDamagedBackup } from '#proto/model/backups/damage';
import { backupTargets } from '#proto/model/backups/targets';
import { msOfTimestamp } from '#proto/model/time';
import { isOpen, volumeOperations } from '#proto/model/volumes/operations';
import { trackedVolumes } from '#proto/model/volumes/tracked';
import { clusterIdOf, timeText } from '../snapshots.ts';

export interface Found extends Snapshot {
  readonly target: string;
}

export interface Doubted {
  readonly backup: Found;
  /** Completes "because …". */
  readonly reason: string;
}

const failed = 'its upload has failed, so it may lack files';
const unconfirmed = 'its node has not confirmed the upload, so it may lack files';
const damaged = 'it is damaged';

/**
 * restic keeps a snapshot that lacks files if the node dies, or cannot delete it. The store forgets
 * operations soon, so the record of the volume remembers those whose upload has failed.
 */
export function hasFailed(view: ReadTx, { id, operationId, volumeId }: Snapshot): boolean {
  const operation = volumeOperations.get(view, operationId);
  if (operation === undefined) {
    return trackedVolumes.get(view, volumeId)?.failedUploadIds.includes(operationId) === true;
  }
  return !isOpen(operation) && !operation.volumes.some(({ backup }) => backup?.id === id);
}

/** The receipt in the target also tells a swarm whose state is older than the upload. */
function gapIn(view: ReadTx, snapshot: Snapshot): string | undefined {
  if (hasFailed(view, snapshot)) return failed;
  const isLast = trackedVolumes.get(view, snapshot.volumeId)?.lastBackup?.id === snapshot.id;
  return snapshot.lacksReceipt === true && !isLast ? unconfirmed : undefined;
}

export function isUnfinished(view: ReadTx, snapshot: Snapshot): boolean {
  return gapIn(view, snapshot) !== undefined;
}

/** Why the backup may not restore in full. Completes "because …". */
export function flawOf(view: ReadTx, backup: Found): string | undefined {
  if (isDamagedBackup(view, backup.target, backup.id)) return damaged;
  return gapIn(view, backup);
}

/** The lineages that have led to this swarm, and then its own. Empty for another swarm's backup. */
function ancestryOf(view: ReadTx, { target: name, clusterId }: Found): readonly string[] {
  const target = backupTargets.get(view, name);
  if (target === undefined || clusterId !== clusterIdOf(view)) return [];
  return [...target.formerLineages, target.lineage];
}

/**
 * A swarm that was restored as a rehearsal has the volume ids of its original, and both may go on
 * making backups. Those of an ancestor count only up to the first one of a later lineage.
 */
function ofOtherCopies(view: ReadTx, oldestFirst: readonly Found[]): ReadonlySet<Found> {
  const others = new Set<Found>();
  let nearest = Number.POSITIVE_INFINITY;
  for (const backup of oldestFirst) {
    const ancestry = ancestryOf(view, backup);
    const at = ancestry.indexOf(backup.lineage);
    const distance = at < 0 ? Number.POSITIVE_INFINITY : ancestry.length - at;
    // An ancestry that begins with the first lineage is complete.
    if (distance > nearest || (at < 0 && ancestry[0] === '')) others.add(backup);
    else nearest = distance;
  }
  return others;
}

/** `oldestFirst` has the snapshots of one volume. */
export function doubtsAbout(view: ReadTx, oldestFirst: readonly Found[], nowMs: number): Doubted[] {
  const others = ofOtherCopies(view, oldestFirst);
  const reasonOf = (backup: Found): string | undefined => {
    if (isDamagedBackup(view, backup.target, backup.id)) return damaged;
    if (trackedVolumes.get(view, backup.volumeId)?.lastBackup?.id === backup.id) return undefined;
    if (others.has(backup)) return 'another copy of this swarm has made it';
    if (backup.timeMs > nowMs + aheadMsMax) return 'it is dated in the future';
    return gapIn(view, backup);
  };
  return oldestFirst.flatMap((backup) => {
    const reason = reasonOf(backup);
    return reason === undefined ? [] : [{ backup, reason }];
  });
}

/** The swarm that made the backup may have changed its services or secrets after it saved the state. */
function newerThanState(view: ReadTx, { target, volumeName, timeMs }: Found): string | undefined {
  const stateTime = backupTargets.get(view, target)?.restoredStateTime;
  if (stateTime === undefined || timeMs <= msOfTimestamp(stateTime)) return undefined;
  return (
    `The backup of ${volumeName} is newer than the state of ${timeText(msOfTimestamp(stateTime))}, ` +
    'from which this swarm was restored. If a secret or a service changed in between, repeat that change.'
  );
}

/** What the user should know before this backup is restored. */
export function cautionAbout(view: ReadTx, backup: Found): string | undefined {
  const { id, clusterId, lineage, volumeId, volumeName, timeMs } = backup;
  const subject = `the backup of ${volumeName}`;
  if (clusterId !== clusterIdOf(view)) {
    return `Another swarm (${printable(clusterId, 64)}) has made ${subject}.`;
  }
  const flaw = flawOf(view, backup);
  if (flaw !== undefined) return `Be careful with ${subject}: ${flaw}.`;
  const ancestry = ancestryOf(view, backup);
  if (!ancestry.includes(lineage)) return `Another copy of this swarm may have made ${subject}.`;
  // A restored state has no record of its ancestor's last backups.
  if (lineage !== ancestry.at(-1)) return newerThanState(view, backup);
  const last = trackedVolumes.get(view, volumeId)?.lastBackup;
  if (last === undefined || last.id === id) return undefined;
  if (timeMs <= msOfTimestamp(last.time)) return undefined;
  return `The managers have no record of ${subject}; the last that they know is ${shortId(last.id)}.`;
}
