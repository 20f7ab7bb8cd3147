/** Finds the volumes with which no task may start: those that must rest, and outdated copies. */
import { type Node, type VolumeOperation, VolumeOperationKind } from '#proto/gen/swarm';
import { holdsTasks, openOperations, volumeNamesOf } from './operations.ts';
import { reportedVolume } from './report.ts';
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
  /** `NODE/NAME` of the copies that former owners have yet to set aside. */
  #former: ReadonlySet<string> | undefined;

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
    if (this.#former.has(`${node.id}/${name}`)) return true;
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

function formerCopies(view: ResourceView): ReadonlySet<string> {
  const keys = trackedVolumes
    .all(view)
    .flatMap(({ name, nodeId: owner, formerCopies: copies }) =>
      copies
        .filter(({ nodeId, asideName }) => asideName === '' && nodeId !== owner)
        .map(({ nodeId }) => `${nodeId}/${name}`),
    );
  return new Set(keys);
}
