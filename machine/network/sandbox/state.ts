/**
 * Represents the state of a routing namespace as texts that can be compared: links, addresses,
 * routes, neighbours, tunnel entries and rules. The texts have the form that `ip` and `bridge`
 * accept.
 */
import { formatIp, parseIp } from '#lib/ip/ip-block';

export interface Tunnel {
  readonly vni: number;
  readonly port: number;
  /** The node's own tunnel address. */
  readonly local: string;
  readonly hardware: string;
}

/** How to create the link to a container. The kernel does not report it: it is not compared. */
export interface VethPair {
  readonly namespace: string;
  readonly device: string;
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
  /** `DEVICE ADDRESS/LENGTH` */
  readonly addresses: ReadonlySet<string>;
  /**
   * From `DESTINATION` or `DESTINATION table N` to `via X dev D onlink`, `dev D`, `local dev D` or
   * `unreachable`. The default route is `default` for IPv4 and `::/0` for IPv6.
   */
  readonly routes: ReadonlyMap<string, string>;
  /** From `ADDRESS dev D` to the hardware address. Unused entries are harmless and stay. */
  readonly neighbours: ReadonlyMap<string, string>;
  /** `HARDWARE dev D dst ADDRESS` */
  readonly tunnels: ReadonlySet<string>;
  /** `fwmark MARK[/MASK] lookup TABLE` or `from ADDRESS lookup TABLE pref N` */
  readonly rules: ReadonlySet<string>;
  /** The same for IPv6. */
  readonly rules6: ReadonlySet<string>;
}

export const emptyState: SandboxState = {
  links: new Map(),
  addresses: new Set(),
  routes: new Map(),
  neighbours: new Map(),
  tunnels: new Set(),
  rules: new Set(),
  rules6: new Set(),
};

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

/** The device in an entry; undefined for an entry without one. */
export function deviceOf(text: string): string | undefined {
  return /(?:^| )dev (\S+)/.exec(text)?.[1];
}

/** The state without these links and everything that depends on them. */
export function withoutLinks(state: SandboxState, names: ReadonlySet<string>): SandboxState {
  if (names.size === 0) return state;
  const isLeft = (device: string | undefined): boolean =>
    device === undefined || !names.has(device);
  return {
    links: new Map([...state.links].filter(([name]) => isLeft(name))),
    addresses: new Set([...state.addresses].filter((text) => isLeft(text.split(' ')[0]))),
    routes: new Map([...state.routes].filter(([, nextHop]) => isLeft(deviceOf(nextHop)))),
    neighbours: new Map([...state.neighbours].filter(([key]) => isLeft(deviceOf(key)))),
    tunnels: new Set([...state.tunnels].filter((text) => isLeft(deviceOf(text)))),
    rules: state.rules,
    rules6: state.rules6,
  };
}
