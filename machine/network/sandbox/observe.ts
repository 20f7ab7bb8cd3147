/** Reads the parts of a namespace that a reconciler manages, in the form of a desired state. */
import { must } from '#lib/assert';
import type { Kernel } from '../kernel/kernel.ts';
import type { Link, NamespaceName, Rule, Snapshot } from '../kernel/objects.ts';
import { indexEntries, type LinkState, type SandboxState } from './state.ts';

/** The parts of a namespace that a reconciler manages. It ignores everything else. */
export interface Ownership {
  readonly ownsDevice: (name: string) => boolean;
  /** Whether it manages the addresses on the loopback device and unreachable routes. */
  readonly ownsLoopback: boolean;
  /** The routing rules that it manages. The default is `marks`, which includes tunnel entries. */
  readonly rules?: 'marks' | 'sources' | 'none';
  /** With `sources`: only the rules that lead to this table, because others have rules here, too. */
  readonly ruleTable?: number;
}

export interface ObservedState extends SandboxState {
  /** Whether the kernel has IPv6, and thus its settings. */
  readonly hasIpv6: boolean;
}

/** Undefined when there is no namespace behind the name. Throws `unavailable`. */
export async function observeSandbox(
  kernel: Kernel,
  namespace: NamespaceName,
  ownership: Ownership,
): Promise<ObservedState | undefined> {
  const snapshot = await kernel.read(namespace);
  return snapshot && ownState(snapshot, ownership);
}

/** One link of the node's own namespace, with its addresses and routes. */
export async function observeNodeLink(kernel: Kernel, link: string): Promise<SandboxState> {
  const ownsDevice = (name: string): boolean => name === link;
  const ownership = { ownsDevice, ownsLoopback: false, rules: 'none' } as const;
  return must(await observeSandbox(kernel, undefined, ownership), "the node's namespace exists");
}

export function ownState(snapshot: Snapshot, ownership: Ownership): ObservedState {
  const { ownsDevice, ownsLoopback, rules = 'marks', ruleTable } = ownership;
  const isOwn = ({ device }: { readonly device?: string | undefined }): boolean =>
    device !== undefined && ownsDevice(device);
  const links = snapshot.links.filter(({ name }) => ownsDevice(name));
  const routes = snapshot.routes.filter(
    (route) =>
      !route.isAutomatic &&
      route.type !== 'multicast' &&
      (route.type === 'unreachable' ? ownsLoopback : isOwn(route)),
  );
  const state = indexEntries({
    links: new Map(links.map((link) => [link.name, stateOf(link)])),
    addresses: snapshot.addresses.filter(
      (each) => isOwn(each) || (each.device === 'lo' && ownsLoopback),
    ),
    routes,
    neighbours: snapshot.neighbours.filter(isOwn),
    tunnels: rules === 'marks' ? snapshot.tunnels.filter(isOwn) : [],
    rules: snapshot.rules.flatMap(({ family, table, mark, mask, source, priority }): Rule[] => {
      if (rules === 'marks' && mark !== undefined) return [{ family, table, mark, mask }];
      const isForAddress = rules === 'sources' && source?.includes('/') === false;
      return isForAddress && table === (ruleTable ?? table)
        ? [{ family, table, source, priority }]
        : [];
    }),
  });
  return { ...state, hasIpv6: snapshot.hasIpv6 };
}

function stateOf({ mtu, isUp, hardware, master, vxlan, macvlanMode }: Link): LinkState {
  const state = { mtu, isUp, hardware };
  if (macvlanMode !== undefined) return { ...state, macvlan: { mode: macvlanMode } };
  if (master !== undefined) return { ...state, master };
  return vxlan === undefined ? state : { ...state, tunnel: { ...vxlan, hardware: hardware ?? '' } };
}
