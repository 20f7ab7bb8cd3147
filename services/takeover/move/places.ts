/** Puts the homes that a move has seen into a converted state, for Shoal's scheduler. Pure. */
import {
  ContainerStatus,
  type Service,
  type StoreSnapshot,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { placeResources, replicasOfService } from '../import/replicas.ts';
import type { Homes } from '../record.ts';
import type { GroupHomes } from './homes.ts';
import { parkedConstraint } from './parking.ts';

/** The tasks that the service had before it was parked. */
function formerTasks({ id, spec }: Service, homes: Homes): Task[] {
  const placement = spec?.task?.placement && {
    ...spec.task.placement,
    constraints: spec.task.placement.constraints.filter((one) => one !== parkedConstraint),
  };
  return Object.entries(homes).map(([slot, nodeId]) =>
    Task.create({
      id: `${id}${slot}`,
      serviceId: id,
      serviceAnnotations: spec?.annotations,
      spec: spec?.task && { ...spec.task, placement },
      slot: Number(slot),
      nodeId,
      desiredState: TaskState.RUNNING,
      status: TaskStatus.create({
        state: TaskState.RUNNING,
        container: ContainerStatus.create({ containerId: id }),
      }),
    }),
  );
}

export function withHomes(store: StoreSnapshot, homes: GroupHomes): StoreSnapshot {
  const nodes = new Map(store.nodes.map((node) => [node.id, node]));
  const places = store.services.flatMap((service) => {
    const tasks = formerTasks(service, homes[service.id] ?? {});
    return placeResources(
      service,
      replicasOfService(service, tasks, (id) => nodes.get(id)),
    );
  });
  const byId = new Map([...store.resources, ...places].map((one) => [one.id, one]));
  return { ...store, resources: [...byId.values()] };
}
