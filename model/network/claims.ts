/** Lists the addresses that the swarm uses, to compare them with the networks of its machines. */
import type { Cluster, Network, Node } from '#proto/gen/swarm';
import { type Claim, type Clash, clashesOf } from './clashes.ts';
import { gatewayRangeOf, type NetworkView } from './gateway-range.ts';
import { networksOfNodes } from './machine-addresses.ts';
import { driverOf, networkName, overlayDriver } from './network.ts';

interface View extends NetworkView {
  readonly node: { all(): readonly Node[] };
  readonly cluster: { all(): readonly Cluster[] };
}

/** The addresses that nodes route to containers. */
export function gatewayClaims(view: View): Claim[] {
  const nameOf = ({ id, description }: Node): string => `node ${description?.hostname || id}`;
  return view.node
    .all()
    .map((node) => ({ kind: 'block', subnet: node.gatewaySubnet, owner: nameOf(node) }));
}

export function overlayClaims(network: Network): Claim[] {
  if (network.spec?.ingress === true || driverOf(network.spec) !== overlayDriver) return [];
  const owner = networkName(network);
  return (network.ipam?.configs ?? []).map(({ subnet }) => ({ kind: 'overlay', subnet, owner }));
}

/** The claims whose clashes are not serious. */
export function otherClaims(view: View): Claim[] {
  const pools = view.cluster.all()[0]?.defaultAddressPool ?? [];
  return [
    { kind: 'range', subnet: gatewayRangeOf(view), owner: '' },
    ...pools.map((subnet): Claim => ({ kind: 'pool', subnet, owner: '' })),
    ...view.network.all().flatMap(overlayClaims),
  ];
}

/** Returns the clashes with the networks of all nodes, each with the first node that has it. */
export function nodeClashes(view: View, claims: readonly Claim[]): (Clash & { node: Node })[] {
  const [nodes, range] = [view.node.all(), gatewayRangeOf(view)];
  return clashesOf(claims, networksOfNodes(nodes), range).flatMap(({ claim }) => {
    for (const node of nodes) {
      const [clash] = clashesOf([claim], networksOfNodes([node]), range);
      if (clash !== undefined) return { ...clash, node };
    }
    return [];
  });
}
