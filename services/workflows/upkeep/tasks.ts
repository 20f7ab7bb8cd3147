/** Says what a reboot means for the tasks of its node. Pure. */

import { settings } from '#model/settings/table';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { isGlobal, isJob } from '#services/workflows/deploy/wait/convergence';
import { dataFolders, mayLeaveData } from './folders.ts';
import { isOpen, nameOf, readyCount } from './plan.ts';

export function runs({ Status }: TaskJson): boolean {
  return Status.State === 'starting' || Status.State === 'running';
}

function hasVolume({ Spec }: TaskJson): boolean {
  return (Spec.ContainerSpec?.Mounts ?? []).some(({ Type, Source }) => Type === 'volume' && Source);
}

/** The services of those tasks that run, without jobs. */
function servicesOf(tasks: readonly TaskJson[], services: readonly ServiceJson[]): ServiceJson[] {
  const ids = new Set(tasks.filter(runs).map(({ ServiceID }) => ServiceID));
  return services.filter((one) => ids.has(one.ID) && !isJob(one));
}

/** The names of the services whose running tasks have a named volume. */
export function volumeUsers(
  tasks: readonly TaskJson[],
  services: readonly ServiceJson[],
): string[] {
  return servicesOf(tasks.filter(hasVolume), services).map(({ Spec }) => `${Spec.Name}`);
}

/** The services whose running tasks keep data in a folder of their node. */
export function folderUsers(
  tasks: readonly TaskJson[],
  services: readonly ServiceJson[],
): ServiceJson[] {
  return servicesOf(tasks, services).filter((service) =>
    tasks
      .filter((task) => task.ServiceID === service.ID && runs(task))
      .some((task) => dataFolders(service, [task]).length > 0),
  );
}

/** The services of those tasks of a drained node that should have left it. */
export function leftBehind(
  tasks: readonly TaskJson[],
  services: readonly ServiceJson[],
  movesVolumes: boolean,
): ServiceJson[] {
  const leaving = tasks.filter((task) => movesVolumes || !hasVolume(task));
  const tied = folderUsers(tasks, services).filter((service) => !mayLeaveData(service));
  return servicesOf(leaving, services).filter((one) => !isGlobal(one) && !tied.includes(one));
}

/**
 * Whether the service has one replica on each of its nodes, so that none can move, and keeps a
 * majority of them while one is away. `tasks` are all of the service.
 */
export function canSpareReplica({ Spec }: ServiceJson, tasks: readonly TaskJson[]): boolean {
  const wanted = tasks.filter(({ DesiredState }) => ['ready', 'running'].includes(DesiredState));
  const running = wanted.filter(({ Status }) => Status.State === 'running');
  // A replacement that has got a node does not lack room: it fails.
  const hasRoom = wanted.some((task) => task.NodeID && !running.includes(task));
  const keepsMajority = running.length - 1 > (Spec.Mode?.Replicated?.Replicas ?? 1) / 2;
  return Spec.TaskTemplate.Placement?.MaxReplicas === 1 && !hasRoom && keepsMajority;
}

/** Describes each service with a ready check that has a ready task here, and lacks one elsewhere. */
export function indispensable(
  tasks: readonly TaskJson[],
  services: readonly ServiceJson[],
): string[] {
  return servicesOf(tasks, services).flatMap(({ ID, Spec, ServiceStatus }) => {
    const labels = Spec.TaskTemplate?.ContainerSpec?.Labels ?? {};
    if (!(settings.readyHttp.name in labels || settings.readyCmd.name in labels)) return [];
    const own = tasks.filter((task) => task.ServiceID === ID && runs(task));
    const unready = own.filter(({ Status, Unready }) => Unready || Status.State !== 'running');
    const [ready, wanted] = [readyCount(ServiceStatus), ServiceStatus?.DesiredTasks ?? 0];
    if (unready.length === own.length || ready + unready.length >= wanted) return [];
    return `service ${Spec.Name} has ${ready} of ${wanted} tasks ready`;
  });
}

/** The node would be drained again after its reboot, so the tasks that it still runs would not return. */
export function drainedProblem(node: NodeJson, tasks: readonly TaskJson[]): string[] {
  if (isOpen(node) || node.Spec.Availability !== 'drain' || !tasks.some(runs)) return [];
  const name = nameOf(node);
  return [
    `node ${name} is drained, but runs tasks that would not start again: wait until it is empty, ` +
      `or run "shoal node update --availability active ${name}"`,
  ];
}

/** Warns of what does not return with the node. */
export function lastingLosses(
  node: NodeJson,
  tasks: readonly TaskJson[],
  services: readonly ServiceJson[],
  movesVolumes: boolean,
): string[] {
  const away = settings.volumesAway.name;
  const staying = movesVolumes ? [] : volumeUsers(tasks, services);
  const withFolders = folderUsers(tasks, services);
  return servicesOf(tasks, services).flatMap((service) => {
    const { Name = '', TaskTemplate } = service.Spec;
    const subject = `The task of ${Name} on node ${nameOf(node)}`;
    if (TaskTemplate?.RestartPolicy?.Condition === 'none') {
      return `${subject} does not start again, because its restart condition is none.`;
    }
    const leaves = `${subject} leaves its data behind, because of ${away}=move`;
    if (!mayLeaveData(service)) return [];
    if (staying.includes(Name)) return `${leaves}; --move-volumes takes it along.`;
    return withFolders.includes(service) ? `${leaves}.` : [];
  });
}
