/** Changes the phase of an operation. Each change checks again, in its transaction, what it needs. */
import { ShoalError } from '#lib/errors';
import { shortened } from '#lib/text/printable';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { isLost } from '#model/node/basics';
import {
  isOpen,
  putOperation,
  verbOf,
  volumeNamesOf,
  volumeOperations,
} from '#model/volumes/operations';
import { type VolumeOperation, VolumeOperationKind, VolumeOperationPhase } from '#proto/gen/swarm';
import { changeOwner, giveBack } from './commit.ts';
import { endOperation } from './end.ts';
import { errorCharsMax } from './limits.ts';
import type { Transition } from './next-step.ts';
import { isReady, volumesText } from './nodes.ts';
import { interruptionOf, obstacleOf, requireDestination, usersOf } from './obstacles.ts';

const { MOVE, BACKUP } = VolumeOperationKind;
const { STOPPING, COMMITTED, ABORTING, UPLOADING } = VolumeOperationPhase;

function outdatedPlan(): ShoalError {
  return new ShoalError('aborted', 'the operation or its tasks have changed');
}

/** The stored operation. Throws `aborted` unless it is still in the phase of `seen`. */
export function reread(view: ReadTx, seen: VolumeOperation): VolumeOperation {
  const operation = volumeOperations.get(view, seen.id);
  if (operation?.phase !== seen.phase) throw outdatedPlan();
  return operation;
}

function requireReadyDestination(view: ReadTx, operation: VolumeOperation): void {
  if (!isReady(view.node.get(operation.toNodeId))) throw outdatedPlan();
  requireDestination(view, operation);
}

/** Throws `aborted` if the step must be planned again, `failed_precondition` if it cannot be made. */
export function applyTransition(
  tx: WriteTx,
  operation: VolumeOperation,
  transition: Transition,
  nowMs: number,
): void {
  switch (transition.kind) {
    case 'stop':
      if (interruptionOf(tx, operation) || obstacleOf(tx, operation)) throw outdatedPlan();
      requireReadyDestination(tx, operation);
      putOperation(tx, { ...operation, phase: STOPPING });
      return;
    case 'commit':
      if (interruptionOf(tx, operation) || usersOf(tx, operation).length > 0) throw outdatedPlan();
      requireReadyDestination(tx, operation);
      changeOwner(tx, operation, nowMs);
      putOperation(tx, { ...operation, phase: COMMITTED });
      return;
    case 'begin-upload':
      putOperation(tx, { ...operation, phase: UPLOADING });
      return;
    case 'succeed':
      endOperation(tx, operation, '', nowMs);
      return;
    case 'give-back':
      abortCommitted(tx, operation, transition.error);
      return;
    case 'fail':
      fail(tx, operation, transition.error, nowMs);
      return;
  }
}

function abortCommitted(tx: WriteTx, operation: VolumeOperation, reason: string): void {
  giveBack(tx, operation);
  const outcome = `node ${operation.fromHostname} has all the data, and is the owner again`;
  const error = `${shortened(reason, errorCharsMax)}; ${outcome}`;
  putOperation(tx, { ...operation, phase: ABORTING, error });
}

function fail(tx: WriteTx, operation: VolumeOperation, reason: string, nowMs: number): void {
  const { phase, kind } = operation;
  // An empty error would mean success.
  const error = shortened(reason, errorCharsMax) || 'a node gave no reason';
  if (phase === STOPPING && kind !== BACKUP) {
    putOperation(tx, { ...operation, phase: ABORTING, error });
    return;
  }
  const advice = '; run "shoal volume recover" or "shoal backup restore" to get the data back';
  endOperation(tx, operation, phase === COMMITTED ? `${error}${advice}` : error, nowMs);
}

/** Returns the operation as it is afterwards. Throws `failed_precondition` if it is too late. */
export function cancelOperation(
  tx: WriteTx,
  operation: VolumeOperation,
  nowMs: number,
  error = 'a user cancelled it',
): VolumeOperation {
  const { id, kind, phase, fromNodeId, toNodeId, toHostname } = operation;
  const subject = `${verbOf(operation)} of ${volumesText(volumeNamesOf(operation))}`;
  const refuse = (why: string): ShoalError =>
    new ShoalError('failed_precondition', `cannot cancel the ${subject}: ${why}`);
  if (!isOpen(operation)) throw refuse('it has ended');
  const cancelled = { ...operation, isCancelled: true };
  if (phase === COMMITTED) {
    const isStuck = kind === MOVE && isLost(tx.node.get(toNodeId));
    if (!isStuck || tx.node.get(fromNodeId) === undefined) {
      throw refuse(`node ${toHostname} is the owner already`);
    }
    abortCommitted(tx, cancelled, error);
  } else if (phase !== ABORTING) fail(tx, cancelled, error, nowMs);
  return volumeOperations.get(tx, id) ?? operation;
}
