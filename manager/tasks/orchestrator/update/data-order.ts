/**
 * Orders an update in which replicas return to their data, as when a mount comes back. The node of
 * the data may have no room until the old task of another slot has left it.
 */
import type { Task } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import type { Progress } from './progress.ts';

interface Turn {
  readonly progress: Progress;
}

function oldTasksOf({ progress }: Turn): readonly Task[] {
  return progress.kind === 'pending' ? progress.old : [];
}

function needsOthersNode({ info, service }: Draft, turn: Turn, all: readonly Turn[]): boolean {
  const [old] = oldTasksOf(turn);
  const nodeId = old && info.dataNodeOf({ ...old, spec: service.spec?.task });
  if (nodeId === undefined || nodeId === old?.nodeId) return false;
  return all.flatMap(oldTasksOf).some((task) => task.nodeId === nodeId);
}

/**
 * Yields the slots in their order, but defers those whose data is on the node of another slot's old
 * task. It looks up a slot's data only when the caller asks for the next slot.
 */
export function* inDataOrder<T extends Turn>(draft: Draft, turns: readonly T[]): Generator<T> {
  const later: T[] = [];
  for (const turn of turns) {
    if (needsOthersNode(draft, turn, turns)) later.push(turn);
    else yield turn;
  }
  yield* later;
}
