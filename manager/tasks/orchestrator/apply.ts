/**
 * Writes the steps of a plan into a transaction. Steps that no longer match the stored objects are
 * skipped, and the next plan replaces them. Created tasks are NEW: their proposal wakes
 * `manager/tasks/allocator/allocator.ts`.
 */
import { recordChange } from '#manager/state/history/revisions';
import { noteResting, withInheritance } from '#manager/state/places/inheritance';
import type { WriteTx } from '#manager/state/store/types';
import { isActive, observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { statusFor } from '#model/reasons/task';
import { ServiceRevisionCause, type Task, TaskState } from '#proto/gen/swarm';
import type { Change, ServicePatch, Step } from './plan.ts';
import { hasEnded, isOutOfReach } from './task.ts';
import { withUnaskedLosses } from './unasked-losses.ts';

/** Writes the step. Returns false and writes nothing if an object that it relies on has changed. */
export function applyStep(tx: WriteTx, serviceId: string, step: Step): boolean {
  if (!step.every((change) => stillFits(tx, serviceId, change))) return false;
  const retired = step.flatMap((change) => retiredBy(tx, change) ?? []);
  for (const change of step) applyChange(tx, serviceId, change, retired);
  noteResting(tx, retired);
  return true;
}

function retiredBy(tx: WriteTx, change: Change): Task | undefined {
  if (change.kind !== 'set-desired' || isActive(change.desired)) return undefined;
  return isActive(change.task.desiredState) ? tx.task.get(change.task.id) : undefined;
}

function stillFits(tx: WriteTx, serviceId: string, change: Change): boolean {
  switch (change.kind) {
    case 'patch-service':
    case 'create-task':
      return tx.service.get(serviceId) !== undefined;
    case 'explain': {
      const stored = tx.task.get(change.task.id);
      return stored?.desiredState === TaskState.READY && observedState(stored) === TaskState.READY;
    }
    case 'adopt': {
      const stored = tx.task.get(change.task.id);
      return stored !== undefined && stored.spec === change.task.spec && !hasEnded(stored);
    }
    case 'depart':
      return tx.task.get(change.task.id)?.desiredState === change.task.desiredState;
    case 'set-desired': {
      const { task } = change;
      const stored = tx.task.get(task.id);
      if (stored === undefined || stored.desiredState !== task.desiredState) return false;
      // The node may have returned since a long plan was made.
      if (change.isLost && !isOutOfReach(stored, (id) => tx.node.get(id))) return false;
      return stored.nodeId === task.nodeId && stored.status?.state === task.status?.state;
    }
  }
}

function applyChange(
  tx: WriteTx,
  serviceId: string,
  change: Change,
  retired: readonly Task[],
): void {
  switch (change.kind) {
    case 'create-task':
      tx.create('task', withInheritance(tx, change.task, retired));
      return;
    case 'set-desired': {
      const stored = tx.task.get(change.task.id);
      const { desired: desiredState, isLost } = change;
      if (stored !== undefined) tx.update('task', { ...stored, desiredState, isLost });
      return;
    }
    case 'adopt': {
      const stored = tx.task.get(change.task.id);
      if (stored !== undefined) tx.update('task', { ...stored, ...change.adoption });
      return;
    }
    case 'depart': {
      const stored = tx.task.get(change.task.id);
      if (stored !== undefined) tx.update('task', { ...stored, departure: change.departure });
      return;
    }
    case 'explain': {
      const stored = tx.task.get(change.task.id);
      if (stored?.status === undefined) return;
      tx.update('task', { ...stored, status: { ...stored.status, ...statusFor(change.reason) } });
      return;
    }
    case 'patch-service':
      patchService(tx, serviceId, change.patch);
  }
}

function patchService(tx: WriteTx, serviceId: string, patch: ServicePatch): void {
  const stored = tx.service.get(serviceId);
  if (stored === undefined) return;
  // Orchestrators change the spec only to roll back a failed update.
  const isRollback = patch.spec !== undefined;
  const patched = { ...stored, ...patch };
  const nowMs = msOfTimestamp(patch.updateStatus?.startedAt);
  const update = { isUnasked: true, isAutomatic: true, nowMs };
  const noted = isRollback ? withUnaskedLosses(tx, stored, patched, update) : patched;
  const after = tx.update('service', noted);
  if (patch.updateStatus?.completedAt !== undefined) {
    const completedVersion = after.meta?.version?.index ?? 0;
    tx.update('service', { ...after, updateStatus: { ...patch.updateStatus, completedVersion } });
  }
  if (!isRollback) return;
  recordChange(tx, { before: stored, after, cause: ServiceRevisionCause.AUTO_ROLLBACK });
}
