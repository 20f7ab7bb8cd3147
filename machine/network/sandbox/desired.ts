/** The types in which a network describes its desired state to the reconciler. */
import type { Address, Route } from '../kernel/objects.ts';
import type { NamespaceName, NetworkStep } from '../types.ts';
import type { KeepLink } from './difference.ts';
import type { NftTable } from './nft-table.ts';
import type { ObservedState } from './observe.ts';
import type { LinkState, SandboxState } from './state.ts';

/** Entries that must exist in one namespace. Others stay, unless the part owns them. */
export interface Part extends Partial<SandboxState> {
  readonly namespace: NamespaceName;
  /** Identifies the part in the faults of a verification. */
  readonly label?: string;
  /** Absent if another part or another network creates the namespace. */
  readonly creation?: Creation;
  /** Whether the part owns all links, routes, tunnel entries and rules that the reconciler reads. */
  readonly ownsAll?: boolean;
  /** Whether the part owns all routing rules that the reconciler reads. */
  readonly ownsRules?: boolean;
  readonly ownsRoute?: (route: Route) => boolean;
  readonly ownsAddress?: (address: Address) => boolean;
  readonly keepLink?: KeepLink;
  /** Always the same tables, in the same order. */
  readonly tables?: readonly NftTable[];
  /** Whether `nft` prints the rules of these tables differently from how they are written. */
  readonly isReformatted?: boolean;
  /** Addresses that may have connections. Those of an address that disappears are ended. */
  readonly backends?: ReadonlySet<string>;
  /** The balanced connections of an address that appears here are ended. */
  readonly replicas?: ReadonlySet<string>;
  /** Whether a backend may run on after it has disappeared. Only its balanced connections end then. */
  readonly mayBackendsRunOn?: boolean;
  /** Restored whenever the kernel is read. A new namespace gets them from `creation`. */
  readonly sysctls?: Readonly<Record<string, string>>;
  /** Settings that cannot be read back. Written after each change, unless only tables change. */
  readonly after?: readonly NetworkStep[];
  /** Throws if the part's links cannot be created. */
  readonly checkNewLinks?: () => Promise<void>;
  /** Returns the part as it applies to this namespace, for example to one without IPv6. */
  readonly adapt?: (observed: ObservedState) => Part;
}

export interface Creation {
  /** A process that is still in the namespace. If set, only the name is restored. */
  readonly pid?: number | undefined;
  /** Makes it together with a user namespace, whose root has this id on the node. */
  readonly firstId?: number | undefined;
  /** Run once, in the new namespace. */
  readonly steps?: readonly NetworkStep[];
  /** Called before a missing namespace is created, to close sockets in the previous one. */
  readonly release?: () => Promise<void>;
}

/** An interface whose state `ip` does not show, such as the keys and peers of WireGuard. */
export interface Device {
  /** Equal for equal desired states. */
  readonly key: string;
  faults(): Promise<readonly string[]>;
  /** Creates and configures the interface. Idempotent. */
  apply(): Promise<void>;
}

/** What must not exist. The namespace may be gone already. */
export interface Removal {
  readonly namespace: NamespaceName;
  readonly removesLink: (name: string, link: LinkState) => boolean;
  readonly removesRules?: boolean;
  readonly removesTables?: readonly Pick<NftTable, 'family' | 'name'>[];
  readonly removesNamespace?: boolean;
}

/** Written in this order. Namespaces are created first, because links may lead into them. */
export type Desired = readonly (Part | Device | Removal)[];

/** The desired state of a part that is too large to derive and compare for each write. */
export interface Revision {
  /** Derives the whole part, with the same result at any time. */
  whole(): Part;
  /**
   * Some entries of the previous revision and of this one, which include all that differ. Undefined
   * if these are unknown.
   */
  readonly change: { readonly before: Part; readonly now: Part } | undefined;
}

/** Everything in a namespace that belongs to one network. */
export interface DesiredSandbox {
  readonly state: SandboxState;
  readonly tables: readonly NftTable[];
}

export function wholePart(namespace: string, { state, tables }: DesiredSandbox): Part {
  return { ...state, namespace, tables, ownsAll: true };
}

/** Removes a namespace that belongs to one network, with its links. */
export function wholeRemoval(namespace: string): Removal {
  return { namespace, removesLink: () => true, removesNamespace: true };
}

export function isDevice(item: Desired[number] | undefined): item is Device {
  return item !== undefined && 'apply' in item;
}

export function isRemoval(item: Desired[number] | undefined): item is Removal {
  return item !== undefined && 'removesLink' in item;
}

export function isPart(item: Desired[number]): item is Part {
  return !isDevice(item) && !isRemoval(item);
}
