/** Turns what a user asks of a move into its volumes and nodes. Pure. */

import { ShoalError } from '#lib/errors';
import { nearestWord } from '#lib/text/nearest-word';
import { printable } from '#lib/text/printable';
import { serviceVolumes, volumeGroup } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { chooseDestination } from '#manager/tasks/scheduler/volumes/destination';
import { recoveryOf, recoveryText } from '#manager/tasks/scheduler/volumes/recovery';
import { hostnameOf, isLost } from '#model/node/basics';
import { BlockedVolumes } from '#model/volumes/blocked';
import { reportedVolume } from '#model/volumes/report';
import { trackedOn } from '#model/volumes/tracked';
import type { MoveVolumeRequest, Node } from '#proto/gen/swarm';
import { type MoveRequest, refuseBusy } from './begin.ts';
import { hasVolume } from './identity.ts';
import { volumeNameCharsMax } from './limits.ts';
import { findNode, lackOf, refusal, requireAble } from './nodes.ts';

export function resolveMove(view: ReadTx, request: MoveVolumeRequest): MoveRequest {
  const { name, fromNode, toNode } = request;
  if (name === '') throw new ShoalError('invalid_argument', 'the request names no volume');
  if (name.length > volumeNameCharsMax || printable(name) !== name) {
    throw new ShoalError(
      'invalid_argument',
      `"${printable(name, 80)}" is not the name of a volume`,
    );
  }
  const what = `cannot move volume ${name}`;
  const to = toNode === '' ? undefined : findNode(view, toNode);
  const from = fromNode === '' ? onlyOwner(view, name) : namedOwner(view, name, fromNode);
  if (isLost(from)) {
    const advice = trackedOn(view, from.id, name)?.lastBackup
      ? `if it is lost, ${recoveryText(recoveryOf(view, from.id, [name]))}`
      : 'no backup of the volume is known, so start that node';
    throw refusal(what, `node ${hostnameOf(from)} is down; ${advice}`);
  }
  requireAble(view, from.id, ['rsync'], what);
  const names = volumeGroup(view, from.id, name);
  refuseBusy(view, names, [from.id], what);
  if (from === to) throw refusal(what, `it is on node ${hostnameOf(to)} already`);
  if (reportedVolume(from, name)?.nodeBound === false) {
    throw refusal(what, 'its data is not on the node, so its tasks can run on any node');
  }
  const objection = (node: Node): string | undefined => {
    const lack = lackOf(node, ['rsync']);
    return lack && `it ${lack}`;
  };
  const { id } = chooseDestination(view, {
    names,
    fromNodeId: from.id,
    toNodeId: to?.id,
    objection,
  });
  return { names, fromNodeId: from.id, toNodeId: id };
}

/** Reports may be late or cut off, so the places of replicas count as well. */
function ownersOf(view: ReadTx, name: string): Node[] {
  const blocked = new BlockedVolumes(view);
  const places = serviceVolumes(view).filter((one) => one.name === name);
  return view.node
    .all()
    .filter(
      (node) => hasVolume(view, node, name) || places.some(({ nodeId }) => nodeId === node.id),
    )
    .filter((node) => !blocked.isOutdated(node, name));
}

function onlyOwner(view: ReadTx, name: string): Node {
  const owners = ownersOf(view, name);
  const [first] = owners;
  if (first === undefined) {
    const known = view.node.all().flatMap(({ description }) => description?.volumes ?? []);
    const near = nearestWord(
      name,
      known.map((volume) => volume.name),
    );
    const hint = near === undefined || near === name ? '' : `: did you mean ${near}?`;
    throw new ShoalError('not_found', `no node of the swarm has volume ${name}${hint}`);
  }
  if (owners.length === 1) return first;
  throw new ShoalError(
    'invalid_argument',
    `nodes ${owners.map(hostnameOf).sort().join(', ')} each have their own volume ${name}: ` +
      'choose one with --from',
  );
}

function namedOwner(view: ReadTx, name: string, wanted: string): Node {
  const node = findNode(view, wanted);
  const mayBeUnlisted = node.description?.hasUnlistedVolumes === true;
  if (mayBeUnlisted || ownersOf(view, name).includes(node)) return node;
  throw new ShoalError('not_found', `node ${hostnameOf(node)} has no volume ${name}`);
}
