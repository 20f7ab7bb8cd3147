/** The changes that `Kernel.apply` makes in a network namespace. */
import type { Address, Neighbour, Route, Rule, TunnelEntry, Vxlan } from './objects.ts';

export interface NewLink {
  readonly name: string;
  readonly mtu?: number | undefined;
  readonly hardware?: string | undefined;
  /** By default the next free one. If the peer of a veth has one, both namespaces need names. */
  readonly index?: number | undefined;
  /** Where the link goes. Its socket or parent stays in the namespace of the operation. */
  readonly namespace?: string | undefined;
}

export type LinkType =
  | { readonly kind: 'bridge' | 'wireguard' }
  | { readonly kind: 'veth'; readonly peer: NewLink }
  | { readonly kind: 'macvlan'; readonly parent: string; readonly mode: string }
  | ({ readonly kind: 'vxlan' } & Vxlan);

/** Absent properties stay as they are. */
export interface LinkChange {
  readonly name: string;
  readonly isUp?: true;
  readonly mtu?: number;
  readonly hardware?: string;
  readonly group?: number;
  /** The bridge of which the link becomes a port. */
  readonly master?: string;
  /** Isolated ports of a bridge do not reach each other. */
  readonly isIsolated?: true;
  readonly macvlanMode?: string;
}

export interface NewAddress extends Address {
  /** Whether an IPv4 address gets the broadcast address of its subnet. */
  readonly hasBroadcast?: boolean;
  readonly isLinkLocal?: boolean;
  /** Keeps the kernel from adding a route to the subnet. */
  readonly hasNoRoute?: boolean;
}

/** Shows programs an address as on a LAN, although a router leads to the rest of its subnet. */
export const routedSubnet = { hasBroadcast: true, hasNoRoute: true } as const;

/** The operations of rtnetlink. To delete what does not exist is not an error. */
export type RoutingOperation =
  | ({ readonly kind: 'add-link'; readonly type: LinkType } & NewLink)
  | ({ readonly kind: 'set-link' } & LinkChange)
  | { readonly kind: 'delete-link'; readonly name: string }
  /** Skips IPv6's duplicate address detection, which would delay the use of the address. */
  | ({ readonly kind: 'replace-address' } & NewAddress)
  | ({ readonly kind: 'delete-address' } & Address)
  | ({ readonly kind: 'replace-route' | 'delete-route' } & Route)
  | ({ readonly kind: 'replace-neighbour' } & Neighbour)
  | ({ readonly kind: 'replace-tunnel-entry' | 'delete-tunnel-entry' } & TunnelEntry)
  | ({ readonly kind: 'add-rule' | 'delete-rule' } & Rule);

export interface TableName {
  /** `inet`, `ip`, `ip6` or `netdev`. */
  readonly family: string;
  readonly name: string;
}

export interface Backend {
  readonly address: string;
  readonly port?: number;
}

/** The rules that distribute connections over backends. */
export interface Balancer {
  /** At least one, all of one family. They have ports if there is a `protocol`. */
  readonly backends: readonly Backend[];
  readonly protocol?: string | undefined;
  /** If set, a hash of the client's address chooses the backend. Otherwise they take turns. */
  readonly seed?: number | undefined;
  /** Further backends, which take a share of the connections before the others. */
  readonly canary?: CanaryShare | undefined;
}

export interface CanaryShare {
  /** At least one. */
  readonly backends: readonly Backend[];
  /** Each connection draws a number below this. */
  readonly lotCount: number;
  /** The numbers that lead to the canary, in ascending order. At least two. */
  readonly lots: readonly number[];
  /** If set, a hash of the client's address draws the number. Otherwise it is counted. */
  readonly seed?: number | undefined;
}

/** One field of an element's key or value. */
export type Datum =
  | { readonly type: 'address' | 'hardware' | 'protocol'; readonly value: string }
  | { readonly type: 'port' | 'mark'; readonly value: number };

export interface Element {
  readonly key: readonly Datum[];
  /** Absent in a set, and in a deletion. */
  readonly value?: readonly Datum[] | { readonly goto: string } | undefined;
}

/** Sends a namespace's DNS queries for `nameserver` to the resolver. */
export interface DnsRedirect {
  readonly nameserver: string;
  readonly resolver: string;
  readonly resolverPort: number;
}

/** Passes the TCP connections that no socket would accept at `addresses` on to `target`. */
export interface RefusedRedirect {
  readonly addresses: readonly string[];
  readonly target: string;
}

export type TableChange = { readonly table: TableName } & (
  | { readonly kind: 'delete-table' }
  /** Replaces the table, whose family must be `ip`. */
  | ({ readonly kind: 'redirect-dns' } & DnsRedirect)
  /** Creates the table, whose family must be `ip`, or replaces its rules. */
  | ({ readonly kind: 'redirect-refused' } & RefusedRedirect)
  /** Creates the chain or replaces its rules. */
  | { readonly kind: 'set-balancer'; readonly chain: string; readonly balancer: Balancer }
  | { readonly kind: 'delete-chain'; readonly chain: string }
  | {
      readonly kind: 'add-elements' | 'delete-elements';
      readonly set: string;
      readonly elements: readonly Element[];
    }
);

/** The conntrack entries of UDP packets that were sent to one of the ports at one of the addresses. */
export interface UdpFlowFilter {
  readonly ports: readonly number[];
  readonly addresses: readonly string[];
  /** Entries whose replies come from one of these addresses do not count. */
  readonly spared: readonly string[];
}

/** Acts on the connections that a sandbox tracks from and to these addresses. */
export interface ConnectionsOperation {
  /**
   * - `end-connections` resets open TCP connections at their other end, and forgets all other flows
   *   to the addresses. The sandbox must have `resetRules`.
   * - `end-balanced` is for addresses that may still be in use. Of the open connections, it resets
   *   only those that a balancer has led there, at both ends.
   * - `check-connections` makes the other end send an acknowledgement. That changes nothing if both
   *   ends have the connection, and otherwise brings a reset.
   * - `check-relayed` does that at the addresses' own end, if the client came in at another node.
   * - `rebalance-flows` forgets UDP flows and unanswered TCP attempts, so they choose a backend again.
   */
  readonly kind:
    | 'end-connections'
    | 'end-balanced'
    | 'check-connections'
    | 'check-relayed'
    | 'rebalance-flows';
  readonly addresses: readonly string[];
}

export type Operation =
  | RoutingOperation
  | ConnectionsOperation
  /** Creates a namespace, or with `pid` gives a name to that of a process. */
  | {
      readonly kind: 'add-namespace';
      readonly name: string;
      readonly pid?: number | undefined;
      readonly firstId?: number | undefined;
    }
  | { readonly kind: 'delete-namespace'; readonly name: string }
  | {
      readonly kind: 'set-sysctls';
      readonly settings: Readonly<Record<string, string>>;
      readonly skipsMissing?: boolean;
    }
  /** Enables IPv6 forwarding. Interfaces that accept router advertisements continue to do so. */
  | { readonly kind: 'forward-ipv6' }
  /** Replaces whole nftables tables, in one transaction of `nft -f`. */
  | { readonly kind: 'write-tables'; readonly text: string }
  /** One transaction of nftables. */
  | { readonly kind: 'change-tables'; readonly changes: readonly TableChange[] }
  /** Deletes the conntrack entries of connections to addresses that have no owner any more. */
  | { readonly kind: 'delete-flows'; readonly addresses: readonly string[] }
  | ({ readonly kind: 'delete-udp-flows' } & UdpFlowFilter)
  /** Changes nothing, and fails if the kernel cannot delete conntrack entries. */
  | { readonly kind: 'check-flows' };

export const loopbackUp: Operation = { kind: 'set-link', name: 'lo', isUp: true };

export function isRouting(operation: Operation): operation is RoutingOperation {
  return routingKinds.has(operation.kind);
}

const routingKinds: ReadonlySet<string> = new Set<RoutingOperation['kind']>([
  'add-link',
  'set-link',
  'delete-link',
  'replace-address',
  'delete-address',
  'replace-route',
  'delete-route',
  'replace-neighbour',
  'replace-tunnel-entry',
  'delete-tunnel-entry',
  'add-rule',
  'delete-rule',
]);
