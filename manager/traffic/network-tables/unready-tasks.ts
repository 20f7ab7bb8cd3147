/**
 * A task that fails its ready check gets connections only while its service has no ready task. So a
 * check that fails everywhere, perhaps because it is wrong, does not take the service down.
 */
import type { ReadTx } from '#manager/state/store/types';
import type { Service, Task } from '#proto/gen/swarm';
import { isDown } from '#proto/model/node/basics';
import { isPassedOver, primaryIdOf } from '#proto/model/primary';
import { isUnready } from '#proto/model/ready';
import { isStandby } from '#proto/model/release/release';
import { isServing } from '#proto/model/release/transitions';

function hasReadyTask(view: ReadTx, service: Service): boolean {
  return view.task.where('service', service.id).some((task) => {
    if (!isServing(task) || isUnready(task) || isDown(view.node.get(task.nodeId))) return false;
    return !isStandby(service, task) && !isPassedOver(service, task);
  });
}

/** Whether the running task leaves its service's connections to the primary or to ready tasks. */
export function yieldsToOthers(view: ReadTx, task: Task): boolean {
  const service = view.service.get(task.serviceId);
  if (isPassedOver(service, task)) return true;
  if (service === undefined || primaryIdOf(service) === task.id) return false;
  return isUnready(task) && hasReadyTask(view, service);
}

/** Finds the unready tasks whose rows change because of other tasks. */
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
