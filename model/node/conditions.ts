/**
 * The conditions of a node: the problems that an operator should see. A node reports them in its
 * description. Conditions of its network are derived from `lacks`, which all versions send. The
 * leader finds its clones.
 */
import {
  createNodeCondition,
  type Node,
  type NodeCondition,
  type NodeDescription,
  type NodeFinding,
  NodeStatusState,
} from '#proto/gen/swarm';
import type { Feature } from '../network/features.ts';
import { isKernelCode, kernelFeatures } from '../reasons/kernel-features.ts';
import { isLackCode, type Lack, type LackCode, otherLack, summaryOf } from '../reasons/lacks.ts';
import { cloneConditions } from './clones.ts';

export type ConditionType =
  | 'api-certificate'
  | 'clone'
  | 'containerd-downgraded'
  | 'containerd-hung'
  | 'damaged-file'
  | 'dashboard'
  | 'disk-failing'
  | 'disk-filling'
  | 'disk-full'
  | 'disk-read-only'
  | 'disk-slow'
  | 'disk-stalled'
  | 'edge'
  | 'manager-stopped'
  | 'more'
  | 'network'
  | 'reboot-required'
  | 'runtime'
  | 'shim-hung'
  | 'small-mtu'
  | 'volume-damaged'
  | 'volume-plugin';

export type FindingCode = ConditionType | LackCode;

export interface Condition extends NodeCondition, NodeFinding {}

/** How long a finding about another node is kept while that is away: enough for most reboots. */
export const peerReturnMs = 3 * 60_000;

export function nodeCondition(
  fields: Partial<NodeCondition> & { readonly type: ConditionType },
): NodeCondition {
  return createNodeCondition(fields);
}

/** An entry of the description's `unchecked`. */
export function unchecked(code: FindingCode, peerId = ''): NodeFinding {
  return { code, subject: '', peerId };
}

export function findingOf({ code, subject, peerId }: Lack): NodeFinding {
  return { code, subject, peerId };
}

/** The fields of a description that `lacksOf` reads. */
export function describeLacks(all: readonly Lack[]): Pick<NodeDescription, 'lacks' | 'lackCodes'> {
  return { lacks: all.map(({ message }) => message), lackCodes: all.map(findingOf) };
}

/** All states of disks have one check and one problem, because a disk fills before it is full. */
export function checkOf(code: string): string {
  return code.startsWith('disk-') ? 'disk' : code;
}

/** The id of the finding's problem. */
export function conditionIdOf(nodeId: string, { code, subject }: NodeFinding): string {
  return `condition/${nodeId}/${isLackCode(code) ? summaryOf(code, subject) : checkOf(code)}`;
}

/** What the node's network lacks. */
export function lacksOf(description: NodeDescription | undefined): Lack[] {
  const { conditions = [], lacks = [], lackCodes = [] } = description ?? {};
  const repeated = new Set(conditions.map(({ message }) => message));
  return lacks
    .filter((message) => !repeated.has(message))
    .map((message, index) => {
      const { code = '', subject = '', peerId = '' } = lackCodes[index] ?? {};
      return isLackCode(code) ? { code, subject, peerId, message } : otherLack(message);
    });
}

/** Asked only about features that a node lacks. */
export type IsUsed = (feature: Feature) => boolean;

function conditionOfLack(lack: Lack, isUsed: IsUsed): Condition | undefined {
  const { code, subject } = lack;
  const feature = isKernelCode(code) ? kernelFeatures[code].neededFor : undefined;
  if (code === 'more-nodes' || (feature !== undefined && !isUsed(feature))) return undefined;
  return { ...nodeCondition({ type: 'network', summary: summaryOf(code, subject) }), ...lack };
}

/** All conditions, except for missing features that no service uses. */
export function conditionsOf(node: Node, isUsed: IsUsed): readonly Condition[] {
  const typed = [...(node.description?.conditions ?? []), ...cloneConditions(node)];
  return [
    ...typed.map((one) => ({ ...one, code: one.type, subject: '', peerId: '' })),
    ...lacksOf(node.description).flatMap((lack) => conditionOfLack(lack, isUsed) ?? []),
  ];
}

/** Whether another node answers no probes, through the tunnel or WireGuard. */
export function isSilence({ code }: NodeFinding): boolean {
  return code === 'silent-tunnel' || code === 'silent-wireguard';
}

export type PathCode = 'silent-tunnel' | 'silent-wireguard' | 'lossy-tunnel';

/** Whether the finding is about the path to another node, so that either end may be at fault. */
export function isOfPath(
  finding: NodeFinding,
): finding is NodeFinding & { readonly code: PathCode } {
  return isSilence(finding) || finding.code === 'lossy-tunnel';
}

/** Those of `nodes` that the finding is about. */
function peersAmong(nodes: readonly Node[], { peerId }: NodeFinding): readonly Node[] {
  return nodes.filter(({ id }) => id === peerId);
}

export interface NodeView {
  readonly node: { all(): readonly Node[]; get(id: string): Node | undefined };
}

/** The stored nodes that the finding is about. */
export function peersIn(view: NodeView, finding: NodeFinding): readonly Node[] {
  const peer = view.node.get(finding.peerId);
  return peer === undefined ? peersAmong(view.node.all(), finding) : [peer];
}

/**
 * Those of `nodes` that the finding calls silent. The reporting node cannot tell a firewall from a
 * machine that is off.
 */
export function silentAmong(nodes: readonly Node[], finding: NodeFinding): readonly Node[] {
  return isSilence(finding) ? peersAmong(nodes, finding) : [];
}

export function unreadyNodes(nodes: readonly Node[]): readonly Node[] {
  return nodes.filter(({ status }) => status?.state !== NodeStatusState.READY);
}

/** The condition because of which the node takes no new tasks; undefined if there is none. */
export function refusalOf(node: Node | undefined): NodeCondition | undefined {
  return node?.description?.conditions.find(({ refusesTasks }) => refusesTasks);
}

/** Whether a disk of the node has stopped answering. Its tasks may hang although they run. */
export function hasStalledDisk(conditions: readonly NodeCondition[] = []): boolean {
  return conditions.some(({ type }) => type === 'disk-stalled');
}

export function hasSlowDisk(conditions: readonly NodeCondition[] = []): boolean {
  return conditions.some(({ type }) => type === 'disk-slow');
}

/** The summaries in one line, each once. */
export function summarize(conditions: readonly Pick<NodeCondition, 'summary'>[]): string {
  return [...new Set(conditions.map(({ summary }) => summary))].join('; ');
}
