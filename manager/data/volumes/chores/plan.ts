/** Finds what nodes have yet to do after operations have ended, from the state alone. Pure. */

import { isLiveCopy } from '#manager/model/stack-copies';
import { isAwaited } from '#manager/state/places/inheritance';
import type { ReadTx } from '#manager/state/store/types';
import { runsShoald } from '#model/levels/nodes';
import { isOutdated, recordOfReported } from '#model/volumes/blocked';
import { isOpen, openOperations, volumeNamesOf, volumeOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import type { VolumeRef } from '#proto/gen/shoal';
import {
  type Node,
  type TrackedVolume,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { needsMovedCopy } from '../guard.ts';
import { isReady } from '../nodes.ts';
import { type NoteTwin, planTwins } from './twins.ts';

export interface SetAside {
  readonly kind: 'set-aside';
  readonly nodeId: string;
  readonly volume: VolumeRef;
  readonly isMoved: boolean;
}

export interface RemoveCopy {
  readonly kind: 'remove-copy';
  readonly nodeId: string;
  readonly volume: VolumeRef;
  readonly asideName: string;
}

export interface Release {
  readonly kind: 'release';
  readonly nodeId: string;
  readonly operationId: string;
  readonly keepsCopies: boolean;
}

/** The node has volumes of a copy of a stack that is gone. It may have been down meanwhile. */
export interface RemoveStackCopy {
  readonly kind: 'remove-stack-copy';
  readonly nodeId: string;
  readonly copyId: string;
}

/** The node keeps an anonymous volume for a replica that will not get it again. */
export interface ReleaseCopy {
  readonly kind: 'release-copy';
  readonly nodeId: string;
  readonly name: string;
  readonly taskId: string;
}

export type Chore = SetAside | RemoveCopy | Release | NoteTwin | RemoveStackCopy | ReleaseCopy;

export function choreKey(chore: Chore): string {
  if (chore.kind === 'note-twin') return `${chore.kind}/${chore.nodeId}/${chore.twinId}`;
  if (chore.kind === 'remove-stack-copy') return `${chore.kind}/${chore.nodeId}/${chore.copyId}`;
  if (chore.kind === 'release-copy') return `${chore.kind}/${chore.nodeId}/${chore.name}`;
  const subject =
    chore.kind === 'release' ? chore.operationId : `${chore.volume.id}/${chore.volume.generation}`;
  return `${chore.kind}/${chore.nodeId}/${subject}`;
}

function refOf({ name, id }: TrackedVolume, generation: number): VolumeRef {
  return { name, id, generation };
}

/** The copies that the node has to set aside: those that the records or its own report name. */
function outdatedCopies(view: ReadTx, node: Node, pending: readonly SetAside[]): SetAside[] {
  const known = pending.filter(({ nodeId }) => nodeId === node.id);
  const reported = (node.description?.volumes ?? []).flatMap((copy) => {
    const { trackedId, generation } = copy;
    const record = recordOfReported(view, copy);
    if (record === undefined || !isOutdated(record, node.id, generation)) return [];
    if (known.some(({ volume }) => volume.id === trackedId)) return [];
    const volume = refOf(record, generation);
    return [{ kind: 'set-aside', nodeId: node.id, volume, isMoved: false } as const];
  });
  return [...known, ...reported];
}

function pendingCopies(view: ReadTx): SetAside[] {
  return trackedVolumes.all(view).flatMap((record) =>
    record.formerCopies
      .filter(({ asideName }) => asideName === '')
      .map(({ nodeId, generation, expiresAt }) => ({
        kind: 'set-aside',
        nodeId,
        volume: refOf(record, generation),
        isMoved: expiresAt !== undefined,
      })),
  );
}

/**
 * Whether the node may let go of the operation. The fence of an outdated copy must stay until the
 * copy is set aside. An operation that the store no longer has may have fenced any of them.
 */
export function mayRelease(
  view: ReadTx,
  node: Node,
  operationId: string,
  outdated: readonly SetAside[] = outdatedCopies(view, node, pendingCopies(view)),
): boolean {
  const operation = volumeOperations.get(view, operationId);
  if (operation === undefined) return outdated.length === 0;
  const names = volumeNamesOf(operation);
  return !isOpen(operation) && !outdated.some(({ volume }) => names.includes(volume.name));
}

/** Whether the target of a failed move may have the only copy, because the source is away. */
export function keepsCopies(view: ReadTx, operation: VolumeOperation | undefined): boolean {
  if (operation?.kind !== VolumeOperationKind.MOVE || operation.error === '') return false;
  return !isReady(view.node.get(operation.fromNodeId));
}

function unwantedCopies(view: ReadTx, node: Node): ReleaseCopy[] {
  return (node.description?.volumes ?? []).flatMap((volume) => {
    const { name, discarded } = volume;
    if (!discarded?.isKept || isAwaited(view, node, volume)) return [];
    return { kind: 'release-copy', nodeId: node.id, name, taskId: discarded.taskId };
  });
}

/** The caller lets a day pass before it removes a copy. */
export function planChores(view: ReadTx): Chore[] {
  const pending = pendingCopies(view);
  // Until the new owner has the data in place, a move may be given back.
  const undecided = new Set(
    openOperations(view)
      .filter(({ phase }) => phase === VolumeOperationPhase.COMMITTED)
      .flatMap(({ volumes }) => volumes.flatMap(({ id, presentId }) => [id, presentId])),
  );
  const isAble = (node: Node | undefined): node is Node => isReady(node) && runsShoald(node);
  const chores: Chore[] = planTwins(view);
  for (const node of view.node.all().filter(isAble)) {
    const outdated = outdatedCopies(view, node, pending);
    chores.push(...outdated.filter(({ volume }) => !undecided.has(volume.id)));
    for (const operationId of node.description?.volumeSupport?.operationIds ?? []) {
      if (!mayRelease(view, node, operationId, outdated)) continue;
      const keeps = keepsCopies(view, volumeOperations.get(view, operationId));
      chores.push({ kind: 'release', nodeId: node.id, operationId, keepsCopies: keeps });
    }
    for (const copyId of node.description?.volumeSupport?.copyIds ?? [])
      if (!isLiveCopy(view, copyId))
        chores.push({ kind: 'remove-stack-copy', nodeId: node.id, copyId });
    chores.push(...unwantedCopies(view, node));
  }
  for (const record of trackedVolumes.all(view)) {
    for (const { nodeId, generation, asideName, expiresAt } of record.formerCopies) {
      if (asideName === '' || expiresAt === undefined) continue;
      if (!isAble(view.node.get(nodeId)) || needsMovedCopy(view, record)) continue;
      chores.push({ kind: 'remove-copy', nodeId, volume: refOf(record, generation), asideName });
    }
  }
  return chores;
}
