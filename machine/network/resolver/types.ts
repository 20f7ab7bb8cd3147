/** Types of the resolver: clients, questions and answers. */
import type { NetworkTable } from '#proto/gen/shoal';

/** A container that sends queries, found by its address on the gateway network. */
export interface DnsClient {
  readonly taskId: string;
  /** Its networks without the gateway network. */
  readonly networkIds: readonly string[];
  /** Further names of the container, such as its hostname, in any case. */
  readonly aliases: readonly string[];
  /** Addresses of the servers for all other names, in order. Empty for those of the node. */
  readonly upstreams: readonly string[];
  /** Its search domains. Absent for those of the node. */
  readonly search?: readonly string[];
  /** Only for standalone containers. */
  readonly links?: readonly NameLink[];
  /** Only for tasks. */
  readonly service?: ClientService;
  /** The task of a rehearsal reaches no other server, whatever its networks allow. */
  readonly isIsolated?: true;
}

/** The service whose settings a task has. */
export interface ClientService {
  readonly id: string;
  readonly stack: string;
  /** Words of the task's health check that may be host names, in lower case. */
  readonly checkedNames: readonly string[];
}

/** The alias of a link and the name that it stands for, in lower case. */
export interface NameLink {
  readonly alias: string;
  readonly name: string;
}

/** Names that the node keeps itself. */
export interface LocalNames {
  /** Of the container's bridge networks. Tables with the same network id are equal. */
  readonly tables: readonly NetworkTable[];
  readonly links: readonly NameLink[];
}

/** The node's newest tables. A table is immutable; a new one replaces it. */
export interface TablesView {
  table(networkId: string): NetworkTable | undefined;
}

export type ResolvedRecord =
  | { readonly type: 'A' | 'AAAA' | 'PTR'; readonly ttl: number; readonly data: string }
  | {
      readonly type: 'SRV';
      readonly ttl: number;
      readonly data: { readonly port: number; readonly target: string };
      /** The target's addresses, so that the client need not ask for them. */
      readonly addresses: readonly string[];
    };

export interface DnsQuestion {
  /** Without the dot at the end. */
  readonly name: string;
  /** `A`, `AAAA`, … or `UNKNOWN_<number>`. */
  readonly type: string;
}

export type Resolution =
  /** The name is known. Without records, it has none of the requested type. */
  | {
      readonly kind: 'answer';
      readonly records: readonly ResolvedRecord[];
      /** It has no address of either family now. */
      readonly isVacant?: true;
    }
  /** The name could only be ours, and does not exist. */
  | { readonly kind: 'no such name' }
  /** The name may be ours: the table of a network has not arrived yet. */
  | { readonly kind: 'not known yet' }
  /** Not one of our names: ask an upstream. */
  | { readonly kind: 'forward' };

/** Counters for the node's metrics. They only increase. */
export interface ResolverCounters {
  /** Answered from the tables. */
  answered: number;
  /** Answered by an upstream. */
  forwarded: number;
  /** Not a DNS query; dropped. */
  malformed: number;
  /** From an address that no container has; dropped, so that the client asks again. */
  strangers: number;
  /** Refused because a limit was reached. */
  overloaded: number;
  /** Could not be answered because of an error. */
  failed: number;
}

export function newCounters(): ResolverCounters {
  return { answered: 0, forwarded: 0, malformed: 0, strangers: 0, overloaded: 0, failed: 0 };
}
