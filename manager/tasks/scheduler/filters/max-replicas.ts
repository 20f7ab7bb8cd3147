/** Limits the active tasks of a service per node. */

import { isActive } from '#model/node/occupancy';
import type { Task } from '#proto/gen/swarm';
import type { Filter } from './filter.ts';

export function maxReplicasFilter(task: Task): Filter | undefined {
  const max = task.spec?.placement?.maxReplicas ?? 0;
  if (max === 0) return undefined;
  return {
    lacks: (info) => (info.replicasOf(task.serviceId) < max ? undefined : ''),
    // Swarm's exact wording, because scripts look for it.
    explain: () => 'max replicas per node limit exceed',
    awaited: (_, info, { slot }) => {
      const isPredecessor = (other: Task): boolean =>
        other.serviceId === task.serviceId && other.slot === slot && isActive(other);
      return [...info.tasks()].some(isPredecessor)
        ? 'where the task that it replaces still runs'
        : 'which has as many replicas as are allowed on one node';
    },
  };
}
