/**
 * Keeps a replica on the node of its writable bind mounts. If one of them has data, the replica waits
 * for that node as it does for a volume. Otherwise it goes elsewhere when the node cannot run it.
 */
import { homeOf, type NodeLookup, volumesOf } from '#manager/state/places/places';
import { isActive } from '#model/node/occupancy';
import { NodeStatusState, type Task } from '#proto/gen/swarm';
import { assign, type Decision } from '../decision.ts';
import { failuresMax } from '../node-info.ts';
import { without } from '../predecessors.ts';
import type { VolumeFinderInput } from './volume-finder.ts';
import {
  join,
  pipelineAtHome,
  waitForOperation,
  waiting,
  withCopy,
  withoutData,
} from './volume-plan.ts';

/**
 * Undefined if no data holds the task, or if its volumes are on the same node and decide. See
 * `folderOf` for `dockerNodeId`.
 */
export function planByDataFolder(
  task: Task,
  input: VolumeFinderInput,
  dockerNodeId: string | undefined,
): Decision | undefined {
  const { nodes, homes } = input;
  const folder = homes.folderOf(task, dockerNodeId);
  if (folder?.hasData !== true || homes.mayMove(task)) return undefined;
  const held = waitForOperation(task, homes);
  if (held !== undefined) return held;
  const { name, nodeId, hostname } = folder;
  const away = (obstacle: string, remedy: string): Decision => {
    const detail = `${remedy}; ${withoutData(name, hostname)}`;
    return waiting(task, folder, { code: 'volume-away', obstacle, detail });
  };
  const nodeOf: NodeLookup = (id) => nodes.get(id)?.node;
  const volumes = volumesOf(task, homes.recordOf(task).places, nodeOf).flatMap(
    (volume) => homeOf(volume, nodeOf) ?? [],
  );
  const apart = volumes.find((place) => place.nodeId !== nodeId);
  if (apart !== undefined) {
    const obstacle = `but volume "${apart.name}" is on node ${apart.hostname}`;
    return away(obstacle, withCopy(name, hostname, apart.hostname));
  }
  if (volumes.length > 0) return undefined;
  const info = nodes.get(nodeId);
  if (info === undefined) return away('which was removed from the swarm', withCopy(name, hostname));
  return join(task, { info, name }, { ...input, pipeline: pipelineAtHome(task, info, input) });
}

/** For a task that may leave its folders. Undefined if it may run on any node. */
export function planByFolder(task: Task, input: VolumeFinderInput): Decision | undefined {
  const { nodes, homes, pipeline, group } = input;
  const folder = homes.folderOf(task);
  const info = nodes.get(folder?.nodeId ?? '');
  if (folder === undefined || info === undefined) return undefined;
  // The node may have lost its share, or its copy of the configuration.
  const keepsFailing = info.recentFailures(group.revision, group.now) >= failuresMax;
  if (!folder.hasData && keepsFailing) return undefined;
  if (pipeline.allows(info)) return assign(task, info, nodes);
  if (!folder.hasData || !pipeline.allows(without(info, (other) => !isActive(other))))
    return undefined;
  // A node without a session is soon either back or down.
  const obstacle =
    info.node.status?.state === NodeStatusState.READY
      ? 'where the task that has its room is still being stopped'
      : (pipeline.awaited(info, task) ?? 'which cannot run the task');
  return waiting(task, folder, { code: 'volume-in-use', obstacle });
}
