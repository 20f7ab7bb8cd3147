/**
 * Decides what becomes of the tasks of a node that was down and has returned. They were retired
 * because nothing was known about them. One whose container still runs is resumed, unless a
 * replacement has taken over. This must happen before the node gets its assignments: an agent that
 * has been told to stop a task never resumes it.
 */

import { isServing } from '#manager/model/release-transitions';
import { tasksThatFit } from '#manager/model/task-batch';
import { type ReadTx, slotKey, type WriteTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { isLost } from '#model/node/basics';
import { isCanary, isDiscarded, isSideBySide } from '#model/release/release';
import { isJob, isOfIteration } from '#model/service/iteration';
import { makesSameContainer } from '#model/updates/container-identity';
import { BlockedVolumes } from '#model/volumes/blocked';
import { isOnNode } from '#model/volumes/drain';
import { hasLocalData } from '#model/volumes/folders';
import { mountedNames } from '#model/volumes/users';
import { type Node, type Service, type Task, TaskSpec, TaskState } from '#proto/gen/swarm';
import { compareAge } from '../slot.ts';
import { hasEnded, isActive, isDrivenOut, runState } from '../task.ts';
import { isPaused, isUnderWay } from '../update/status.ts';

/** The ids of the tasks whose containers run; undefined if the node does not say. */
export type RunningTasks = ReadonlySet<string> | undefined;

const noSpec = TaskSpec.create();

/**
 * Resumes or gives up the lost tasks of the node. Handles as many as fit into one transaction and
 * returns whether more are left. The containers of the tasks in `starting` may start at any moment.
 * Those in `started` ran when the node last saw them, which counts if it cannot say what runs now.
 */
export function settleLostTasks(
  tx: WriteTx,
  nodeId: string,
  running: RunningTasks,
  starting: ReadonlySet<string> = new Set(),
  started: ReadonlySet<string> = new Set(),
): boolean {
  const lost = tx.task.where('node', nodeId).filter((task) => task.isLost);
  const written: Task[] = [];
  for (const { id } of lost.sort(compareAge)) {
    // An older task of the same slot may have been resumed, which settles this one, too.
    const task = tx.task.get(id);
    if (task?.isLost !== true) continue;
    const runs = running?.has(id) ?? (started.has(id) || observedState(task) >= TaskState.STARTING);
    const changed = planLostTask(tx, task, runs, starting.has(id));
    const isFirst = written.length === 0;
    written.push(...changed);
    if (!isFirst && tasksThatFit(written).length < written.length) return true;
    for (const each of changed) tx.update('task', each);
  }
  return false;
}

/**
 * Returns the tasks to write. The replacements of a resumed task are removed, so that they count
 * neither as restarts nor as attempts of an update.
 */
function planLostTask(view: ReadTx, task: Task, runs: boolean, isStarting: boolean): Task[] {
  const settled = { ...task, isLost: false };
  const service = view.service.get(task.serviceId);
  if (service === undefined || !isWanted(view, service, task)) return [settled];
  const later = laterTasks(view, service, task);
  if (!runs && !(isStarting && mayStillStart(service, later))) return [settled];
  if (later.some((other) => hasTakenOver(view, service, task, other))) return [settled];
  return [
    { ...settled, desiredState: runState(service) },
    ...later.map((other) => ({ ...other, desiredState: TaskState.REMOVE, isLost: false })),
  ];
}

function isWanted(view: ReadTx, service: Service, task: Task): boolean {
  if (task.desiredState !== TaskState.SHUTDOWN || hasEnded(task)) return false;
  if (service.runsInDocker || isOutlived(view, service, task)) return false;
  if (service.pendingDelete || !isOfIteration(service, task)) return false;
  const node = view.node.get(task.nodeId);
  if (node === undefined || isDrivenOut(task, service, node)) return false;
  return task.stoppedFor === '' && !hasLostVolumes(view, task, node);
}

/** Whether the task's volumes have been recovered on another node, or are about to be. */
function hasLostVolumes(view: ReadTx, task: Task, node: Node): boolean {
  const blocked = new BlockedVolumes(view);
  return mountedNames(task, node).some(
    (name) => blocked.isOutdated(node, name) || blocked.resting(node.id, name) !== undefined,
  );
}

/** Whether a release has ended the task's side while its node was down. */
function isOutlived(view: ReadTx, service: Service, task: Task): boolean {
  if (isDiscarded(service, task)) return true;
  if (service.release === undefined || isSideBySide(service)) return false;
  if (hasCurrentSpec(service, task)) return false;
  // The task that has taken over may be older than this one.
  return view.task
    .where('slot', slotKey(task.serviceId, task.slot))
    .some((other) => isServing(other) && hasCurrentSpec(service, other));
}

/**
 * Whether a lost task may go on with its start. It may not if a node has a replacement, whose
 * container may run already. A job's task may not either: another slot may have taken its turn.
 */
function mayStillStart(service: Service, later: readonly Task[]): boolean {
  return !isJob(service.spec) && !later.some(isOnNode);
}

/**
 * The younger tasks of the slot, during a release those of the task's side. The slots of a global
 * service are its nodes.
 */
function laterTasks(view: ReadTx, service: Service, task: Task): Task[] {
  const { spec } = service;
  const isMate = (other: Task): boolean =>
    !isSideBySide(service) || isCanary(service, other) === isCanary(service, task);
  const mates =
    spec?.global === undefined && spec?.globalJob === undefined
      ? view.task.where('slot', slotKey(task.serviceId, task.slot))
      : view.task.where('node', task.nodeId).filter((other) => other.serviceId === task.serviceId);
  return mates.filter(
    (other) =>
      other.desiredState < TaskState.REMOVE && compareAge(task, other) < 0 && isMate(other),
  );
}

function hasTakenOver(view: ReadTx, service: Service, task: Task, later: Task): boolean {
  const state = observedState(later);
  if (state === TaskState.COMPLETE && isJob(service.spec)) return true;
  const isHere = isActive(later) && !isLost(view.node.get(later.nodeId));
  if (state === TaskState.RUNNING && isHere) return true;
  // A replacement that is between two runs has taken over only if going back would undo its work.
  if (!wasStarted(later)) return false;
  const hasOtherData = later.nodeId !== task.nodeId && hasLocalData(task, service.spec);
  const isUpdated = !isUnderWay(service) && !isPaused(service) && !hasCurrentSpec(service, task);
  return hasOtherData || isUpdated;
}

function wasStarted(task: Task): boolean {
  const state = observedState(task);
  const hasContainer = (task.status?.container?.containerId ?? '') !== '';
  return hasContainer && state >= TaskState.STARTING && state !== TaskState.REJECTED;
}

function hasCurrentSpec(service: Service, task: Task): boolean {
  return makesSameContainer(task.spec ?? noSpec, service.spec?.task ?? noSpec);
}
