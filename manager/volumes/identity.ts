/** Matches the records of volumes with what nodes report, which is late and may be incomplete. */
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import type { ReadTx, WriteTx } from '#manager/store/types';
import { type Node, TrackedVolume } from '#proto/gen/swarm';
import { timestampOfMs } from '#proto/model/time';
import { reportedRemoval, reportedVolume } from '#proto/model/volumes/report';
import { putTracked, trackedOn, trackedVolumes } from '#proto/model/volumes/tracked';
import { hostnameOf } from './nodes.ts';

export interface Moment {
  readonly nowMs: number;
  readonly random: Random;
}

/** Whether the node's report says that a user removed the volume, or that another has its name. */
export function isReportedGone(node: Node, { id, name, isAdopted }: TrackedVolume): boolean {
  const reported = reportedVolume(node, name);
  if (reported === undefined) return reportedRemoval(node, name) !== undefined;
  // A node that was downgraded reports no ids.
  if (node.description?.volumeSupport === undefined || reported.isDamaged) return false;
  return reported.trackedId !== id && (isAdopted || reported.trackedId !== '');
}

/** Whether the node has a volume of this name, as far as the managers can tell. */
export function hasVolume(view: ReadTx, node: Node, name: string): boolean {
  if (reportedVolume(node, name) !== undefined) return true;
  const record = trackedOn(view, node.id, name);
  if (record === undefined || !record.isAdopted) return false;
  const mayBeUnlisted = node.description?.hasUnlistedVolumes === true;
  return !record.isReported || (mayBeUnlisted && !isReportedGone(node, record));
}

/** The record of the volume that has this name on the node. Creates it if there is none. */
export function track(tx: WriteTx, node: Node, name: string, moment: Moment): TrackedVolume {
  const known = trackedOn(tx, node.id, name);
  if (known !== undefined) {
    const isReportLate = known.isAdopted && !known.isReported;
    if (isReportLate || !isReportedGone(node, known)) return known;
    putTracked(tx, { ...known, isRetired: true });
  }
  const record = recordOfReport(tx, node, name, moment);
  putTracked(tx, record);
  return record;
}

/** A volume keeps the id that it has, for example from before the cluster was restored. */
function recordOfReport(view: ReadTx, node: Node, name: string, moment: Moment): TrackedVolume {
  const { trackedId = '', generation = 0 } = reportedVolume(node, name) ?? {};
  const hasId = trackedId !== '';
  const stored = hasId ? trackedVolumes.get(view, trackedId) : undefined;
  if (stored !== undefined && !mayOwn(view, stored, node, generation)) {
    throw new ShoalError(
      'failed_precondition',
      `volume ${name} on node ${hostnameOf(node)} is an outdated copy, which is about to be set ` +
        `aside: the volume belongs to node ${stored.hostname}`,
    );
  }
  return TrackedVolume.create({
    createdAt: timestampOfMs(moment.nowMs),
    ...stored,
    id: trackedId || newId(moment.random),
    name,
    nodeId: node.id,
    hostname: hostnameOf(node),
    generation: hasId ? generation : 1,
    isAdopted: hasId,
    isReported: hasId,
    isRetired: false,
  });
}

/**
 * Whether a node that reports this generation of the volume is its owner, whatever the record says.
 * It may have joined again under a new id, or the cluster's state may come from before a move. A
 * node can never take a volume from an owner that may still have it.
 */
export function mayOwn(
  view: ReadTx,
  record: TrackedVolume,
  node: Node,
  generation: number,
): boolean {
  if (generation < record.generation) return false;
  const owner = view.node.get(record.nodeId);
  if (owner === undefined || owner.id === node.id) return true;
  const { volumes = [], hasUnlistedVolumes = true } = owner.description ?? {};
  const ownerLacksIt = !hasUnlistedVolumes && volumes.every((one) => one.trackedId !== record.id);
  return generation > record.generation && ownerLacksIt;
}
