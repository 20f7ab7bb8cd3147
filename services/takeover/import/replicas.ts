/**
 * Reads from Docker's tasks what Shoal must know about each replica: whether it has ended for good,
 * and where its data is. All other replicas get new tasks, because Shoal cannot adopt a container.
 */
import { learn } from '#manager/state/places/learn';
import type { NodeLookup } from '#manager/state/places/places';
import { shouldRestart } from '#manager/tasks/orchestrator/restart/policy';
import { groupSlots, type Slot, slotKeyText } from '#manager/tasks/orchestrator/slot';
import { isTerminal, isWanted, observedState } from '#model/base/task-state';
import { isGlobal, serviceModeOf } from '#model/service/defaults';
import { isJob, isOfIteration } from '#model/service/iteration';
import { replicaVolumes, replicaVolumesKey } from '#model/volumes/replica-volumes';
import {
  Endpoint,
  type Node,
  NodeVolume,
  ReplicaVolumes,
  type Resource,
  type Service,
  type Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { nameOf } from '#services/daemon/takeover/findings';
import type { Inventory } from '#services/daemon/takeover/steps';

export interface Replica {
  readonly slot: Slot;
  /** The ended tasks that keep Shoal from running it again. Empty if it gets a new task. */
  readonly ended: readonly Task[];
  readonly volumes: ReplicaVolumes;
}

/** Gives the task the current spec, because Shoal would replace an outdated one. */
function asEnded(service: Service, task: Task): Task {
  const { spec, specVersion } = service;
  const status = task.status ?? TaskStatus.create();
  const isDone = isJob(spec) && status.state === TaskState.COMPLETE;
  const state = isTerminal(status.state) ? status.state : TaskState.SHUTDOWN;
  return {
    ...task,
    spec: spec?.task,
    specVersion,
    desiredState: isDone ? TaskState.COMPLETE : TaskState.SHUTDOWN,
    status: { ...status, state, portStatus: undefined },
    endpoint: Endpoint.create({ spec: spec?.endpoint }),
    networks: [],
    volumes: [],
    assignedGenericResources: [],
  };
}

function endedTasksOf(service: Service, { key, tasks }: Slot): Task[] {
  if (isJob(service.spec)) {
    return tasks
      .filter((task) => isOfIteration(service, task) && observedState(task) === TaskState.COMPLETE)
      .map((task) => asEnded(service, task));
  }
  const last = tasks.at(-1);
  if (last === undefined || tasks.some(isWanted)) return [];
  // The restart policy counts the attempts of one revision.
  const attempts = tasks.filter((task) => task.specVersion?.index === last.specVersion?.index);
  const ended = attempts.map((task) => asEnded(service, task));
  // The policy needs the present time only for tasks that have not ended.
  return shouldRestart(asEnded(service, last), { key, tasks: ended }, 0) ? [] : ended;
}

/**
 * Returns Docker's nodes with the volumes that tie no replica to them. A service's spec does not
 * tell that about a share that a user has created before.
 */
export function nodesWithShares(
  nodes: readonly Node[],
  inventories: readonly Inventory[],
): NodeLookup {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  for (const { nodeId, volumes: all } of inventories) {
    const node = byId.get(nodeId);
    if (node?.description === undefined) continue;
    const volumes = all
      .filter(({ isNodeBound }) => isNodeBound === false)
      .map(({ name, driver }) => NodeVolume.create({ name, driver, nodeBound: false }));
    byId.set(nodeId, { ...node, description: { ...node.description, volumes } });
  }
  return (id) => byId.get(id);
}

/** `service` is converted, and `tasks` are Docker's. */
export function replicasOfService(
  service: Service,
  tasks: readonly Task[],
  nodeOf: NodeLookup,
): Replica[] {
  const kept = tasks.filter(({ desiredState }) => desiredState < TaskState.REMOVE);
  const slots = groupSlots(kept, isGlobal(service) ? 'by-node' : 'by-number').values();
  const serviceName = nameOf(service).toLowerCase();
  return [...slots]
    .filter(({ key }) => !isGlobal(service) || nodeOf(key.nodeId) !== undefined)
    .map((slot) => {
      const empty = ReplicaVolumes.create({ serviceName, replica: slotKeyText(slot.key) });
      const learned = learn(empty, slot.tasks, nodeOf);
      const volumes = { ...learned, formerTaskIds: [] };
      return { slot, ended: endedTasksOf(service, slot), volumes };
    });
}

/** The resources by which the scheduler sends each replica to the node that has its data. */
export function placeResources({ meta }: Service, replicas: readonly Replica[]): Resource[] {
  return replicas
    .filter(({ volumes }) => volumes.places.length > 0)
    .map(({ volumes }) => replicaVolumes.resourceOf(replicaVolumesKey(volumes), volumes, { meta }));
}

/** Docker leaves gaps when it scales down, and volumes and host names may have these numbers. */
export function slotNumbers({ spec }: Service, replicas: readonly Replica[]): number[] {
  if (serviceModeOf(spec) !== 'replicated') return [];
  return replicas.map(({ slot }) => slot.key.slot).sort((a, b) => a - b);
}
