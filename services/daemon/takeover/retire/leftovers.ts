/** Removes the namespaces, links and firewall rules that a stopped Docker Engine has left. */
import { messageOf } from '#lib/errors';
import { dockerBridges, userChain } from '#machine/network/firewall/docker-rules';
import {
  allIptables,
  changeTable,
  type Iptables,
  type IptablesTable,
  mayHaveChain,
  readTable,
} from '#machine/network/firewall/iptables';
import { type Host, mustRun } from './host.ts';
import {
  encryptedTunnels,
  firewallNotes,
  type HostLink,
  leftoverLinks,
  planRemoval,
} from './leftover-rules.ts';

/** Since Engine 29.10, those of the overlays are in a subdirectory. */
const namespaceDirectory = '/run/docker/netns';
/** Containers reach the node at their addresses. Other bridges move with their networks. */
const gatewayBridges: readonly string[] = ['docker0', 'docker_gwbridge'];
/**
 * Each table of iptables with a chain that it has if an Engine has used it. The table mangle is
 * last, because it tells which rules of the table filter belong to encrypted networks.
 */
const tables = { filter: userChain, nat: 'POSTROUTING', raw: 'PREROUTING', mangle: 'OUTPUT' };
/** The tables of an Engine with `firewall-backend: nftables`. */
const nftTable = /^table (ip6?|inet) (docker-bridges|docker-overlay)$/gm;

interface LinkJson {
  readonly ifname: string;
  readonly master?: string;
  readonly linkinfo?: { readonly info_kind?: string };
  readonly addr_info?: readonly { readonly scope?: string; readonly local?: string }[];
}

/** Keeps the addresses of the bridges that are about to go. Returns notes for the operator. */
export async function keepBridgeAddresses(host: Host): Promise<string[]> {
  const links = await readLinks(host);
  const doomed = leftoverLinks(links).filter((name) => gatewayBridges.includes(name));
  const found = links.flatMap(({ name, addresses }) => (doomed.includes(name) ? addresses : []));
  const kept = await host.keepAddresses(found);
  if (kept.length === 0) return [];
  return [`The node keeps the addresses of Docker's bridges: ${kept.join(', ')}.`];
}

async function readLinks(host: Host): Promise<(HostLink & { addresses: readonly string[] })[]> {
  const listed: LinkJson[] = JSON.parse(await mustRun(host, 'ip', '-json', '-details', 'address'));
  return listed.map(({ ifname, master, linkinfo, addr_info = [] }) => ({
    name: ifname,
    kind: linkinfo?.info_kind ?? '',
    master,
    addresses: addr_info.flatMap(({ scope, local }) => (scope === 'global' ? (local ?? []) : [])),
  }));
}

/** Returns the notes of `remove`, or one that names what has stayed. */
async function attempt(what: string, remove: () => Promise<string[]>): Promise<string[]> {
  try {
    return await remove();
  } catch (error) {
    const remedy = 'Remove that by hand, or reboot the node.';
    return [`Shoal could not remove Docker's ${what}: ${messageOf(error)}. ${remedy}`];
  }
}

/**
 * Returns notes for the operator. It never fails: the Engine has stopped for good, and the other
 * nodes and the swarm's port must follow.
 */
export async function removeLeftovers(host: Host): Promise<string[]> {
  const notes = [
    // The kernel deletes the tunnels and the containers' links with their namespaces.
    ...(await attempt(`namespaces in ${namespaceDirectory}`, () => removeNamespaces(host))),
    ...(await attempt('links and rules of iptables', () => removeLinksAndRules(host))),
    ...(await attempt('tables of nftables', () => removeNftTables(host))),
  ];
  return [...new Set(notes)];
}

async function removeNamespaces(host: Host): Promise<string[]> {
  const notes: string[] = [];
  for (const path of await host.filesIn(namespaceDirectory)) {
    const remove = () => host.deleteNamespace(path).then(() => []);
    notes.push(...(await attempt(`namespace ${path}`, remove)));
  }
  return notes;
}

async function removeLinksAndRules(host: Host): Promise<string[]> {
  const notes: string[] = [];
  const links = await readLinks(host);
  const remaining = new Set(links.map(({ name }) => name));
  // Links go before rules, so that no bridge is ever without the rules that protect it.
  for (const name of leftoverLinks(links)) {
    const remove = async (): Promise<string[]> => {
      await mustRun(host, 'ip', 'link', 'delete', name);
      remaining.delete(name);
      return [];
    };
    notes.push(...(await attempt(`link ${name}`, remove)));
  }
  for (const iptables of allIptables) {
    const remove = () => removeRules(iptables, remaining, host);
    notes.push(...(await attempt('rules of iptables', remove)));
  }
  return notes;
}

async function removeNftTables(host: Host): Promise<string[]> {
  const notes: string[] = [];
  const listing = await mustRun(host, 'nft', 'list', 'tables');
  for (const [, family = '', name = ''] of listing.matchAll(nftTable)) {
    const remove = () => mustRun(host, 'nft', 'delete', 'table', family, name).then(() => []);
    notes.push(...(await attempt(`table ${family} ${name}`, remove)));
  }
  return notes;
}

async function removeRules(
  iptables: Iptables,
  links: ReadonlySet<string>,
  host: Host,
): Promise<string[]> {
  const found = new Map<string, IptablesTable>();
  for (const [name, chain] of Object.entries(tables)) {
    if (await mayHaveChain(iptables, name, chain, host)) {
      found.set(name, await readTable(iptables, name, host.runCommand));
    }
    if (found.get('filter')?.chains.includes(userChain) !== true) return [];
  }
  const tableOf = (name: string): IptablesTable => found.get(name) ?? { chains: [], rules: [] };
  const leftovers = { links, encryptedTunnels: encryptedTunnels(tableOf('mangle')) };
  for (const [name, table] of found) {
    await changeTable(iptables, name, planRemoval(name, table, leftovers), host.runCommand);
  }
  const kept = dockerBridges(tableOf('filter')).filter((bridge) => links.has(bridge));
  return [
    ...kept.map((bridge) => `Docker used the bridge ${bridge}, which stays: it may be your own.`),
    ...firewallNotes(await readTable(iptables, 'filter', host.runCommand)),
  ];
}
