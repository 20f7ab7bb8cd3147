/**
 * Renders the nftables chain that distributes a service's connections over its backends: in turn,
 * or by the client's address for services with session affinity.
 */
import { isIPv6 } from 'node:net';
import { targetPrefix } from './nft-table.ts';

export interface Balanced {
  /** Unique in the table; becomes part of the chain's name. */
  readonly key: string;
  /** Addresses of one family. */
  readonly backends: readonly string[];
  readonly affinity: boolean;
  /** Only for published ports, where the target port may differ. */
  readonly port?: { readonly protocol: string; targetOf(address: string): number };
}

export function chainOf(key: string): string {
  return `${targetPrefix}${key.replaceAll(/[^A-Za-z0-9]/g, '_')}`;
}

/** The chain's rules, as the kernel prints them. `backends` must not be empty. */
export function balanceRules({ key, backends, affinity, port }: Balanced): string[] {
  const sorted = [...backends].sort();
  const family = isIPv6(sorted[0] ?? '') ? 'ip6' : 'ip';
  const choice = affinity
    ? `jhash ${family} saddr mod ${sorted.length} seed 0x${seedOf(key).toString(16)}`
    : `numgen inc mod ${sorted.length}`;
  const target = (address: string): string =>
    port === undefined ? '' : ` . ${port.targetOf(address)}`;
  const list = sorted.map((address, index) => `${index} : ${address}${target(address)}`).join(', ');
  const match = port === undefined ? '' : `meta l4proto ${port.protocol} `;
  return [`${match}dnat ${family} to ${choice} map { ${list} }`];
}

/** The same seed on every node, so that a client keeps its backend when it changes the node. */
function seedOf(key: string): number {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(key)) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  // The kernel does not print a seed of zero.
  return hash === 0 ? 1 : hash;
}
