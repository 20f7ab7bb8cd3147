/** Keeps the records of volumes true to what nodes report, and bounds what the store remembers. */

import { handOver } from '#manager/state/places/hand-over';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { hostnameOf } from '#model/node/basics';
import { recordOfReported } from '#model/volumes/blocked';
import { isOpen, openOperations, volumeOperations } from '#model/volumes/operations';
import { reportedVolume } from '#model/volumes/report';
import { movedCopyKeptMs, putTracked, trackedOn, trackedVolumes } from '#model/volumes/tracked';
import {
  FormerCopy,
  type Node,
  type TrackedVolume,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { isPlausible, isReportedGone, mayOwn } from '../identity.ts';
import * as limits from '../limits.ts';
import { isReady } from '../nodes.ts';
import type { RemoveCopy, SetAside } from './plan.ts';

export interface Correction {
  readonly before: TrackedVolume;
  readonly after: TrackedVolume;
  /** The report may be older than the record, so it counts only if it stays as it is. */
  readonly isDoubtful: boolean;
}

/** The records that differ from the reports of ready nodes. Those of open operations are left alone. */
export function planCorrections(view: ReadTx): Correction[] {
  const records = trackedVolumes.all(view);
  if (records.length === 0) return [];
  const open = openOperations(view);
  const busyIds = new Set(
    open.flatMap(({ volumes }) => volumes.flatMap((v) => [v.id, v.presentId])),
  );
  const corrections = new Map<string, Correction>();
  for (const record of records.filter(({ id }) => !busyIds.has(id))) {
    const owner = view.node.get(record.nodeId);
    const correction = isReady(owner) ? ownCorrection(view, record, owner) : undefined;
    if (correction !== undefined) corrections.set(record.id, correction);
  }
  // A recovery does not keep the rightful owner out: it fails when that owner is back.
  const isClaimable = (id: string): boolean =>
    open.every((one) => !one.volumes.some((volume) => volume.id === id) || isEarlyRecovery(one));
  for (const node of view.node.all().filter(isReady)) {
    for (const reported of node.description?.volumes ?? []) {
      const { name, trackedId, generation } = reported;
      const before = recordOfReported(view, reported);
      if (before === undefined || before.nodeId === node.id) continue;
      if (!isClaimable(trackedId) || !mayOwn(view, before, node, generation)) continue;
      if (before.isRetired && generation === before.generation) continue;
      if (trackedOn(view, node.id, name) !== undefined) continue;
      const after = ownedBy(before, node, generation);
      corrections.set(trackedId, { before, after, isDoubtful: false });
    }
  }
  return [...corrections.values()];
}

function isEarlyRecovery({ isRecovery, phase }: VolumeOperation): boolean {
  return isRecovery && phase === VolumeOperationPhase.COPYING;
}

function ownedBy(record: TrackedVolume, node: Node, generation: number): TrackedVolume {
  const flags = { isAdopted: true, isReported: true, isRetired: false };
  return { ...record, ...flags, nodeId: node.id, hostname: hostnameOf(node), generation };
}

function ownCorrection(view: ReadTx, before: TrackedVolume, owner: Node): Correction | undefined {
  const reported = reportedVolume(owner, before.name);
  if (reported?.trackedId !== before.id) return absenceCorrection(view, before, owner);
  if (!isPlausible(before, reported.generation)) return undefined;
  // A retired volume comes back with a disk that was not mounted, for example.
  if (before.isRetired && trackedOn(view, owner.id, before.name) !== undefined) return undefined;
  const after = ownedBy(before, owner, reported.generation);
  const isSame =
    before.isReported &&
    !before.isRetired &&
    after.generation === before.generation &&
    after.hostname === before.hostname;
  return isSame ? undefined : { before, after, isDoubtful: after.generation < before.generation };
}

function absenceCorrection(
  view: ReadTx,
  before: TrackedVolume,
  owner: Node,
): Correction | undefined {
  const { isRetired, isAdopted, isReported } = before;
  if (isRetired) return undefined;
  if (isReportedGone(view, owner, before)) {
    return { before, after: { ...before, isRetired: true }, isDoubtful: !isReported };
  }
  // The owner may never have put the data in place. Then its report is right, and not late.
  if (!isAdopted || isReported) return undefined;
  return { before, after: { ...before, isReported: true }, isDoubtful: true };
}

export function applyCorrection(tx: WriteTx, { before, after }: Correction): void {
  putTracked(tx, after);
  if (after.nodeId === before.nodeId) return;
  handOver(tx, { names: [after.name], fromNodeId: before.nodeId, toNodeId: after.nodeId });
}

/** Notes the node's answer. `asideName` is empty if it had no such copy. */
export function noteSetAside(tx: WriteTx, chore: SetAside, asideName: string, nowMs: number): void {
  const { nodeId, volume } = chore;
  const record = trackedVolumes.get(tx, volume.id);
  if (record === undefined) return;
  const isThis = (copy: FormerCopy): boolean =>
    copy.nodeId === nodeId && copy.generation === volume.generation && copy.asideName === '';
  const isKnown = record.formerCopies.some(
    (copy) => copy.nodeId === nodeId && copy.asideName === asideName,
  );
  const expires = record.formerCopies.find(isThis)?.expiresAt !== undefined;
  const aside = FormerCopy.create({
    nodeId,
    generation: volume.generation,
    asideName,
    expiresAt: expires ? timestampOfMs(nowMs + movedCopyKeptMs) : undefined,
    lostWrites: record.formerCopies.find(isThis)?.lostWrites,
  });
  const copies = [
    ...record.formerCopies.filter((copy) => !isThis(copy)),
    ...(asideName === '' || isKnown ? [] : [aside]),
  ];
  const settled = copies.filter((copy) => isSettled(tx, copy));
  const dropped = settled.slice(0, Math.max(0, settled.length - limits.settledCopiesMax));
  putTracked(tx, { ...record, formerCopies: copies.filter((copy) => !dropped.includes(copy)) });
}

/** Whether nothing is left to do for the copy. */
function isSettled(view: ReadTx, { nodeId, asideName, expiresAt }: FormerCopy): boolean {
  return view.node.get(nodeId) === undefined || (asideName !== '' && expiresAt === undefined);
}

export function noteRemoved(tx: WriteTx, { nodeId, volume, asideName }: RemoveCopy): void {
  const record = trackedVolumes.get(tx, volume.id);
  if (record === undefined) return;
  const formerCopies = record.formerCopies.filter(
    (copy) => copy.nodeId !== nodeId || copy.asideName !== asideName,
  );
  putTracked(tx, { ...record, formerCopies });
}

export interface Surplus {
  readonly operationIds: readonly string[];
  readonly recordIds: readonly string[];
}

/** The oldest of the ended operations and of the retired records, if there are too many. */
export function planSurplus(view: ReadTx, nowMs: number): Surplus {
  const endMs = ({ endedAt }: VolumeOperation): number => msOfTimestamp(endedAt);
  const ended = volumeOperations.all(view).filter((operation) => !isOpen(operation));
  const operationIds = [true, false].flatMap((isBackup) => {
    const same = ended.filter(({ kind }) => (kind === VolumeOperationKind.BACKUP) === isBackup);
    const old = same
      .sort((a, b) => endMs(b) - endMs(a))
      .slice(limits.endedOperationsMax)
      // A time in the future comes from a clock that was wrong.
      .filter((operation) => Math.abs(nowMs - endMs(operation)) >= limits.endedKeptMsMin);
    return old.length < limits.endedOperationsSlack ? [] : old.map(({ id }) => id);
  });
  const usedMs = ({ lastBackup, createdAt }: TrackedVolume): number =>
    msOfTimestamp(lastBackup?.time ?? createdAt);
  const isAwaited = (copy: FormerCopy): boolean => copy.asideName === '' && !isSettled(view, copy);
  const recordIds = trackedVolumes
    .all(view)
    .filter(({ nodeId, isRetired }) => isRetired || view.node.get(nodeId) === undefined)
    .filter(({ formerCopies }) => !formerCopies.some(isAwaited))
    .filter((record) => record.isRetired || record.lastBackup === undefined)
    .sort((a, b) => usedMs(b) - usedMs(a))
    .slice(limits.retiredRecordsMax)
    .map(({ id }) => id);
  return { operationIds, recordIds };
}
