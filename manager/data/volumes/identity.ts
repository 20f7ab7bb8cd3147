/** Matches the records of volumes with what nodes report, which is late and may be incomplete. */
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { timestampOfMs } from '#model/base/time';
import { runsShoald } from '#model/levels/nodes';
import { hostnameOf } from '#model/node/basics';
import { removalCommand } from '#model/node/rejoin';
import { BlockedVolumes, isOutdated, recordOfReported } from '#model/volumes/blocked';
import { reportedRemoval, reportedVolume } from '#model/volumes/report';
import { isTwin, putTracked, trackedOn, trackedVolumes } from '#model/volumes/tracked';
import { type Node, NodeRole, type NodeVolume, TrackedVolume } from '#proto/gen/swarm';
import { isReady } from './nodes.ts';

/** How far a node may be ahead of a store that was restored: one for each move since. */
const generationLeadMax = 1_000_000;

export interface Moment {
  readonly nowMs: number;
  readonly random: Random;
}

/** Whether the node's report says that a user removed the volume, or that another has its name. */
export function isReportedGone(view: ReadTx, node: Node, record: TrackedVolume): boolean {
  const { id, name, isAdopted } = record;
  const reported = reportedVolume(node, name);
  if (reported === undefined) return reportedRemoval(node, name) !== undefined;
  if (!runsShoald(node) || reported.isDamaged) return false;
  return reported.trackedId !== id && (isAdopted || hasOwnId(view, reported));
}

/** Otherwise the volume gets a new id when it is adopted. */
function hasOwnId(view: ReadTx, reported: NodeVolume): boolean {
  const { trackedId, generation } = reported;
  if (trackedId === '') return false;
  if (trackedVolumes.get(view, trackedId) === undefined) return isPlausible(undefined, generation);
  return recordOfReported(view, reported) !== undefined;
}

/** Whether the node has a volume of this name, as far as the managers can tell. */
export function hasVolume(view: ReadTx, node: Node, name: string): boolean {
  if (reportedVolume(node, name) !== undefined) return true;
  const record = trackedOn(view, node.id, name);
  if (record === undefined || !record.isAdopted) return false;
  const mayBeUnlisted = node.description?.hasUnlistedVolumes === true;
  return !record.isReported || (mayBeUnlisted && !isReportedGone(view, node, record));
}

export interface Identity {
  /** Of the volume that has the name on the node now. */
  readonly record: TrackedVolume;
  /** The records to store: the new one, and that of a volume which no longer has the name. */
  readonly writes: readonly TrackedVolume[];
}

/** Throws `failed_precondition` if the node has only a copy of another node's volume. */
export function identify(view: ReadTx, node: Node, name: string, moment: Moment): Identity {
  const known = trackedOn(view, node.id, name);
  const isReportLate = known?.isAdopted === true && !known.isReported;
  if (known !== undefined && (isReportLate || !isReportedGone(view, node, known))) {
    return { record: known, writes: [] };
  }
  const record = recordOfReport(view, node, name, moment);
  return { record, writes: known ? [{ ...known, isRetired: true }, record] : [record] };
}

/** The record of the volume that has this name on the node. Creates it if there is none. */
export function track(tx: WriteTx, node: Node, name: string, moment: Moment): TrackedVolume {
  const { record, writes } = identify(tx, node, name, moment);
  for (const one of writes) putTracked(tx, one);
  return record;
}

/** Throws `failed_precondition` if what the node reports is a copy of another node's volume. */
export function requireOwnCopy(view: ReadTx, node: Node, name: string): void {
  const refuse = (why: string): ShoalError =>
    new ShoalError('failed_precondition', `volume ${name} on node ${hostnameOf(node)} ${why}`);
  if (new BlockedVolumes(view).isOutdated(node, name)) {
    throw refuse('is an outdated copy, which is about to be set aside');
  }
  const reported = reportedVolume(node, name);
  const stored = reported && recordOfReported(view, reported);
  if (stored !== undefined && !mayOwn(view, stored, node, reported?.generation ?? 0)) {
    const { hostname, nodeId } = stored;
    const command = removalCommand(nodeId, view.node.get(nodeId)?.role === NodeRole.MANAGER);
    const advice = isTwin(view, node.id, stored)
      ? `it is the older copy of a clone, and "shoal volume use ${name} --node ${node.id} --from ${nodeId}" chooses it all the same`
      : `if that node, ${nodeId}, has joined again or is gone for good, run "${command}"`;
    throw refuse(`is a copy of the one that node ${hostname} owns: ${advice}`);
  }
}

/** A volume keeps the id that it has, for example from before the cluster was restored. */
function recordOfReport(view: ReadTx, node: Node, name: string, moment: Moment): TrackedVolume {
  const reported = reportedVolume(node, name);
  const hasId = reported !== undefined && hasOwnId(view, reported);
  const { trackedId = '', generation = 0 } = hasId ? reported : {};
  const stored = hasId ? trackedVolumes.get(view, trackedId) : undefined;
  requireOwnCopy(view, node, name);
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
  if (generation < record.generation || isOutdated(record, node.id, generation)) return false;
  if (!isPlausible(record, generation)) return false;
  if (generation === record.generation && isTwin(view, node.id, record)) return false;
  const owner = view.node.get(record.nodeId);
  if (owner === undefined || owner.id === node.id) return true;
  const { volumes = [], hasUnlistedVolumes = true } = owner.description ?? {};
  const ownerLacksIt = !hasUnlistedVolumes && volumes.every((one) => one.trackedId !== record.id);
  // The report of a new owner lacks the volume for a moment.
  return generation > record.generation && record.isReported && ownerLacksIt;
}

/** Whether a report may have this generation. A forged one must leave room for recoveries. */
export function isPlausible(record: TrackedVolume | undefined, generation: number): boolean {
  return generation <= (record?.generation ?? 0) + generationLeadMax;
}

/** The ready node that has the present data of a lost owner: that machine under a new id. */
export function heirOf(view: ReadTx, record: TrackedVolume | undefined): Node | undefined {
  if (record === undefined || record.isRetired) return undefined;
  return view.node.all().find((node) => {
    const { trackedId, generation = 0 } = reportedVolume(node, record.name) ?? {};
    if (trackedId !== record.id || node.id === record.nodeId || !isReady(node)) return false;
    if (generation === record.generation && isTwin(view, node.id, record)) return false;
    return isPlausible(record, generation) && !isOutdated(record, node.id, generation);
  });
}
