/**
 * Lets a global service wait for its data in a swarm that was restored from a backup. Otherwise its
 * task on a new node starts empty, because each node has data of its own. Pure.
 */
import type { Homes } from '#manager/state/places/homes';
import { isUnwritten, type NodeLookup, volumesOf } from '#manager/state/places/places';
import { hostnameOf } from '#model/node/basics';
import { isDisposable } from '#model/volumes/away';
import { namesOn } from '#model/volumes/names';
import { reportedVolume } from '#model/volumes/report';
import { type Node, type Task, type VolumePlace, VolumePlaceState } from '#proto/gen/swarm';
import type { Decision } from '../decision.ts';
import { fromBackup, waiting, withoutData } from './volume-plan.ts';

/** Holds the task while its node lacks a volume, and the copy of a former node has no successor. */
export function waitForFormerNode(
  task: Task,
  node: Node,
  nodeOf: NodeLookup,
  homes: Homes,
): Decision | undefined {
  const places = homes.formerPlacesOf(task);
  if (places.length === 0 || homes.mayMove(task) || isDisposable(homes.specOf(task)))
    return undefined;
  const own = homes.recordOf(task).places.filter(({ nodeId }) => nodeId === node.id);
  const isMissing = (source: string): boolean => {
    const [name = ''] = namesOn(task, [source], node);
    const isRecovered = homes.blocked?.unreportedOwners(name, () => true).includes(node.id);
    return !own.some((one) => one.name === name) && !isRecovered && !reportedVolume(node, name);
  };
  const hasOnlyCopy = ({ state, nodeId, name }: VolumePlace): boolean => {
    const former = nodeOf(nodeId);
    if (state !== VolumePlaceState.USED || isUnwritten(task, former, name)) return false;
    return former === undefined || homes.blocked?.isOutdated(former, name) !== true;
  };
  const stranded = volumesOf(task, places, nodeOf)
    .filter(({ source }) => isMissing(source))
    .flatMap((volume) => volume.places.filter(hasOnlyCopy));
  const place = stranded.find(({ hostname }) => hostname === hostnameOf(node)) ?? stranded[0];
  if (place === undefined) return undefined;
  const { name, nodeId, hostname } = place;
  const obstacle = 'which has not returned since the swarm was restored';
  const detail = `${fromBackup(homes, nodeId, name)}${withoutData(name, hostname)}`;
  return waiting(task, place, { code: 'volume-away', obstacle, detail });
}
