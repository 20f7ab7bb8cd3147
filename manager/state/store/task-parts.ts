/**
 * Most of a task is a copy of its service's spec and networks. Tasks that the leader creates share
 * these objects; this lets decoded tasks share them too, which saves most of their memory.
 */

import { deepEqual } from '#model/base/equal';
import { specInForce } from '#model/service/depends-on';
import { type Network, NetworkAttachment, type Service, Task } from '#proto/gen/swarm';
import type { Tables } from './state.ts';

function shared<T>(own: T, ...others: readonly (T | undefined)[]): T {
  return others.find((other) => deepEqual(own, other)) ?? own;
}

/**
 * Returns an equal task. In a snapshot the networks come after the tasks, so `seen` collects those
 * that earlier tasks have brought.
 */
export function withSharedParts(task: Task, tables: Tables, seen?: Map<string, Network>): Task {
  const service = tables.service.objects.get(task.serviceId) as Service | undefined;
  // The tasks of a removed service still change while they stop.
  const before = tables.task.objects.get(task.id) as Task | undefined;
  if (service === undefined && before === undefined) return task;
  const sharedNetwork = (own: Network, at: number): Network => {
    const stored = tables.network.objects.get(own.id) as Network | undefined;
    const network = shared(own, stored, seen?.get(own.id), before?.networks[at]?.network);
    seen?.set(own.id, network);
    return network;
  };
  return Task.create({
    ...task,
    spec: shared(
      task.spec,
      service?.spec?.task,
      service?.previousSpec?.task,
      service && specInForce(service)?.task,
      before?.spec,
    ),
    serviceAnnotations: shared(
      task.serviceAnnotations,
      service?.spec?.annotations,
      before?.serviceAnnotations,
    ),
    endpoint: shared(task.endpoint, service?.endpoint, before?.endpoint),
    networks: task.networks.map((each, at) =>
      NetworkAttachment.create({
        ...each,
        network: each.network && sharedNetwork(each.network, at),
      }),
    ),
  });
}
