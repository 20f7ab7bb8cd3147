/** Which tasks keep running on a drained node, and until when. */
import {
  type Node,
  NodeSpecAvailability,
  type Service,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { isTerminal, observedState } from '../base/task-state.ts';
import { isDrainedForReboot } from '../node/reboot.ts';
import { serviceModeOf } from '../service/defaults.ts';
import { type Labels, settings } from '../settings/table.ts';
import { awaitedFoldersOf } from './folders.ts';
import { lastingSources, namesOn } from './names.ts';
import { reportedVolume } from './report.ts';

export function isDrained(node: Node | undefined): boolean {
  return node?.spec?.availability === NodeSpecAvailability.DRAIN;
}

/** What a service or a node with these labels asks of a drain. Undefined for a plain one. */
function wishOf(labels: Labels | undefined): 'move' | 'keep' | undefined {
  const value = labels?.[settings.volumesDrain.name];
  return value === 'move' || value === 'keep' ? value : undefined;
}

export function asksForMoves(labels: Labels | undefined): boolean {
  return wishOf(labels) === 'move';
}

/** Whether the drain is that of `shoal node drain`, which stops no task that cannot be replaced. */
export function isCarefulDrain(node: Node | undefined): boolean {
  return isDrained(node) && wishOf(node?.spec?.annotations?.labels) !== undefined;
}

/**
 * What the drain of the node does with the service's volumes. The node's label decides first, also
 * if it says `wait`. Before a reboot it decides alone, because the tasks must stop.
 */
export function volumesInDrain(
  node: Node | undefined,
  { spec }: Service,
): 'move' | 'keep' | undefined {
  if (!isDrained(node)) return undefined;
  const ofNode = node?.spec?.annotations?.labels;
  const decides = isDrainedForReboot(node) || ofNode?.[settings.volumesDrain.name] !== undefined;
  return wishOf(decides ? ofNode : spec?.annotations?.labels);
}

/** Whether the node is drained, and the service's volumes are to leave it with their data. */
export function drainMoves(node: Node | undefined, service: Service): boolean {
  return volumesInDrain(node, service) === 'move';
}

function isBound(task: Task, node: Node | undefined): boolean {
  const names = namesOn(task, lastingSources(task), node);
  return names.some((name) => reportedVolume(node, name)?.nodeBound !== false);
}

/** Whether the task may run on the drained node, because that still has its volumes or keeps its folders. */
export function awaitsMove(task: Task, service: Service, node: Node | undefined): boolean {
  const wish = volumesInDrain(node, service);
  if (wish === undefined || serviceModeOf(service.spec) !== 'replicated') return false;
  return (
    isBound(task, node) || (wish === 'keep' && awaitedFoldersOf(task, service.spec).length > 0)
  );
}

/** Whether the task runs on for as long as the drain lasts. */
export function isKeptInDrain(task: Task, service: Service, node: Node | undefined): boolean {
  if (volumesInDrain(node, service) !== 'keep') return false;
  const isGlobal = serviceModeOf(service.spec) === 'global';
  return isGlobal ? isCarefulDrain(node) && isBound(task, node) : awaitsMove(task, service, node);
}

/** Whether the task runs on the drained node until another one is ready to take over. */
export function awaitsSuccessor(task: Task, service: Service, node: Node | undefined): boolean {
  if (!isDrained(node) || observedState(task) !== TaskState.RUNNING) return false;
  if (serviceModeOf(service.spec) !== 'replicated') return false;
  return !isBound(task, node) && !awaitsMove(task, service, node);
}

/**
 * Whether the task of a global service runs on beside `neighbours`, the tasks of its drained node. It
 * may be their proxy or collect their logs, so it stops last.
 */
export function outlastsReplicas(
  task: Task,
  service: Service,
  node: Node | undefined,
  neighbours: readonly Task[],
): boolean {
  if (!isCarefulDrain(node) || serviceModeOf(service.spec) !== 'global') return false;
  if (observedState(task) !== TaskState.RUNNING || task.stoppedFor !== '') return false;
  if (isBound(task, node)) return volumesInDrain(node, service) === 'keep';
  return neighbours.some((other) => isReplica(other) && isOnNode(other));
}

/** Whether the task belongs to a replicated service. */
export function isReplica({ slot, jobIteration }: Task): boolean {
  return slot > 0 && jobIteration === undefined;
}

/** Whether a node has got the task and has not reported its end. */
export function isOnNode(task: Task): boolean {
  const state = observedState(task);
  return state >= TaskState.ASSIGNED && !isTerminal(state);
}
