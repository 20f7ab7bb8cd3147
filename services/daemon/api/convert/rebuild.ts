/** The rebuild of a swarm from a backup target as the API shows it. */
import { must } from '#lib/assert';
import { rfc3339 } from '#model/base/time';
import { loadKeyOf } from '#model/rebuild/record';
import {
  type FormerNode,
  RebuildVolumeOutcome as Outcome,
  RebuildPhase as Phase,
  type RebuildStatus,
  type RebuildVolume,
} from '#proto/gen/swarm';
import { backupJson } from './backups.ts';
import { ifSet } from './meta.ts';
import { operationJson } from './volume-operations.ts';

const phaseTexts = {
  [Phase.RESTORING]: 'restoring',
  [Phase.STARTING]: 'starting',
  [Phase.FINISHED]: 'finished',
} as const;

const outcomeTexts = {
  [Outcome.DUE]: 'due',
  [Outcome.RESTORED]: 'restored',
  [Outcome.KEPT]: 'kept',
  [Outcome.DISPOSABLE]: 'disposable',
  [Outcome.LOST]: 'lost',
  [Outcome.LEFT]: 'left',
  [Outcome.CARRIED]: 'carried',
} as const;

function formerNodeJson(node: FormerNode) {
  return {
    ID: node.id,
    Hostname: node.hostname,
    Role: node.isManager ? ('manager' as const) : ('worker' as const),
    Labels: node.labels,
    ...ifSet('WasDown', node.wasDown),
    // The user's name for the machine that replaces it, and the id of that once it has joined.
    ...ifSet('Machine', node.machine),
    ...ifSet('SuccessorID', node.successorId),
  };
}

export function volumeJson(volume: RebuildVolume) {
  return {
    Name: volume.name,
    NodeID: volume.nodeId,
    Outcome: outcomeTexts[volume.outcome],
    Services: volume.serviceNames,
    Stack: volume.stack,
    ...ifSet('Backup', volume.backup && backupJson(volume.backup)),
    ...ifSet('Reason', volume.reason),
    // Its tasks give it the files of a carried path if it starts empty.
    ...ifSet('GetsFiles', volume.getsFiles),
    // Newer backups that are missing or damaged.
    ...(volume.passedOver.length > 0 && { PassedOver: volume.passedOver.map(backupJson) }),
  };
}

export function loadJson(volume: RebuildVolume) {
  return {
    Key: loadKeyOf(volume),
    Volume: volume.name,
    Stack: volume.stack,
    Task: volume.loadTask,
    Command: volume.loadCommand,
    // Empty unless a command has begun it.
    ExecID: volume.loadExecId,
  };
}

export function rebuildJson({
  rebuild: stored,
  images,
  operations,
  loads,
  nextSteps,
  awaited,
}: RebuildStatus) {
  const rebuild = must(stored, 'control returns the rebuild');
  return {
    Phase: phaseTexts[rebuild.phase],
    Rehearsal: rebuild.isRehearsal,
    URL: rebuild.url,
    State: backupJson(must(rebuild.state, 'a rebuild begins with a state')),
    StartedAt: rfc3339(rebuild.startedAt),
    ...ifSet('FinishedAt', rebuild.finishedAt && rfc3339(rebuild.finishedAt)),
    Nodes: rebuild.nodes.map(formerNodeJson),
    Images: images,
    Volumes: rebuild.volumes.map(volumeJson),
    Operations: operations.map(operationJson),
    // The commands of `shoal.backup.load` that have yet to run.
    Loads: loads.map(loadJson),
    // The names of the volumes that are `left`, and for which a task will wait.
    ...(awaited.length > 0 && { Awaited: awaited }),
    NextSteps: nextSteps,
  };
}
