/** Follows the moves, restores and backups in the store, and says which tasks they may affect. */
import type { ReadTx } from '#manager/state/store/types';
import { volumeOperations } from '#model/volumes/operations';
import {
  type Node,
  NodeSpecAvailability,
  type Task,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import type { SimCluster } from '../../cluster.ts';
import { taskLog } from '../task-log.ts';
import { folderOf } from '../volumes.ts';

export const drainLabel = 'shoal.volumes.drain';

type Listener = (operation: VolumeOperation, before: VolumeOperation | undefined) => void;

/** Calls `listener` when an operation outside stacks has begun or changed, until the result is called. */
export function onOperation(cluster: SimCluster, listener: Listener): () => void {
  const known = new Map<string, VolumeOperation>();
  return cluster.on('commit', ({ changes }, view) => {
    const concerns = changes.some(
      ({ table, object }) => table === 'resource' && object.kind === volumeOperations.kind,
    );
    for (const operation of concerns ? volumeOperations.all(view) : []) {
      const before = known.get(operation.id);
      known.set(operation.id, operation);
      if (operation.stack === '' && before?.phase !== operation.phase) listener(operation, before);
    }
  });
}

/** The named volumes of a task, with the slot in place of its template. */
export function volumesOf({ spec, slot }: Task): string[] {
  const sources = (spec?.container?.mounts ?? []).map(({ source }) => source);
  return sources
    .filter((source) => source !== '' && !source.startsWith('/'))
    .map((source) => source.replace('{{.Task.Slot}}', String(slot)));
}

export function hasVolumeOf({ volumes }: VolumeOperation, task: Task): boolean {
  return volumes.some(({ name }) => volumesOf(task).includes(name));
}

/** Whether the node is drained as by `shoal node drain`. */
export function isDrainedCarefully(node: Node | undefined): boolean {
  const isAsked = node?.spec?.annotations?.labels[drainLabel] !== undefined;
  return isAsked && node?.spec?.availability === NodeSpecAvailability.DRAIN;
}

/** Whether the node is drained, and a user has asked that the task runs as long as its volumes stay. */
export function leavesWithVolumes(view: ReadTx, task: Task, node: Node | undefined): boolean {
  if (node?.spec?.availability !== NodeSpecAvailability.DRAIN) return false;
  const labels = view.service.get(task.serviceId)?.spec?.annotations?.labels;
  const isAsked = isDrainedCarefully(node) || labels?.[drainLabel] === 'move';
  return isAsked && volumesOf(task).length > 0;
}

/**
 * Whether the task only takes its replica's place beside its volumes: on a drained node until they
 * have moved, or on a paused node on which a volume operation has stopped its predecessor.
 */
export function staysWithVolumes(cluster: SimCluster, task: Task, view: ReadTx): boolean {
  const node = view.node.get(task.nodeId);
  if (node === undefined) return false;
  const earlier = taskLog(cluster)
    .slotsOf(task.serviceId)
    .flat()
    .map((record) => record.task)
    .filter(({ id, slot, nodeId }) => id !== task.id && slot === task.slot && nodeId === node.id);
  if (node.spec?.availability === NodeSpecAvailability.PAUSE) {
    return earlier.some(({ stoppedFor }) => stoppedFor !== '');
  }
  // The leader learns that a volume was removed only from the node's next report.
  const hasData = (name: string): boolean =>
    node.description?.volumes.some((one) => one.name === name) ||
    cluster.hostOf(node.id)?.disk.memory.has(folderOf(name)) === true;
  const isHome = earlier.length > 0 || volumesOf(task).some(hasData);
  return isHome && leavesWithVolumes(view, task, node);
}

/** Whether the volumes of a task on a drained node are to stay, have failed to move, or fit nowhere. */
export function isKeptByVolumes(cluster: SimCluster, task: Task): boolean {
  const { view } = cluster;
  const node = view.node.get(task.nodeId);
  if (!leavesWithVolumes(view, task, node)) return false;
  if (node?.spec?.annotations?.labels[drainLabel] === 'keep') return true;
  const hasFailed = (operation: VolumeOperation): boolean =>
    operation.kind === VolumeOperationKind.MOVE &&
    operation.phase === VolumeOperationPhase.FAILED &&
    operation.fromNodeId === task.nodeId &&
    hasVolumeOf(operation, task);
  const isFree = ({ id, spec }: Node): boolean =>
    spec?.availability === NodeSpecAvailability.ACTIVE &&
    volumesOf(task).every((name) => cluster.hostOf(id)?.disk.memory.has(folderOf(name)) === false);
  return volumeOperations.all(view).some(hasFailed) || !view.node.all().some(isFree);
}
