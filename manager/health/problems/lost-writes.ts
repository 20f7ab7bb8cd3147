/** Lists the recoveries that no user has agreed to, for as long as their old copies exist. Pure. */
import { timeText } from '#manager/data/backups/snapshots';
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { hostnameOf } from '#model/node/basics';
import { reportedRemoval, reportedVolume } from '#model/volumes/report';
import { trackedVolumes } from '#model/volumes/tracked';
import { type FormerCopy, type Node, ProblemSeverity, type TrackedVolume } from '#proto/gen/swarm';
import { ofService, type Symptom, symptom } from './symptom.ts';

/** A node forgets old removals, so a complete report without the copy counts, too. */
function isRemoved(
  node: Node,
  { id, name }: TrackedVolume,
  { asideName, generation }: FormerCopy,
): boolean {
  if (asideName === '' || reportedVolume(node, asideName) !== undefined) return false;
  if (reportedRemoval(node, asideName) !== undefined) return true;
  const original = reportedVolume(node, name);
  const isReportOld = original?.trackedId === id && original.generation === generation;
  return !isReportOld && node.description?.hasUnlistedVolumes === false;
}

function judgeCopy(view: ReadTx, volume: TrackedVolume, copy: FormerCopy): Symptom[] {
  const { nodeId, generation, asideName, lostWrites } = copy;
  const node = view.node.get(nodeId);
  if (lostWrites === undefined || node === undefined || isRemoved(node, volume, copy)) return [];
  const host = hostnameOf(node);
  const service = view.service.get(lostWrites.serviceId);
  const object = {
    ...(service && ofService(service)),
    objectType: 'volume',
    objectName: volume.name,
  };
  const cause =
    `was recovered from its backup of ${timeText(msOfTimestamp(lostWrites.backupTime))}. The later ` +
    `writes are only on ${host}, which fell silent at ${timeText(msOfTimestamp(lostWrites.silentSince))}`;
  const help =
    asideName === ''
      ? hint(`If ${host} returns, it sets its copy aside. If it is gone for good, remove the node`)
      : hint(
          `Get what you need from the old copy with "shoal volume backup --node ${host} -o old.tar ${asideName}". Uploads, but never a database, can be merged: see the guide "High availability". Then remove the copy`,
          'volume',
          'rm',
          '--node',
          host,
          asideName,
        );
  return [
    // It has no root, so that it gets an alert of its own.
    symptom(`writes-lost/${volume.id}/${generation}`, object, {
      kind: 'writes-lost',
      severity: ProblemSeverity.WARNING,
      cause,
      hints: [help],
      patienceMs: 0,
    }),
  ];
}

export function judgeLostWrites(view: ReadTx): Symptom[] {
  return trackedVolumes
    .all(view)
    .flatMap((volume) => volume.formerCopies.flatMap((copy) => judgeCopy(view, volume, copy)));
}
