/** Finds the volumes with which no task may start: those that must rest, and outdated copies. */
import {
  type FormerCopy,
  type Node,
  type VolumeOperation,
  VolumeOperationKind,
} from '#proto/gen/swarm';
import { holdsTasks, openOperations, volumeNamesOf } from './operations.ts';
import { reportedRemoval, reportedVolume } from './report.ts';
import type { ResourceView } from './resources.ts';
import { trackedVolumes } from './tracked.ts';

const activities: Readonly<Record<VolumeOperationKind, string>> = {
  [VolumeOperationKind.MOVE]: 'moved',
  [VolumeOperationKind.RESTORE]: 'restored',
  [VolumeOperationKind.BACKUP]: 'backed up',
};

/** Completes "the volume is being …". */
export function activityOf({ kind }: VolumeOperation): string {
  return activities[kind];
}

/** Reads the store when it is first asked, and is valid until the store changes. */
export class VolumeHolds {
  readonly #view: ResourceView;
  #operations: readonly VolumeOperation[] | undefined;
  /** The copies of former owners, by `NODE/NAME`. */
  #former: ReadonlyMap<string, readonly FormerCopy[]> | undefined;

  constructor(view: ResourceView) {
    this.#view = view;
  }

  /** The operation that has stopped the tasks of this volume, and keeps new ones from starting. */
  resting(nodeId: string, name: string): VolumeOperation | undefined {
    return this.#operationsOn(nodeId, name).find(holdsTasks);
  }

  /** The operation that is bringing a volume of this name from another node. */
  arriving(nodeId: string, name: string): VolumeOperation | undefined {
    return this.#operationsOn(nodeId, name).find(({ fromNodeId }) => fromNodeId !== nodeId);
  }

  /** Whether the node's volume of this name is a copy of one that another node owns now. */
  isOutdated(node: Node, name: string): boolean {
    this.#former ??= formerCopies(this.#view);
    const copies = this.#former.get(`${node.id}/${name}`) ?? [];
    if (copies.some((copy) => copy.asideName === '' || isUnreported(node, name, copy))) return true;
    const { trackedId = '', generation = 0 } = reportedVolume(node, name) ?? {};
    const record = trackedId === '' ? undefined : trackedVolumes.get(this.#view, trackedId);
    return record !== undefined && record.nodeId !== node.id && generation < record.generation;
  }

  #operationsOn(nodeId: string, name: string): VolumeOperation[] {
    this.#operations ??= openOperations(this.#view);
    return this.#operations.filter(
      (one) =>
        (one.fromNodeId === nodeId || one.toNodeId === nodeId) && volumeNamesOf(one).includes(name),
    );
  }
}

function formerCopies(view: ResourceView): ReadonlyMap<string, readonly FormerCopy[]> {
  const byPlace = new Map<string, FormerCopy[]>();
  for (const { name, nodeId: owner, formerCopies: copies } of trackedVolumes.all(view)) {
    for (const copy of copies.filter(({ nodeId }) => nodeId !== owner)) {
      const key = `${copy.nodeId}/${name}`;
      byPlace.set(key, [...(byPlace.get(key) ?? []), copy]);
    }
  }
  return byPlace;
}

/**
 * Whether the node's report is still the one from before a move. A small volume can move between
 * two reports, so that none has its id.
 */
function isUnreported(node: Node, name: string, { asideName, expiresAt }: FormerCopy): boolean {
  if (expiresAt === undefined || node.description?.hasUnlistedVolumes === true) return false;
  if (reportedVolume(node, name)?.trackedId !== '') return false;
  return (reportedVolume(node, asideName) ?? reportedRemoval(node, asideName)) === undefined;
}
