/** The operations on volumes, and drains, as the API shows them. */
import { must } from '#lib/assert';
import type { Finding } from '#model/base/finding';
import { rfc3339 } from '#model/base/time';
import { nodeStateText } from '#model/events/state-texts';
import {
  VolumeOperationKind as Kind,
  type LeavingTask,
  type Node,
  type NodeDrain,
  VolumeOperationPhase as Phase,
  type VolumeOperation,
  type VolumeOperationStatus,
} from '#proto/gen/swarm';
import { backupJson } from './backups.ts';
import { ifSet, timeIfSet } from './meta.ts';

const phaseTexts = {
  [Phase.COPYING]: 'copying',
  [Phase.STOPPING]: 'stopping',
  [Phase.COMMITTED]: 'committed',
  [Phase.ABORTING]: 'aborting',
  [Phase.UPLOADING]: 'uploading',
  [Phase.SUCCEEDED]: 'succeeded',
  [Phase.FAILED]: 'failed',
} as const;

function kindText({
  kind,
  isRecovery,
}: VolumeOperation): 'move' | 'backup' | 'restore' | 'recover' {
  if (kind === Kind.RESTORE) return isRecovery ? 'recover' : 'restore';
  return kind === Kind.MOVE ? 'move' : 'backup';
}

export function operationJson(status: VolumeOperationStatus) {
  const operation = must(status.operation, 'control returns the operation');
  const { notes } = operation;
  return {
    ID: operation.id,
    Kind: kindText(operation),
    Phase: phaseTexts[operation.phase],
    Volumes: operation.volumes.map(({ id, name, backup }) => ({
      ID: id,
      Name: name,
      // What a restore brings back, or what a backup has made.
      ...ifSet('Backup', backup && backupJson(backup)),
    })),
    From: { NodeID: operation.fromNodeId, Hostname: operation.fromHostname },
    To: { NodeID: operation.toNodeId, Hostname: operation.toHostname },
    ...ifSet('Target', operation.target),
    ...ifSet('Quiesce', operation.quiesce),
    ...ifSet('Drain', operation.isDrain),
    // What the operation does or waits for now.
    ...ifSet('Message', status.message),
    ...ifSet('DoneBytes', status.doneBytes),
    ...ifSet('TotalBytes', status.totalBytes),
    ...ifSet('Error', operation.error),
    // What the user should know besides the outcome, such as files that were left out.
    ...ifSet('Notes', notes.length > 0 ? notes : undefined),
    CreatedAt: rfc3339(operation.createdAt),
    ...timeIfSet('EndedAt', operation.endedAt),
  };
}

function leavingJson(task: LeavingTask) {
  const { serviceId, serviceName, slot, problem, isStuck, isStopping, stopMsMax } = task;
  return {
    Name: `${serviceName}.${slot}`,
    ServiceID: serviceId,
    Slot: slot,
    // What holds up the task now, and whether that lasts until a user changes something.
    ...ifSet('Problem', problem),
    ...ifSet('Stuck', isStuck),
    // It has data in this folder of the node, so its replacement waits for the node.
    ...ifSet('Folder', task.folder),
    ...ifSet('Stopping', isStopping),
    ...ifSet('StopMilliseconds', isStopping ? stopMsMax : 0),
  };
}

export function drainJson(node: Node, drain: NodeDrain, findings?: readonly Finding[]) {
  const { tasksLeft, tasksKept, leavingTasks, volumes, warnings } = drain;
  return {
    NodeID: node.id,
    Hostname: node.description?.hostname ?? '',
    NodeState: nodeStateText(node.status),
    TasksLeft: tasksLeft,
    // Those of them that are meant to run on, because the node keeps its volumes.
    ...ifSet('TasksKept', tasksKept),
    // Those of them that leave as replicas without volumes. Absent if there are none.
    ...(leavingTasks.length > 0 && { Leaving: leavingTasks.map(leavingJson) }),
    // Names the data that their replacements do not get.
    ...(warnings.length > 0 && { Warnings: warnings }),
    // The same with its harm, after a fresh look at the node. Only in a preview.
    ...ifSet('Findings', findings),
    /** The volumes that are still on the node. */
    Volumes: volumes.map(({ name, move, refusal, isNeeded }) => ({
      Name: name,
      /** Whether a task runs with it or waits for it. */
      Needed: isNeeded,
      ...ifSet('Move', move && operationJson(move)),
      // Why it cannot move.
      ...ifSet('Refusal', refusal),
    })),
  };
}
