/**
 * Describes the nftables chain that distributes a service's connections over its backends: in turn,
 * or by the client's address for services with session affinity.
 */
import { describeBalancer } from '../kernel/describe.ts';
import { type Target, targetPrefix } from './nft-table.ts';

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

/** `backends` must not be empty. */
export function balanceTarget({ key, backends, affinity, port }: Balanced): Required<Target> {
  const balancer = {
    backends: backends
      .toSorted()
      .map((address) => (port ? { address, port: port.targetOf(address) } : { address })),
    protocol: port?.protocol,
    seed: affinity ? seedOf(key) : undefined,
  };
  return { balancer, rules: [describeBalancer(balancer)] };
}

/** The same seed on every node, so that a client keeps its backend when it changes the node. */
function seedOf(key: string): number {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(key)) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  // The kernel does not print a seed of zero.
  return hash === 0 ? 1 : hash;
}
