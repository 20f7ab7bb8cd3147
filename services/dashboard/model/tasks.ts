/** How the page names, orders and classifies tasks. */
import type { SwarmProblemJson } from '#services/shared/api-types/status';
import type { TaskRow } from '../overview.ts';
import { type Cluster, slotOf } from './cluster.ts';
import { compareNames } from './text.ts';

/** Observed state, desired state and the node's state in one word. */
export type Phase = 'running' | 'outdated' | 'starting' | 'stopping' | 'lost' | 'failed' | 'ended';

const failedStates = new Set(['failed', 'rejected']);
const endedStates = new Set(['complete', 'shutdown', 'remove', 'orphaned']);
const crashKinds = new Set(['crash-loop', 'out-of-memory', 'job-failed']);

export function isWanted({ DesiredState }: TaskRow): boolean {
  return DesiredState === 'running' || DesiredState === 'ready' || DesiredState === 'complete';
}

export function phaseOf(cluster: Cluster, task: TaskRow): Phase {
  if (failedStates.has(task.State)) return 'failed';
  if (endedStates.has(task.State)) return 'ended';
  if (task.NodeID === '') return isWanted(task) ? 'starting' : 'ended';
  // The last report of a node that is down may still say "running".
  if ((cluster.rows.node.get(task.NodeID)?.State ?? 'down') === 'down') return 'lost';
  if (!isWanted(task)) return 'stopping';
  if (task.State !== 'running') return 'starting';
  return task.Outdated ? 'outdated' : 'running';
}

export function isUp(phase: Phase): boolean {
  return phase === 'running' || phase === 'outdated';
}

export function stateText(task: TaskRow, phase: Phase): string {
  if (isUp(phase) && task.Unready) return 'running, not ready';
  if (phase === 'outdated') return 'running, old version';
  if (phase === 'starting' && task.State === 'ready') return 'waiting to start';
  return phase === 'lost' || phase === 'stopping' ? phase : task.State;
}

export function isPrimary(cluster: Cluster, task: TaskRow): boolean {
  const primaryId = cluster.rows.service.get(task.ServiceID)?.PrimaryID;
  return task.ID === primaryId && isUp(phaseOf(cluster, task));
}

/** Marks the primary, and says which side of a release a task is on while both sides run. */
export function sideText(cluster: Cluster, task: TaskRow): string | undefined {
  const release = cluster.rows.service.get(task.ServiceID)?.Release;
  if (!isUp(phaseOf(cluster, task))) return undefined;
  if (isPrimary(cluster, task)) return task.Unready ? 'primary, not ready' : 'running, primary';
  if (task.Unready) return undefined;
  if (release?.State === 'holding') return task.Outdated ? 'running, stable' : 'running, canary';
  return release?.KeepsOldTasks && task.Outdated ? 'running, standby' : undefined;
}

export function taskName(cluster: Cluster, { ServiceID, Slot, NodeID }: TaskRow): string {
  // The slots of a job count from 0.
  const isGlobal = cluster.rows.service.get(ServiceID)?.Replicas === null;
  return `${cluster.nameOf('service', ServiceID)}.${isGlobal ? cluster.nameOf('node', NodeID) : Slot}`;
}

/** The task that has taken over the slot. */
export function successorOf(cluster: Cluster, task: TaskRow): TaskRow | undefined {
  return cluster.tasksBySlot.get(slotOf(task)).find((other) => other !== task && isWanted(other));
}

/** For example `moved to w1`, if the task was lost and its successor is on another node. */
export function moveText(cluster: Cluster, task: TaskRow): string | undefined {
  const target = phaseOf(cluster, task) === 'lost' && successorOf(cluster, task)?.NodeID;
  if (!target || target === task.NodeID) return undefined;
  return `moved to ${cluster.nameOf('node', target)}`;
}

/** False for history. The last failure of a slot counts until another task has made up for it. */
export function isPresent(cluster: Cluster, task: TaskRow): boolean {
  const phase = phaseOf(cluster, task);
  if (phase !== 'failed') return phase !== 'ended';
  if (task.Outdated || task.DesiredState === 'remove') return false;
  return !cluster.tasksBySlot.get(slotOf(task)).some((other) => {
    const otherPhase = phaseOf(cluster, other);
    return isUp(otherPhase) || (otherPhase !== 'starting' && compareAge(other, task) > 0);
  });
}

/** Whether the task has done the work of its slot, and none has followed it. */
export function finishesSlot(cluster: Cluster, task: TaskRow): boolean {
  if (!task.Finished || task.DesiredState === 'remove') return false;
  return !cluster.tasksBySlot.get(slotOf(task)).some((other) => compareAge(other, task) > 0);
}

/** Orders the oldest first. */
function compareAge(a: TaskRow, b: TaskRow): number {
  return a.CreatedVersion && b.CreatedVersion
    ? a.CreatedVersion - b.CreatedVersion
    : a.Since - b.Since;
}

/** The newest task that has failed or, in a loop of clean exits, has ended. Its node must be up. */
function lastFailedOf(cluster: Cluster, serviceId: string): TaskRow | undefined {
  const tasks = cluster.tasksByService
    .get(serviceId)
    .filter(({ NodeID }) => cluster.rows.node.get(NodeID)?.State === 'ready')
    .sort(compareAge);
  const current = tasks.filter(({ Outdated }) => !Outdated);
  const last = (among: readonly TaskRow[], state: string): TaskRow | undefined =>
    among.findLast(({ State }) => State === state);
  return last(current, 'failed') ?? last(current, 'complete') ?? last(tasks, 'failed');
}

/** The task whose last lines may explain the problem. */
export function crashedTaskOf(cluster: Cluster, problem: SwarmProblemJson): TaskRow | undefined {
  const { Kind, ServiceID = '' } = problem;
  if (crashKinds.has(Kind)) return lastFailedOf(cluster, ServiceID);
  // A replica may be missing because it has crashed, and is not restarted.
  const task = Kind === 'missing-replicas' ? lastFailedOf(cluster, ServiceID) : undefined;
  return task && isPresent(cluster, task) ? task : undefined;
}

/** By name, and within a slot the newest first. */
export function sortTasks(cluster: Cluster, tasks: readonly TaskRow[]): TaskRow[] {
  const byName = (kind: 'service' | 'node', a: string, b: string): number =>
    a === b ? 0 : compareNames(cluster.nameOf(kind, a), cluster.nameOf(kind, b));
  return tasks.toSorted(
    (a, b) =>
      byName('service', a.ServiceID, b.ServiceID) ||
      a.Slot - b.Slot ||
      (a.Slot === 0 ? byName('node', a.NodeID, b.NodeID) : 0) ||
      Number(isWanted(b)) - Number(isWanted(a)) ||
      compareAge(b, a),
  );
}

export function runningOf(cluster: Cluster, tasks: readonly TaskRow[]): TaskRow[] {
  return tasks.filter((task) => isUp(phaseOf(cluster, task)));
}
