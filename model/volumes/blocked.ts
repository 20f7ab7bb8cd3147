/** Finds the volumes with which no task may start: those that must rest, and outdated copies. */
import {
  type FormerCopy,
  type Node,
  type NodeVolume,
  type TrackedVolume,
  type VolumeOperation,
  VolumeOperationKind,
} from '#proto/gen/swarm';
import { msOfTimestamp } from '../base/time.ts';
import type { ResourceView } from '../stored/stored-kind.ts';
import { blocksTasks, openOperations, volumeNamesOf } from './operations.ts';
import { reportedRemoval, reportedVolume } from './report.ts';
import { movedCopyKeptMs, trackedVolumes } from './tracked.ts';

const activities: Readonly<Record<VolumeOperationKind, string>> = {
  [VolumeOperationKind.MOVE]: 'moved',
  [VolumeOperationKind.RESTORE]: 'restored',
  [VolumeOperationKind.BACKUP]: 'backed up',
};

/** Completes "the volume is being …". */
export function activityOf({ kind }: VolumeOperation): string {
  return activities[kind];
}

/** A directory that a user has copied or renamed has the id of a volume, but is another one. */
export function recordOfReported(
  view: ResourceView,
  { name, trackedId }: NodeVolume,
): TrackedVolume | undefined {
  const record = trackedId === '' ? undefined : trackedVolumes.get(view, trackedId);
  return record?.name === name ? record : undefined;
}

/** After a move was given back, the copy of its target has a higher generation than the volume. */
export function isOutdated(record: TrackedVolume, nodeId: string, generation: number): boolean {
  if (record.nodeId === nodeId) return false;
  const isAbandoned = generation > record.generation && generation <= record.abandonedGeneration;
  return generation < record.generation || isAbandoned;
}

interface Former {
  readonly record: TrackedVolume;
  readonly copy: FormerCopy;
}

/** Reads the store when it is first asked, and is valid until the store changes. */
export class BlockedVolumes {
  readonly #view: ResourceView;
  #operations: readonly VolumeOperation[] | undefined;
  #unreported: readonly TrackedVolume[] | undefined;
  /** The copies of former owners, by `NODE/NAME`. */
  #former: ReadonlyMap<string, readonly Former[]> | undefined;

  constructor(view: ResourceView) {
    this.#view = view;
  }

  /** The operation that has stopped the tasks of this volume, and keeps new ones from starting. */
  resting(nodeId: string, name: string): VolumeOperation | undefined {
    return this.#operationsOn(nodeId, name).find(blocksTasks);
  }

  /** The operation that is bringing a volume of this name from another node. */
  arriving(nodeId: string, name: string): VolumeOperation | undefined {
    return this.#operationsOn(nodeId, name).find(({ fromNodeId }) => fromNodeId !== nodeId);
  }

  /**
   * The nodes that have a volume of this name before their reports show it: new owners, and the
   * targets of restores that no other member of the swarm has the volume for.
   */
  unreportedOwners(name: string, isMember: (nodeId: string) => boolean): string[] {
    this.#operations ??= openOperations(this.#view);
    this.#unreported ??= trackedVolumes
      .all(this.#view)
      .filter(({ isAdopted, isReported, isRetired }) => isAdopted && !isReported && !isRetired);
    const restores = this.#operations
      .filter(
        (one) => one.kind === VolumeOperationKind.RESTORE && volumeNamesOf(one).includes(name),
      )
      .filter(({ fromNodeId, toNodeId }) => fromNodeId === toNodeId || !isMember(fromNodeId));
    return [
      ...this.#unreported.filter((one) => one.name === name).map(({ nodeId }) => nodeId),
      ...restores.map(({ toNodeId }) => toNodeId),
    ];
  }

  /** Whether the node's volume of this name is a copy of one that another node owns now. */
  isOutdated(node: Node, name: string): boolean {
    this.#former ??= formerCopies(this.#view);
    const copies = this.#former.get(`${node.id}/${name}`) ?? [];
    if (copies.some((one) => one.copy.asideName === '' || isUnreported(node, one))) return true;
    const reported = reportedVolume(node, name);
    if (reported === undefined) return false;
    const record = recordOfReported(this.#view, reported);
    return record !== undefined && isOutdated(record, node.id, reported.generation);
  }

  #operationsOn(nodeId: string, name: string): VolumeOperation[] {
    this.#operations ??= openOperations(this.#view);
    return this.#operations.filter(
      (one) =>
        (one.fromNodeId === nodeId || one.toNodeId === nodeId) && volumeNamesOf(one).includes(name),
    );
  }
}

function formerCopies(view: ResourceView): ReadonlyMap<string, readonly Former[]> {
  const all = trackedVolumes
    .all(view)
    .flatMap((record) => record.formerCopies.map((copy) => ({ record, copy })))
    .filter(({ record, copy }) => copy.nodeId !== record.nodeId);
  return Map.groupBy(all, ({ record, copy }) => `${copy.nodeId}/${record.name}`);
}

/**
 * Whether the node's report is still the one from before a move. A small volume can move between
 * two reports, so that none has its id.
 */
function isUnreported(node: Node, { record, copy: { asideName, expiresAt } }: Former): boolean {
  if (expiresAt === undefined || node.description?.hasUnlistedVolumes === true) return false;
  const reported = reportedVolume(node, record.name);
  if (reported?.trackedId !== '') return false;
  // A volume that is younger than the move is another one, even if the node has forgotten the copy.
  if (msOfTimestamp(reported.createdAt) >= msOfTimestamp(expiresAt) - movedCopyKeptMs) return false;
  return (reportedVolume(node, asideName) ?? reportedRemoval(node, asideName)) === undefined;
}
