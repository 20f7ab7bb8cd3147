/** What the users of all features do with services, and where their containers run. */
import type { Random } from '#lib/random';
import type { ContainerInfo, ContainerRequest } from '#machine/runtime/types';
import { taskIdLabel } from '#model/base/task-name';
import {
  Annotations,
  ContainerSpec,
  CreateServiceRequest,
  GlobalService,
  RemoveServiceRequest,
  ReplicatedService,
  type Service,
  ServiceSpec,
  type Task,
  TaskSpec,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import type { Outcome, SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';

export interface SpecOptions {
  /** An image of `cluster.publish`, such as `web:1`. */
  readonly image: string;
  /** One by default. Leave it out for a job, and set the mode in `service`. */
  readonly replicas?: number | 'global';
  readonly labels?: Readonly<Record<string, string>>;
  readonly container?: Partial<ContainerSpec>;
  readonly task?: Partial<TaskSpec>;
  readonly service?: Partial<ServiceSpec>;
}

export interface HostedContainer {
  readonly host: SimHost;
  readonly container: ContainerInfo;
  readonly taskId: string;
}

export function specOf(name: string, options: SpecOptions): ServiceSpec {
  const { image, replicas = 1, labels = {}, container, task, service } = options;
  const isJob = (service?.replicatedJob ?? service?.globalJob) !== undefined;
  const mode =
    replicas === 'global'
      ? { global: GlobalService.create({}) }
      : { replicated: ReplicatedService.create({ replicas }) };
  return ServiceSpec.create({
    annotations: Annotations.create({ name, labels }),
    task: TaskSpec.create({ container: ContainerSpec.create({ image, ...container }), ...task }),
    ...(isJob ? {} : mode),
    ...service,
  });
}

export function nameOf({ spec }: Pick<Service, 'spec'>): string {
  return spec?.annotations?.name ?? '';
}

export function findService(cluster: SimCluster, name: string): Service | undefined {
  return cluster.view.service.all().find((service) => nameOf(service) === name);
}

/** The services of a feature. */
export function servicesNamed(cluster: SimCluster, prefix: string): Service[] {
  return cluster.view.service.all().filter((service) => nameOf(service).startsWith(prefix));
}

export function tasksOf(cluster: SimCluster, serviceId: string): Task[] {
  return cluster.view.task.all().filter((task) => task.serviceId === serviceId);
}

function summaryOf(spec: ServiceSpec): string {
  const count = spec.replicated === undefined ? '' : `${spec.replicated.replicas} of `;
  return `${spec.global === undefined ? count : 'global, '}${spec.task?.container?.image}`;
}

/** Updates the service as the user has read it. It fails if the service has changed since. */
export function update(
  cluster: SimCluster,
  random: Random,
  what: string,
  { id, meta, spec }: Service,
  changes: Partial<UpdateServiceRequest>,
): Promise<Outcome<Service | undefined>> {
  const request = { serviceId: id, serviceVersion: meta?.version, spec, ...changes };
  return cluster.control(random, what, async (control) => {
    return (await control.updateService(UpdateServiceRequest.create(request))).service;
  });
}

/** Creates the service, or updates the one with the same name. `detail` is for the story. */
export function deploy(
  cluster: SimCluster,
  random: Random,
  spec: ServiceSpec,
  detail = '',
): Promise<Outcome<Service | undefined>> {
  const name = nameOf({ spec });
  const stored = findService(cluster, name);
  const what = `${name}, ${summaryOf(spec)}${detail && `, ${detail}`}`;
  if (stored !== undefined) return update(cluster, random, `update ${what}`, stored, { spec });
  return cluster.control(random, `create ${what}`, async (control) => {
    return (await control.createService(CreateServiceRequest.create({ spec }))).service;
  });
}

/** Does nothing if there is no such service. */
export async function remove(cluster: SimCluster, random: Random, name: string): Promise<void> {
  const serviceId = findService(cluster, name)?.id;
  if (serviceId === undefined) return;
  await cluster.control(random, `remove ${name}`, (control) =>
    control.removeService(RemoveServiceRequest.create({ serviceId })),
  );
}

/** For `tearDown`. */
export async function removeAll(cluster: SimCluster, prefix: string): Promise<void> {
  for (const service of servicesNamed(cluster, prefix)) {
    await remove(cluster, cluster.world.random, nameOf(service));
  }
}

/** Empty for a container that belongs to no task. */
export function taskIdOf({ labels }: Pick<ContainerRequest, 'labels'>): string {
  return labels[taskIdLabel] ?? '';
}

export function serviceNameOf({ labels }: Pick<ContainerRequest, 'labels'>): string {
  return labels['com.docker.swarm.service.name'] ?? '';
}

/** What really runs on the hosts, whatever the store says; of one service, if it is named. */
export function runningContainers(cluster: SimCluster, name?: string): HostedContainer[] {
  return cluster.hosts.flatMap((host) =>
    host.runtime.containerFacts
      .filter(({ state }) => state === 'running')
      .filter((container) => name === undefined || serviceNameOf(container) === name)
      .map((container) => ({ host, container, taskId: taskIdOf(container) })),
  );
}
