/** Finds the nodes on which a global service has started empty in place of a lost one. Pure. */
import type { ServiceVolume } from '#manager/state/places/inventory';
import { isSlot } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { isLost } from '#proto/model/node/basics';
import { msOfTimestamp } from '#proto/model/time';
import { operationOn } from '#proto/model/volumes/operations';
import { reportedVolume } from '#proto/model/volumes/report';
import { trackedOn } from '#proto/model/volumes/tracked';

export interface LostVolume {
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
}

/**
 * The volumes of the same global service that are newer than the lost one's backup, and have got no
 * backup yet. That of a namesake of the lost node comes first.
 */
export function globalSuccessors(
  view: ReadTx,
  lost: LostVolume,
  backupMs: number,
  inventory: readonly ServiceVolume[],
): ServiceVolume[] {
  const named = inventory.filter(({ name, record }) => name === lost.name && !isSlot(record));
  if (!named.some(({ nodeId }) => nodeId === lost.nodeId)) return [];
  const isEmpty = ({ nodeId, name }: ServiceVolume): boolean => {
    const node = view.node.get(nodeId);
    const isRestored = (trackedOn(view, nodeId, name)?.generation ?? 1) > 1;
    if (isLost(node) || isRestored || operationOn(view, nodeId, name)?.isRecovery) return false;
    return msOfTimestamp(reportedVolume(node, name)?.createdAt) > backupMs;
  };
  const distance = ({ hostname }: ServiceVolume): number => Number(hostname !== lost.hostname);
  return named.filter(isEmpty).sort((a, b) => distance(a) - distance(b));
}
