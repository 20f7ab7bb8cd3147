/** What the network of a node lacks: the codes, and their sentences. */
import type { NodeFinding } from '#proto/gen/swarm';
import { wireguardPort } from '../network/tunnel-ports.ts';
import { isKernelCode, type KernelCode, kernelFeatures } from './kernel-features.ts';

/** For tables; `%` stands for the subject. They are part of problems' ids, so they cannot change. */
const summaries = {
  'no-namespaces': 'cannot start containers',
  'no-networks': 'Containers have no networks on this node',
  'probe-timeout': 'Checks of the kernel timed out, perhaps because the machine is overloaded',
  'firewall-drops': 'firewall drops packets of containers',
  'firewall-unread': '%',
  'port-in-use': 'Published port % is not answered on this node',
  'edge-port-in-use': "Port % does not lead to the swarm's routes on this node",
  'other-family': 'does not reach other nodes',
  'silent-tunnel': 'does not reach other nodes',
  'silent-wireguard': 'Routes do not reach tasks of encrypted networks',
  'closed-paths': 'cannot encrypt',
  'lossy-tunnel': 'packets are lost',
  /** Ends a list of silent nodes, and is not a condition of its own. */
  'more-nodes': '',
  /** A sentence without a code that this version knows. */
  other: '%',
} as const;

export type LackCode = KernelCode | keyof typeof summaries;

export function otherLack(message: string): Lack {
  return { code: 'other', subject: message.split(': ', 1)[0] ?? message, peerId: '', message };
}

export interface Lack extends NodeFinding {
  readonly code: LackCode;
  readonly message: string;
}

/** A lack or a condition among the warnings of a daemon, whose version may be newer. */
export interface CodedWarning extends Pick<Lack, 'subject' | 'message'> {
  readonly code: string;
}

export function isLackCode(code: string): code is LackCode {
  return isKernelCode(code) || Object.hasOwn(summaries, code);
}

export function summaryOf(code: LackCode, subject: string): string {
  if (isKernelCode(code)) return kernelFeatures[code].summary;
  return summaries[code].replace('%', () => subject);
}

export function messagesOf(lacks: readonly Lack[]): string[] {
  return lacks.map(({ message }) => message);
}

function lack(code: LackCode, message: string, subject = '', peerId = ''): Lack {
  return { code, subject, peerId, message };
}

export function missingFeature(code: KernelCode, reason: string): Lack {
  const { name, modules, consequence } = kernelFeatures[code];
  const noun = modules.length === 1 ? 'module' : 'modules';
  const list = modules.length === 0 ? '' : ` (${noun} ${modules.join(', ')})`;
  return lack(code, `Without ${name}${list}, ${consequence}: ${reason}`);
}

export function noNamespaces(reason: string): Lack {
  const message = `Network namespaces cannot be created, so no container starts: ${reason}`;
  return lack('no-namespaces', message);
}

export function noNetworks(reason: string): Lack {
  return lack('no-networks', `${summaries['no-networks']}: ${reason}`);
}

/** None if there are no features. */
export function probeTimeouts(features: readonly string[]): Lack[] {
  if (features.length === 0) return [];
  return [lack('probe-timeout', `${summaries['probe-timeout']}: ${features.join('; ')}`)];
}

export function firewallDrops(chain: string, directions: readonly string[], remedy: string): Lack {
  const what = `what is forwarded ${directions.join(' and ')} containers`;
  return lack('firewall-drops', `The firewall chain ${chain} drops ${what}: ${remedy}`, chain);
}

export function unreadNftables(reason: string): Lack {
  const what =
    "Without the node's nftables rules, it is unknown whether they drop containers' packets";
  return lack('firewall-unread', `${what}: ${reason}`, what);
}

export function unreadIptables(file: string, link: string, reason: string): Lack {
  const what =
    `The node has rules of the legacy ip_tables (${file} names the table filter), ` +
    'and they cannot be read';
  const remedy = `if their chain FORWARD drops packets, accept the interface ${link} there`;
  return lack('firewall-unread', `${what}: ${remedy}: ${reason}`, what);
}

/** `port` has its protocol, as in `80/tcp`. */
export function portInUse(port: string, address: string): Lack {
  const why = `a process of the node listens on ${address}; other nodes answer it`;
  return lack('port-in-use', `${summaryOf('port-in-use', port)}: ${why}`, port);
}

export function edgePortInUse(port: string, container: string, alternative: string): Lack {
  const why = `container ${container} publishes it. Stop the container, ${alternative}`;
  return lack('edge-port-in-use', `${summaryOf('edge-port-in-use', port)}: ${why}`, port);
}

interface Peer {
  readonly nodeId: string;
  readonly hostname: string;
  readonly address: string;
}

export function otherFamily({ nodeId, hostname, address }: Peer, ownAddress: string): Lack {
  const message =
    `Containers here do not reach those of node ${hostname}: its address ${address} and ` +
    `this node's ${ownAddress} are of different families; join with another --data-path-addr`;
  return lack('other-family', message, '', nodeId);
}

/** doctor knows the node's firewall, and the addresses to admit. */
function admitAdvice(port: number): string {
  return `let the two nodes reach each other's UDP port ${port}; "shoal doctor" on each prints the rule`;
}

export function silentTunnel({ nodeId, hostname, address }: Peer, port: number): Lack {
  const message =
    `Containers here do not reach those of node ${hostname}: nothing answers from ${address} ` +
    `through the tunnel. If that node is up, a firewall blocks it: ${admitAdvice(port)}`;
  return lack('silent-tunnel', message, '', nodeId);
}

/** `problem` completes "this node". */
export function closedPaths(problem: string): Lack {
  const message =
    'Containers here do not reach other nodes over public addresses, because that needs ' +
    `encryption, and this node ${problem}. Repair that and restart shoald, or choose clear text ` +
    'with "shoal swarm update --public-traffic clear"';
  return lack('closed-paths', message);
}

export function lossyTunnel({ nodeId, hostname }: Peer): Lack {
  const message = `Packets between nodes are lost: node ${hostname} answers only some of the probes`;
  return lack('lossy-tunnel', message, '', nodeId);
}

export function wireguardSilenceText(hostname: string): string {
  return `node ${hostname} does not answer through WireGuard. If it is up, ${admitAdvice(wireguardPort)}`;
}

export function silentWireguard({ nodeId, hostname }: Peer): Lack {
  const message = `${summaries['silent-wireguard']}: ${wireguardSilenceText(hostname)}`;
  return lack('silent-wireguard', message, '', nodeId);
}

export function moreNodes(count: number): Lack {
  return lack('more-nodes', `The same holds for ${count} more nodes`);
}
