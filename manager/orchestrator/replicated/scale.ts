/** Chooses the slots to keep when a service has too many, and the numbers of new ones. */
import { type Task, TaskState } from '#proto/gen/swarm';
import { observedState } from '#proto/model/task-state';
import { activeTasks, type Slot } from '../slot.ts';

/**
 * Keeps `count` slots, preferring those that run and are spread over the nodes. Removes first the
 * slots with several active tasks or without a node, then those on the nodes with the most slots.
 * In a tie, slots that do not run go first, then those with high numbers.
 */
export function chooseSlotsToKeep(slots: readonly Slot[], count: number): Slot[] {
  const runningFirst = [...slots].sort(
    (left, right) =>
      Number(isRunning(right)) - Number(isRunning(left)) || left.key.slot - right.key.slot,
  );
  const seen = new Map<string, number>();
  const ranked = runningFirst.map((slot) => ({ slot, rank: positionOnNode(slot, seen) }));
  ranked.sort((left, right) => left.rank - right.rank);
  return ranked.slice(0, count).map(({ slot }) => slot);
}

/**
 * Position of this slot among the slots on its node, from 1. Slots with several active tasks or
 * without a node sort last.
 */
function positionOnNode(slot: Slot, seen: Map<string, number>): number {
  const [task, ...others] = activeTasks(slot);
  const nodeId = others.length === 0 ? nodeOf(task ?? slot.tasks.at(-1)) : '';
  if (nodeId === '') return Number.MAX_SAFE_INTEGER;
  const rank = (seen.get(nodeId) ?? 0) + 1;
  seen.set(nodeId, rank);
  return rank;
}

function nodeOf(task: Task | undefined): string {
  return task?.nodeId ?? '';
}

function isRunning(slot: Slot): boolean {
  return slot.tasks.some((task) => observedState(task) === TaskState.RUNNING);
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
