/**
 * The update part of a plan: moves a service's slots to its current spec, a few at a time. All
 * state is in the stored objects.
 */
import { assert } from '#lib/assert';
import type { Reason } from '#model/reasons/sentences';
import type { EffectiveUpdateConfig } from '#model/updates/defaults';
import { hasNoPlace } from '#model/updates/vacancy';
import { TaskState, UpdateConfigUpdateOrder } from '#proto/gen/swarm';
import { awaitedByUpdate } from '../depends-on/wait.ts';
import type { Draft } from '../draft.ts';
import { awaitedTask } from '../holds/awaited-task.ts';
import { replaceTasks } from '../restart/restart.ts';
import { blockingNode } from '../restart/unfit-node.ts';
import { activeTasks, type SlotKey } from '../slot.ts';
import { specVersionOf } from '../task.ts';
import { isRollback, updateConfig } from './config.ts';
import { inDataOrder } from './data-order.ts';
import { makeRoom } from './make-room.ts';
import { memberWait, missingMember } from './members.ts';
import { monitoringOf } from './monitor.ts';
import { type Progress, preferred, progressOf } from './progress.ts';
import { completed, isPaused, isUnderWay, started, waitFor, waitingPatch } from './status.ts';
import { taskToReplace } from './stop-first.ts';
import {
  awaitedReplica,
  lacksReadyTask,
  mustStay,
  spareMembers,
  spareReplicas,
  stuckTask,
} from './unready.ts';
import { isVacant } from './vacancy.ts';

/** Advances the update in these slots, and records when it starts and completes. */
export function advanceUpdate(draft: Draft, keys: readonly SlotKey[]): void {
  const config = updateConfig(draft.service);
  const states = slotStates(draft, keys, config);
  if (!isUnderWay(draft.service) && !isPaused(draft.service) && states.some(hasWork)) {
    draft.patchService(started(draft.info.nowMs));
  }
  // Also in a paused update, an attempt may succeed after all.
  finishSlots(draft, states);
  if (!isUnderWay(draft.service)) return;
  const after = slotStates(draft, keys, config);
  // A rollback restores what ran before, so it waits for nothing.
  const isFree = isRollback(draft.service) || !after.some(isPending);
  const awaited = isFree ? undefined : awaitedByUpdate(draft.service, draft.info.others);
  if (awaited === undefined) startPending(draft, after, config);
  const awaitedAtEnd = finishIfDone(draft, after, config);
  if (!isUnderWay(draft.service)) return;
  const reason =
    awaited ??
    awaitedAtEnd ??
    awaitedMember(draft, after, config) ??
    waitFor(delayOf(draft, after));
  const patch = waitingPatch(draft.service, reason);
  if (patch !== undefined) draft.patchService(patch);
}

function finishSlots(draft: Draft, states: readonly SlotState[]): void {
  for (const { key, progress } of states) {
    if (progress.kind === 'finish') draft.setDesired(progress.extra, TaskState.SHUTDOWN);
    makeRoom(draft, key);
    // A member may stay away for days, and a task that is held for so long would fail the update.
    const stuck = stuckTask(draft, draft.slotAt(key));
    if (stuck && spareMembers(draft) <= 0) draft.remove([stuck]);
  }
}

function slotStates(
  draft: Draft,
  keys: readonly SlotKey[],
  config: EffectiveUpdateConfig,
): readonly SlotState[] {
  return keys.map((key) => ({
    key,
    progress: progressOf(draft, draft.slotAt(key), config),
  }));
}

function isPending({ progress }: SlotState): boolean {
  return progress.kind === 'pending';
}

function hasWork({ progress }: SlotState): boolean {
  return progress.kind === 'pending' || (progress.kind === 'starting' && progress.replaces);
}

interface SlotState {
  readonly key: SlotKey;
  readonly progress: Progress;
}

function startPending(
  draft: Draft,
  states: readonly SlotState[],
  { parallelism, order, monitorMs }: EffectiveUpdateConfig,
): void {
  const slotsMax = parallelism === 0 ? Number.POSITIVE_INFINITY : parallelism;
  const startFirst = order === UpdateConfigUpdateOrder.START_FIRST;
  let busy = 0;
  for (const { key, progress } of states) {
    if (progress.kind === 'starting') draft.wakeAt(progress.deadlineMs);
    else if (progress.kind === 'settling') draft.wakeAt(progress.untilMs);
    else continue;
    // A slot that waits for unready replicas must not keep the update from replacing them.
    if (!stuckTask(draft, draft.slotAt(key))) busy++;
  }
  const isUnready = ({ key }: SlotState): boolean => lacksReadyTask(draft, draft.slotAt(key));
  const ready = states.filter((state) => !isUnready(state));
  let spare = spareReplicas(draft) - ready.filter((it) => it.progress.kind === 'starting').length;
  // Unready replicas go first: they have nothing to lose, and the update may mend them.
  for (const state of Iterator.concat(
    inDataOrder(draft, states.filter(isUnready)),
    inDataOrder(draft, inTurn(draft, ready)),
  )) {
    const { key, progress } = state;
    if (busy >= slotsMax) return;
    if (progress.kind !== 'pending' || awaitedDrain(draft, key) !== '') continue;
    if (!startFirst && blockingNode(draft, key) !== '') continue;
    if (awaitedTask(draft, key) !== undefined) continue;
    const isPrimary = progress.old.some(({ id }) => id === draft.service.primary?.taskId);
    if (isUnready(state)) {
      if (mustStay(draft, draft.slotAt(key))) continue;
    } else {
      if (isPrimary && !areOthersProven(draft, states, key, monitorMs)) continue;
      if (spare <= 0) return;
      spare--;
    }
    // After an interrupted update a slot may have two old tasks, of which only one is needed.
    const placed = progress.old.filter((task) => !hasNoPlace(task));
    const stays = startFirst ? preferred(placed) : taskToReplace(draft, key, []);
    const retired = progress.old.filter((task) => task !== stays);
    replaceTasks(draft, key, retired);
    busy++;
  }
}

/** A rollback replaces the newest tasks first, because the older ones may be all that serves. */
function inTurn({ service }: Draft, states: readonly SlotState[]): readonly SlotState[] {
  if (!isRollback(service)) return states;
  const versionOf = ({ progress }: SlotState): number =>
    progress.kind === 'pending'
      ? Math.min(...progress.old.map(specVersionOf), Number.MAX_VALUE)
      : 0;
  return states.toSorted((a, b) => versionOf(b) - versionOf(a));
}

/**
 * The primary's turn comes when the other slots are updated and have lasted their monitor period. Its
 * successor then needs no update, and a bad spec fails before it reaches the primary.
 */
function areOthersProven(
  draft: Draft,
  states: readonly SlotState[],
  own: SlotKey,
  monitorMs: number,
): boolean {
  const others = states.filter(({ key }) => key !== own);
  if (others.some(({ progress }) => progress.kind !== 'done')) return false;
  const updated = others.map(({ key }) => key);
  const period = monitoringOf(draft, updated, monitorMs);
  if (period.kind === 'open') draft.wakeAt(period.lookAgainMs);
  return period.kind === 'over';
}

/** A drain gives the slot a task with the current spec, so the update waits. Empty without one. */
function awaitedDrain(draft: Draft, key: SlotKey): string {
  const task = activeTasks(draft.slotAt(key)).find(({ departure }) => departure !== undefined);
  if (task === undefined) return '';
  const problem = task.departure?.problem;
  return `task ${task.id} to leave its drained node${problem ? `: ${problem}` : ''}`;
}

function awaitedAnswers(draft: Draft, key: SlotKey): string {
  const task = awaitedTask(draft, key);
  return task === undefined ? '' : `task ${task.id} to answer the requests that wait for it`;
}

/** What delays the update, such as a report of the scheduler or an agent; empty if nothing. */
function delayOf(draft: Draft, states: readonly SlotState[]): string {
  let reason = '';
  for (const { key, progress } of states) {
    if (progress.kind !== 'starting' || reason !== '') continue;
    const err = progress.task.status?.err ?? '';
    if (err !== '') reason = `task ${progress.task.id}: ${err}`;
    else if (progress.task.replacement !== undefined) reason = blockingNode(draft, key);
  }
  for (const { key } of states.filter(isPending))
    reason ||= awaitedDrain(draft, key) || blockingNode(draft, key) || awaitedAnswers(draft, key);
  const isMoving = states.some(
    ({ key, progress }) => progress.kind === 'starting' && !stuckTask(draft, draft.slotAt(key)),
  );
  return reason || (isMoving || spareReplicas(draft) > 0 ? '' : awaitedReplica(draft));
}

function awaitedMember(
  draft: Draft,
  states: readonly SlotState[],
  { parallelism }: EffectiveUpdateConfig,
): Reason | undefined {
  const member = missingMember(draft);
  if (member === undefined || spareMembers(draft) > 0) return undefined;
  const isHeld = (state: SlotState): boolean =>
    isPending(state) && mustStay(draft, draft.slotAt(state.key));
  if (!states.some(isHeld)) return undefined;
  return memberWait(draft, member, parallelism - spareMembers(draft) + 1);
}

/** Completes the update after its monitor period. Returns what it waits for, if that is unusual. */
function finishIfDone(
  draft: Draft,
  states: readonly SlotState[],
  { monitorMs }: EffectiveUpdateConfig,
): Reason | undefined {
  assert(isUnderWay(draft.service), 'only an update under way completes');
  // The delay separates two batches, so none follows the last one.
  if (states.some(({ progress }) => !['done', 'settling'].includes(progress.kind)))
    return undefined;
  const keys = states.map(({ key }) => key);
  if (keys.length > 0 && keys.every((key) => isVacant(draft.slotAt(key)))) {
    // No task has tried the spec, so it must not count as one that has worked.
    draft.spanSlots();
    return { code: 'place-awaited' };
  }
  const monitoring = monitoringOf(draft, keys, monitorMs);
  if (monitoring.kind === 'open') {
    draft.wakeAt(monitoring.lookAgainMs);
    return waitFor(monitoring.awaited);
  }
  draft.patchService(completed(draft.service, draft.info.nowMs));
  return undefined;
}
