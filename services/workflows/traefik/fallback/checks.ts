/** Looks at a proxy's tasks and at the edge, before and after each step of `route fallback`. */
import { text } from 'node:stream/consumers';
import { traefikHostsOf } from '#model/edge/traefik-hosts';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { RoutesJson } from '#services/shared/api-types/edge';
import type { ContainerSpecJson } from '#services/shared/api-types/specs';
import { filtersParameter, path, unlessRefused } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { nodeProblems } from '#services/shared/service-spec/route-text';
import { settingsFilesOf } from '#services/workflows/deploy/routes/traefik';
import type { Ports } from './plan.ts';
import { ask, isFromSite, isUnderstood, type Probe } from './probe.ts';

/** A few sites show whether the proxy has found its settings and services again. */
const hostsAskedMax = 10;

export type Site = Omit<Probe, 'hasHeader'>;

/** Throws if there is none. */
export async function runningTasks(client: Client, id: string): Promise<[TaskJson, ...TaskJson[]]> {
  const tasks = await client.list<TaskJson>('/tasks', [`service=${id}`, 'desired-state=running']);
  const [first, ...others] = tasks.filter(({ Status }) => Status.State === 'running');
  if (first === undefined) throw new Error('none of its tasks runs');
  return [first, ...others];
}

/** The addresses from which the edge connects: those of the nodes on `ingress` and in WireGuard. */
export async function edgeAddresses(client: Client): Promise<string[]> {
  type Network = { Ingress?: boolean; IPAM?: { Config?: { Subnet?: string }[] | null } };
  const networks = await client.get<Network[]>('/networks');
  const subnet = networks.find(({ Ingress }) => Ingress)?.IPAM?.Config?.[0]?.Subnet;
  if (subnet === undefined) throw new Error('the swarm has no ingress network');
  return ['169.254.0.0/16', subnet];
}

/** The file from which Traefik takes its static settings. `archive` is a tar archive of it. */
export async function settingsFileOf(
  client: Client,
  task: TaskJson,
  container: ContainerSpecJson,
): Promise<{ readonly name: string; readonly archive: string } | undefined> {
  const url = path`/shoal/v1/services/${task.ID}/archive`;
  for (const name of settingsFilesOf(container)) {
    const answer = await unlessRefused(client.open('GET', url, { query: { path: name } }), 404);
    if (answer !== undefined) return { name, archive: await text(answer) };
  }
  return undefined;
}

function sitesOf(host: string, { http, https }: Ports): Site[] {
  return [
    { host, port: http, isTls: false },
    { host, port: https, isTls: true },
  ];
}

/** The sites that the labels of services name, and that the task serves now. */
export async function workingSites(client: Client, task: TaskJson, ports: Ports): Promise<Site[]> {
  const services = await client.get<ServiceJson[]>('/services');
  const hosts = [...new Set(services.flatMap(({ Spec }) => traefikHostsOf(Spec.Labels)))].sort();
  const sites: Site[] = [];
  for (const site of hosts.slice(0, hostsAskedMax).flatMap((host) => sitesOf(host, ports))) {
    if (isFromSite(await ask(client, task.ID, { ...site, hasHeader: false }))) sites.push(site);
  }
  return sites;
}

/** Says what the tasks would not serve if the edge asked them. Undefined if they serve all. */
export async function proxyProblem(
  client: Client,
  serviceId: string,
  ports: Ports,
  sites: readonly Site[],
): Promise<string | undefined> {
  for (const { ID } of await runningTasks(client, serviceId)) {
    for (const site of sitesOf(sites[0]?.host ?? 'localhost', ports)) {
      if (isUnderstood(await ask(client, ID, { ...site, hasHeader: true }))) continue;
      return `port ${site.port} of its tasks does not accept the PROXY protocol`;
    }
    for (const site of sites) {
      const reply = await ask(client, ID, { ...site, hasHeader: true });
      if (isFromSite(reply)) continue;
      const url = `${site.isTls ? 'https' : 'http'}://${site.host}`;
      return `${url} ${reply === undefined ? 'gives no answer' : `answers with status ${reply}`}`;
    }
  }
  return undefined;
}

export function routesOf(client: Client, serviceId: string): Promise<RoutesJson> {
  return client.get('/shoal/v1/routes', { filters: filtersParameter([`service=${serviceId}`]) });
}

/** Says why a node does not pass requests on to the service. A node that is down passed none before. */
export function edgeProblem({ Routes, Nodes }: RoutesJson): string | undefined {
  const up = Nodes.filter(({ Down }) => !Down);
  const idle = Routes.find(({ ReadyBackends }) => ReadyBackends === 0);
  return nodeProblems(up)[0] ?? (idle && (idle.Error ?? 'the edge finds no ready task'));
}
