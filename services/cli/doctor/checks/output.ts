/** Checks that the firewall lets the node's own packets leave. Pure. */
import { parseIp } from '#lib/ip/ip-block';
import { type NodePort, stoppingChain } from '#machine/network/firewall/ports';
import type { FirewallTable } from '#machine/network/firewall/verdict';
import { hostLink, uplinkAddress } from '#machine/network/names';
import {
  wireguardAddress,
  wireguardLink,
  wireguardNumberMax,
} from '#machine/network/wireguard/numbers';
import { parseHostPort } from '#services/shared/host/address';
import { findingIn } from '../finding.ts';
import { allowOut, kept, managerOf, type Outgoing } from '../firewall-commands.ts';
import { movePort, type NeededPort, neededPorts, swarmLink } from '../ports.ts';
import type { EntranceFacts, Finding } from '../types.ts';
import { foreignTables, otherDataPaths, unusedPort } from './ports.ts';

/** Packets that the node must be able to send. */
interface Flow extends Pick<NeededPort, 'use' | 'isRequired'> {
  readonly port: NodePort;
  /** Undefined if the interface is not known. */
  readonly link: string | undefined;
  /** Empty if they are not known. */
  readonly addresses: readonly string[];
  /** Completes "packets to …". */
  readonly target: string;
  readonly rule: Outgoing;
}

function toNodes(facts: EntranceFacts, needed: NeededPort, addresses: readonly string[]): Flow {
  const { protocol, port, except = [] } = needed;
  const isInside = needed.senders === 'wireguard';
  const users = addresses.filter((address) => !except.includes(address));
  return {
    ...needed,
    port: { protocol, port },
    link: isInside ? wireguardLink : swarmLink(facts.machine.links, facts.info)?.name,
    // Any address of the mesh stands for all.
    addresses: isInside ? [wireguardAddress(wireguardNumberMax)] : users,
    target: `port ${port}/${protocol} of other nodes`,
    rule: isInside ? { link: wireguardLink } : { port: { protocol, port } },
  };
}

/** A machine outside a swarm will call the default port. */
function toManagers(facts: EntranceFacts): Flow[] {
  const { NodeID, RemoteManagers } = facts.info?.Swarm ?? {};
  const others = RemoteManagers?.filter((manager) => manager.NodeID !== NodeID) ?? [];
  const managers = (NodeID ? others.map(({ Addr }) => Addr) : ['']).map((one) =>
    parseHostPort(one),
  );
  return [...new Set(managers.map(({ port }) => port))].map((port) => {
    const use = 'this node cannot reach the managers';
    const needed = { protocol: 'tcp', port, senders: 'nodes', use, isRequired: true } as const;
    const hosts = managers.filter((one) => one.port === port).map(({ host }) => host);
    return toNodes(facts, needed, hosts);
  });
}

const toContainers: readonly Flow[] = [
  {
    ...{ port: unusedPort, link: hostLink, addresses: [], rule: { link: hostLink } },
    target: `containers (interface ${hostLink})`,
    use: 'routes do not reach their tasks',
    isRequired: false,
  },
  {
    // The kernel translates the address before these chains, but changes the interface after them.
    ...{ port: unusedPort, link: 'lo', addresses: [uplinkAddress] },
    rule: { address: uplinkAddress },
    target: uplinkAddress,
    use: "published ports do not answer this node's own programs, as on localhost",
    isRequired: false,
  },
];

function flowsOf(facts: EntranceFacts): Flow[] {
  const peers = otherDataPaths(facts);
  const tunnels = neededPorts(facts.info, facts.machine).filter(
    ({ senders }) => senders !== 'nodes',
  );
  return [
    ...toManagers(facts),
    ...[...tunnels, ...(peers.length === 0 ? [] : [movePort])].map((needed) =>
      toNodes(facts, needed, peers),
    ),
    ...toContainers,
  ];
}

/** One finding for each chain that certainly drops packets of a flow. */
export function checkOutput(facts: EntranceFacts, all: readonly FirewallTable[]): Finding[] {
  const tables = foreignTables(all);
  const usual = facts.info?.Swarm.NodeAddr.includes(':') === true ? 6 : 4;
  return flowsOf(facts).flatMap(({ port, link, addresses, target, use, isRequired, rule }) => {
    const chains = (addresses.length === 0 ? [''] : addresses).flatMap((address) => {
      const receiver = parseIp(address);
      const family = receiver?.family ?? (link === hostLink ? 4 : usual);
      return stoppingChain(tables, port, { family, link, receiver }) ?? [];
    });
    return [...new Set(chains)].map((chain) => {
      const manager = managerOf(chain, tables);
      const fix = allowOut(manager, chain, rule);
      const how = fix ? kept(manager) : '; allow them in the policy whose ingress zone is HOST';
      const message = `the chain ${chain} drops this node's packets to ${target}: ${use}${how}`;
      return findingIn('Firewall', isRequired ? 'problem' : 'advice', message, fix);
    });
  });
}
