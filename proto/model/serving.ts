/**
 * A task that fails its ready check gets connections only while its service has no ready task. So a
 * check that fails everywhere, perhaps because it is wrong, does not take the service down.
 */
import type { Node, Service, Task } from '#proto/gen/swarm';
import { isDown } from './node/basics.ts';
import { isPassedOver, primaryIdOf } from './primary.ts';
import { isUnready } from './ready.ts';
import { isStandby } from './release/release.ts';
import { isServing } from './release/transitions.ts';

interface View {
  readonly node: { get(id: string): Node | undefined };
  readonly service: { get(id: string): Service | undefined };
  readonly task: { where(index: 'service', serviceId: string): readonly Task[] };
}

export function hasReadyTask(view: View, service: Service): boolean {
  return view.task.where('service', service.id).some((task) => {
    if (!isServing(task) || isUnready(task) || isDown(view.node.get(task.nodeId))) return false;
    return !isStandby(service, task) && !isPassedOver(service, task);
  });
}

/** Whether the running task leaves its service's connections to the primary or to ready tasks. */
export function yieldsToOthers(view: View, task: Task): boolean {
  const service = view.service.get(task.serviceId);
  if (isPassedOver(service, task)) return true;
  if (service === undefined || primaryIdOf(service) === task.id) return false;
  return isUnready(task) && hasReadyTask(view, service);
}
