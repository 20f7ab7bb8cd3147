/**
 * Keeps the two sides of a release filled. Each side is a draft with only its own tasks, so the rules
 * for restarts and scaling apply to it as to a service without a release.
 */

import { isServing } from '#manager/model/release-transitions';
import { isCanary, isDiscarded } from '#model/release/release';
import { type Service, type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { advanceDrains } from '../replicated/drain.ts';
import { scale } from '../replicated/scale.ts';
import { replaceTasks, restartTasks, startPreparedTasks } from '../restart/restart.ts';
import { activeTasks, type Slot, type SlotKey } from '../slot.ts';
import { hasEnded } from '../task.ts';
import { adoptSpec } from '../update/adopt.ts';
import { extendRoutes } from '../update/adopt-routes.ts';
import { isDirty } from '../update/dirty.ts';
import { preferred } from '../update/progress.ts';

export function canarySide(draft: Draft): Draft {
  const { service } = draft;
  return draft.side(service, (task) => isCanary(service, task));
}

/** The service as it would be without the release, but with the replicas that it has now. */
export function stableSide(draft: Draft): Draft {
  const { service } = draft;
  const stable: Service = {
    ...service,
    spec: service.previousSpec,
    specVersion: service.previousSpecVersion,
    updateStatus: undefined,
  };
  return draft.side(stable, (task) => !isCanary(service, task) && !isDiscarded(service, task));
}

/** Stops the tasks that belong to neither side. This must precede all parts that replace tasks. */
export function retireDiscarded(draft: Draft): void {
  if (draft.service.release?.isSideBySide !== true) return;
  for (const slot of draft.slots()) {
    const tasks = activeTasks(slot).filter((task) => isDiscarded(draft.service, task));
    draft.setDesired(tasks, TaskState.SHUTDOWN);
  }
}

/** Gives each of `replicas` slots one stable task, and returns these slots. */
export function keepStable(stable: Draft, canary: Draft, replicas: number): readonly SlotKey[] {
  // The edge serves the routes of the canary's spec, and the canary must get only its share of each.
  for (const task of stable.slots().flatMap(activeTasks)) {
    if (!hasEnded(task)) extendRoutes(stable, task, canary.service.spec);
  }
  const hasCanary = ({ key }: Slot): boolean => activeTasks(canary.slotAt(key)).length > 0;
  return keepReplicas(stable, replicas, hasCanary);
}

/** Drains, restarts and scales, but updates nothing. Returns the slots; pinned ones go last. */
export function keepReplicas(
  side: Draft,
  replicas: number,
  isPinned?: (slot: Slot) => boolean,
): readonly SlotKey[] {
  advanceDrains(side);
  for (const { key } of side.slots()) {
    keepOne(side, key);
    restartTasks(side, key, true);
  }
  const keys = scale(side, replicas, isPinned);
  for (const key of keys) startPreparedTasks(side, key);
  return keys;
}

/** An update or a move that was interrupted may have left two tasks in the slot. */
export function keepOne(side: Draft, key: SlotKey): void {
  const active = activeTasks(side.slotAt(key));
  if (active.length < 2) return;
  const current = active.filter((task) => isServing(task) && !isDirty(side, task));
  const kept = preferred(current) ?? preferred(active);
  const others = active.filter((task) => task !== kept);
  side.setDesired(others, TaskState.SHUTDOWN);
}

/**
 * Gives `count` of these slots a canary, and returns the canaries. Surplus ones are removed, so that
 * the update does not take them for attempts later.
 */
export function keepCanaries(
  canary: Draft,
  keys: readonly SlotKey[],
  { count, mayAdd }: { readonly count: number; readonly mayAdd: boolean },
): readonly Task[] {
  adoptSpec(canary);
  const rank = (key: SlotKey): number => {
    const active = activeTasks(canary.slotAt(key));
    return Number(active.length > 0) + Number(active.some(isServing));
  };
  const chosen = keys
    .map((key) => ({ key, rank: rank(key) }))
    .sort((left, right) => right.rank - left.rank)
    .slice(0, count)
    .map(({ key }) => key);
  const numbers = new Set(chosen.map(({ slot }) => slot));
  for (const slot of canary.slots()) {
    if (!numbers.has(slot.key.slot)) canary.remove(slot.tasks);
  }
  advanceDrains(canary);
  for (const key of chosen) {
    keepOne(canary, key);
    restartTasks(canary, key, true);
    const active = activeTasks(canary.slotAt(key));
    // A new placement or reservation may exclude the node of a canary.
    const mustMove = active.some((task) => isDirty(canary, task));
    if (mustMove || (active.length === 0 && mayAdd)) replaceTasks(canary, key, active);
    startPreparedTasks(canary, key);
  }
  return chosen.flatMap((key) => activeTasks(canary.slotAt(key)));
}

/** Removes the discarded tasks of slots that the service no longer has. */
export function removeLeftovers(draft: Draft, keys: readonly SlotKey[]): void {
  const numbers = new Set(keys.map(({ slot }) => slot));
  for (const { key, tasks } of draft.slots()) {
    if (numbers.has(key.slot)) continue;
    const discarded = tasks.filter((task) => isDiscarded(draft.service, task));
    draft.remove(discarded);
  }
}
