/** Decides whether a machine with a valid token may join, before anything about it is stored. */
import { isShoalError, ShoalError } from '#lib/errors';
import { tooOldRefusal } from '#manager/model/too-old';
import type { ReadTx } from '#manager/state/store/types';
import { refuseUnfitManager } from '#model/checks/levels/managers';
import { type Feature, levelFor, oldestLevel } from '#model/levels/table';
import { gatewayClaims, otherClaims } from '#model/network/claims';
import { clashesOf } from '#model/network/clashes';
import { chooseGatewayRange, gatewayRangeOf } from '#model/network/gateway-range';
import { networksOfNodes } from '#model/network/machine-addresses';
import { isEncryptedAt, tunnelAddressOf, whyCannotEncrypt } from '#model/network/public-traffic';
import { hostnameOf, isDown } from '#model/node/basics';
import { isRehearsal } from '#model/rebuild/record';
import { type JoinRequest, type Node, NodeRole } from '#proto/gen/swarm';

/** Details of the error with which a manager redirects a joining node to its own advertised address. */
export const otherAddress = { dialed: 'other' } as const;

export function isOtherAddress(error: unknown): boolean {
  return isShoalError(error) && error.details.dialed === otherAddress.dialed;
}

/** More warnings would hide the result of the command. */
const warningsMax = 10;

/**
 * Throws `failed_precondition`, or returns warnings. A Docker Engine sends no `abilities`. Nor did
 * the first releases: the dispatcher and the Raft group refuse those.
 */
export function checkJoin(view: ReadTx, node: Node, abilities: JoinRequest | undefined): string[] {
  const level = abilities?.level ?? 0;
  if (abilities !== undefined && level < oldestLevel) throw tooOldRefusal();
  const isLacking = (feature: Feature): boolean => level < levelFor(feature);
  if (node.role === NodeRole.MANAGER) refuseUnfitManager(view, undefined, isLacking);
  if (isRehearsal(view) && abilities === undefined) {
    throw refusal('a rehearsal needs shoald, and this is a Docker Engine');
  }
  const range = gatewayRangeOf(view);
  const own = networksOfNodes([node]);
  const all = [...own, ...networksOfNodes(view.node.all())];
  const [clash] = clashesOf(gatewayClaims(view), own, range);
  if (clash !== undefined) {
    const other = chooseGatewayRange(all);
    const anew = `create the swarm again with "shoal swarm init --gateway-range ${other}"`;
    const remedy = `Take those addresses off this machine${other === range ? '' : `, or ${anew}`}`;
    throw refusal(`it ${clash.cause}. ${remedy}`);
  }
  return clashesOf(otherClaims(view), own, range)
    .slice(0, warningsMax)
    .map(({ cause, remedy }) => `this machine ${cause}. ${remedy}`);
}

/**
 * Returns whether a node whose tunnels end at `address` will have an encrypted path. Throws
 * `failed_precondition` if such a path cannot work. A Docker Engine sends no `abilities`, and has no
 * tunnels. A new node checks its own WireGuard when it has started.
 */
export function checkEncryption(
  view: ReadTx,
  address: string,
  abilities: JoinRequest | undefined,
): boolean {
  if (abilities === undefined) return false;
  const [cluster] = view.cluster.all();
  const isPublic = isEncryptedAt(cluster, address);
  const peers = view.node.all().filter((node) => {
    const end = tunnelAddressOf(node);
    return end !== '' && (isPublic || isEncryptedAt(cluster, end));
  });
  if (peers.length === 0) return false;
  for (const peer of peers) {
    const why = isDown(peer) ? undefined : whyCannotEncrypt(peer);
    if (why !== undefined) throw cannotEncrypt(`node ${hostnameOf(peer)} ${why}`);
  }
  return true;
}

/** `why` names the node that is at fault, with the remedy. */
export function cannotEncrypt(why: string): ShoalError {
  return refusal(
    `traffic between public addresses goes through WireGuard, but ${why}. Then join again. If a ` +
      'VPN protects these addresses, a manager can run "shoal swarm update --public-traffic clear"',
  );
}

function refusal(why: string): ShoalError {
  return new ShoalError('failed_precondition', `this machine cannot join the swarm: ${why}`);
}
