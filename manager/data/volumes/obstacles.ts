/** Finds what keeps an operation from going on, in the state of the cluster. Pure. */

import { ShoalError } from '#lib/errors';
import { isUpdateOpen } from '#manager/model/open-update';
import { volumeGroup } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { drainMsOf } from '#manager/tasks/orchestrator/task';
import { isPaused } from '#manager/tasks/orchestrator/update/status';
import { chooseDestination, nodeTieOf } from '#manager/tasks/scheduler/volumes/destination';
import { observedState } from '#model/base/task-state';
import { hostnameOf, isLost } from '#model/node/basics';
import { openRelease } from '#model/release/release';
import { stopGraceMs } from '#model/service/defaults';
import { oneOffOf, runsToItsEnd } from '#model/service/one-off';
import { holderOf, volumeNamesOf } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import { volumeUsers } from '#model/volumes/users';
import { type Task, TaskState, type VolumeOperation, VolumeOperationKind } from '#proto/gen/swarm';
import { heirOf } from './identity.ts';
import { isReady } from './nodes.ts';

const { MOVE, RESTORE, BACKUP } = VolumeOperationKind;

/** The nodes that the operation calls before its commit, with their hostnames. */
export function participantsOf(operation: VolumeOperation): ReadonlyMap<string, string> {
  const { isRecovery, fromNodeId, fromHostname, toNodeId, toHostname } = operation;
  return new Map(isRecovery ? [] : [[fromNodeId, fromHostname]]).set(toNodeId, toHostname);
}

export function stopsTasks({ kind, quiesce }: VolumeOperation): boolean {
  return kind !== BACKUP || quiesce === 'stop';
}

export function usersOf(view: ReadTx, operation: VolumeOperation): Task[] {
  return volumeUsers(view, holderOf(operation), volumeNamesOf(operation));
}

/** A task first finishes the requests of its routes, and then has its grace period. */
export function stopMsOf(view: ReadTx, task: Task): number {
  const service = view.service.get(task.serviceId);
  return (service ? drainMsOf(task, service) : 0) + stopGraceMs(task.spec);
}

export function nameOfTask({ serviceAnnotations, slot, nodeId }: Task): string {
  return `${serviceAnnotations?.name}.${slot || nodeId}`;
}

/** Names the task of a job, or a one-off task. */
export function nameOfWork(task: Task): string {
  const actor = oneOffOf(task)?.actor;
  if (actor === undefined) return `job ${nameOfTask(task)}`;
  const remedy = `"shoal service run --end ${task.serviceAnnotations?.name}" ends it`;
  return `a command of ${actor || 'a user'} (${remedy})`;
}

/** Why an operation that is not committed must fail now, whatever it is doing. */
export function interruptionOf(view: ReadTx, operation: VolumeOperation): string | undefined {
  for (const [id, hostname] of participantsOf(operation)) {
    const node = view.node.get(id);
    if (isLost(node)) return `node ${hostname} ${node ? 'is down' : 'was removed from the swarm'}`;
  }
  const lostIds = operation.isRecovery ? [operation.fromNodeId] : [];
  const ownerIds = operation.volumes.flatMap(({ id }) => {
    const record = trackedVolumes.get(view, id);
    const isElsewhere = record?.isRetired === false && record.nodeId !== holderOf(operation);
    return isElsewhere ? [heirOf(view, record)?.id ?? record.nodeId] : [];
  });
  const back = [...lostIds, ...ownerIds].map((id) => view.node.get(id)).find(isReady);
  return back && `node ${hostnameOf(back)} is back with newer data than the backup has`;
}

export interface Obstacle {
  /** Completes "waiting for …". */
  readonly awaited: string;
  /** Set if it does not end by itself: why the operation fails. */
  readonly refusal?: string;
}

/** What must end before the tasks can be stopped. */
export function obstacleOf(view: ReadTx, operation: VolumeOperation): Obstacle | undefined {
  if (!stopsTasks(operation)) return undefined;
  for (const task of usersOf(view, operation)) {
    if (task.desiredState > TaskState.COMPLETE) continue;
    if (runsToItsEnd(task)) return { awaited: `${nameOfWork(task)} to end` };
    const obstacle = updateObstacle(view, task, operation);
    if (obstacle !== undefined) return obstacle;
  }
  return undefined;
}

/** The successor of a stopped task has the newest spec, which an update may not have reached. */
function updateObstacle(view: ReadTx, task: Task, { kind }: VolumeOperation): Obstacle | undefined {
  const service = view.service.get(task.serviceId);
  if (service === undefined) return undefined;
  // A restore may be what a failing update needs.
  if (kind === RESTORE && observedState(task) !== TaskState.RUNNING) return undefined;
  const name = `service ${service.spec?.annotations?.name}`;
  if (openRelease(service) !== undefined)
    return { awaited: `the release of ${name} to be promoted or aborted` };
  if (!isUpdateOpen(service)) return undefined;
  const awaited = `the update of ${name} to end`;
  if (!isPaused(service)) return { awaited };
  if (task.specVersion?.index === service.specVersion?.index) return undefined;
  const refusal =
    `the update of ${name} is paused, and task ${nameOfTask(task)} would start again with the ` +
    'new spec: complete the update or roll it back first';
  return { awaited, refusal };
}

/** Throws `failed_precondition` unless the tasks could start on the operation's target. */
export function requireDestination(view: ReadTx, operation: VolumeOperation): void {
  const { kind, fromNodeId, toNodeId } = operation;
  const names = volumeNamesOf(operation);
  const isInPlace = fromNodeId === toNodeId;
  if (isInPlace && usersOf(view, operation).length === 0) return;
  if (operation.isRecovery && nodeTieOf(view, fromNodeId, names) !== undefined) return;
  chooseDestination(view, { names, fromNodeId, toNodeId, mayReplace: kind !== MOVE });
  if (isInPlace || operation.isRecovery) return;
  const added = names
    .flatMap((name) => volumeGroup(view, fromNodeId, name))
    .find((name) => !names.includes(name));
  if (added === undefined) return;
  throw new ShoalError(
    'failed_precondition',
    `a task now also uses volume ${added}, which would stay behind: run the command again`,
  );
}
