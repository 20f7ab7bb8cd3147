/** Removes the namespaces, links and firewall rules that a stopped Docker Engine has left. */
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

const namespaceDirectory = '/run/docker/netns';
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
  readonly addr_info?: readonly { readonly family?: string; readonly local?: string }[];
}

/** Returns notes for the operator. */
export async function removeLeftovers(host: Host): Promise<string[]> {
  // The kernel deletes the tunnels and the containers' links with their namespaces.
  await host.deleteNamespaces(namespaceDirectory);
  const listed: LinkJson[] = JSON.parse(await mustRun(host, 'ip', '-json', '-details', 'address'));
  const links = listed.map(
    ({ ifname, master, linkinfo }): HostLink => ({
      name: ifname,
      kind: linkinfo?.info_kind ?? '',
      master,
    }),
  );
  const remaining = new Set(links.map(({ name }) => name));
  // Links go before rules, so that no bridge is ever without the rules that protect it.
  for (const name of leftoverLinks(links)) {
    await mustRun(host, 'ip', 'link', 'delete', name);
    remaining.delete(name);
  }
  const notes = remaining.has('docker0') ? [] : addressNotes(listed);
  for (const iptables of allIptables) notes.push(...(await removeRules(iptables, remaining, host)));
  const listing = await mustRun(host, 'nft', 'list', 'tables');
  for (const [, family = '', name = ''] of listing.matchAll(nftTable)) {
    await mustRun(host, 'nft', 'delete', 'table', family, name);
  }
  return [...new Set(notes)];
}

/** Many setups reach the node at the address of docker0. */
function addressNotes(links: readonly LinkJson[]): string[] {
  const addresses = links.find(({ ifname }) => ifname === 'docker0')?.addr_info ?? [];
  return addresses
    .filter(({ family }) => family === 'inet')
    .map(
      ({ local }) =>
        `The address ${local} of docker0 is gone. If containers use it to reach the node, set it ` +
        'as "bip" in /etc/shoal/daemon.json and restart shoald.',
    );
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
