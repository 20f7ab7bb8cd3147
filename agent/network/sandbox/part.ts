/**
 * Compares a part of a namespace that has other owners, too: the node's own, a container's, or the
 * gateway sandbox. The work depends on the size of the part, not on that of the namespace. Pure.
 */
import type { NamespaceName, NetworkStep } from '../types.ts';
import { difference } from './difference.ts';
import { stepsOf } from './reconciler.ts';
import { emptyState, type SandboxState } from './state.ts';

/** Entries that must exist. Others stay, unless the part owns them. */
export interface Part extends Partial<SandboxState> {
  readonly namespace: NamespaceName;
  readonly ownsRoute?: (nextHop: string) => boolean;
  readonly ownsAddress?: (address: string) => boolean;
}

export interface Comparison {
  readonly steps: readonly NetworkStep[];
  /** Descriptions of what is missing, extra or wrong. */
  readonly faults: readonly string[];
}

export function comparePart(part: Part, observed: SandboxState): Comparison {
  const { namespace, ownsRoute, ownsAddress } = part;
  const desired = { ...emptyState, ...part };
  const ownRoutes = ownsRoute ? [...observed.routes].filter(([, hop]) => ownsRoute(hop)) : [];
  const own: SandboxState = {
    links: sharedKeys(observed.links, desired.links),
    addresses: shared(observed.addresses, desired.addresses),
    routes: new Map([...sharedKeys(observed.routes, desired.routes), ...ownRoutes]),
    neighbours: sharedKeys(observed.neighbours, desired.neighbours),
    tunnels: shared(observed.tunnels, desired.tunnels),
    rules: shared(observed.rules, desired.rules),
    rules6: shared(observed.rules6, desired.rules6),
  };
  const change = difference(own, desired, namespace ?? '');
  const extra = ownsAddress
    ? [...observed.addresses].filter((text) => ownsAddress(text) && !desired.addresses.has(text))
    : [];
  // Old addresses go last: a link that loses its only address loses its routes.
  const deletions = extra.map((text) => text.replace(/(\S+) (\S+)/, 'address delete $2 dev $1'));
  return {
    steps: stepsOf({ ...change, remove: [...change.remove, ...deletions] }, namespace),
    faults: [...change.descriptions, ...extra.map((text) => `extra address ${text}`)],
  };
}

function shared(observed: ReadonlySet<string>, desired: ReadonlySet<string>): Set<string> {
  return new Set([...desired].filter((text) => observed.has(text)));
}

function sharedKeys<V>(
  observed: ReadonlyMap<string, V>,
  desired: ReadonlyMap<string, V>,
): Map<string, V> {
  const result = new Map<string, V>();
  for (const key of desired.keys()) {
    const value = observed.get(key);
    if (value !== undefined) result.set(key, value);
  }
  return result;
}
