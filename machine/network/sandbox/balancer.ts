/**
 * Describes the nftables chain that distributes a service's connections over its backends: in turn,
 * or by the client's address for services with session affinity. During a release, a first rule
 * takes the canary's share.
 */

import { sideWeights } from '#model/release/weights';
import type { TableRelease } from '#proto/gen/shoal';
import { describeBalancer } from '../kernel/describe.ts';
import type { Backend, Balancer } from '../kernel/operations.ts';
import { type Target, targetPrefix } from './nft-table.ts';
import { firstLots, lotCount, spreadLots } from './split.ts';

export interface Balanced {
  /** Unique in the table; becomes part of the chain's name. */
  readonly key: string;
  /** Addresses of one family. */
  readonly backends: readonly string[];
  readonly affinity: boolean;
  /** Only for published ports, where the target port may differ. */
  readonly port?: { readonly protocol: string; targetOf(address: string): number };
  readonly split?: Split | undefined;
}

export interface Split {
  readonly release: TableRelease;
  /** The addresses of the canary; those that `backends` lacks are ignored. */
  readonly canaries: ReadonlySet<string>;
  readonly serviceId: string;
  /** The node that balances. */
  readonly nodeId: string;
}

export function chainOf(key: string): string {
  return `${targetPrefix}${key.replaceAll(/[^A-Za-z0-9]/g, '_')}`;
}

/** `backends` must not be empty. */
export function balanceTarget(balanced: Balanced): Required<Target> {
  const { key, affinity, port, split } = balanced;
  const backends = balanced.backends
    .toSorted()
    .map((address) => (port ? { address, port: port.targetOf(address) } : { address }));
  const balancer = {
    ...(split === undefined ? { backends } : sidesOf(backends, split, affinity)),
    protocol: port?.protocol,
    seed: affinity ? seedOf(key) : undefined,
  };
  return { balancer, rules: describeBalancer(balancer) };
}

function sidesOf(
  all: readonly Backend[],
  { release, canaries, serviceId, nodeId }: Split,
  affinity: boolean,
): Pick<Balancer, 'backends' | 'canary'> {
  const stable = all.filter(({ address }) => !canaries.has(address));
  const backends = all.filter(({ address }) => canaries.has(address));
  const weights = sideWeights(release, { stable: stable.length, canary: backends.length }, 1);
  if (stable.length === 0 || weights.stable === 0) return { backends };
  if (backends.length === 0 || weights.canary === 0) return { backends: stable };
  const percent = release.canaryPercent;
  // One seed for the whole service, so that a client has the same side on all of its ports.
  const draw = affinity
    ? { lots: firstLots(percent), seed: seedOf(`release_${serviceId}`) }
    : { lots: spreadLots(percent, seedOf(`${nodeId}_${serviceId}`)) };
  return { backends: stable, canary: { backends, lotCount, ...draw } };
}

/** The same seed on every node, so that a client keeps its backend when it changes the node. */
function seedOf(key: string): number {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(key)) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  // The kernel does not print a seed of zero.
  return hash === 0 ? 1 : hash;
}
