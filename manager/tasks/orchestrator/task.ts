/**
 * Properties of a single task: whether it is active, has ended or may still have a running
 * container, and when that happened. Times are in milliseconds on the leader's present clock:
 * `clocks/stored-times.ts` has translated them for a plan.
 */

import { isTerminal, observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { isDown, isLost } from '#model/node/basics';
import { handsOverPrimaries } from '#model/node/reboot';
import { stopGraceMs } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { awaitsMove, awaitsSuccessor, isDrained, isOnNode } from '#model/volumes/drain';
import { type Node, type Service, type Task, TaskState } from '#proto/gen/swarm';
import { machineStopMsMax, machineStopSlackMs } from './limits.ts';

export type NodeLookup = (nodeId: string) => Node | undefined;

/** Whether the task should run, now or after a wait. Completed tasks of a job remain active. */
export function isActive(task: Task): boolean {
  return task.desiredState <= TaskState.COMPLETE;
}

/** The desired state of a task that may run now. The tasks of jobs run until they complete. */
export function runState({ spec }: Service): TaskState {
  return isJob(spec) ? TaskState.COMPLETE : TaskState.RUNNING;
}

export function hasEnded(task: Task): boolean {
  return isTerminal(observedState(task));
}

const endStates: ReadonlySet<TaskState> = new Set([
  TaskState.COMPLETE,
  TaskState.FAILED,
  TaskState.REJECTED,
]);

/** Whether the task has ended without being stopped. */
export function endedByItself(task: Task): boolean {
  return endStates.has(observedState(task));
}

/**
 * Whether the task's container may run unobserved on a node that is down. That includes a machine
 * that shuts down: if it loses power before the container has stopped, it may start it again.
 */
export function isOutOfReach(task: Task, nodeOf: NodeLookup): boolean {
  if (!isOnNode(task)) return false;
  return isDown(nodeOf(task.nodeId));
}

/**
 * Whether tasks must leave this node. Nodes that are paused, or UNKNOWN after a change of the
 * leader, keep their tasks.
 */
export function mustDrain(node: Node | undefined): boolean {
  return isLost(node) || isDrained(node);
}

/**
 * Like `mustDrain`, except that a task stays on a drained node until its volumes have moved, or until
 * `replicated/drain.ts` has a successor for it.
 */
export function isDrivenOut(task: Task, service: Service, node: Node | undefined): boolean {
  if (!mustDrain(node)) return false;
  if (handsOverPrimaries(node) && service.primary?.taskId === task.id) return true;
  return isLost(node) || !(awaitsMove(task, service, node) || awaitsSuccessor(task, service, node));
}

/**
 * Whether the task must stop: with all others of its node, because the node no longer suits it, or
 * because its volumes must rest.
 */
export function mustLeave(task: Task, service: Service, nodeOf: NodeLookup): boolean {
  if (task.eviction !== '' || task.stoppedFor !== '') return true;
  return task.nodeId !== '' && isDrivenOut(task, service, nodeOf(task.nodeId));
}

/**
 * Whether the task may have a running container: an agent has the task and has not reported its
 * end, or its machine is shutting down and still waits for the container.
 */
export function mayStillRun(task: Task, nodeOf: NodeLookup, nowMs: number): boolean {
  if (!isOnNode(task)) return false;
  return !isLost(nodeOf(task.nodeId)) || nowMs < (shutdownDeadlineMs(task, nodeOf) ?? 0);
}

/** How long the task may finish the requests of its routes before it gets the stop signal. */
export function drainMsOf({ routePorts }: Task, { spec }: Service): number {
  if (Object.keys(routePorts).length === 0) return 0;
  return readStored(spec?.annotations?.labels, settings.routeDrain);
}

/** When the container has stopped at the latest, if its machine is shutting down. */
export function shutdownDeadlineMs(task: Task, nodeOf: NodeLookup): number | undefined {
  const shutdownAt = nodeOf(task.nodeId)?.status?.shutdownAt;
  if (shutdownAt === undefined) return undefined;
  const graceMs = Math.min(machineStopMsMax, stopGraceMs(task.spec));
  return msOfTimestamp(shutdownAt) + machineStopSlackMs + graceMs;
}

/** Whether the task is final: it ended, or it was retired before it was assigned. */
export function isFinal(task: Task): boolean {
  if (hasEnded(task)) return true;
  return task.desiredState > TaskState.COMPLETE && observedState(task) < TaskState.ASSIGNED;
}

/** A task that the current plan creates has no time yet; `nowMs` counts. */
export function createdAtMs(task: Task, nowMs: number): number {
  return task.meta === undefined ? nowMs : msOfTimestamp(task.meta.createdAt);
}

/** When the present state was reported, on the leader's clock if possible. */
export function reportedAtMs(task: Task): number {
  return msOfTimestamp(task.status?.appliedAt ?? task.status?.timestamp);
}

export function specVersionOf(object: { readonly specVersion: Task['specVersion'] }): number {
  return object.specVersion?.index ?? 0;
}
