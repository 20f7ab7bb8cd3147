/** Reads what the plan needs to know about the swarm. */

import { isDataPath } from '#model/volumes/data-mounts';
import { normalSource } from '#model/volumes/normal-path';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import type { DataSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, hasStatus, unlessUnsupported } from '#services/shared/client/api';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import { absentIn, inspectMounts } from '../paths/inspect.ts';
import { stackFilter } from '../stack/objects.ts';
import { dataMounts, hasTemplate } from './mounts.ts';
import { aliasesOf, mayClash } from './names.ts';
import { configNamesOf } from './settings-texts.ts';
import type { List, Observed, SharedNetworks } from './types.ts';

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

/** Undefined if the daemon lacks the list, or does not let the user read it. */
type Read = <T>(list: List, call: Promise<T>) => Promise<T | undefined>;

function readerInto(denied: Set<List>): Read {
  return (list, call) =>
    unlessUnsupported(call).catch((error: unknown) => {
      if (!hasStatus(error, 403)) throw error;
      denied.add(list);
      return undefined;
    });
}

/** All other services count as foreign, also those of its stack. */
export async function observeService(
  client: Api,
  service: ServiceJson,
  wanted: ServiceSpecJson,
): Promise<Observed> {
  const denied = new Set<List>();
  const [services, data] = await Promise.all([
    client.get<ServiceJson[]>('/services'),
    readData(client, readerInto(denied), `service=${service.ID}`),
  ]);
  const foreign = services.filter(({ ID }) => ID !== service.ID).map(({ Spec }) => Spec);
  const withoutData = await readAbsent(client, data.nodes, [service], [wanted]);
  return { running: [service], foreign, withoutData, ...data, denied: [...denied].sort() };
}

function writesToNode({ TaskTemplate }: ServiceSpecJson): boolean {
  const mounts = TaskTemplate.ContainerSpec?.Mounts ?? [];
  return mounts.some(
    ({ Type, Source = '', ReadOnly }) => Type === 'bind' && !ReadOnly && isDataPath(Source),
  );
}

/** Asks the nodes which folders are on a share. A running task has reported that of its own. */
async function readShares(
  client: Api,
  { tasks, nodes }: Pick<Observed, 'tasks' | 'nodes'>,
  wanted: readonly ServiceSpecJson[],
): Promise<string[]> {
  const known = tasks
    .filter(({ Status }) => Status.State === 'running')
    .flatMap(({ Spec }) => Spec.ContainerSpec?.Mounts ?? [])
    .map(({ Source = '' }) => normalSource(Source));
  const sources = wanted
    .flatMap(dataMounts)
    .filter((mount) => mount.kind === 'folder' && !hasTemplate(mount))
    .map(({ source }) => source)
    .filter((source) => source.startsWith('/') && !known.includes(source));
  const ids = nodes.map(({ ID }) => ID);
  const answers = await inspectMounts(client, ids, 'BindSources', [...new Set(sources)]);
  return answers.flatMap(({ SharedSources = [] }) => SharedSources);
}

/** The folders that the change drops and that no node has, such as a mistyped one. */
async function readAbsent(
  client: Api,
  nodes: readonly NodeJson[],
  running: readonly ServiceJson[],
  wanted: readonly ServiceSpecJson[],
): Promise<string[]> {
  const kept = wanted.flatMap(dataMounts).map(({ source }) => source);
  const dropped = running
    .flatMap(({ Spec }) => dataMounts(Spec))
    .filter((mount) => mount.kind === 'folder' && !hasTemplate(mount))
    .map(({ source }) => source)
    .filter((source) => source.startsWith('/') && !kept.includes(source));
  const ids = nodes.map(({ ID }) => ID);
  return absentIn(await inspectMounts(client, ids, 'BindSources', dropped), ids, dropped);
}

export async function observe(
  client: Api,
  stack: string,
  running: readonly ServiceJson[],
  wanted: readonly ServiceSpecJson[],
): Promise<Observed> {
  const specs = [...running.map(({ Spec }) => Spec), ...wanted];
  // A node may have found data in a folder that looks like configuration.
  const hasData = specs.some((spec) => dataMounts(spec).length > 0 || writesToNode(spec));
  const denied = new Set<List>();
  const read = readerInto(denied);
  const [foreign, data] = await Promise.all([
    hasData || wanted.some((spec) => mayClash(stack, spec)) ? readForeign(client, stack) : [],
    hasData
      ? readData(client, read, stackFilter(stack))
      : { tasks: [], nodes: [], volumes: [], knowsAllVolumes: false },
  ]);
  const shared = foreign.length > 0 ? await readShared(client, read, specs, foreign) : undefined;
  const shares = await readShares(client, data, wanted);
  const withoutData = await readAbsent(client, data.nodes, running, wanted);
  return { running, foreign, shared, shares, withoutData, ...data, denied: [...denied].sort() };
}

export async function readForeign(client: Api, stack: string): Promise<ServiceSpecJson[]> {
  const services = await client.get<ServiceJson[]>('/services');
  return services.map(({ Spec }) => Spec).filter(({ Labels }) => Labels?.[stackLabel] !== stack);
}

async function readShared(
  client: Api,
  read: Read,
  own: readonly ServiceSpecJson[],
  foreign: readonly ServiceSpecJson[],
): Promise<SharedNetworks | undefined> {
  const networks = (await read('networks', client.get<NetworkJson[]>('/networks'))) ?? [];
  const networkNames = new Map(networks.map(({ Id, Name }) => [Id, Name]));
  const networksOf = (spec: ServiceSpecJson): string[] => [...aliasesOf(spec, networkNames).keys()];
  const ours = new Set(own.flatMap(networksOf));
  const near = foreign.filter((spec) => networksOf(spec).some((name) => ours.has(name)));
  if (near.length === 0) return undefined;
  const names = [...new Set([...own, ...near].flatMap(configNamesOf))];
  const configs: DataSpecJson[] = [];
  for (let at = 0; at < names.length; at += configsPerRequest) {
    const filters = names.slice(at, at + configsPerRequest).map((name) => `name=${name}`);
    const found = await read('configs', client.list<ConfigJson>('/configs', filters));
    configs.push(...(found ?? []).map(({ Spec }) => Spec));
  }
  return { networkNames, configs };
}

async function readData(
  client: Api,
  read: Read,
  taskFilter: string,
): Promise<Pick<Observed, 'tasks' | 'nodes' | 'volumes' | 'knowsAllVolumes'>> {
  const [tasks = [], nodes = [], volumes] = await Promise.all([
    read('tasks', client.list<TaskJson>('/tasks', [taskFilter, 'desired-state=running'])),
    read('nodes', client.get<NodeJson[]>('/nodes')),
    read('volumes', client.get<VolumesJson>('/shoal/v1/volumes')),
  ]);
  return {
    tasks,
    nodes,
    volumes: volumes?.Volumes ?? [],
    knowsAllVolumes: volumes !== undefined && volumes.Warnings === undefined,
  };
}
