/** Tells when the same tasks have run for long enough to trust them. Pure. */
import type { TaskJson } from '#services/shared/api-types/cluster';
import { hasFailed, isJob } from '#services/workflows/deploy/wait/convergence';
import type { Baseline } from '../record.ts';
import { attemptsOf, flappingEndsMin, isCompleted, runs, slotsOf } from './tasks.ts';
import type { Member } from './view.ts';
import { steadyMs } from './waiting.ts';

/** Tasks that ended longer ago than this do not put a replica in doubt. */
const recentMs = 5 * 60_000;
/** A replica has recovered when its task has run this many times as long as those that ended. */
const recoveryFactor = 3;
/** A task that runs this long outlasts the watch of a move, even if it fails later. */
const recoveryMsMax = 30_000;

function isDoubtful(slot: readonly TaskJson[], nowMs: number): boolean {
  const task = slot.find(runs);
  if (task === undefined) return false;
  const changedMs = ({ Status }: TaskJson): number => Date.parse(Status.Timestamp);
  const livesMs = attemptsOf(task, slot)
    .filter((one) => (hasFailed(one) || isCompleted(one)) && nowMs - changedMs(one) < recentMs)
    .map((one) => changedMs(one) - Date.parse(one.CreatedAt));
  const recoveryMs = Math.min(recoveryMsMax, recoveryFactor * Math.max(steadyMs, ...livesMs));
  return livesMs.length >= flappingEndsMin && nowMs - changedMs(task) < recoveryMs;
}

/** Names the services with a replica that runs, but may only be between two failures. */
export function doubtsOf(members: readonly Member[], nowMs: number): string[] {
  return members
    .filter((one) => !isJob(one.service) && slotsOf(one).some((slot) => isDoubtful(slot, nowMs)))
    .map(({ name }) => `service ${name} has only just started in Docker, after several failures`);
}

export class Steadiness {
  #since: { readonly taskIds: readonly string[]; readonly atMs: number } | undefined;

  /** When the tasks that now run were first seen, or undefined. */
  get sinceMs(): number | undefined {
    return this.#since?.atMs;
  }

  reset(): void {
    this.#since = undefined;
  }

  /** Call this while the group runs as expected. Services that were broken in Docker are ignored. */
  isSteady(members: readonly Member[], { running }: Baseline, nowMs: number): boolean {
    const watched = members.filter(({ id }) => (running[id] ?? 0) > 0);
    const tasks = watched.flatMap((member) => member.tasks.filter(runs));
    const current = new Set(tasks.map(({ ID }) => ID));
    if (this.#since?.taskIds.every((id) => current.has(id)) !== true) {
      // A service of which only some replicas ran may keep losing the others.
      const needed = watched.flatMap(({ id, tasks }) =>
        tasks
          .filter(runs)
          .sort((a, b) => Date.parse(a.CreatedAt) - Date.parse(b.CreatedAt))
          .slice(0, running[id]),
      );
      this.#since = { taskIds: needed.map(({ ID }) => ID), atMs: nowMs };
    }
    return nowMs - this.#since.atMs >= steadyMs;
  }
}
