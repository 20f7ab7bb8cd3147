/** The requests to the Docker API that the measurements need. */
import { nsPerSecond } from '#lib/time-units';
import type { NodeJson, TaskJson } from '#services/shared/api-types/cluster';
import { HttpClient, removersMax } from '../http.ts';
import { until } from '../until.ts';
import { type Cluster, hostsOf } from './cluster.ts';
import { imageOld, obedient } from './images.ts';

export interface ServiceInit {
  readonly name: string;
  readonly replicas: number;
  readonly command?: readonly string[];
  /** Places all tasks on this host. */
  readonly on?: string;
  readonly stack?: string;
  readonly hasVolume?: boolean;
}

export const settleMs = 120_000;
const updateParallelism = 5;

/**
 * A service with a stop grace period and restart delay of 1 s; otherwise defaults of the client.
 */
export function serviceSpec(init: ServiceInit) {
  const { name, replicas, command = obedient, on, stack, hasVolume } = init;
  const mounts = hasVolume ? { Mounts: [{ Type: 'volume', Source: name, Target: '/data' }] } : {};
  return {
    Name: name,
    ...(stack === undefined ? {} : { Labels: { 'com.docker.stack.namespace': stack } }),
    TaskTemplate: {
      ContainerSpec: { Image: imageOld, Command: command, StopGracePeriod: nsPerSecond, ...mounts },
      RestartPolicy: { Condition: 'any', Delay: nsPerSecond },
      ...(on === undefined ? {} : { Placement: { Constraints: [`node.hostname==${on}`] } }),
    },
    Mode: { Replicated: { Replicas: replicas } },
    UpdateConfig: { Parallelism: updateParallelism, Order: 'stop-first', FailureAction: 'pause' },
  };
}

export async function createService(client: HttpClient, init: ServiceInit): Promise<string> {
  const { ID } = await client.must<{ readonly ID: string }>(
    'POST',
    '/services/create',
    serviceSpec(init),
  );
  return ID;
}

function filters(by: Readonly<Record<string, string>>): string {
  const lists = Object.entries(by).map(([key, value]) => [key, [value]]);
  return encodeURIComponent(JSON.stringify(Object.fromEntries(lists)));
}

/** The tasks of a service with desired state running. */
export function wantedTasks(client: HttpClient, service: string): Promise<readonly TaskJson[]> {
  const query = filters({ service, 'desired-state': 'running' });
  return client.must('GET', `/tasks?filters=${query}`);
}

/** The number of containers of a service on all hosts, including stopped ones. */
export async function containersOf(cluster: Cluster, service?: string): Promise<number> {
  const label = 'com.docker.swarm.service.name';
  const query = filters({ label: service === undefined ? label : `${label}=${service}` });
  const lists = await Promise.all(
    hostsOf(cluster).map((host) =>
      new HttpClient(cluster.socket(host)).must<readonly unknown[]>(
        'GET',
        `/containers/json?all=1&filters=${query}`,
      ),
    ),
  );
  return lists.reduce((sum, list) => sum + list.length, 0);
}

async function nodes(cluster: Cluster): Promise<readonly NodeJson[]> {
  const [first = ''] = cluster.managers;
  return new HttpClient(cluster.socket(first)).must('GET', '/nodes');
}

/** The versions of the engine and of containerd, and the runtime that containers get by default. */
export async function programsOf(cluster: Cluster): Promise<string> {
  const [host = ''] = cluster.workers;
  const client = new HttpClient(cluster.socket(host));
  const { DefaultRuntime } = await client.must<{ DefaultRuntime: string }>('GET', '/info');
  const { Version, ShoalVersion } = await client.must<Record<string, string>>('GET', '/version');
  const versions = ['containerd', DefaultRuntime].map(async (program) => {
    const text = await cluster.exec(host, [program, '--version']);
    return `${program} ${/\d+\.\d+(\.\d+)?/.exec(text)?.[0] ?? 'of unknown version'}`;
  });
  const engine = cluster.isShoal ? `shoald ${ShoalVersion}` : `dockerd ${Version}`;
  return [engine, ...(await Promise.all(versions))].join(', ');
}

export async function nodeId(cluster: Cluster, host: string): Promise<string> {
  const node = (await nodes(cluster)).find(({ Description }) => Description.Hostname === host);
  if (node === undefined) throw new Error(`${cluster.title}: no node is called ${host}`);
  return node.ID;
}

export function leaderOf(cluster: Cluster): Promise<string> {
  const waiting = { what: 'a leader', deadlineMs: settleMs, periodMs: 100 };
  return until(waiting, async () => {
    const leader = (await nodes(cluster)).find((node) => node.ManagerStatus?.Leader === true);
    return leader?.Description.Hostname;
  });
}

async function allReady(cluster: Cluster): Promise<true | undefined> {
  const all = await nodes(cluster);
  const isHealthy = all.every(
    ({ Status, ManagerStatus }) =>
      Status.State === 'ready' && (ManagerStatus?.Reachability ?? 'reachable') === 'reachable',
  );
  return isHealthy && all.length === hostsOf(cluster).length ? true : undefined;
}

async function removeAllServices(cluster: Cluster, leader: string): Promise<void> {
  const client = new HttpClient(cluster.socket(leader), removersMax);
  try {
    const services = await client.must<readonly { readonly ID: string }[]>('GET', '/services');
    await client.deleteAll(services.map(({ ID }) => `/services/${ID}`));
  } finally {
    client.close();
  }
}

/** Brings the cluster back to an empty, healthy state before a measurement. Returns the leader. */
export async function settle(cluster: Cluster): Promise<string> {
  const wait = { deadlineMs: settleMs, periodMs: 200 };
  await until({ what: 'all nodes ready and reachable', ...wait }, () => allReady(cluster));
  const leader = await leaderOf(cluster);
  await removeAllServices(cluster, leader);
  await until({ what: 'no containers', ...wait }, async () =>
    (await containersOf(cluster)) === 0 ? true : undefined,
  );
  return leader;
}
