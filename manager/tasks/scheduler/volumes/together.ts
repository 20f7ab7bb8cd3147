/**
 * Places the replicas of a service that stay together. Each joins the tasks that have its data. Only
 * if there is none, it is placed like a single replica, and the next ones join it.
 */

import { isDown } from '#model/node/basics';
import { isActive } from '#model/node/occupancy';
import { localDataOf, mountsSource } from '#model/volumes/local-data';
import { namesOn } from '#model/volumes/names';
import { normalSource } from '#model/volumes/normal-path';
import type { Mount, Task } from '#proto/gen/swarm';
import type { Decision } from '../decision.ts';
import { constraintFilter } from '../filters/constraint.ts';
import type { NodeInfo } from '../node-info.ts';
import type { Found, VolumeFinderInput } from './volume-finder.ts';
import { join, pipelineAtHome, waitForOperation } from './volume-plan.ts';

/** Undefined if no other task of the service has the data. */
export function planTogether(task: Task, input: VolumeFinderInput): Decision | undefined {
  const { nodes, homes } = input;
  const held = waitForOperation(task, homes);
  if (held !== undefined) return held;
  const own = [...nodes.all()].filter((info) => info.replicasOf(task.serviceId) > 0);
  const found = findUser(task, input, own, (other) => other.serviceId === task.serviceId);
  if (found === undefined) return undefined;
  const pipeline = pipelineAtHome(task, found.info, input);
  const decision = join(task, found, { ...input, pipeline });
  if (decision.kind === 'assign') return decision;
  const detail = 'it must run beside the other tasks of its service';
  return { ...decision, reason: { ...decision.reason, detail } };
}

/**
 * For the first task of such a service: joins another service that has the same data. No record
 * shows that of a folder, or of a volume whose task was assigned in this round.
 */
export function joinOtherService(task: Task, input: VolumeFinderInput): Decision | undefined {
  const { nodes, homes, pipeline } = input;
  const constraints = constraintFilter(task);
  const allowed = [...nodes.all()].filter((info) =>
    homes.mayMove(task) ? pipeline.allows(info) : constraints?.lacks(info) === undefined,
  );
  // The task of a global service has other data on each node.
  const found = findUser(task, input, allowed, (other) => other.slot > 0);
  return found && join(task, found, input);
}

function findUser(
  task: Task,
  { homes }: VolumeFinderInput,
  infos: readonly NodeInfo[],
  counts: (other: Task) => boolean,
): Found | undefined {
  const mounts = localDataOf(task.spec, homes.specOf(task));
  for (const info of infos.filter(({ node }) => !isDown(node))) {
    const nameOf = (user: Task, { source }: Mount): string =>
      normalSource(namesOn(user, [source], info.node)[0] ?? source);
    for (const other of info.tasks()) {
      if (!counts(other) || !isActive(other) || other.stoppedFor !== '') continue;
      const mount = mounts.find(
        (one) => mountsSource(other.spec, one) && nameOf(other, one) === nameOf(task, one),
      );
      if (mount !== undefined) return { info, name: nameOf(task, mount) };
    }
  }
  return undefined;
}
