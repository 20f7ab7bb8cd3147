/** Decides when a target gets the cluster's state. Pure. */

import { sha256Hex } from '#lib/sha256';
import { stackCopies } from '#manager/model/stack-copies';
import { lineages } from '#manager/nodes/dispatcher/lineage';
import type { ReadTx } from '#manager/state/store/types';
import { aheadMsMax } from '#manager/tasks/cron/decide';
import { alertFailures, alertLedgers } from '#model/alerts/records';
import { savedImages } from '#model/backups/saved-images';
import { backupTargets } from '#model/backups/targets';
import { msOfTimestamp } from '#model/base/time';
import { roleChanges } from '#model/events/role-changes';
import { problemRecords } from '#model/problems/open';
import { volumeOperations } from '#model/volumes/operations';
import { nodeOutages, trackedVolumes } from '#model/volumes/tracked';
import type { BackupTarget, Meta } from '#proto/gen/swarm';
import { never } from './schedule.ts';
import { statePolicyOf } from './target-spec.ts';

export const dayMs = 24 * 3_600_000;
/** A drain changes many owners, which need not get a backup each. */
export const ownersDelayMs = 10_000;

export type Digests = Pick<BackupTarget, 'stateDigest' | 'ownersDigest'>;

/** These need no new backup. Backups change most of them; one that fails becomes a problem. */
const bookkeepingKinds = [
  ...[backupTargets, savedImages, trackedVolumes, volumeOperations, nodeOutages],
  ...[problemRecords, alertLedgers, alertFailures, roleChanges, stackCopies, lineages],
].map(({ kind }) => kind);

function versionsOf(objects: readonly { id: string; meta: Meta | undefined }[]): string[] {
  return objects.map(({ id, meta }) => `${id}@${meta?.version?.index}`);
}

/** Leaves out tasks and the reports of nodes, which a restored cluster makes again. */
export function digestsOf(view: ReadTx): Digests {
  const { cluster, service, secret, config, network } = view;
  const objects = [
    versionsOf(cluster.all()),
    [service, secret, config, network].map((table) =>
      versionsOf(table.all().filter(({ copyId }) => copyId === '')),
    ),
    versionsOf(view.resource.all().filter(({ kind }) => !bookkeepingKinds.includes(kind))),
    view.node.all().map(({ id, spec }) => [id, spec]),
    backupTargets.all(view).map(({ spec }) => spec),
  ];
  const owners = trackedVolumes
    .all(view)
    .filter(({ lastBackup, isRetired }) => lastBackup !== undefined && !isRetired)
    .map(({ id, nodeId, generation }) => [id, nodeId, generation]);
  // A failed upload may have left a snapshot that lacks files, which a restored cluster must skip.
  const failures = trackedVolumes.all(view).flatMap(({ failedUploadIds }) => failedUploadIds);
  // A rebuild must not take a volume for a copy of carried files once it has data.
  const unwritten = view.node
    .all()
    .flatMap(({ id, description }) =>
      (description?.volumes ?? []).filter((one) => one.isUnwritten).map(({ name }) => [id, name]),
    );
  return {
    stateDigest: sha256Hex(JSON.stringify(objects)),
    ownersDigest: sha256Hex(JSON.stringify([...owners, ...failures, ...unwritten])),
  };
}

/** The latest time for the next backup of the state, whether or not it has changed. */
export function stateDeadlineMs({ spec, lastStateBackup, createdAt }: BackupTarget): number {
  const times = statePolicyOf(spec)?.times;
  if (times === undefined) return never;
  if (lastStateBackup === undefined) return msOfTimestamp(createdAt);
  const lastMs = msOfTimestamp(lastStateBackup.time);
  // The daily backup also proves that the target still works.
  if (!spec?.schedule) return lastMs + dayMs;
  return times.next(lastMs) ?? never;
}

/** Whether the data of a volume would be newer than the target's state, such as its password. */
export function isStateBehind(target: BackupTarget, { stateDigest }: Digests): boolean {
  return statePolicyOf(target.spec)?.times !== undefined && stateDigest !== target.stateDigest;
}

/** When the state is backed up next, unless it changes. The time may have passed. */
export function stateDueMs(target: BackupTarget, present: Digests, nowMs: number): number {
  const times = statePolicyOf(target.spec)?.times;
  if (times === undefined) return never;
  const lastMs = msOfTimestamp(target.lastStateBackup?.time);
  const lacksImage = target.unsavedImages.some(({ error }) => error !== '');
  const isOwed = target.lastStateBackup === undefined || target.stateError !== '' || lacksImage;
  if (isOwed || lastMs > nowMs + aheadMsMax) return nowMs;
  const hasChanged = present.stateDigest !== target.stateDigest;
  return Math.min(
    stateDeadlineMs(target),
    hasChanged ? (times.next(lastMs) ?? never) : never,
    // A restored cluster finds the backups of a volume by its record.
    present.ownersDigest === target.ownersDigest ? never : lastMs + ownersDelayMs,
  );
}
