/** Checks that the firewall admits the other nodes to the swarm's ports, and nobody else. Pure. */
import { parseIp } from '#lib/ip/ip-block';
import { type Arrival, closingChain, isOpen, type NodePort } from '#machine/network/firewall/ports';
import type { FirewallTable } from '#machine/network/firewall/verdict';
import { hostTable } from '#machine/network/names';
import { wireguardLink, wireguardTable } from '#machine/network/wireguard/numbers';
import { adviceOn, findingIn, problemIn } from '../finding.ts';
import {
  admit,
  anyNode,
  canAdmit,
  deleteOpenRule,
  kept,
  managerOf,
  type Source,
} from '../firewall-commands.ts';
import { movePort, type NeededPort, type Senders, swarmLink, swarmPorts } from '../ports.ts';
import type { EntranceFacts, Facts, Finding } from '../types.ts';

const topic = 'Firewall';
/** Nothing uses this port, so a firewall that closes it admits only what its rules name. */
export const unusedPort: NodePort = { protocol: 'tcp', port: 4 };

/** Someone who must reach a port. */
interface Visitor {
  readonly source: Source;
  readonly arrival: Arrival;
}

/** Without addresses, one visitor stands for all nodes. */
function nodesAt(addresses: readonly string[], usual: Arrival): Visitor[] {
  return (addresses.length === 0 ? [anyNode] : [...new Set(addresses)]).map((address) => {
    const sender = parseIp(address);
    const family = sender?.family ?? usual.family;
    return { source: { kind: 'address', address, family }, arrival: { ...usual, family, sender } };
  });
}

export function otherDataPaths({
  machine,
  info,
}: Pick<EntranceFacts, 'machine' | 'info'>): string[] {
  const { links, tunnelPeers = [] } = machine;
  // Behind NAT, no link has the node's address.
  const own = [info?.Swarm.NodeAddr, ...links.flatMap(({ addresses }) => addresses)];
  return tunnelPeers.filter((address) => !own.includes(address));
}

/** A worker has no list of nodes. With one interface, it has no separate network for data either. */
function otherNodes(facts: EntranceFacts): readonly string[] {
  const isPlainWorker = !facts.info?.Swarm.ControlAvailable && facts.machine.links.length === 1;
  return facts.settings?.otherNodes ?? (isPlainWorker ? otherDataPaths(facts) : []);
}

function visitorsOf(facts: EntranceFacts, senders: Senders): Visitor[] {
  const { info, settings } = facts;
  const { links } = facts.machine;
  const family = info?.Swarm.NodeAddr.includes(':') === true ? 6 : 4;
  const usual: Arrival = { family, link: swarmLink(links, info)?.name };
  switch (senders) {
    case 'everybody':
      return [{ source: { kind: 'everybody' }, arrival: usual }];
    case 'wireguard': {
      const source: Source = { kind: 'link', name: wireguardLink };
      return [{ source, arrival: { family: 4, link: wireguardLink } }];
    }
    case 'nodes':
      return nodesAt(otherNodes(facts), usual);
    case 'data paths': {
      const link = links.find(({ addresses }) =>
        addresses.includes(settings?.dataPathAddress ?? ''),
      );
      return nodesAt(otherDataPaths(facts), { family, link: link?.name ?? usual.link });
    }
  }
}

function usersOf(facts: EntranceFacts, { senders, except = [] }: NeededPort): Visitor[] {
  return visitorsOf(facts, senders).filter(
    ({ source }) => source.kind !== 'address' || !except.includes(source.address),
  );
}

/** Each chain that drops packets, with those who send them. */
function keptOut(
  tables: readonly FirewallTable[],
  port: NodePort,
  visitors: readonly Visitor[],
): [string, Source[]][] {
  const byChain = new Map<string, Source[]>();
  for (const { source, arrival } of visitors) {
    const chain = closingChain(tables, port, arrival);
    if (chain !== undefined) byChain.getOrInsertComputed(chain, () => []).push(source);
  }
  return [...byChain];
}

function addressesOf(sources: readonly Source[]): string[] {
  return sources.flatMap((source) => (source.kind === 'address' ? source.address : []));
}

function placeholderNote(sources: readonly Source[]): string {
  const isNeeded = addressesOf(sources).includes(anyNode);
  return isNeeded ? `; admit each other node, with its address for ${anyNode}` : '';
}

/** One finding for each of the ports that a firewall closes. */
export function checkPorts(facts: EntranceFacts, ports: readonly NeededPort[]): Finding[] {
  const tables = facts.machine.firewallTables;
  return ports.flatMap((needed) =>
    keptOut(tables, needed, usersOf(facts, needed)).map(([chain, sources]): Finding => {
      const manager = managerOf(chain, tables);
      const known = addressesOf(sources).filter((address) => address !== anyNode);
      const closed = known.length === 0 ? 'closed' : `closed to ${known.join(', ')}`;
      return findingIn(
        topic,
        needed.isRequired ? 'problem' : 'advice',
        `port ${needed.port}/${needed.protocol} is ${closed} by the chain ${chain}: ` +
          `${needed.use}${placeholderNote(sources)}${kept(manager)}`,
        admit(manager, chain, needed, sources),
      );
    }),
  );
}

export function checkTunnelPeers({ machine }: EntranceFacts): Finding[] {
  if (machine.tunnelPeersFailure === undefined) return [];
  const message =
    'could not check that the firewall admits each of the other nodes, because their addresses ' +
    `could not be read: ${machine.tunnelPeersFailure}`;
  return [adviceOn(topic, message)];
}

export function checkMovePort(facts: EntranceFacts): Finding[] {
  return otherNodes(facts).length === 0 ? [] : checkPorts(facts, [movePort]);
}

export function checkVrrp({ machine }: Pick<Facts, 'machine'>): Finding[] {
  const { firewallTables: tables, edge, links } = machine;
  const link = links.length === 1 ? links[0]?.name : undefined;
  const vrrp: NodePort = { protocol: 'vrrp', port: 0 };
  // A node that stands aside runs no keepalived. With one link, its tunnels have the same peers.
  const guessed = link === undefined ? [] : otherDataPaths({ machine, info: undefined });
  const known = edge.vrrpPeers?.length ? edge.vrrpPeers : guessed;
  return (edge.vrrpFamilies ?? []).flatMap((family) => {
    const peers = known.filter((peer) => parseIp(peer)?.family === family);
    return keptOut(tables, vrrp, nodesAt(peers, { family, link })).map(([chain, sources]) => {
      const manager = managerOf(chain, tables);
      const message =
        `the chain ${chain} drops VRRP (IP protocol 112): this node takes the floating address ` +
        `while another one holds it${placeholderNote(sources)}${kept(manager)}`;
      return problemIn(topic, message, admit(manager, chain, vrrp, sources));
    });
  });
}

/**
 * The chain that closes other ports, but opens this one to everybody. A rule for one interface does
 * not count, because that may lead to a private network.
 */
function openingChain(tables: readonly FirewallTable[], port: NodePort): string | undefined {
  for (const family of [4, 6] as const) {
    const stranger: Arrival = { family, link: '', sender: 'stranger' };
    const chain = closingChain(tables, unusedPort, stranger);
    if (chain !== undefined && isOpen(tables, port, stranger)) return chain;
  }
  return undefined;
}

/** Without the daemon's own tables. */
export function foreignTables(tables: readonly FirewallTable[]): FirewallTable[] {
  return tables.filter(
    ({ name }) => ![hostTable, wireguardTable].some((own) => name.endsWith(` ${own}`)),
  );
}

/** Only advice, and none without a firewall, because the provider's may be in front. */
export function checkOpenPorts(facts: EntranceFacts): Finding[] {
  const tables = foreignTables(facts.machine.firewallTables);
  return swarmPorts(facts.info).flatMap((port) => {
    const chain = openingChain(tables, port);
    if (chain === undefined) return [];
    const manager = managerOf(chain, tables);
    const sources = visitorsOf(facts, port.senders)
      .map(({ source }) => source)
      .filter((source) => canAdmit(manager, chain, source));
    const steps =
      sources.length === 0
        ? 'the nodes use the other IP version, so delete the open rule'
        : 'admit only the nodes, and then delete the open rule';
    const message =
      `the chain ${chain} opens port ${port.port}/${port.protocol} to everybody: ` +
      `${steps}${placeholderNote(sources)}${kept(manager)}`;
    const admission = sources.length === 0 ? undefined : admit(manager, chain, port, sources);
    const deletion = deleteOpenRule(manager, chain, port);
    if (deletion === undefined) {
      const how = `find its handle with "nft -a list ruleset", and run "nft delete rule ${chain} handle NUMBER"`;
      return adviceOn(topic, `${message}. To delete it, ${how}`, admission);
    }
    // After a rule for only one of the nodes, the deletion would cut off the others.
    const separator = addressesOf(sources).includes(anyNode) ? '   # at last: ' : ' && ';
    return adviceOn(topic, message, admission ? `${admission}${separator}${deletion}` : deletion);
  });
}
