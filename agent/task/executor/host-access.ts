/** Gives the container of a task the host access that its spec asks for and the leader allowed. */
import { ShoalError } from '#lib/errors';
import type { NodeAccess } from '#machine/runtime/access';
import { neededBy } from '#model/host-access/policy';
import { hostAccessOf } from '#model/host-access/settings';
import type { ContainerSpec, Task } from '#proto/gen/swarm';

/** Throws `permission_denied` unless the leader has checked the task against the policy. */
export function nodeAccessOf(task: Task, { labels }: ContainerSpec): NodeAccess {
  const needed = neededBy(labels);
  const { assignedGpus } = task;
  if (needed.length === 0) return assignedGpus.length > 0 ? { cdiDevices: assignedGpus } : {};
  if (!task.hostAccessAllowed) {
    throw new ShoalError(
      'permission_denied',
      `the task asks for ${needed.join(', ')}, but the manager that assigned it did not check ` +
        "the swarm's policy",
    );
  }
  const { namespaces, cdiDevices, gpus, ...access } = hostAccessOf(labels);
  return {
    ...access,
    cdiDevices: [...cdiDevices, ...assignedGpus],
    // The cards that the scheduler has chosen take the place of the counts.
    gpus: assignedGpus.length > 0 ? gpus.filter(({ count }) => count <= 0) : gpus,
    namespaces: Object.fromEntries(namespaces.map((kind) => [kind, 'host'])),
  };
}
