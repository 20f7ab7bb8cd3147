/** Compares the addresses of the swarm with the networks of this machine. Pure. */
import { defaultGatewayRange, ipv4Blocks } from '#proto/model/mesh/gateway-range';
import { type Claim, type Clash, clashesOf, clashKind } from '#proto/model/node/clashes';
import type { Facts, Finding } from '../types.ts';

/** Leaves out what the leader lists, which covers all nodes and names the owners of blocks. */
export function checkAddresses({ machine, info, overlays = [], listed }: Facts): Finding[] {
  if (machine.addresses === undefined) return [];
  const { own, routed } = machine.addresses;
  const claims: Claim[] = [
    ...routed.map((subnet): Claim => ({ kind: 'block', subnet, owner: 'one of the nodes' })),
    ...overlays.flatMap(({ name: owner, subnets }) =>
      subnets.map((subnet): Claim => ({ kind: 'overlay', subnet, owner })),
    ),
  ];
  const range = info?.Swarm.GatewayRange ?? defaultGatewayRange;
  const known = typeof listed === 'object' ? listed.filter(({ Kind }) => Kind === clashKind) : [];
  const isListed = ({ isSerious, cause }: Clash): boolean =>
    known.some(({ Severity, Cause }) => (isSerious ? Severity !== 'advice' : Cause === cause));
  return clashesOf(claims, ipv4Blocks(own), range)
    .filter((clash) => !isListed(clash))
    .map(({ isSerious, cause, remedy }) => ({
      topic: 'Network',
      level: isSerious ? 'problem' : 'advice',
      message: `this machine ${cause}. ${remedy}`,
    }));
}
