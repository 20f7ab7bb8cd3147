/** Reads what the plan needs to know about the swarm. */
import type { NodeJson, ServiceJson, TaskJson } from '#services/api-types/cluster';
import type { NodeVolumeJson } from '#services/api-types/node';
import type { DataSpecJson, ServiceSpecJson } from '#services/api-types/specs';
import { type Api, unlessUnsupported } from '#services/client/api';
import { stackLabel } from '#services/service-spec/stack-labels';
import { stackFilter } from '../stack/objects.ts';
import { dataMounts } from './mounts.ts';
import { aliasesOf, mayClash } from './names.ts';
import { configNamesOf } from './settings-texts.ts';
import type { Observed, SharedNetworks } from './types.ts';

/** Their names must fit into the head of a request. */
const configsPerRequest = 100;

interface NetworkJson {
  readonly Id: string;
  readonly Name: string;
}

interface ConfigJson {
  readonly Spec: DataSpecJson;
}

interface VolumesJson {
  readonly Volumes: readonly NodeVolumeJson[];
  readonly Warnings?: readonly string[];
}

export async function observe(
  client: Api,
  stack: string,
  running: readonly ServiceJson[],
  wanted: readonly ServiceSpecJson[],
): Promise<Observed> {
  const specs = [...running.map(({ Spec }) => Spec), ...wanted];
  const hasData = specs.flatMap(dataMounts).length > 0;
  const [foreign, data] = await Promise.all([
    hasData || wanted.some((spec) => mayClash(stack, spec)) ? readForeign(client, stack) : [],
    hasData
      ? readData(client, stack)
      : { tasks: [], nodes: [], volumes: [], knowsAllVolumes: false },
  ]);
  const shared = foreign.length > 0 ? await readShared(client, specs, foreign) : undefined;
  return { running, foreign, shared, ...data };
}

async function readForeign(client: Api, stack: string): Promise<ServiceSpecJson[]> {
  const services = await client.get<ServiceJson[]>('/services');
  return services.map(({ Spec }) => Spec).filter(({ Labels }) => Labels?.[stackLabel] !== stack);
}

async function readShared(
  client: Api,
  own: readonly ServiceSpecJson[],
  foreign: readonly ServiceSpecJson[],
): Promise<SharedNetworks | undefined> {
  const networks = (await unlessUnsupported(client.get<NetworkJson[]>('/networks'))) ?? [];
  const networkNames = new Map(networks.map(({ Id, Name }) => [Id, Name]));
  const networksOf = (spec: ServiceSpecJson): string[] => [...aliasesOf(spec, networkNames).keys()];
  const ours = new Set(own.flatMap(networksOf));
  const near = foreign.filter((spec) => networksOf(spec).some((name) => ours.has(name)));
  if (near.length === 0) return undefined;
  const names = [...new Set([...own, ...near].flatMap(configNamesOf))];
  const configs: DataSpecJson[] = [];
  for (let at = 0; at < names.length; at += configsPerRequest) {
    const filters = names.slice(at, at + configsPerRequest).map((name) => `name=${name}`);
    const found = await unlessUnsupported(client.list<ConfigJson>('/configs', filters));
    configs.push(...(found ?? []).map(({ Spec }) => Spec));
  }
  return { networkNames, configs };
}

async function readData(
  client: Api,
  stack: string,
): Promise<Pick<Observed, 'tasks' | 'nodes' | 'volumes' | 'knowsAllVolumes'>> {
  const [tasks = [], nodes = [], volumes] = await Promise.all([
    unlessUnsupported(
      client.list<TaskJson>('/tasks', [stackFilter(stack), 'desired-state=running']),
    ),
    unlessUnsupported(client.get<NodeJson[]>('/nodes')),
    unlessUnsupported(client.get<VolumesJson>('/shoal/v1/volumes')),
  ]);
  return {
    tasks,
    nodes,
    volumes: volumes?.Volumes ?? [],
    knowsAllVolumes: volumes !== undefined && volumes.Warnings === undefined,
  };
}
