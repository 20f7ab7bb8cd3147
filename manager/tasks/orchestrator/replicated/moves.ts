/**
 * The rebalancing part of a plan: carries out the moves in the status of a service. The old task stops
 * only after the new one has run for the monitoring time. Otherwise the new one is removed, so that it
 * counts neither as a restart nor as an attempt of an update.
 */

import { isUpdateOpen } from '#manager/model/open-update';
import { observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { isUnready } from '#model/probes/ready';
import { isRebalancing } from '#model/scaling/rebalance';
import { desiredReplicas } from '#model/scaling/replicas';
import { updateConfigOf } from '#model/updates/defaults';
import { type Task, type TaskMove, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { updateProgressDeadlineMs } from '../limits.ts';
import { firstDesiredState } from '../restart/delay.ts';
import { activeTasks, type Slot } from '../slot.ts';
import { hasEnded, mustDrain, mustLeave } from '../task.ts';
import { isDirty } from '../update/dirty.ts';
import { progressDeadlineMs } from '../update/progress.ts';

/** A move is dropped if something else has overtaken it. The rebalancer may choose it again. */
type Outcome = 'under way' | 'moved' | 'dropped' | { readonly failure: string };

/** Call this before tasks are restarted. Returns the numbers of the slots that are still moving. */
export function advanceMoves(draft: Draft): readonly number[] {
  const before = draft.service.rebalance;
  if (before === undefined || before.moves.length === 0) return [];
  const isWanted = mayMove(draft);
  let status = before;
  for (const move of before.moves) {
    const outcome = advanceMove(draft, move, isWanted);
    if (outcome === 'under way') continue;
    status = { ...status, moves: status.moves.filter((other) => other !== move) };
    if (outcome === 'moved') {
      status = { ...status, moved: status.moved + 1, movedAt: timestampOfMs(draft.info.nowMs) };
    } else if (outcome !== 'dropped') {
      const node = draft.info.nodeOf(move.toNodeId)?.description?.hostname || move.toNodeId;
      const err = `replica ${move.slot} did not move to ${node}: ${outcome.failure}`;
      status = { ...status, failures: [...status.failures, { ...move, err }] };
    }
  }
  if (status !== before) draft.patchService({ rebalance: status });
  return status.moves.map(({ slot }) => slot);
}

/** For a release, which keeps one of the two tasks of each move. */
export function dropMoves(draft: Draft): void {
  const { rebalance } = draft.service;
  if (rebalance === undefined || rebalance.moves.length === 0) return;
  draft.patchService({ rebalance: { ...rebalance, moves: [] } });
}

/** Updates and the removal of replicas go first. */
function mayMove(draft: Draft): boolean {
  const { service } = draft;
  const filled = draft.slots().filter((slot) => activeTasks(slot).length > 0);
  return (
    isRebalancing(service) && !isUpdateOpen(service) && filled.length <= desiredReplicas(service)
  );
}

function advanceMove(draft: Draft, move: TaskMove, isWanted: boolean): Outcome {
  const slot = draft.slotAt({ slot: move.slot, nodeId: '' });
  const active = activeTasks(slot);
  const old = active.find(({ id }) => id === move.taskId);
  if (old === undefined) return 'dropped';
  const next = active.find((task) => task !== old);
  const isOldLost = hasEnded(old) || mustLeave(old, draft.service, draft.info.nodeOf);
  const isCalledOff = !isWanted || isOldLost || active.some((task) => isDirty(draft, task));
  if (next === undefined) {
    if (isCalledOff || old.departure !== undefined) return 'dropped';
    draft.addOn(move.toNodeId, slot.key, firstDesiredState(slot, draft.info, 0));
    return 'under way';
  }
  const outcome = judge(draft, slot, next, { isOldLost, isCalledOff });
  if (outcome === 'moved') draft.setDesired([old], TaskState.SHUTDOWN);
  else if (outcome !== 'under way') draft.setDesired([next], TaskState.REMOVE);
  return outcome;
}

function judge(
  draft: Draft,
  slot: Slot,
  next: Task,
  { isOldLost, isCalledOff }: { readonly isOldLost: boolean; readonly isCalledOff: boolean },
): Outcome {
  const err = next.status?.err ?? '';
  const isPlaced = observedState(next) >= TaskState.ASSIGNED;
  if (mustDrain(draft.info.nodeOf(next.nodeId))) return { failure: 'the node is down or drained' };
  if (next.eviction !== '') return { failure: `the node no longer suits: ${next.eviction}` };
  if (hasEnded(next) || (!isPlaced && err !== '')) return { failure: err || 'its new task ended' };
  if (isOldLost && isPlaced) return 'moved';
  if (isCalledOff) return 'dropped';
  return trialOf(draft, slot, next, updateConfigOf(draft.service.spec).monitorMs);
}

/** A move is done when its new task has run for `monitorMs`, and fails if that does not start. */
export function trialOf(
  draft: Draft,
  slot: Slot,
  next: Task,
  monitorMs: number,
): Exclude<Outcome, 'dropped'> {
  const { nowMs, runTimes } = draft.info;
  const sinceMs = runTimes.runningSinceMs(next);
  const dueMs = sinceMs === undefined ? progressDeadlineMs(draft, next, slot) : sinceMs + monitorMs;
  if (nowMs < dueMs) {
    draft.wakeAt(dueMs);
    return 'under way';
  }
  if (isUnready(next)) return { failure: 'its new task did not become ready in time' };
  const late = `its new task did not run within ${updateProgressDeadlineMs / 60_000} minutes`;
  return sinceMs === undefined ? { failure: late } : 'moved';
}
