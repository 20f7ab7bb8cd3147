/**
 * Judges what nodes report about the paths between them. Several nodes report one fault, so their
 * reports become one symptom of the node that they have in common. Pure.
 */
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { listed } from '#manager/traffic/edge/publication';
import { alertLedgers, ledgerKey } from '#model/alerts/records';
import { msOfTimestamp } from '#model/base/time';
import { isEncryptedAt, tunnelAddressOf } from '#model/network/public-traffic';
import { defaultTunnelPort, wireguardPort } from '#model/network/tunnel-ports';
import { hostnameOf } from '#model/node/basics';
import {
  conditionIdOf,
  isOfPath,
  lacksOf,
  type PathCode,
  peerReturnMs,
  peersIn,
} from '#model/node/conditions';
import { problemRecords } from '#model/problems/open';
import { type Node, NodeStatusState, type Problem, ProblemSeverity } from '#proto/gen/swarm';
import { blame, type Path } from './blame.ts';
import { ids, ofNode, type Symptom, symptom, undecided, usualPatienceMs } from './symptom.ts';
import { isYoung } from './track.ts';

/**
 * A node may take 20 s to report a change, and one that has returned needs time for its tunnels.
 * Until then, reports may be missing, or be about an outage that is over.
 */
const reportsMs = 45_000;
/** For this long after a node has returned, reports about its paths are usually about its absence. */
const staleReportsMs = 30_000;

export interface PathFacts {
  readonly view: ReadTx;
  readonly nowMs: number;
  /** The time since the node was last down. */
  upMsOf(nodeId: string): number;
}

interface Report {
  readonly code: PathCode;
  readonly ends: readonly [reporter: Node, peer: Node];
  readonly isConfirmed: boolean;
}

/** One kind of failure is judged at a time. */
interface Scope extends PathFacts {
  readonly code: PathCode;
}

/** A node rarely changes while it is down, so its last change tells since when it is. */
function isLongDown({ status, meta }: Node, nowMs: number): boolean {
  if (status?.state !== NodeStatusState.DOWN) return false;
  return !meta?.updatedAt || Math.abs(nowMs - msOfTimestamp(meta.updatedAt)) > peerReturnMs;
}

function reportsOf(view: ReadTx, node: Node): Report[] {
  const unconfirmed = node.description?.unconfirmed ?? [];
  return [...lacksOf(node.description), ...unconfirmed].filter(isOfPath).flatMap((finding) =>
    peersIn(view, finding).map((peer): Report => {
      const isConfirmed = !unconfirmed.includes(finding);
      return { code: finding.code, ends: [node, peer], isConfirmed };
    }),
  );
}

function absentEnd({ ends }: Report): Node | undefined {
  return ends.find(({ status }) => status?.state !== NodeStatusState.READY);
}

function idOf({ code }: Scope, nodeId: string): string {
  return conditionIdOf(nodeId, { code, subject: '', peerId: '' });
}

function listedOf(scope: Scope, nodeId: string): Problem | undefined {
  return problemRecords.get(scope.view, idOf(scope, nodeId));
}

/** Whether the node's problem is listed, or the alert about its end has yet to be sent. */
function isKnown(scope: Scope, nodeId: string): boolean {
  const { announced = [] } = alertLedgers.get(scope.view, ledgerKey) ?? {};
  const id = idOf(scope, nodeId);
  return listedOf(scope, nodeId) !== undefined || announced.some((one) => one.id === id);
}

function causeOf({ view, code }: Scope, node: Node, peers: readonly Node[]): string {
  const names = listed(peers.map(hostnameOf).sort());
  const link = peers.length === 1 && `the link between ${hostnameOf(node)} and ${names}`;
  if (code === 'lossy-tunnel') {
    return link ? `${link} loses packets` : `is losing packets to or from ${names}`;
  }
  const [cluster] = view.cluster.all();
  const isPublic = (end: Node): boolean => isEncryptedAt(cluster, tunnelAddressOf(end));
  const tunnelTo = (peer: Node): string =>
    code === 'silent-wireguard' || isPublic(node) || isPublic(peer)
      ? `WireGuard (UDP port ${wireguardPort})`
      : `VXLAN (UDP port ${cluster?.vxlanudpport || defaultTunnelPort})`;
  const tunnel = [...new Set(peers.map(tunnelTo))].sort().join(' or ');
  return link
    ? `${link} does not carry ${tunnel}, so their containers do not reach each other`
    : `does not reach the containers of ${names}: ${tunnel} does not pass`;
}

/** A short absence does not look like a loss of packets, which takes several gaps. */
function mayBeStale({ code, upMsOf }: Scope, ends: readonly Node[]): boolean {
  return code !== 'lossy-tunnel' && ends.some(({ id }) => upMsOf(id) < staleReportsMs);
}

function symptomOf(scope: Scope, node: Node, peers: readonly Node[]): Symptom {
  const { view, code } = scope;
  const ends = [node, ...peers];
  const [isLoss, isLink] = [code === 'lossy-tunnel', peers.length === 1];
  const where = isLink ? 'both nodes' : 'that node';
  const help = isLoss
    ? hint(`Check the cable, the switch port and the network load of ${where}`)
    : hint(`Check the firewalls and the network. On ${where}, run`, 'doctor');
  // Nodes have watched a loss for some time, and two paths leave no doubt about the node.
  const patienceMs = isLoss && !isLink ? usualPatienceMs : reportsMs;
  // Neither another problem nor an effect may get a healthy node listed early.
  const isDoubtful = listedOf(scope, node.id) === undefined && mayBeStale(scope, ends);
  const isUrgent = !isDoubtful && (isLink ? [node] : ends).some(({ id }) => isKnown(scope, id));
  return symptom(idOf(scope, node.id), ofNode(node), {
    kind: isLoss ? 'packet-loss' : 'network',
    severity: ProblemSeverity.WARNING,
    cause: causeOf(scope, node, peers),
    hints: [help],
    patienceMs: isUrgent ? 0 : patienceMs,
    impairs: isDoubtful ? [] : ends.map(({ id }) => id),
    // A route into the gateway block of either node takes the packets of their tunnel.
    rootId: ends
      .map(({ gatewaySubnet }) => ids.clash(gatewaySubnet))
      .find((id) => problemRecords.get(view, id) !== undefined),
  });
}

/** Keeps a problem that has turned out to be part of another. Its end would be false news. */
function following(problem: Problem, rootId: string): Symptom {
  return { id: problem.id, problem: { ...problem, rootId }, patienceMs: 0 };
}

function judgeFailing(scope: Scope, reports: readonly Report[]): Symptom[] {
  const { view } = scope;
  const paths = reports.map(({ ends: [reporter, peer] }): Path => [reporter.id, peer.id]);
  const faulty = blame(paths, (id) => isKnown(scope, id));
  return [...faulty].flatMap(([id, peerIds]) => {
    const [node, ...peers] = [id, ...peerIds].flatMap((one) => view.node.get(one) ?? []);
    if (node === undefined) return [];
    const own = symptomOf(scope, node, peers);
    const cleared = peers.filter((peer) => !faulty.has(peer.id));
    const earlier = cleared.flatMap((peer) => listedOf(scope, peer.id) ?? []);
    return [own, ...earlier.map((problem) => following(problem, own.id))];
  });
}

/** A path that has failed shortly before one of its ends was lost follows from that loss. */
function judgeUnknown(scope: Scope, report: Report): Symptom[] {
  const absent = absentEnd(report);
  // An unsteady node may follow from the path. In a cycle, all followers would lose their root.
  const rootOfLoss = absent && problemRecords.get(scope.view, ids.node(absent.id))?.rootId;
  return report.ends.flatMap(({ id }) => {
    const problem = listedOf(scope, id);
    if (problem === undefined) return [];
    return absent !== undefined && problem.id !== rootOfLoss && isYoung(problem, scope.nowMs)
      ? following(problem, ids.node(absent.id))
      : undecided(problem.id);
  });
}

export function judgePaths(facts: PathFacts, nodes: readonly Node[]): Symptom[] {
  const { view, nowMs } = facts;
  const all = nodes
    .flatMap((node) => reportsOf(view, node))
    .filter(({ ends }) => !ends.some((end) => isLongDown(end, nowMs)));
  // A report says something about the path only while both nodes are up.
  const isValid = (one: Report): boolean => one.isConfirmed && absentEnd(one) === undefined;
  return [...Map.groupBy(all, ({ code }) => code)].flatMap(([code, reports]) => {
    const scope = { ...facts, code };
    const unknown = reports.filter((one) => !isValid(one));
    return [
      ...judgeFailing(scope, reports.filter(isValid)),
      ...unknown.flatMap((one) => judgeUnknown(scope, one)),
    ];
  });
}
