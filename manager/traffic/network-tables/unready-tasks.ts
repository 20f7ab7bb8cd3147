/** Finds the unready tasks whose rows change because of other tasks. */
import type { ReadTx } from '#manager/state/store/types';
import { hasReadyTask } from '#manager/tasks/orchestrator/serving';
import { isUnready } from '#model/probes/ready';
import type { Task } from '#proto/gen/swarm';

export class UnreadyTasks {
  /** For each service with unready tasks: whether it had a ready one at the last look. */
  readonly #hadReady = new Map<string, boolean | undefined>();

  /** Call this for each task that has changed. */
  note(task: Task): void {
    if (!isUnready(task) || this.#hadReady.has(task.serviceId)) return;
    this.#hadReady.set(task.serviceId, undefined);
  }

  /** The ids of those whose service has gained its first ready task, or lost its last one. */
  takeStale(view: ReadTx): string[] {
    return [...this.#hadReady].flatMap(([serviceId, hadReady]) => {
      const service = view.service.get(serviceId);
      const unready = view.task.where('service', serviceId).filter(isUnready);
      const hasReady = service !== undefined && hasReadyTask(view, service);
      if (unready.length === 0) this.#hadReady.delete(serviceId);
      else this.#hadReady.set(serviceId, hasReady);
      return hasReady === hadReady ? [] : unready.map(({ id }) => id);
    });
  }
}
