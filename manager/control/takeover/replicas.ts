/** Takes what Docker's tasks have left: the results of jobs, and the places of volumes. */
import { originOf } from '#manager/sources/takeover/origins';
import { deepEqual } from '#model/base/equal';
import { isTerminal, observedState } from '#model/base/task-state';
import { isJob, isOfIteration } from '#model/service/iteration';
import { isReleasedIn } from '#model/takeover/records';
import { replicaVolumes, replicaVolumesKey } from '#model/volumes/replica-volumes';
import { reportedRemoval } from '#model/volumes/report';
import { type ReplicaVolumes, type Resource, type Task, TaskState } from '#proto/gen/swarm';
import { followsDocker, type Scope } from './scope.ts';

/** An ended task keeps its slot from running again. */
export function syncTask(scope: Scope, docker: Task): void {
  const { tx } = scope;
  const service = tx.service.get(docker.serviceId);
  if (service === undefined || !followsDocker(scope, service)) return;
  if (!isJob(service.spec) && !service.dockerTaskIds.includes(docker.id)) return;
  if (originOf(tx, service.id).problem !== '') return;
  if (!isTerminal(observedState(docker)) || !isOfIteration(service, docker)) return;
  if (docker.desiredState >= TaskState.REMOVE) return;
  const stored = tx.task.get(docker.id);
  // Shoal numbers the revisions of the service itself.
  const task = { ...docker, specVersion: service.specVersion };
  if (stored === undefined) tx.create('task', task);
  else if (stored.serviceId === service.id && isOutdated(stored, task)) {
    tx.update('task', { ...task, meta: stored.meta });
  }
}

function isOutdated(stored: Task, { specVersion }: Task): boolean {
  return stored.desiredState === TaskState.REMOVE || !deepEqual(stored.specVersion, specVersion);
}

/** While a service runs in Docker, its newest data is where Docker has last run it. */
export function syncPlaces({ tx, groups }: Scope, resource: Resource): void {
  if (resource.kind !== replicaVolumes.kind) return;
  const docker = replicaVolumes.of(resource);
  const [service] = tx.service.where('name', docker.serviceName);
  if (service?.runsInDocker !== true || docker.places.length === 0) return;
  if (isReleasedIn(groups.get(service.id)?.phase ?? '')) return;
  const key = replicaVolumesKey(docker);
  const stored = replicaVolumes.get(tx, key);
  if (stored !== undefined && deepEqual(factsOf(stored), factsOf(docker))) return;
  // To remove a shared volume in Shoal only removes a link, so Docker still has the data.
  const places = docker.places.map((place) => ({
    ...place,
    outdatedRemoval: reportedRemoval(tx.node.get(place.nodeId), place.name),
  }));
  // The ended tasks of an earlier stay in Shoal must not move the replica back.
  const formerTaskIds = tx.task
    .where('service', service.id)
    .filter(({ slot, nodeId }) => docker.replica === String(slot) && nodeId !== places[0]?.nodeId)
    .map((task) => task.id);
  replicaVolumes.put(tx, key, { ...docker, places, formerTaskIds });
}

/** Leaves out what the leader adds from the reports of nodes. */
function factsOf({ places }: ReplicaVolumes): unknown {
  return places.map(({ name, nodeId, state }) => [name, nodeId, state]);
}
