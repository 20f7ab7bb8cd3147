/**
 * Tells which snapshots of a volume a restore uses only by their id. Uploads may have failed, files of
 * the target may be lost, and copies of the swarm or its workers may have added snapshots. Pure.
 */
import { isAfter } from '#lib/restic/order';
import { shortId } from '#lib/restic/problems';
import type { Snapshot } from '#lib/restic/types';
import { printable } from '#lib/text/printable';
import { orderedOf } from '#manager/data/volumes/backup-order';
import type { ReadTx } from '#manager/state/store/types';
import { isDamagedBackup } from '#model/backups/damage';
import { backupTargets } from '#model/backups/targets';
import { msOfTimestamp } from '#model/base/time';
import { isOpen, volumeOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import { clusterIdOf, timeText } from '../snapshots.ts';

export interface Found extends Snapshot {
  readonly target: string;
  /** A look at the target has just shown that it lacks data. */
  readonly isDamaged?: boolean;
}

/** Each reason completes "because …". A gap may have counted as a good backup. */
export const doubts = {
  missing: { isGap: true, reason: 'it is missing from the target' },
  damaged: { isGap: true, reason: 'it is damaged' },
  unconfirmed: {
    isGap: true,
    reason: 'its node has not confirmed the upload, so it may lack files',
  },
  unended: { isGap: false, reason: 'its upload has not ended' },
  failed: { isGap: false, reason: 'its upload has failed, so it may lack files' },
  foreign: { isGap: false, reason: 'another copy of this swarm has made it' },
} as const;

export type Doubt = keyof typeof doubts;

export interface Doubted {
  readonly backup: Found;
  readonly doubt: Doubt;
}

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

function isLast(view: ReadTx, { id, volumeId }: Snapshot): boolean {
  return trackedVolumes.get(view, volumeId)?.lastBackup?.id === id;
}

/** Why the backup may not restore in full. */
export function flawOf(view: ReadTx, backup: Found): Doubt | undefined {
  if (hasFailed(view, backup)) return 'failed';
  if (backup.isMissing) return 'missing';
  if (backup.isDamaged || isDamagedBackup(view, backup.target, backup.id)) return 'damaged';
  // A state is a single file with a checksum.
  if (!backup.lacksReceipt || backup.volumeId === '' || isLast(view, backup)) return undefined;
  // The receipt also tells a swarm whose state is older than the upload.
  const operation = volumeOperations.get(view, backup.operationId);
  return operation !== undefined && isOpen(operation) ? 'unended' : 'unconfirmed';
}

/** Completes "because …". Empty if the backup has no flaw. */
export function flawText(view: ReadTx, backup: Found): string {
  const flaw = flawOf(view, backup);
  return flaw === undefined ? '' : doubts[flaw].reason;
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
export function doubtsAbout(view: ReadTx, oldestFirst: readonly Found[]): Doubted[] {
  const others = ofOtherCopies(view, oldestFirst);
  // The backup of another copy is better than none.
  const hasOwn = others.size < oldestFirst.length;
  return oldestFirst.flatMap((backup) => {
    const isForeign = hasOwn && others.has(backup) && !isLast(view, backup);
    const doubt = isForeign ? 'foreign' : flawOf(view, backup);
    return doubt === undefined ? [] : [{ backup, doubt }];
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
  const { id, clusterId, lineage, volumeId, volumeName } = backup;
  const subject = `the backup of ${volumeName}`;
  if (clusterId !== clusterIdOf(view)) {
    return `Another swarm (${printable(clusterId, 64)}) has made ${subject}.`;
  }
  const flaw = flawText(view, backup);
  if (flaw !== '') return `Be careful with ${subject}: ${flaw}.`;
  const ancestry = ancestryOf(view, backup);
  if (!ancestry.includes(lineage)) return `Another copy of this swarm may have made ${subject}.`;
  // A restored state has no record of its ancestor's last backups.
  if (lineage !== ancestry.at(-1)) return newerThanState(view, backup);
  const last = trackedVolumes.get(view, volumeId)?.lastBackup;
  if (last === undefined || last.id === id || !isAfter(backup, orderedOf(last))) return undefined;
  return `The managers have no record of ${subject}; the last that they know is ${shortId(last.id)}.`;
}
