/** The scaling part of a plan: chooses the slots to keep, and the numbers of new ones. */

import { isUpdateOpen } from '#manager/model/open-update';
import { primaryIdOf } from '#model/probes/primary';
import { runsReady } from '#model/probes/ready';
import { type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { isFilled } from '../filled.ts';
import { stopAwaitingSuccessor } from '../holds/planned-stops.ts';
import { firstDesiredState } from '../restart/delay.ts';
import { activeTasks, representatives, type Slot, type SlotKey } from '../slot.ts';
import { isRollback } from '../update/config.ts';
import { isDirty } from '../update/dirty.ts';

/** More than `worthOf` any other slot. */
const pinnedWorth = 4;

/** Adds and removes slots to match `replicas`, and returns the remaining ones. Pinned slots go last. */
export function scale(
  draft: Draft,
  replicas: number,
  isPinned: (slot: Slot) => boolean = ({ tasks }) =>
    tasks.some(({ id }) => id === primaryIdOf(draft.service)),
): SlotKey[] {
  const slots = draft.slots();
  const filled = slots.filter((slot) => isFilled(draft, slot));
  if (filled.length !== replicas) draft.spanSlots();
  const kept =
    filled.length > replicas ? bestOf(draft, filled, isPinned).slice(0, replicas) : filled;
  const keptSlots = new Set(kept);
  for (const slot of slots) {
    if (!keptSlots.has(slot)) draft.remove(slot.tasks);
  }
  const numbers = new Set(kept.map(({ key }) => key.slot));
  const added = freeNumbers(
    numbers,
    Math.max(0, replicas - kept.length),
    draft.service.dockerSlots,
  );
  for (const number of added) {
    const key = { slot: number, nodeId: '' };
    const desired = firstDesiredState(draft.slotAt(key), draft.info, 0);
    draft.replace([], TaskState.REMOVE, key, desired);
  }
  return draft
    .slots()
    .filter(isPresent)
    .map(({ key }) => key);
}

function bestOf(draft: Draft, slots: readonly Slot[], isPinned: (slot: Slot) => boolean): Slot[] {
  const ranked = chooseSlotsToKeep(slots, slots.length).map((slot) => ({
    slot,
    rank: isPinned(slot) ? pinnedWorth : worthOf(draft, slot),
  }));
  return ranked.sort((a, b) => b.rank - a.rank).map(({ slot }) => slot);
}

/**
 * While an update is open, serving counts more than spreading, and a spec that has worked more than one
 * that may crash in a moment. That is the old spec, unless a rollback is under way. If no slot serves,
 * requests wait only as long as one with a planned stop is left.
 */
function worthOf(draft: Draft, slot: Slot): number {
  if (!isUpdateOpen(draft.service)) return 0;
  const serving = activeTasks(slot).filter(runsReady);
  const isProven = (task: Task): boolean => isDirty(draft, task) !== isRollback(draft.service);
  if (serving.length > 0) return serving.some(isProven) ? 3 : 2;
  return stopAwaitingSuccessor(draft.service, slot) ? 1 : 0;
}

function isPresent(slot: Slot): boolean {
  return representatives(slot).length > 0;
}

/**
 * Keeps `count` slots, preferring those that run and are spread over the nodes. Removes first the
 * slots with several active tasks or without a node, then those on the nodes with the most slots.
 * In a tie, slots that do not run go first, then those with high numbers.
 */
export function chooseSlotsToKeep(slots: readonly Slot[], count: number): Slot[] {
  // The nodes take turns: in each round, every node keeps the best slot that it has left.
  const rounds: Slot[][] = [];
  const byNode = Map.groupBy(slots, soleNodeOf);
  const unsettled = byNode.get('') ?? [];
  byNode.delete('');
  for (const ofNode of byNode.values()) {
    for (const [round, slot] of ofNode.sort(bestFirst).entries()) {
      rounds[round] ??= [];
      rounds[round].push(slot);
    }
  }
  return [...rounds, unsettled].flatMap((round) => round.sort(bestFirst)).slice(0, count);
}

/** Empty for a slot with several active tasks or without a node. */
function soleNodeOf(slot: Slot): string {
  const [task = slot.tasks.at(-1), second] = activeTasks(slot);
  return second === undefined ? (task?.nodeId ?? '') : '';
}

function bestFirst(left: Slot, right: Slot): number {
  return Number(isRunning(right)) - Number(isRunning(left)) || left.key.slot - right.key.slot;
}

function isRunning(slot: Slot): boolean {
  return slot.tasks.some(runsReady);
}

/** `count` slot numbers that are not in `taken`: the preferred ones, then the lowest from 1. */
export function freeNumbers(
  taken: ReadonlySet<number>,
  count: number,
  preferred: readonly number[] = [],
): number[] {
  const free = new Set(preferred.filter((number) => !taken.has(number)).slice(0, count));
  for (let number = 1; free.size < count; number++) {
    if (!taken.has(number)) free.add(number);
  }
  return [...free];
}
