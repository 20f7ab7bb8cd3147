/** Tells when the same tasks have run for long enough to trust them. Pure. */
import type { Baseline } from '../record.ts';
import { runs } from './tasks.ts';
import type { Member } from './view.ts';
import { steadyMs } from './waiting.ts';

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
