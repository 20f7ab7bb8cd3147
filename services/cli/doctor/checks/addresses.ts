/** Compares the addresses of the swarm with the networks of this machine. Pure. */

import { formatIpBlock, ipBlockCovers, ipBlocksOverlap, requireIpv4Block } from '#lib/ip/ip-block';
import { oracleChains } from '#machine/network/firewall/oracle-rules';
import { type Claim, type Clash, clashesOf, clashKind } from '#model/network/clashes';
import { defaultGatewayRange, ipv4Blocks } from '#model/network/gateway-range';
import { isProviderAddress, newAddressAdvice } from '#model/network/node-addresses';
import { findingIn } from '../finding.ts';
import type { Facts, Finding } from '../types.ts';

const unknownNode = 'the node that "shoal status" names';

/** One route can cover several blocks, and the route of the node's own block lies within it. */
function isWider({ claim }: Clash, other: Clash): boolean {
  if (claim.subnet === other.claim.subnet || claim.kind !== 'block' || other.claim.kind !== 'block')
    return false;
  return ipBlockCovers(requireIpv4Block(claim.subnet), requireIpv4Block(other.claim.subnet));
}

/** Leaves out what the leader lists, which covers all nodes and names the owners of blocks. */
export function checkAddresses({ machine, info, overlays = [], listed }: Facts): Finding[] {
  if (machine.addresses === undefined) return [];
  const { own, routed } = machine.addresses;
  const claims: Claim[] = [
    ...routed.map((subnet): Claim => ({ kind: 'block', subnet, owner: unknownNode })),
    ...overlays.flatMap(({ name: owner, subnets }) =>
      subnets.map((subnet): Claim => ({ kind: 'overlay', subnet, owner })),
    ),
  ];
  const range = info?.Swarm.GatewayRange ?? defaultGatewayRange;
  const known = typeof listed === 'object' ? listed.filter(({ Kind }) => Kind === clashKind) : [];
  const isListed = ({ isSerious, cause }: Clash): boolean =>
    known.some(({ Severity, Cause }) => (isSerious ? Severity !== 'advice' : Cause === cause));
  return clashesOf(claims, ipv4Blocks(own), range)
    .filter((clash, _, all) => !isListed(clash) && !all.some((other) => isWider(clash, other)))
    .map(({ isSerious, cause, remedy }) =>
      findingIn('Network', isSerious ? 'problem' : 'advice', `this machine ${cause}. ${remedy}`),
    );
}

/**
 * Reports if another interface has the subnet of the network `bridge`. A Docker Engine can choose
 * that subnet for a new network. In a takeover, the two share subnets on purpose.
 */
export function checkBridgeSubnets({ machine, info }: Facts): Finding[] {
  if (machine.addresses === undefined || machine.isInTakeover) return [];
  const { own, routed } = machine.addresses;
  const range = requireIpv4Block(info?.Swarm.GatewayRange || defaultGatewayRange);
  return ipv4Blocks(own.filter((subnet) => routed.includes(subnet)))
    .filter((block) => !ipBlocksOverlap(block, range))
    .map((block) =>
      findingIn(
        'Network',
        'problem',
        `${formatIpBlock(block)} is the subnet of both the network "bridge" and another ` +
          "network of this machine, such as one of Docker's, so one of them cannot be reached. " +
          'Stop the containers on "bridge", and restart shoald, which then chooses another subnet',
        'systemctl restart shoald',
      ),
    );
}

/** Only Oracle uses the addresses that small swarms got before 0.7.0. Its images have its chain. */
export function checkMeshAddresses({ machine }: Pick<Facts, 'machine'>): Finding[] {
  const isAtOracle = machine.firewallTables.some(({ chains }) =>
    oracleChains.some((name) => chains.has(name)),
  );
  const taken = machine.meshAddresses?.filter(isProviderAddress) ?? [];
  if (!isAtOracle || taken.length === 0) return [];
  const message =
    `WireGuard uses ${taken.join(', ')}, so this machine cannot attach an iSCSI volume of Oracle ` +
    `that has such an address. Attach volumes as paravirtualized, or ${newAddressAdvice}`;
  return [findingIn('Network', 'advice', message)];
}
