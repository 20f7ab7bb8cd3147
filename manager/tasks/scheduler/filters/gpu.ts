/** The node must have the GPUs that the task asks for. One that cannot tell its cards may have them. */
import type { GpuRequest } from '#model/settings/types/gpus';
import type { NodeGpus, Task } from '#proto/gen/swarm';
import { allNamesOf, gpuDevicesOf, gpuRequestsOf, supplyFor } from '../gpus.ts';
import { countNodes, type Filter } from './filter.ts';

function lackOfName(names: readonly string[], gpus: NodeGpus): string | undefined {
  const missing = names.find((name) => !allNamesOf(gpus).includes(name));
  return missing && `no device ${missing}`;
}

function lackOf(request: GpuRequest, gpus: NodeGpus): string | undefined {
  const supply = supplyFor(request, gpus);
  if (supply === 'hook') return undefined;
  if (supply === undefined) return request.driver ? `no ${request.driver} GPU` : 'no GPU';
  const { prefix, cards } = supply;
  if (cards.length < request.count) return `only ${cards.length} of ${request.count} GPUs`;
  const names = request.ids.filter((id) => id !== 'all').map((id) => prefix + id);
  return lackOfName(names, gpus);
}

export function gpuFilter(task: Task): Filter | undefined {
  const requests = gpuRequestsOf(task);
  const devices = gpuDevicesOf(task);
  if (requests.length + devices.length === 0) return undefined;
  return {
    lacks: ({ node }) => {
      const gpus = node.description?.gpus;
      if (gpus === undefined) return undefined;
      const lacks = requests.flatMap((request) => lackOf(request, gpus) ?? []);
      return lacks[0] ?? lackOfName(devices, gpus);
    },
    explain: (nodes) => `GPUs not available on ${countNodes(nodes)}`,
    awaited: (lacking) => `which has ${lacking}`,
  };
}
