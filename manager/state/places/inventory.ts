/** Lists which volumes of which nodes have the data of replicas, and which belong together. */
import type { ReadTx } from '#manager/state/store/types';
import { namedVolumeMounts } from '#model/volumes/mounts';
import { lastingSources, namesOn } from '#model/volumes/names';
import { replicaVolumesKey } from '#model/volumes/replica-volumes';
import { volumeUsers } from '#model/volumes/users';
import {
  type Mount,
  NodeStatusState,
  type ReplicaVolumes,
  type Service,
  Task,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { isBoundTo, isUnwritten, type NodeLookup, volumesOf } from './places.ts';
import { allRecords, isSlot } from './records.ts';

/** A volume with data of a replica. The replica need not run, and its node may be gone. */
export interface ServiceVolume {
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
  readonly service: Service;
  /** From the current spec of the service. */
  readonly mount: Mount;
  /** The same for all volumes of one replica. */
  readonly taskKey: string;
  readonly record: ReplicaVolumes;
  /** See `isUnwritten`. */
  readonly isUnwritten: boolean;
}

/** The task that the replica would get next, as far as templates and constraints see it. */
export function nextTaskOf(service: Service, record: ReplicaVolumes): Task {
  return Task.create({
    id: 'next',
    serviceId: service.id,
    copyId: service.copyId,
    slot: isSlot(record) ? Number(record.replica) : 0,
    spec: service.spec?.task,
    serviceAnnotations: service.spec?.annotations,
  });
}

export function serviceVolumes(view: ReadTx): ServiceVolume[] {
  const nodeOf: NodeLookup = (id) => view.node.get(id);
  return allRecords(view).flatMap((record) => {
    const [service] = view.service.where('name', record.serviceName);
    if (service === undefined) return [];
    const task = nextTaskOf(service, record);
    const mounts = namedVolumeMounts(task.spec);
    const taskKey = replicaVolumesKey(record);
    return volumesOf(task, record.places, nodeOf).flatMap(({ source, places }) => {
      const mount = mounts.find((one) => one.source === source);
      if (mount === undefined) return [];
      return places
        .filter(({ state }) => state === VolumePlaceState.USED)
        .filter(({ nodeId, name }) => isBoundTo(nodeOf(nodeId), name))
        .map(({ name, nodeId, hostname }) => ({
          ...{ name, nodeId, hostname },
          ...{ service, mount, taskKey, record },
          isUnwritten: isUnwritten(task, nodeOf(nodeId), name),
        }));
    });
  });
}

/** Whether the volume needs no backup, because each replica that has it would get the same files again. */
export function isReproducible(
  inventory: readonly ServiceVolume[],
  nodeId: string,
  name: string,
): boolean {
  const claims = inventory.filter((one) => one.nodeId === nodeId && one.name === name);
  return claims.length > 0 && claims.every((one) => one.isUnwritten);
}

/**
 * The volumes that the replicas of this one have only on other nodes by now. A user brings those with
 * driver options back one by one, while the task on the lost node still seems to mount them.
 */
export function matesElsewhere(
  inventory: readonly ServiceVolume[],
  nodeId: string,
  name: string,
): string[] {
  const here = inventory.filter((one) => one.nodeId === nodeId);
  const keys = new Set(here.filter((one) => one.name === name).map(({ taskKey }) => taskKey));
  return inventory
    .filter((one) => keys.has(one.taskKey) && here.every((other) => other.name !== one.name))
    .map((one) => one.name);
}

/**
 * The volumes of the node that must stay together with this one, which comes first: those that a
 * replica mounts with it, and so on. `inventory` saves work if there are many calls.
 */
export function volumeGroup(
  view: ReadTx,
  nodeId: string,
  name: string,
  inventory: readonly ServiceVolume[] = serviceVolumes(view),
): string[] {
  const node = view.node.get(nodeId);
  const here = inventory.filter((one) => one.nodeId === nodeId);
  const ofReplicas = [...Map.groupBy(here, ({ taskKey }) => taskKey).values()].map((volumes) =>
    volumes.map((one) => one.name),
  );
  const group = new Set([name]);
  const isDown = node?.status?.state === NodeStatusState.DOWN;
  for (const member of group) {
    const gone = isDown ? matesElsewhere(inventory, nodeId, member) : [];
    // During an update, a task may mount other volumes than the spec of its service.
    const ofTasks = volumeUsers(view, nodeId, [member]).map((task) =>
      namesOn(task, lastingSources(task), node).filter(
        (other) => isBoundTo(node, other) && !gone.includes(other),
      ),
    );
    for (const names of [...ofReplicas, ...ofTasks]) {
      if (names.includes(member)) for (const other of names) group.add(other);
    }
  }
  return [...group];
}
