/** Gives each task that fails its ready check as much time as an update would. Pure. */
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { Observation } from './observe.ts';
import type { Problem } from './standing.ts';

export interface Unreadiness {
  /** Whether an unready task still has time. */
  readonly isAwaited: boolean;
  /** Set if all of them have used up their time. */
  readonly problem: Problem | undefined;
}

export class UnreadyWatch {
  /** By task id. */
  #sinceMs: ReadonlyMap<string, number> = new Map();

  judge({ service, allTasks }: Observation, nowMs: number): Unreadiness {
    const unready = allTasks.filter((task) => task.Unready && task.DesiredState === 'running');
    this.#sinceMs = new Map(unready.map(({ ID }) => [ID, this.#sinceMs.get(ID) ?? nowMs]));
    const timeoutMs = readStored(service.Spec.Labels, settings.readyTimeout);
    const isAwaited = [...this.#sinceMs.values()].some((sinceMs) => nowMs - sinceMs < timeoutMs);
    const [task] = isAwaited ? [] : unready;
    const what = 'a task has used up its ready timeout';
    return { isAwaited, problem: task && { what, reason: task.Status.Err ?? '', taskId: task.ID } };
  }
}
