/**
 * Computes the difference between two states of a namespace, as lines for `ip` and `bridge` and as
 * descriptions for reports. Pure.
 */

import type { LinkState, SandboxState } from './state.ts';
import { emptyState, withoutLinks } from './state.ts';

export interface StateDifference {
  /** Deletes links that must be replaced by others with the same name. Runs in the sandbox. */
  readonly deleteReplaced: readonly string[];
  /** Creates links whose socket or other end must be in the node's own namespace. Runs there. */
  readonly createFromNode: readonly string[];
  readonly add: readonly string[];
  /** IPv6 rules, apart because their lines do not tell the family. */
  readonly addRules6: readonly string[];
  readonly removeRules6: readonly string[];
  /** Lines for `bridge`. */
  readonly addTunnels: readonly string[];
  readonly removeTunnels: readonly string[];
  readonly remove: readonly string[];
  /** Settings of the links that `add` brings up. */
  readonly sysctls: Readonly<Record<string, string>>;
  /** Names of the new tunnel links. */
  readonly newTunnelLinks: readonly string[];
  /** Names of all new links. */
  readonly newLinks: readonly string[];
  /** Links that are not desired but were kept. */
  readonly keptLinks: ReadonlySet<string>;
  readonly descriptions: readonly string[];
}

/** Whether to keep an undesired container link, because its container may attach again. */
export type KeepLink = (linkName: string) => boolean;

export const keepNoLink: KeepLink = () => false;

export function difference(
  from: SandboxState,
  to: SandboxState,
  sandbox: string,
  keepLink: KeepLink = keepNoLink,
): StateDifference {
  // The mesh keeps its state, with thousands of routes, while only its rules change.
  if (isSameState(from, to) && to !== emptyState)
    return difference(emptyState, emptyState, sandbox);
  const changed = [...to.links].filter(([name, link]) => mustReplace(from.links.get(name), link));
  const extra = [...from.links.keys()].filter((name) => !to.links.has(name));
  const keptLinks = new Set(extra.filter((name) => name.startsWith('v-') && keepLink(name)));
  const removed = extra.filter((name) => !keptLinks.has(name));
  const replaced = changed.map(([name]) => name).filter((name) => from.links.has(name));
  const base = withoutLinks(from, new Set([...replaced, ...removed, ...keptLinks]));
  const made = [...to.links].filter(([name]) => !base.links.has(name));
  const routes = routeLines(base, to);
  const rules = missingIn(base.rules, to.rules);
  const oldRules = missingIn(to.rules, base.rules);
  const rules6 = missingIn(base.rules6, to.rules6);
  const oldRules6 = missingIn(to.rules6, base.rules6);
  const tunnels = [...to.tunnels].filter((entry) => !base.tunnels.has(entry));
  const oldTunnels = [...base.tunnels].filter((entry) => !to.tunnels.has(entry));
  const addresses = [...to.addresses].filter((address) => !base.addresses.has(address));
  const links = linkChanges(base, to);
  return {
    deleteReplaced: replaced.map((name) => `link delete ${name}`),
    createFromNode: made.flatMap(([name, link]) => [
      ...tunnelLine(name, link, sandbox),
      ...nodeLine(name, link, sandbox),
      ...macvlanLine(name, link, sandbox),
    ]),
    add: [
      ...made.flatMap(([name, link]) => creationLine(name, link)),
      ...links.lines,
      ...addresses.map(addressLine),
      ...links.afterAddresses,
      ...neighbourLines(base, to),
      ...routes.add,
      ...rules.map((rule) => `rule add ${rule}`),
    ],
    addRules6: rules6.map((rule) => `rule add ${rule}`),
    removeRules6: oldRules6.map((rule) => `rule delete ${rule}`),
    addTunnels: tunnels.map((entry) => `fdb replace ${entry} self permanent`),
    removeTunnels: oldTunnels.map((entry) => `fdb del ${entry} self permanent`),
    remove: [
      ...routes.remove,
      ...oldRules.map((rule) => `rule delete ${rule}`),
      ...removed.map((name) => `link delete ${name}`),
    ],
    sysctls: links.sysctls,
    newTunnelLinks: made.flatMap(([name, { tunnel }]) => (tunnel === undefined ? [] : [name])),
    newLinks: made.map(([name]) => name),
    keptLinks,
    descriptions: [
      ...made.map(([name]) => `${replaced.includes(name) ? 'wrong' : 'missing'} link ${name}`),
      ...removed.map((name) => `extra link ${name}`),
      ...links.descriptions,
      ...addresses
        .filter((text) => !isNew(text.split(' ')[0], base, to))
        .map((address) => `missing address ${address}`),
      ...routes.descriptions,
      ...describe('tunnel entry', tunnels, oldTunnels),
      ...describe('rule', rules, oldRules),
      ...describe('IPv6 rule', rules6, oldRules6),
    ],
  };
}

/** Whether both consist of the same objects. */
function isSameState(one: SandboxState, other: SandboxState): boolean {
  return (Object.keys(emptyState) as (keyof SandboxState)[]).every(
    (key) => one[key] === other[key],
  );
}

function describe(what: string, missing: readonly string[], extra: readonly string[]): string[] {
  return [
    ...missing.map((text) => `missing ${what} ${text}`),
    ...extra.map((text) => `extra ${what} ${text}`),
  ];
}

/** A missing link has lost its addresses and routes, too: only the link is reported. */
function isNew(device: string | undefined, from: SandboxState, to: SandboxState): boolean {
  return device !== undefined && to.links.has(device) && !from.links.has(device);
}

function missingIn(has: ReadonlySet<string>, wants: ReadonlySet<string>): string[] {
  return [...wants].filter((text) => !has.has(text));
}

/** Whether the link must be replaced: the kernel cannot change a tunnel link. */
function mustReplace(from: LinkState | undefined, to: LinkState): boolean {
  if (from === undefined || to.tunnel === undefined) return false;
  const before = from.tunnel;
  return (
    before === undefined ||
    before.vni !== to.tunnel.vni ||
    before.port !== to.tunnel.port ||
    before.local !== to.tunnel.local ||
    before.hardware !== to.tunnel.hardware
  );
}

function tunnelLine(name: string, { tunnel, mtu }: LinkState, sandbox: string): string[] {
  if (tunnel === undefined) return [];
  const { vni, port, local, hardware } = tunnel;
  return [
    `link add ${name} netns ${sandbox} address ${hardware} mtu ${mtu} type vxlan ` +
      `id ${vni} dstport ${port} local ${local} nolearning`,
  ];
}

function nodeLine(name: string, link: LinkState, sandbox: string): string[] {
  const { nodeDevice, replacesNodeDevice, mtu } = link;
  if (nodeDevice === undefined) return [];
  const peer = `peer name ${name} mtu ${mtu} netns ${sandbox}`;
  // The node's end may be left from a namespace that has lost its name.
  const leftover = replacesNodeDevice ? [`link delete ${nodeDevice}`] : [];
  return [...leftover, `link add name ${nodeDevice} mtu ${mtu} type veth ${peer}`];
}

function creationLine(name: string, { veth, mtu, isBridge }: LinkState): string[] {
  if (isBridge === true) return [`link add ${name} mtu ${mtu} type bridge`];
  if (veth === undefined) return [];
  return [
    `link add ${name} mtu ${mtu} type veth peer name ${veth.device} mtu ${mtu} ` +
      `address ${veth.hardware} netns ${veth.namespace}`,
  ];
}

/** Creates the link beside its parent, in the node's namespace, and moves it. */
function macvlanLine(name: string, link: LinkState, sandbox: string): string[] {
  if (link.macvlan === undefined) return [];
  const mtu = link.mtu === undefined ? '' : `mtu ${link.mtu} `;
  return [
    `link add link ${link.macvlan.parent} name ${name} netns ${sandbox} ${mtu}` +
      `address ${link.hardware} type macvlan mode ${link.macvlan.mode}`,
  ];
}

interface LinkChanges {
  readonly lines: string[];
  readonly afterAddresses: string[];
  readonly sysctls: Record<string, string>;
  readonly descriptions: string[];
}

function linkChanges(from: SandboxState, to: SandboxState): LinkChanges {
  const changes: LinkChanges = { lines: [], afterAddresses: [], sysctls: {}, descriptions: [] };
  for (const [name, link] of to.links) {
    // A new link is created with its properties, but is down and no port yet.
    const before = from.links.get(name) ?? { ...link, isUp: false, master: 'none' };
    const faults = from.links.has(name) ? changes.descriptions : [];
    for (const [title, words, has, wants] of propertiesOf(before, link)) {
      if (wants === undefined || has === wants) continue;
      changes.lines.push(`link set ${name} ${words} ${wants}`);
      faults.push(`link ${name} has ${title} ${has ?? 'none'} instead of ${wants}`);
    }
    if (link.isIsolated && before.master !== link.master)
      changes.lines.push(`link set ${name} type bridge_slave isolated on`);
    if (before.isUp) continue;
    // The kernel announces to a LAN the addresses that a link has when it goes up.
    (link.macvlan ? changes.afterAddresses : changes.lines).push(`link set ${name} up`);
    Object.assign(changes.sysctls, link.sysctls);
    faults.push(`link ${name} is down`);
  }
  return changes;
}

type Value = string | number | undefined;
type Property = readonly [title: string, words: string, has: Value, wants: Value];

function propertiesOf(from: LinkState, to: LinkState): Property[] {
  return [
    ['master', 'master', from.master, to.master],
    ['mode', 'type macvlan mode', from.macvlan?.mode, to.macvlan?.mode],
    ['the hardware address', 'address', from.hardware, to.hardware],
    ['MTU', 'mtu', from.mtu, to.keepsMtu ? undefined : to.mtu],
  ];
}

function addressLine(text: string): string {
  const [device = '', address = ''] = text.split(' ');
  // Skip duplicate address detection: our addresses are unique, and it would delay their use.
  return `address replace ${address} dev ${device}${address.includes(':') ? ' nodad' : ''}`;
}

function neighbourLines(from: SandboxState, to: SandboxState): string[] {
  return [...to.neighbours]
    .filter(([key, hardware]) => from.neighbours.get(key) !== hardware)
    .map(([key, hardware]) => `neighbour replace ${key} lladdr ${hardware} nud permanent`);
}

function routeLines(from: SandboxState, to: SandboxState) {
  const add: string[] = [];
  const descriptions: string[] = [];
  for (const [destination, nextHop] of to.routes) {
    const before = from.routes.get(destination);
    if (before === nextHop) continue;
    add.push(`route replace ${routeText(destination, nextHop)}`);
    if (isNew(/dev (\S+)/.exec(nextHop)?.[1], from, to)) continue;
    descriptions.push(
      before === undefined
        ? `missing route ${destination} ${nextHop}`
        : `wrong route ${destination} ${before} instead of ${nextHop}`,
    );
  }
  const old = [...from.routes].filter(([destination]) => !to.routes.has(destination));
  const remove = old.map(
    ([destination, nextHop]) => `route delete ${routeText(destination, nextHop)}`,
  );
  descriptions.push(
    ...old.map(([destination, nextHop]) => `extra route ${destination} ${nextHop}`),
  );
  return { add, remove, descriptions };
}

function routeText(destination: string, nextHop: string): string {
  const [address = '', ...table] = destination.split(' ');
  const [type = '', ...rest] = nextHop.split(' ');
  const hasType = type === 'unreachable' || type === 'local';
  return [...(hasType ? [type, address, ...rest] : [address, nextHop]), ...table].join(' ');
}
