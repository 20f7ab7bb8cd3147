/**
 * The nodes' own addresses. Containers on the same LAN must not get them, and an overlay whose
 * subnet contains one would cut that node off.
 */

import { withoutIpv4Mapping } from '#lib/ip/ip-address';
import { formatIp, type Ip, type IpBlock, parseIp } from '#lib/ip/ip-block';
import type { Node } from '#proto/gen/swarm';
import { ipv4Blocks } from './gateway-range.ts';

/** The address from which managers see the node, and the one where its tunnels end. */
export function addressesOfNode({ description, status }: Node): Ip[] {
  return [status?.addr ?? '', description?.dataPathAddress ?? ''].flatMap(
    (address) => parseIp(withoutIpv4Mapping(address)) ?? [],
  );
}

/** The addresses of all nodes in canonical form. */
export function addressesOfNodes(view: {
  readonly node: { all(): readonly Node[] };
}): ReadonlySet<string> {
  return new Set(view.node.all().flatMap(addressesOfNode).map(formatIp));
}

/** The IPv4 networks that the machines use. Of a Docker Engine, only its addresses. */
export function networksOfNodes(nodes: readonly Node[]): IpBlock[] {
  return ipv4Blocks(
    nodes.flatMap((node) => [
      ...(node.description?.hostNetworks ?? []),
      ...node.joinNetworks,
      ...addressesOfNode(node).map((ip) => `${formatIp(ip)}/32`),
    ]),
  );
}
