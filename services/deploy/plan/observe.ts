/** Reads what the plan needs to know about the swarm. */
import type { NodeJson, ServiceJson, TaskJson } from '#services/api-types/cluster';
import type { NodeVolumeJson } from '#services/api-types/node';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { type Api, unlessUnsupported } from '#services/client/api';
import { stackLabel } from '#services/service-spec/stack-labels';
import { stackFilter } from '../stack/objects.ts';
import { dataMounts } from './mounts.ts';
import type { Observed } from './types.ts';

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
  if (specs.flatMap(dataMounts).length === 0) {
    return { running, foreign: [], tasks: [], nodes: [], volumes: [], knowsAllVolumes: false };
  }
  const [services, tasks = [], nodes = [], volumes] = await Promise.all([
    client.get<ServiceJson[]>('/services'),
    unlessUnsupported(
      client.list<TaskJson>('/tasks', [stackFilter(stack), 'desired-state=running']),
    ),
    unlessUnsupported(client.get<NodeJson[]>('/nodes')),
    unlessUnsupported(client.get<VolumesJson>('/shoal/v1/volumes')),
  ]);
  return {
    running,
    foreign: services
      .map(({ Spec }) => Spec)
      .filter(({ Labels }) => Labels?.[stackLabel] !== stack),
    tasks,
    nodes,
    volumes: volumes?.Volumes ?? [],
    knowsAllVolumes: volumes !== undefined && volumes.Warnings === undefined,
  };
}
