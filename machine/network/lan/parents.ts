/**
 * Checks whether an interface of the node can be the parent of a container's macvlan link. Errors
 * name the node, the network, the parent and what to do.
 */
import { refusal } from '#lib/errors';
import { isInterfaceName, macvlanModes } from '#model/network/network';
import type { Snapshot } from '../kernel/objects.ts';
import type { LanLink } from './desired.ts';

/** Throws `failed_precondition` when the link cannot be created on this node. */
export function checkLink(link: LanLink, node: Snapshot, nodeName: string): void {
  const { parent, mode, mtuBytes, networkName } = link;
  const start = `network ${networkName} cannot be used on node ${nodeName}`;
  // Validate again: a network that was imported from a Swarm may contain anything.
  if (!isInterfaceName(parent) || !macvlanModes.includes(mode)) {
    const what = `parent ${JSON.stringify(parent)} and mode ${JSON.stringify(mode)}`;
    throw refusal(
      `${start}: ${what} are not valid for a macvlan link; create the network again with --opt parent=…`,
    );
  }
  const found = node.links.find(({ name }) => name === parent);
  if (found === undefined) {
    const instead = 'create it, or keep the service away from this node with a constraint';
    throw refusal(`${start}: its parent, the interface ${parent}, does not exist; ${instead}`);
  }
  if (mtuBytes === undefined || mtuBytes <= found.mtu) return;
  const instead = `raise the MTU of the interface, or create the network again with ${found.mtu} at most`;
  throw refusal(`${start}: MTU ${mtuBytes} is more than the ${found.mtu} of ${parent}; ${instead}`);
}

/** Reports a parent that is down; empty otherwise. A parent that is gone took its links with it. */
export function describeParentProblem({ parent }: LanLink, node: Snapshot): string {
  const isDown = node.links.find(({ name }) => name === parent)?.isUp === false;
  return isDown ? `the parent, the interface ${parent} of this node, is down` : '';
}
