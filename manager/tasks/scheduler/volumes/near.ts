/**
 * Places a replica that has no data yet beside the volumes in its label `shoal.volumes.near`. Two
 * services with a volume each must start on one node if a third service mounts both.
 */

import { stackOf } from '#model/access/roles';
import { isDown } from '#model/node/basics';
import { isActive } from '#model/node/occupancy';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { namedVolumeMounts } from '#model/volumes/mounts';
import type { Task } from '#proto/gen/swarm';
import type { Decision } from '../decision.ts';
import { constraintFilter } from '../filters/constraint.ts';
import type { NodeInfo } from '../node-info.ts';
import type { Found, VolumeFinderInput } from './volume-finder.ts';
import { join } from './volume-plan.ts';

/** No record shows the volume of a task that was assigned in this round. */
function findUser(info: NodeInfo, names: readonly string[]): Found[] {
  for (const other of info.tasks()) {
    if (other.slot === 0 || !isActive(other)) continue;
    const mount = namedVolumeMounts(other.spec).find(({ source }) => names.includes(source));
    if (mount !== undefined) return [{ info, name: mount.source }];
  }
  return [];
}

/** Undefined if no node has these volumes, or if each such node has a replica of the service. */
export function planNear(task: Task, input: VolumeFinderInput): Decision | undefined {
  const { nodes, homes } = input;
  const annotations = homes.specOf(task)?.annotations;
  // The reason of a waiting task names the node of the volume, so other stacks do not count.
  const names = readStored(annotations?.labels, settings.volumesNear).filter((name) =>
    name.startsWith(`${stackOf(annotations)}_`),
  );
  if (names.length === 0 || homes.recordOf(task).places.length > 0) return undefined;
  const constraints = constraintFilter(task);
  const candidates = [
    ...[...nodes.all()].flatMap((info) => findUser(info, names)),
    ...names.flatMap((name) => [...nodes.withVolume(name)].map((info) => ({ info, name }))),
  ];
  const found = candidates.find(
    ({ info }) =>
      !isDown(info.node) &&
      constraints?.lacks(info) === undefined &&
      info.activeOf(task.serviceId) === 0,
  );
  return found && join(task, found, input);
}
