/** Says what a reboot means for the tasks of its node. Pure. */

import { printable } from '#lib/text/printable';
import { readStored } from '#proto/model/settings/read';
import { settings } from '#proto/model/settings/table';
import { isDataPath } from '#proto/model/volumes/data-mounts';
import type { NodeJson, ServiceJson, TaskJson } from '#services/api-types/cluster';
import { isGlobal, isJob } from '#services/deploy/wait/convergence';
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

/** The services of those tasks of a drained node that should have left it. */
export function leftBehind(
  tasks: readonly TaskJson[],
  services: readonly ServiceJson[],
  movesVolumes: boolean,
): ServiceJson[] {
  const leaving = tasks.filter((task) => movesVolumes || !hasVolume(task));
  return servicesOf(leaving, services).filter((service) => !isGlobal(service));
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
  const running = servicesOf(tasks, services);
  const anonymous = running.flatMap(({ ID, Spec }) => {
    const paths = tasks
      .filter((task) => task.ServiceID === ID && runs(task))
      .flatMap(({ Status }) => Status.ContainerStatus?.AnonymousVolumes ?? []);
    if (paths.length === 0) return [];
    const list = printable([...new Set(paths)].join(', '));
    return `The task of ${Spec.Name} on node ${nameOf(node)} loses its anonymous volumes at ${list}.`;
  });
  const folders = running.flatMap(({ Spec }) => {
    const { Name = '', Labels, Mode, TaskTemplate } = Spec;
    const isTogether = Labels?.[settings.volumesTogether.name] === 'true';
    if (Mode?.Global !== undefined || isTogether || staying.includes(Name)) return [];
    const shared = readStored(Labels, settings.volumesShared);
    const paths = (TaskTemplate?.ContainerSpec?.Mounts ?? [])
      .filter(
        ({ Type, ReadOnly, Target = '' }) =>
          Type === 'bind' && !ReadOnly && !shared.includes(Target),
      )
      .flatMap(({ Source = '' }) => (isDataPath(Source) ? Source : []));
    if (paths.length === 0) return [];
    const list = printable(paths.join(', '));
    return `If the task of ${Name} leaves node ${nameOf(node)}, its files in ${list} stay behind.`;
  });
  const others = running.flatMap(({ Spec: { Name = '', Labels, TaskTemplate } }) => {
    const subject = `The task of ${Name} on node ${nameOf(node)}`;
    if (TaskTemplate?.RestartPolicy?.Condition === 'none') {
      return `${subject} does not start again, because its restart condition is none.`;
    }
    const mayLeave = (TaskTemplate?.ContainerSpec?.Labels?.[away] ?? Labels?.[away]) === 'move';
    if (!mayLeave || !staying.includes(Name)) return [];
    return `${subject} leaves its data behind, because of ${away}=move; --move-volumes takes it along.`;
  });
  return [...anonymous, ...folders, ...others];
}
