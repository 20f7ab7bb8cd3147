/** The task's volumes on the node must be neither in an operation nor outdated. */

import type { BlockedVolumes } from '#model/volumes/blocked';
import { namedVolumeMounts } from '#model/volumes/mounts';
import { mountedNames } from '#model/volumes/users';
import type { Task } from '#proto/gen/swarm';
import type { NodeInfo } from '../node-info.ts';
import { countNodes, type Filter } from './filter.ts';

export function blockedVolumeFilter(
  task: Task,
  blocked: BlockedVolumes | undefined,
): Filter | undefined {
  if (blocked === undefined || namedVolumeMounts(task.spec).length === 0) return undefined;
  return {
    lacks: (info) => blockedName(task, info, blocked),
    explain: (nodes) => `a volume is being moved or restored on ${countNodes(nodes)}`,
    awaited: (name) => `where volume "${name}" is being moved or restored`,
  };
}

export function blockedName(
  task: Task,
  { node }: Pick<NodeInfo, 'node'>,
  blocked: BlockedVolumes,
): string | undefined {
  return mountedNames(task, node).find(
    (name) =>
      (blocked.resting(node.id, name) ?? blocked.arriving(node.id, name)) !== undefined ||
      blocked.isOutdated(node, name),
  );
}
