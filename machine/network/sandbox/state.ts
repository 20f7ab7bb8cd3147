/**
 * Represents the state of a routing namespace so that it can be compared: links, addresses, routes,
 * neighbours, tunnel entries and rules. The key of an entry identifies it, and names it in reports.
 */
import { formatIp, parseIp } from '#lib/ip/ip-block';
import { describeRoute, describeRule } from '../kernel/describe.ts';
import type { Address, Neighbour, Route, Rule, TunnelEntry, Vxlan } from '../kernel/objects.ts';

export interface Tunnel extends Vxlan {
  readonly hardware: string;
}

/** How to create the link to a container. The kernel does not report it: it is not compared. */
export interface VethPair {
  readonly namespace: string;
  readonly device: string;
  /** See `NewLink`. */
  readonly index?: number;
  readonly hardware: string;
}

export interface LinkState {
  /** Undefined for any. */
  readonly mtu?: number | undefined;
  /** Whether only a new link gets `mtu`, because its other end would not follow a change. */
  readonly keepsMtu?: boolean;
  /** Undefined for any. */
  readonly hardware?: string | undefined;
  /** Written before a link goes up that exists or is created from the node. Not compared. */
  readonly sysctls?: Readonly<Record<string, string>>;
  /** `parent` is a link of the node, and not compared. */
  readonly macvlan?: { readonly mode: string; readonly parent?: string };
  readonly isUp: boolean;
  readonly tunnel?: Tunnel;
  readonly veth?: VethPair;
  /** For a veth pair that leads to the node's own namespace: the name of that end. */
  readonly nodeDevice?: string;
  /** Whether to delete an existing link named `nodeDevice`. Never set for a name that users chose. */
  readonly replacesNodeDevice?: boolean;
  /** Whether to create a Linux bridge. It must come before its ports. */
  readonly isBridge?: boolean;
  /** The bridge of which the link is a port. */
  readonly master?: string;
  /** Isolated ports do not reach each other. Set together with `master`, and not compared. */
  readonly isIsolated?: boolean;
}

export interface SandboxState {
  readonly links: ReadonlyMap<string, LinkState>;
  readonly addresses: ReadonlyMap<string, Address>;
  readonly routes: ReadonlyMap<string, Route>;
  /** Unused entries are harmless and stay. */
  readonly neighbours: ReadonlyMap<string, Neighbour>;
  readonly tunnels: ReadonlyMap<string, TunnelEntry>;
  readonly rules: ReadonlyMap<string, Rule>;
}

export const emptyState: SandboxState = {
  links: new Map(),
  addresses: new Map(),
  routes: new Map(),
  neighbours: new Map(),
  tunnels: new Map(),
  rules: new Map(),
};

/** Of two entries with the same key, the later one counts. */
function indexBy<T>(keyOf: (entry: T) => string): (entries: Iterable<T>) => Map<string, T> {
  return (entries) => {
    const index = new Map<string, T>();
    for (const entry of entries) index.set(keyOf(entry), entry);
    return index;
  };
}

export const indexAddresses = indexBy<Address>(({ device, address }) => `${device} ${address}`);
export const indexRoutes = indexBy<Route>(({ destination, table, metric }) =>
  table === undefined && metric === undefined
    ? destination
    : describeRoute({ destination, table, metric }),
);
export const indexNeighbours = indexBy<Neighbour>(
  (entry) => `${entry.address} dev ${entry.device}`,
);
export const indexTunnels = indexBy<TunnelEntry>(
  ({ hardware, device, address }) => `${hardware} dev ${device} dst ${address}`,
);
export const indexRules = indexBy<Rule>(
  (rule) => `${rule.family === 6 ? 'IPv6 rule' : 'rule'} ${describeRule(rule)}`,
);

/** A state while it is put together. */
export interface Entries {
  readonly links: Map<string, LinkState>;
  readonly addresses: Address[];
  readonly routes: Route[];
  readonly neighbours: Neighbour[];
  readonly tunnels: TunnelEntry[];
  readonly rules: Rule[];
}

export function indexEntries(entries: Entries): SandboxState {
  return {
    links: entries.links,
    addresses: indexAddresses(entries.addresses),
    routes: indexRoutes(entries.routes),
    neighbours: indexNeighbours(entries.neighbours),
    tunnels: indexTunnels(entries.tunnels),
    rules: indexRules(entries.rules),
  };
}

/** An IPv6 address has many spellings; the kernel prints only this one. */
export function canonicalIp(address: string): string {
  const ip = address.includes(':') ? parseIp(address) : undefined;
  return ip === undefined ? address : formatIp(ip);
}

/** The matching entries, without the copy of all that `[...map].filter` makes for each change. */
export function entriesWhere<V>(
  map: ReadonlyMap<string, V>,
  matches: (key: string, value: V) => boolean,
): [string, V][] {
  const found: [string, V][] = [];
  map.forEach((value, key) => {
    if (matches(key, value)) found.push([key, value]);
  });
  return found;
}

/** The state without these links and everything that depends on them. */
export function withoutLinks(state: SandboxState, names: ReadonlySet<string>): SandboxState {
  if (names.size === 0) return state;
  const left = <T extends Pick<Route, 'device'>>(entries: ReadonlyMap<string, T>) =>
    new Map(entriesWhere(entries, (_, { device }) => device === undefined || !names.has(device)));
  return {
    links: new Map([...state.links].filter(([name]) => !names.has(name))),
    addresses: left(state.addresses),
    routes: left(state.routes),
    neighbours: left(state.neighbours),
    tunnels: left(state.tunnels),
    rules: state.rules,
  };
}
