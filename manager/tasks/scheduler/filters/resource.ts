/** The node must have enough unreserved resources for the task. */
import { nanosPerCpu } from '#lib/time-units';
import type { Resources, Task } from '#proto/gen/swarm';
import { missingNamed } from '../generic-resources.ts';
import { genericAmounts, type NodeInfo, reservationsOf } from '../node-info.ts';
import { countNodes, type Filter } from './filter.ts';

const bytesPerMiB = 1024 * 1024;

/** An amount of one resource that the task reserves. */
interface Demand {
  readonly amount: number;
  readonly text: string;
  /** What is not reserved of it. Negative if the node has shrunk. */
  spare(info: NodeInfo, capacity: Resources): number;
}

function basicDemands({ nanoCpus, memoryBytes }: Resources): Demand[] {
  const cpus = nanoCpus / nanosPerCpu;
  return [
    {
      amount: nanoCpus,
      text: `${cpus} ${cpus === 1 ? 'CPU' : 'CPUs'}`,
      spare: (info, capacity) => capacity.nanoCpus - info.reservedNanoCpus,
    },
    {
      amount: memoryBytes,
      text: `${Math.ceil(memoryBytes / bytesPerMiB)} MiB of memory`,
      spare: (info, capacity) => capacity.memoryBytes - info.reservedMemoryBytes,
    },
  ];
}

function genericDemands({ generic }: Resources): Demand[] {
  return [...genericAmounts(generic)].map(([kind, amount]) => ({
    amount,
    text: `${amount} ${kind}`,
    spare: (info, capacity) =>
      (genericAmounts(capacity.generic).get(kind) ?? 0) - (info.reservedGeneric.get(kind) ?? 0),
  }));
}

export function resourceFilter(task: Task): Filter | undefined {
  const wanted = reservationsOf(task);
  if (wanted === undefined) return undefined;
  const generic = genericDemands(wanted);
  const demands = [...basicDemands(wanted), ...generic];
  if (generic.length === 0 && demands.every(({ amount }) => amount === 0)) return undefined;
  return {
    lacks: (info) => {
      const capacity = info.node.description?.resources;
      if (capacity === undefined) return 'unknown';
      const unmet = demands.find(({ amount, spare }) => amount > spare(info, capacity));
      return unmet?.text ?? missingNamed(info, wanted.generic);
    },
    explain: (nodes) => `insufficient resources on ${countNodes(nodes)}`,
    awaited: (lacking) => `which has insufficient resources: ${lacking}`,
  };
}
