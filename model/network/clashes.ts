/** Finds the addresses of the swarm that a machine's own networks use, too. Pure. */
import {
  formatIpBlock,
  type IpBlock,
  ipBlockCovers,
  ipBlocksOverlap,
  parseIpv4Block,
  requireIpv4Block,
} from '#lib/ip/ip-block';
import { networksWithin } from './gateway-range.ts';

/** The kind of the problems and the advice about clashes. */
export const clashKind = 'address-clash';

/** Addresses that the swarm uses. */
export interface Claim {
  readonly kind: 'block' | 'range' | 'pool' | 'overlay';
  readonly subnet: string;
  /** The name of the node or network that has them. */
  readonly owner: string;
}

export interface Clash {
  readonly claim: Claim;
  /** Whether nodes lose addresses that a machine uses for certain. Others may be intended. */
  readonly isSerious: boolean;
  /** Continues the name of the machine. */
  readonly cause: string;
  readonly remedy: string;
}

const texts: Readonly<Record<Claim['kind'], (owner: string) => readonly [string, string]>> = {
  block: (node) => [
    `the gateway block of ${node}: nodes and containers do not reach machines there`,
    `Take those addresses or that route off the machine. Otherwise give ${node} another block: ` +
      'demote it if it is a manager, let it leave the swarm, remove it with "shoal node rm", and ' +
      'join it again',
  ],
  range: () => [
    "the gateway range: machines with addresses of the nodes' blocks are not reached",
    'Keep other machines out of that range, or create the swarm again with ' +
      '"shoal swarm init --gateway-range"',
  ],
  pool: () => [
    'the default address pool: each new overlay network hides a part of it from its tasks',
    'Keep other machines out of that pool, or give new networks a --subnet',
  ],
  overlay: (network) => [
    `the subnet of network ${network}: its tasks do not reach machines there`,
    'Create that network again with a --subnet that the machines do not use. In a stack file, ' +
      'rename the network and set its subnet under ipam.config',
  ],
};

/** Returns at most one clash for each claim. `range` is the swarm's gateway range. */
export function clashesOf(
  claims: readonly Claim[],
  networks: readonly IpBlock[],
  range: string,
): Clash[] {
  const within = networksWithin(requireIpv4Block(range), networks);
  return claims.flatMap((claim) => {
    const isSerious = claim.kind === 'block';
    const candidates = isSerious ? within : networks;
    const block = candidates.length === 0 ? undefined : parseIpv4Block(claim.subnet);
    // Blocks and subnets are chosen around a network that takes only a part of a range or pool.
    const clashes = isSerious || claim.kind === 'overlay' ? ipBlocksOverlap : ipBlockCovers;
    const hidden = block && candidates.find((network) => clashes(network, block));
    if (hidden === undefined) return [];
    const [what, remedy] = texts[claim.kind](claim.owner);
    const cause = `uses ${formatIpBlock(hidden)}, which overlaps ${claim.subnet}, ${what}`;
    return { claim, isSerious, cause, remedy };
  });
}
