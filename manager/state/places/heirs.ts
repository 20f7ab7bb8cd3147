/**
 * Recognizes a machine that has joined again under a new id by its volumes: by the id of one that
 * was moved or backed up, and otherwise by the moment of its creation.
 */
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isDockerEngine } from '#model/levels/nodes';
import { hostnameOf } from '#model/node/basics';
import { BlockedVolumes, recordOfReported } from '#model/volumes/blocked';
import { operationOn } from '#model/volumes/operations';
import { reportedVolume } from '#model/volumes/report';
import { isTwin, trackedOn } from '#model/volumes/tracked';
import { type Node, NodeStatusState, type NodeVolume, type VolumePlace } from '#proto/gen/swarm';
import { handOver } from './hand-over.ts';
import { allRecords } from './records.ts';

interface Copy {
  readonly node: Node;
  readonly volume: NodeVolume;
}

/** Valid until a node changes. */
export class Heirs {
  readonly #view: ReadTx;
  /** The volumes of the nodes that are not down, by name. */
  #copies: ReadonlyMap<string, readonly Copy[]> | undefined;

  constructor(view: ReadTx) {
    this.#view = view;
  }

  /** The one other node that has the very volume of this place. */
  of(place: VolumePlace): Node | undefined {
    this.#copies ??= Map.groupBy(
      this.#view.node
        .all()
        .filter(({ status }) => status?.state !== NodeStatusState.DOWN)
        .flatMap((node) => (node.description?.volumes ?? []).map((volume) => ({ node, volume }))),
      ({ volume }) => volume.name,
    );
    const nodes = (this.#copies.get(place.name) ?? [])
      .filter((copy) => copy.node.id !== place.nodeId && this.#isSame(place, copy))
      .map(({ node }) => node)
      .filter((node) => !isTwin(this.#view, node.id, place))
      .filter((node) => !new BlockedVolumes(this.#view).isOutdated(node, place.name));
    const namesakes = nodes.filter((node) => hostnameOf(node) === place.hostname);
    const [first, second] = namesakes.length > 0 ? namesakes : nodes;
    return second === undefined ? first : undefined;
  }

  #isSame(place: VolumePlace, { node, volume }: Copy): boolean {
    const { name, nodeId, hostname, createdAt, createdMs } = place;
    const hasHostname = hostnameOf(node) === hostname;
    // A task would mount another name there if its template names the node.
    if (name.includes(nodeId) || (!hasHostname && name.includes(hostname))) return false;
    const tracked = trackedOn(this.#view, nodeId, name);
    if (tracked?.isAdopted === true && !volume.isDamaged) return volume.trackedId === tracked.id;
    if (createdAt === undefined || volume.createdAt === undefined) {
      return hasHostname || (this.#isDockerEngine(nodeId) && this.#isFree(node, name));
    }
    if (!deepEqual(createdAt, volume.createdAt)) return false;
    // The volumes of a service's replicas are often created within one second.
    if (createdMs === 0 || volume.createdMs === 0) return hasHostname;
    return createdMs === volume.createdMs && (hasHostname || this.#isFree(node, name));
  }

  /** An Engine reports no volumes, so one that a user has brought to Shoal has only its name. */
  #isDockerEngine(nodeId: string): boolean {
    const node = this.#view.node.get(nodeId);
    return isDockerEngine(node);
  }

  #isFree({ id }: Node, name: string): boolean {
    return !allRecords(this.#view).some(({ places }) =>
      places.some((place) => place.nodeId === id && place.name === name),
    );
  }
}

/** Sends the replicas of a place to its heir, if it has one. Only for a node that is removed. */
export function inherit(tx: WriteTx, place: VolumePlace, heir: Node | undefined): void {
  const { name, nodeId } = place;
  const volume = reportedVolume(heir, name);
  if (heir === undefined || volume === undefined) return;
  // `manager/data/volumes/chores` changes the owner of a volume with an id, and its replicas with it.
  const ownerId = recordOfReported(tx, volume)?.nodeId ?? heir.id;
  if (ownerId !== heir.id || operationOn(tx, nodeId, name) !== undefined) return;
  handOver(tx, { names: [name], fromNodeId: nodeId, toNodeId: heir.id });
}
