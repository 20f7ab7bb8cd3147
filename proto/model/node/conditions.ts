/**
 * The conditions of a node: the problems that an operator should see. A node reports them in its
 * description. Conditions of its network are derived from `lacks`, which all versions send. The
 * leader finds its clones.
 */
import {
  createNodeCondition,
  type Node,
  type NodeCondition,
  NodeStatusState,
} from '#proto/gen/swarm';
import { cloneConditions } from './clones.ts';
import type { Feature } from './features.ts';

interface LackKind {
  readonly sentence: RegExp;
  readonly summary: string;
  /** The lack matters only while a service uses this. */
  readonly feature?: Feature;
}

/** The first match counts. */
const lackKinds: readonly LackKind[] = [
  { sentence: /no container starts|none starts/, summary: 'cannot start containers' },
  { sentence: /^Without VXLAN/, summary: 'no overlay networks', feature: 'overlay' },
  { sentence: /^Without nftables number/, summary: 'no virtual addresses', feature: 'overlay' },
  { sentence: /^Without nftables address/, summary: 'no published ports', feature: 'ports' },
  { sentence: /^Without nftables masq/, summary: 'containers reach no outside address' },
  { sentence: /^Without nftables hash/, summary: 'no session affinity', feature: 'affinity' },
  { sentence: /^Without the deletion of tracked/, summary: 'no conntrack', feature: 'udp' },
  // Nodes up to 0.2.0 delete tracked connections only if they have this program.
  { sentence: /^Without the program conntrack/, summary: 'no conntrack', feature: 'udp' },
  { sentence: /^Without macvlan/, summary: 'no macvlan networks', feature: 'macvlan' },
  { sentence: /^Without (nftables for )?IPv6/, summary: 'no IPv6', feature: 'ipv6' },
  { sentence: /^Without SCTP/, summary: 'no SCTP', feature: 'sctp' },
  { sentence: /^Without WireGuard/, summary: 'no encrypted networks', feature: 'encryption' },
  { sentence: /^The firewall chain/, summary: 'firewall drops packets of containers' },
  { sentence: /^Containers here do not reach/, summary: 'does not reach other nodes' },
  { sentence: /^packets to .* are lost/, summary: 'large packets are lost' },
];

/** Ends a list of sentences about other nodes, and is not a condition of its own. */
const continuation = /^The same holds for /;

/** Asked only about features that a node lacks. */
export type IsUsed = (feature: Feature) => boolean;

function conditionOfLack(message: string, isUsed: IsUsed): NodeCondition | undefined {
  if (continuation.test(message)) return undefined;
  const kind = lackKinds.find(({ sentence }) => sentence.test(message));
  if (kind?.feature !== undefined && !isUsed(kind.feature)) return undefined;
  const summary = kind?.summary ?? message.split(': ', 1)[0] ?? message;
  return createNodeCondition({ type: 'network', summary, message });
}

/** All conditions, except for missing features that no service uses. */
export function conditionsOf(node: Node, isUsed: IsUsed): readonly NodeCondition[] {
  const { conditions = [], lacks = [] } = node.description ?? {};
  const others = lacks.filter((lack) => !conditions.some(({ message }) => message === lack));
  const ofNetwork = others.flatMap((lack) => conditionOfLack(lack, isUsed) ?? []);
  return [...conditions, ...cloneConditions(node), ...ofNetwork];
}

/** The sentences about another node that answers no probes, through the tunnel or WireGuard. */
const silences = [
  /^Containers here do not reach those of node (.+?): nothing answers /,
  /^Routes do not reach tasks of encrypted networks: node (.+?) does not answer /,
];

/** Whether the message says that another node does not answer. */
export function isSilence(message: string): boolean {
  return silences.some((sentence) => sentence.test(message));
}

/**
 * If the condition says that another node is silent, those of `nodes` that have its hostname.
 * Otherwise undefined. The reporting node cannot tell a firewall from a machine that is off.
 */
export function silentAmong(
  nodes: readonly Node[],
  { message }: NodeCondition,
): readonly Node[] | undefined {
  const [hostname] = silences.flatMap((sentence) => sentence.exec(message)?.[1] ?? []);
  if (hostname === undefined) return undefined;
  return nodes.filter(({ description }) => description?.hostname === hostname);
}

export function unreadyNodes(nodes: readonly Node[]): readonly Node[] {
  return nodes.filter(({ status }) => status?.state !== NodeStatusState.READY);
}

/** The condition because of which the node takes no new tasks; undefined if there is none. */
export function refusalOf(node: Node | undefined): NodeCondition | undefined {
  return node?.description?.conditions.find(({ refusesTasks }) => refusesTasks);
}

/** The summaries in one line, each once. */
export function summarize(conditions: readonly Pick<NodeCondition, 'summary'>[]): string {
  return [...new Set(conditions.map(({ summary }) => summary))].join('; ');
}
