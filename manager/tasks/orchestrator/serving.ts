/**
 * A task that fails its ready check gets connections only while its service has no ready task. So a
 * check that fails everywhere, perhaps because it is wrong, does not take the service down.
 */

import { isServing } from '#manager/model/release-transitions';
import { contentKeyOf } from '#manager/state/store/store';
import type { ReadTx } from '#manager/state/store/types';
import { isDown } from '#model/node/basics';
import { isPassedOver, primaryIdOf } from '#model/probes/primary';
import { isUnready } from '#model/probes/ready';
import { isStandby } from '#model/release/release';
import type { Service, Task } from '#proto/gen/swarm';

/** By service id. Each unready task asks, and the search reads all tasks of its service. */
const known = new WeakMap<object, Map<string, boolean>>();

export function hasReadyTask(view: ReadTx, service: Service): boolean {
  const key = contentKeyOf(view);
  const results = known.get(key) ?? new Map<string, boolean>();
  known.set(key, results);
  return results.getOrInsertComputed(service.id, () => findsReadyTask(view, service));
}

function findsReadyTask(view: ReadTx, service: Service): boolean {
  return view.task.where('service', service.id).some((task) => {
    if (!isServing(task) || isUnready(task) || isDown(view.node.get(task.nodeId))) return false;
    return !isStandby(service, task) && !isPassedOver(service, task);
  });
}

/** Whether a task beside the primary runs and is ready, on a node that answers. */
export function hasReadyStandby(view: ReadTx, service: Service): boolean {
  return view.task.where('service', service.id).some((task) => {
    if (task.id === primaryIdOf(service) || !isServing(task) || isUnready(task)) return false;
    return !isDown(view.node.get(task.nodeId));
  });
}

/** Whether the running task leaves its service's connections to the primary or to ready tasks. */
export function yieldsToOthers(view: ReadTx, task: Task): boolean {
  const service = view.service.get(task.serviceId);
  if (isPassedOver(service, task)) return true;
  if (service === undefined || primaryIdOf(service) === task.id) return false;
  return isUnready(task) && hasReadyTask(view, service);
}
