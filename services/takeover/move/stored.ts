/** Reads the records of a takeover that a command may act on. */
import type { GroupRecord, TakeoverRecord, Versioned } from '../record.ts';
import type { TakeoverState } from '../shoal.ts';
import type { Systems } from './systems.ts';
import { retried } from './waiting.ts';

export function requireStarted({ takeover }: TakeoverState): Versioned<TakeoverRecord> {
  if (takeover !== undefined) return takeover;
  throw new Error('no takeover has started on this swarm: run "shoal takeover start" first');
}

/** Throws once `finish` has begun, because Docker can then no longer run a group. */
export function requireMoving(stored: TakeoverState): void {
  const { phase } = requireStarted(stored).value;
  if (phase === 'finished') throw new Error('the takeover has finished: Shoal runs all services');
  if (phase === 'finishing') {
    const what = 'the takeover has begun to disable Docker, so no group can move or return';
    throw new Error(`${what}: run "shoal takeover finish" to complete it`);
  }
}

export async function readGroups(systems: Systems): Promise<readonly Versioned<GroupRecord>[]> {
  const stored = await retried(systems, () => systems.records.read());
  requireMoving(stored);
  return stored.groups;
}

export async function readGroup(
  systems: Systems,
  name: string,
): Promise<Versioned<GroupRecord> | undefined> {
  return (await readGroups(systems)).find(({ value }) => value.group.name === name);
}
