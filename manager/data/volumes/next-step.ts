/**
 * Decides what an operation does next. Pure. The phase is in the store; what has been done within
 * the phase is in the leader's memory, and a new leader does it again.
 */

import { taskForCommand } from '#manager/model/backup-command';
import type { ReadTx } from '#manager/state/store/types';
import { isLost } from '#model/node/basics';
import { defersTasks } from '#model/rebuild/record';
import { holderOf } from '#model/volumes/operations';
import {
  type OperationVolume,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { lateNames } from './late-volumes.ts';
import * as limits from './limits.ts';
import { isReady } from './nodes.ts';
import {
  interruptionOf,
  nameOfTask,
  obstacleOf,
  participantsOf,
  stopMsOf,
  stopsTasks,
  usersOf,
} from './obstacles.ts';

const { MOVE, BACKUP } = VolumeOperationKind;
const { COPYING, STOPPING, COMMITTED, ABORTING, UPLOADING, SUCCEEDED, FAILED } =
  VolumeOperationPhase;

export type Call =
  | { readonly name: 'adopt' | 'stage' | 'images' | 'pass' | 'seal' }
  | { readonly name: 'fence' | 'last-pass' | 'last-seal' | 'publish' | 'release' | 'finish' }
  | { readonly name: 'prepare' | 'live'; readonly taskId: string }
  | { readonly name: 'download' | 'upload'; readonly volume: OperationVolume };

/** Waits until the state changes. The operation fails after `limitMs` with the same `topic`. */
export interface Wait {
  readonly kind: 'wait';
  readonly topic: string;
  /** Completes "waiting for …". */
  readonly awaited: string;
  readonly limitMs: number;
}

/** A change of the phase. `fail` leads to ABORTING or FAILED, whichever is safe. */
export type Transition =
  | { readonly kind: 'stop' | 'commit' | 'begin-upload' | 'succeed' }
  | { readonly kind: 'fail' | 'give-back'; readonly error: string };

export type Step =
  | { readonly kind: 'call'; readonly call: Call }
  /** Asks for a place among the operations that run on the nodes. */
  | { readonly kind: 'queue' }
  | Wait
  | Transition
  | { readonly kind: 'none' };

export interface Memory {
  /** The keys of the calls that have succeeded. Has `stop` if this leader has stopped the tasks. */
  readonly done: ReadonlySet<string>;
  /** How long the passes took, or the preparation of a backup. */
  readonly passesMs: readonly number[];
  /** The operation has waited since its newest pass. */
  readonly isPassStale: boolean;
  readonly hasTurn: boolean;
  /** Since this leader has known of the phase. */
  readonly phaseMs: number;
  /** The failed calls in this phase, and the newest error. */
  readonly failures: number;
  readonly lastError: string;
  /** Set once a call or a wait has failed for good. */
  readonly failure: string | undefined;
}

export function keyOf(call: Call): string {
  return 'volume' in call ? `${call.name}/${call.volume.name}` : call.name;
}

/** The volumes whose data comes from the present owner. */
export function copiedVolumes({ kind, isRecovery, volumes }: VolumeOperation): OperationVolume[] {
  return kind === BACKUP || isRecovery ? [] : volumes.filter(({ backup }) => backup === undefined);
}

export function presentVolumes({ volumes }: VolumeOperation): OperationVolume[] {
  return volumes.filter(({ presentId }) => presentId !== '');
}

export function nextStep(view: ReadTx, operation: VolumeOperation, memory: Memory): Step {
  switch (operation.phase) {
    case COPYING:
      return failureOf(view, operation, memory) ?? whileCopying(view, operation, memory);
    case STOPPING:
      return failureOf(view, operation, memory) ?? whileStopping(view, operation, memory);
    case UPLOADING:
      return failureOf(view, operation, memory) ?? whileUploading(view, operation, memory);
    case COMMITTED:
      return whileCommitted(view, operation, memory);
    case ABORTING:
      return whileAborting(view, operation, memory);
    case SUCCEEDED:
    case FAILED:
      return { kind: 'none' };
  }
}

function wait(topic: string, awaited: string, limitMs: number): Wait {
  return { kind: 'wait', topic, awaited, limitMs };
}

/** The first of the calls that has not succeeded yet. */
function firstOpen({ done }: Memory, calls: readonly (Call | false)[]): Step | undefined {
  const call = calls.find((one) => one !== false && !done.has(keyOf(one)));
  return call ? { kind: 'call', call } : undefined;
}

function failureOf(view: ReadTx, operation: VolumeOperation, memory: Memory): Step | undefined {
  const error = interruptionOf(view, operation) ?? memory.failure;
  if (error !== undefined) return { kind: 'fail', error };
  if (operation.attempts <= limits.resumptionsMax) return undefined;
  return { kind: 'fail', error: `the leader changed ${operation.attempts} times meanwhile` };
}

function awaitTurn(view: ReadTx, operation: VolumeOperation, memory: Memory): Step | undefined {
  for (const [id, hostname] of participantsOf(operation)) {
    if (!isReady(view.node.get(id))) return wait('node', `node ${hostname}`, limits.nodeWaitMsMax);
  }
  return memory.hasTurn ? undefined : { kind: 'queue' };
}

function awaitObstacle(view: ReadTx, operation: VolumeOperation): Step | undefined {
  const obstacle = obstacleOf(view, operation);
  if (obstacle?.refusal !== undefined) return { kind: 'fail', error: obstacle.refusal };
  return obstacle && wait('obstacle', obstacle.awaited, limits.obstacleWaitMsMax);
}

function adoptLate(view: ReadTx, operation: VolumeOperation): Step | undefined {
  const isNeeded = lateNames(view, operation).length > 0;
  return isNeeded ? { kind: 'call', call: { name: 'adopt' } } : undefined;
}

function whileCopying(view: ReadTx, operation: VolumeOperation, memory: Memory): Step {
  // An operation that could not go on anyway leaves its turn to others.
  const early = memory.hasTurn ? undefined : awaitObstacle(view, operation);
  const step =
    early ??
    awaitTurn(view, operation, memory) ??
    adoptLate(view, operation) ??
    firstOpen(memory, [presentVolumes(operation).length > 0 && { name: 'adopt' }]) ??
    (operation.kind === BACKUP ? capture(view, operation, memory) : fill(view, operation, memory));
  if (step !== undefined) return step;
  return { kind: stopsTasks(operation) ? 'stop' : 'begin-upload' };
}

function capture(view: ReadTx, operation: VolumeOperation, memory: Memory): Step | undefined {
  const { quiesce, before, beforeService } = operation;
  const name = quiesce === 'none' ? 'live' : 'prepare';
  if (!memory.done.has(name)) {
    const users = usersOf(view, operation);
    const taskId = before === '' ? '' : taskForCommand(users, before, beforeService)?.id;
    if (taskId !== undefined) return { kind: 'call', call: { name, taskId } };
    const task = `a running task${beforeService && ` of service ${beforeService}`}`;
    return wait('task', `${task} for shoal.backup.before`, limits.taskWaitMsMax);
  }
  if (quiesce === 'stop') return awaitObstacle(view, operation);
  return firstOpen(memory, [quiesce !== 'none' && { name: 'finish' }]);
}

/** The first seal comes after the bulk of the data, so that the last one has little to sync. */
function fill(view: ReadTx, operation: VolumeOperation, memory: Memory): Step | undefined {
  const copies = copiedVolumes(operation).length > 0;
  const downloads = operation.volumes
    .filter(({ backup }) => backup !== undefined)
    .map((volume): Call => ({ name: 'download', volume }));
  const step =
    firstOpen(memory, [
      { name: 'stage' },
      // In a rebuild, an image that is missing must not keep the other services from starting.
      operation.fromNodeId !== operation.toNodeId && !defersTasks(view) && { name: 'images' },
      ...downloads,
      copies && { name: 'pass' },
      { name: 'seal' },
    ]) ?? awaitObstacle(view, operation);
  if (step !== undefined) return step;
  return copies && needsPass(memory) ? { kind: 'call', call: { name: 'pass' } } : undefined;
}

/**
 * The changes during one pass are the work of the next, so that work shrinks as the passes do. Passes
 * go on while enough of it is left. The time to list the files is part of every pass.
 */
function needsPass({ passesMs, isPassStale }: Memory): boolean {
  const [lastMs = 0, beforeMs] = [...passesMs].reverse();
  if (passesMs.length >= limits.passesMax) return false;
  if (isPassStale) return true;
  if (beforeMs === undefined) return lastMs > limits.shortPassMs;
  const ratio = lastMs / beforeMs;
  return ratio <= limits.passShrinkRatio && lastMs * ratio > limits.shortPassMs;
}

function whileStopping(view: ReadTx, operation: VolumeOperation, memory: Memory): Step {
  if (!memory.done.has('stop')) {
    return { kind: 'fail', error: 'the leader changed while the tasks were stopped' };
  }
  const users = usersOf(view, operation);
  if (users.length > 0) {
    const graceMs = Math.max(...users.map((task) => stopMsOf(view, task)));
    const [first] = users.map(nameOfTask);
    return wait('stop', `task ${first} to stop`, graceMs + limits.stopWaitMsMax);
  }
  if (operation.kind === BACKUP) {
    return firstOpen(memory, [{ name: 'finish' }]) ?? { kind: 'begin-upload' };
  }
  const copies = copiedVolumes(operation).length > 0;
  const step = firstOpen(memory, [
    presentVolumes(operation).length > 0 && { name: 'fence' },
    copies && { name: 'last-pass' },
    // It also proves that the target still has what it has downloaded.
    { name: 'last-seal' },
  ]);
  return adoptLate(view, operation) ?? step ?? awaitTarget(view, operation) ?? { kind: 'commit' };
}

/** Waits until the target is ready. It may only be reconnecting, as after a new certificate. */
function awaitTarget(view: ReadTx, { toNodeId, toHostname }: VolumeOperation): Step | undefined {
  if (isReady(view.node.get(toNodeId))) return undefined;
  return wait('node', `node ${toHostname}`, limits.nodeWaitMsMax);
}

function whileUploading(view: ReadTx, operation: VolumeOperation, memory: Memory): Step {
  const volume = operation.volumes.find(({ backup }) => backup === undefined);
  if (volume === undefined) return { kind: 'succeed' };
  return awaitTurn(view, operation, memory) ?? { kind: 'call', call: { name: 'upload', volume } };
}

/** No task has used the new owner's copy yet, so a move can be undone without a loss. */
function whileCommitted(view: ReadTx, operation: VolumeOperation, memory: Memory): Step {
  if (memory.done.has('publish')) return { kind: 'succeed' };
  const { kind, fromNodeId, toNodeId, toHostname } = operation;
  const [from, to] = [view.node.get(fromNodeId), view.node.get(toNodeId)];
  const canGiveBack = kind === MOVE && from !== undefined;
  if (to === undefined) {
    const error = `node ${toHostname} was removed before it had put the data in place`;
    return { kind: canGiveBack ? 'give-back' : 'fail', error };
  }
  const hasFailed = isLost(to) || memory.failures > 0;
  const why = isLost(to) ? 'it is down' : memory.lastError;
  const error = `node ${toHostname} did not put the data in place: ${why}`;
  if (canGiveBack && isReady(from) && hasFailed && memory.phaseMs >= limits.publishWaitMsMax) {
    return { kind: 'give-back', error };
  }
  if (kind !== MOVE && memory.failures >= limits.publishAttemptsMax) return { kind: 'fail', error };
  if (isReady(to)) return { kind: 'call', call: { name: 'publish' } };
  const advice = isLost(to) && kind !== MOVE ? '; if it is lost, run "shoal volume recover"' : '';
  // The data belongs to that node now, so only a user can decide to go on without it.
  return wait('owner', `node ${toHostname}, the new owner${advice}`, Number.POSITIVE_INFINITY);
}

function whileAborting(view: ReadTx, operation: VolumeOperation, memory: Memory): Step {
  const isOver =
    memory.done.has('release') ||
    isLost(view.node.get(holderOf(operation))) ||
    memory.phaseMs >= limits.releaseWaitMsMax;
  if (isOver) return { kind: 'fail', error: operation.error };
  return { kind: 'call', call: { name: 'release' } };
}

export interface CallFailure {
  readonly call: Call;
  readonly code: string;
  readonly tookMs: number;
  /** In this phase, with this one. */
  readonly failures: number;
}

export interface Retry {
  readonly delayMs: number;
  /** A node that has restarted has lost its unsealed copies, so all calls are made again. */
  readonly startsOver: boolean;
}

/** Undefined if the operation fails. */
export function retryOf(phase: VolumeOperationPhase, failure: CallFailure): Retry | undefined {
  const { call, code, tookMs, failures } = failure;
  const again = (delayMs: number): Retry => ({ delayMs, startsOver: phase === COPYING });
  if (phase === COMMITTED || phase === ABORTING) {
    return again(failures <= limits.attemptsMax ? limits.urgentRetryDelayMs : limits.retryDelayMs);
  }
  const isQuick = tookMs < limits.quickFailureMs;
  if (phase === STOPPING) {
    const isBusy = call.name === 'fence' && code === 'unavailable' && isQuick;
    return isBusy && failures < limits.fenceAttemptsMax
      ? again(limits.urgentRetryDelayMs)
      : undefined;
  }
  const mayPass =
    phase === COPYING
      ? code === 'unavailable' || code === 'aborted'
      : code === 'unavailable' && isQuick;
  return mayPass && failures < limits.attemptsMax ? again(limits.retryDelayMs) : undefined;
}
