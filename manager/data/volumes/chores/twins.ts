/**
 * Tells a clone that has joined as a new node from a machine that has joined again. Both report the
 * volumes of another node. But a machine leaves before it joins again, so if the owner answers a call
 * after the other node's report, they are two machines. The owner's state proves nothing: a node that
 * has left counts as ready for a while. Pure.
 */
import { allRecords } from '#manager/state/places/records';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { runsShoald } from '#model/levels/nodes';
import { hostnameOf } from '#model/node/basics';
import { recordOfReported } from '#model/volumes/blocked';
import { putTracked, trackedOn } from '#model/volumes/tracked';
import type { Node, NodeVolume } from '#proto/gen/swarm';
import { type Moment, track } from '../identity.ts';
import { isReady } from '../nodes.ts';

/** The node `twinId` reports volumes on which replicas of the node `nodeId` have their data. */
export interface NoteTwin {
  readonly kind: 'note-twin';
  readonly nodeId: string;
  readonly twinId: string;
  readonly names: readonly string[];
}

interface Copy {
  readonly node: Node;
  readonly volume: NodeVolume;
}

/** The same for copies that `Heirs` or `mayOwn` could take for one volume. */
function likenessOf({ node, volume }: Copy): string {
  const { name, trackedId, generation, createdAt, createdMs } = volume;
  if (trackedId !== '') return `${name}/${trackedId}/${generation}`;
  return `${name}/${msOfTimestamp(createdAt)}/${createdMs || hostnameOf(node)}`;
}

function lookAlikes(view: ReadTx): (readonly Copy[])[] {
  const copies = view.node
    .all()
    .flatMap((node) => (node.description?.volumes ?? []).map((volume) => ({ node, volume })))
    .filter(({ volume }) => volume.nodeBound && volume.setAside === '');
  return [...Map.groupBy(copies, likenessOf).values()].filter(({ length }) => length > 1);
}

export function planTwins(view: ReadTx): NoteTwin[] {
  const groups = lookAlikes(view);
  if (groups.length === 0) return [];
  const used = new Set(
    allRecords(view).flatMap(({ places }) => places.map(({ nodeId, name }) => `${nodeId}/${name}`)),
  );
  const isUsed = ({ node, volume }: Copy): boolean => used.has(`${node.id}/${volume.name}`);
  const canAnswer = ({ node }: Copy): boolean => isReady(node) && runsShoald(node);
  const isOwner = ({ node, volume }: Copy): boolean =>
    (recordOfReported(view, volume)?.nodeId ?? node.id) === node.id;
  // The replicas of a service may have created their own volumes in the same millisecond.
  const isCopyOf = (owner: Copy, other: Copy): boolean =>
    other.volume.trackedId !== '' ||
    !isUsed(other) ||
    hostnameOf(other.node) === hostnameOf(owner.node);
  const pairs = groups.flatMap((group) =>
    group
      .filter((one) => isUsed(one) && canAnswer(one) && isOwner(one))
      .flatMap((owner) => {
        const [nodeId, name] = [owner.node.id, owner.volume.name];
        return group
          .filter((other) => other !== owner && isCopyOf(owner, other))
          .filter(({ node }) => !trackedOn(view, nodeId, name)?.twinNodeIds.includes(node.id))
          .map(({ node }) => ({ nodeId, twinId: node.id, name }));
      }),
  );
  return [...Map.groupBy(pairs, ({ nodeId, twinId }) => `${nodeId}/${twinId}`).values()].flatMap(
    (same) => {
      const names = same.map(({ name }) => name);
      return same
        .slice(0, 1)
        .map(({ nodeId, twinId }) => ({ kind: 'note-twin', nodeId, twinId, names }));
    },
  );
}

/** Call this once the owner has answered a call that began after the chore was planned. */
export function noteTwin(tx: WriteTx, { nodeId, twinId, names }: NoteTwin, moment: Moment): void {
  const owner = tx.node.get(nodeId);
  const still = planTwins(tx).find((one) => one.nodeId === nodeId && one.twinId === twinId);
  if (owner === undefined || still === undefined) return;
  for (const name of names.filter((one) => still.names.includes(one))) {
    const record = track(tx, owner, name, moment);
    const members = record.twinNodeIds.filter((id) => tx.node.get(id) !== undefined);
    putTracked(tx, { ...record, twinNodeIds: [...members, twinId] });
  }
}
