/** Finds the volumes of one name in the swarm, also on nodes that are down or removed. Pure. */
import { ShoalError } from '#lib/errors';
import type { ServiceVolume } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { hostnameOf, isLost } from '#model/node/basics';
import { BlockedVolumes } from '#model/volumes/blocked';
import { reportedRemoval, reportedVolume } from '#model/volumes/report';
import { trackedVolumes } from '#model/volumes/tracked';
import type { Node } from '#proto/gen/swarm';

export interface Place {
  readonly nodeId: string;
  readonly hostname: string;
  /** Undefined if it was removed. */
  readonly node: Node | undefined;
  /** Empty if neither the store nor the node's report has one. */
  readonly volumeId: string;
}

export function placesOf(view: ReadTx, name: string, inventory: readonly ServiceVolume[]): Place[] {
  const places = new Map<string, Place>();
  const blocked = new BlockedVolumes(view);
  const add = (nodeId: string, lastHostname: string, recordedId = ''): void => {
    const node = view.node.get(nodeId);
    const reported = reportedVolume(node, name);
    const isRemoved = reported === undefined && reportedRemoval(node, name) !== undefined;
    if (places.has(nodeId) || isRemoved || reported?.nodeBound === false) return;
    const volumeId = recordedId || (reported?.trackedId ?? '');
    if (recordedId === '' && node !== undefined && blocked.isOutdated(node, name)) return;
    places.set(nodeId, {
      nodeId,
      hostname: node ? hostnameOf(node) : lastHostname,
      node,
      volumeId,
    });
  };
  for (const record of trackedVolumes.all(view)) {
    if (record.name === name && !record.isRetired) add(record.nodeId, record.hostname, record.id);
  }
  for (const volume of inventory) if (volume.name === name) add(volume.nodeId, volume.hostname);
  for (const node of view.node.all()) if (reportedVolume(node, name)) add(node.id, '');
  return [...places.values()].sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
}

/** Shorter texts are more often the beginning of a host name than of an id. */
const idPrefixLengthMin = 4;

export function isCalled(place: Omit<Place, 'volumeId'>, text: string): boolean {
  const { nodeId, hostname, node } = place;
  const names = [nodeId, hostname, node?.spec?.annotations?.name];
  return names.includes(text) || (text.length >= idPrefixLengthMin && nodeId.startsWith(text));
}

/** A new machine may have the host name of a lost one, so nodes that are not down come first. */
export function findNode(view: ReadTx, text: string): Node | undefined {
  const called = view.node
    .all()
    .filter((node) => isCalled({ nodeId: node.id, hostname: hostnameOf(node), node }, text));
  const present = called.filter((node) => !isLost(node));
  const [first, second] = present.length > 0 ? present : called;
  if (second === undefined) return first;
  const ids = called.map(({ id }) => id).join(', ');
  throw new ShoalError('invalid_argument', `node ${text} is ambiguous: write one of ${ids}`);
}

export function requireNode(view: ReadTx, text: string): Node {
  const node = findNode(view, text);
  if (node === undefined) throw new ShoalError('not_found', `node ${text} not found`);
  return node;
}
