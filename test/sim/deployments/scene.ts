/** What the simulated containers have mounted, and what the proxies serve. */
import type { EdgeRoute } from '#machine/edge/types';
import type { SimCluster } from '../cluster/cluster.ts';
import { findService, runningContainers, serviceNameOf } from '../cluster/support/services.ts';
import { programLabel, togetherLabel } from './files.ts';

export interface Replica {
  readonly taskId: string;
  readonly service: string;
  readonly slot: string;
  readonly program: string;
  readonly image: string;
  readonly node: string;
  /** The volume or folder at each path. */
  readonly mounts: Readonly<Record<string, string>>;
  readonly constraint: string;
  readonly isTogether: boolean;
}

/** The labels of the protections in force, by host. */
export type Sites = ReadonlyMap<string, readonly string[]>;

export interface Scene {
  readonly replicas: readonly Replica[];
  readonly sites: Sites;
  /** The id of the service that has each host. */
  readonly owners: ReadonlyMap<string, string>;
}

export function sitesOf(routes: readonly EdgeRoute[]): Sites {
  return new Map(
    routes
      .filter(({ backends }) => backends.length > 0)
      .map(({ host, options }) => {
        const sizes = {
          'shoal.route.allow': options?.allow.length,
          'shoal.route.limit': options?.limit,
          'shoal.route.deny-paths': options?.denyPaths.length,
        };
        return [host, Object.entries(sizes).flatMap(([label, size]) => (size ? label : []))];
      }),
  );
}

export function sceneOf(cluster: SimCluster): Scene {
  const replicas = runningContainers(cluster).map(({ host, container, taskId }): Replica => {
    const { name, image, labels, mounts } = host.runtime.container(container.id).request;
    const service = serviceNameOf(container);
    const spec = findService(cluster, service)?.spec;
    const own = mounts.filter(({ target }) => target.startsWith('/at'));
    return {
      taskId,
      service,
      slot: name.split('.')[1] ?? '',
      program: labels[programLabel] ?? '',
      image,
      node: host.name,
      mounts: Object.fromEntries(
        own.map(({ target, volume, source }) => [target, volume || source]),
      ),
      constraint: spec?.task?.placement?.constraints.join() ?? '',
      isTogether: spec?.annotations?.labels[togetherLabel] === 'true',
    };
  });
  const routes = cluster.hosts.flatMap(({ edgeProxy }) => edgeProxy.served?.routes ?? []);
  return {
    replicas,
    sites: sitesOf(routes),
    owners: new Map(routes.map(({ host, owner }) => [host, owner])),
  };
}

export function sourcesOf({ mounts }: Replica): string[] {
  return Object.values(mounts);
}

export function replicasOf({ replicas }: Scene, service: string): Replica[] {
  return replicas.filter((one) => one.service === service);
}

export function usersOf({ replicas }: Scene, source: string): Replica[] {
  return replicas.filter((one) => sourcesOf(one).includes(source));
}

export function linesOf({ replicas, sites }: Scene): string[] {
  const lines = replicas.map(
    ({ service, slot, program, node, mounts, constraint, isTogether }) =>
      `  ${service}.${slot} (${program}) on ${node} ${JSON.stringify(mounts)} ${constraint} ${isTogether ? 'together' : ''}`,
  );
  return [...lines.sort(), `  hosts: ${[...sites.keys()].join(', ')}`];
}
