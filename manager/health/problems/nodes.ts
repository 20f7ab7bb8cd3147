/** Judges the nodes and the majority of managers. Pure. */

import { type Hint, hint } from '#manager/health/explain/finding';
import { tooOldCause, tooOldRemedy } from '#manager/model/too-old';
import { countsForQuorum, type Voter } from '#manager/model/voters';
import { nodeCertificateExpiryMs } from '#manager/nodes/ca/cluster-signer';
import { isRefused, restartMsOf } from '#manager/nodes/dispatcher/node-writes';
import { isFormerEntry } from '#manager/nodes/membership/former-entry';
import { originOf } from '#manager/sources/takeover/origins';
import type { ReadTx } from '#manager/state/store/types';
import { listed } from '#manager/traffic/edge/publication';
import { obstacleFor } from '#model/checks/levels/obstacles';
import { lacks, runsShoald } from '#model/levels/nodes';
import { gatewayClaims, nodeClashes } from '#model/network/claims';
import { clashKind } from '#model/network/clashes';
import { hostnameOf, isDown } from '#model/node/basics';
import { isDrainedForReboot, isRebooting } from '#model/node/reboot';
import { problemRecords } from '#model/problems/open';
import { isDrained } from '#model/volumes/drain';
import { type Node, NodeRole, NodeStatusState, ProblemSeverity } from '#proto/gen/swarm';
import { judgeCertificate } from './certificates.ts';
import { judgeClearText } from './clear-text.ts';
import { diskFaultOf, judgeConditions } from './conditions.ts';
import { judgeLaterState } from './later-state.ts';
import type { Unsteadiness } from './losses.ts';
import { judgePaths, type PathFacts } from './paths.ts';
import {
  ids,
  minuteMs,
  ofNode,
  returnsMin,
  returnsWithinMs,
  type Symptom,
  symptom,
  theSwarm,
  undecided,
  type Verdict,
} from './symptom.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

export interface NodeFacts extends PathFacts {
  readonly voters: readonly Voter[];
  unsteadinessOf(node: Node, listedCalmMs: number): Unsteadiness | undefined;
}

/** Shorter than the patience with services, so that the node is listed before what it causes. */
const lostMs = 10_000;
/** For `shoal node reboot`, which waits about as long for a machine itself. */
export const plannedRebootMs = 15 * minuteMs;
/** For a machine that has said that it shuts down. */
export const announcedStopMs = 5 * minuteMs;
/** A new manager needs time to receive a large state. */
const promotionMs = 2 * minuteMs;

/** A user has emptied the worker and turned it off. Managers are often drained for good. */
export function isRetired(node: Node): boolean {
  return isDrained(node) && isDown(node) && node.role === NodeRole.WORKER && !isRebooting(node);
}

/** Whether the node's own symptom may explain why tasks do not run. */
export function isAway(node: Node): boolean {
  return isRebooting(node) || (node.status?.state !== NodeStatusState.READY && !isRetired(node));
}

function patienceWith(node: Node): number {
  if (isRebooting(node)) return plannedRebootMs;
  if (node.status?.shutdownAt !== undefined) return announcedStopMs;
  // After this time the node is down, and its tasks are replaced.
  const restartMs = restartMsOf(node);
  return restartMs === undefined ? lostMs : Math.min(restartMs + lostMs / 2, plannedRebootMs);
}

/** A takeover stores Docker's nodes as down, with Docker's description, until `shoald` joins. */
function isStillDockers(view: ReadTx, node: Node): boolean {
  const isUnseen = node.status?.state === NodeStatusState.DOWN && !runsShoald(node);
  return isUnseen && originOf(view, node.id).digest !== '';
}

function lossHint(view: ReadTx, node: Node): Hint {
  const { id, role } = node;
  if (isFormerEntry(view, node)) {
    const joined = 'A machine with its name and address has joined again';
    return role === NodeRole.MANAGER
      ? hint(`${joined}. Demote the former entry, and then remove it`, 'node', 'demote', id)
      : hint(`${joined}. Remove the former entry`, 'node', 'rm', id);
  }
  const check = 'Check the machine and its network';
  const isLocking = view.cluster.all()[0]?.spec?.encryptionConfig?.autoLockManagers === true;
  return isLocking && role === NodeRole.MANAGER
    ? hint(`${check}. After a restart, the manager is locked. There, run`, 'swarm', 'unlock')
    : hint(`${check}. There, run`, 'doctor');
}

/** A node that is down has silent peers only while its machine answers another node. */
function cutLinkOf(view: ReadTx, node: Node): Partial<Verdict> | undefined {
  const peers = node.fitness?.silentPeerIds.flatMap((id) => view.node.get(id) ?? []) ?? [];
  if (peers.length === 0) return undefined;
  const link = `the link between ${hostnameOf(node)} and ${listed(peers.map(hostnameOf))}`;
  return {
    kind: 'link-cut',
    cause: `${link} is cut, so ${hostnameOf(node)} counts as down, although other nodes reach it`,
    hints: [hint('Check the firewalls and the network. On both nodes, run', 'doctor')],
    impairs: [node, ...peers].map(({ id }) => id),
  };
}

function lossOf(view: ReadTx, node: Node, isUnreachable: boolean): Verdict | undefined {
  const hints = [lossHint(view, node)];
  const common = { severity: WARNING, hints, patienceMs: patienceWith(node) };
  if (node.status?.state === NodeStatusState.DOWN) {
    const { message } = node.status;
    const down: Verdict = {
      ...common,
      kind: 'node-down',
      cause: `is down${message && `: ${message}`}`,
    };
    const isPlanned = isRebooting(node) || node.status.shutdownAt !== undefined;
    return isPlanned ? down : { ...down, impairs: [node.id], ...cutLinkOf(view, node) };
  }
  if (restartMsOf(node) !== undefined) {
    return { ...common, kind: 'node-down', cause: `is away: ${node.status?.message}` };
  }
  if (isUnreachable) {
    const cause = 'is a manager that the leader does not reach, so it has no vote';
    const rootId = diskFaultOf(node) ?? `condition/${node.id}/manager-stopped`;
    return { ...common, kind: 'manager-unreachable', cause, rootId };
  }
  // What waits for a node that is drained for its reboot then follows from this.
  if (!isDrainedForReboot(node)) return undefined;
  const resume = hint('Complete the reboot', 'node', 'reboot', ofNode(node).objectName);
  const cause = 'is still drained for a reboot';
  return { ...common, kind: 'reboot-unfinished', cause, hints: [resume] };
}

function unsteadyVerdict({ count, calmMs }: Unsteadiness, loss: Verdict | undefined): Verdict {
  const often = `${count} times within ${returnsWithinMs / minuteMs} minutes`;
  const cause = `was lost ${count < returnsMin ? 'repeatedly' : often}`;
  if (loss !== undefined)
    return { ...loss, cause: `${loss.cause}; it ${cause}`, calmMs, patienceMs: 0 };
  const help =
    'Check its cable, switch, power and load. On a slow link, give nodes more time with ' +
    '"shoal swarm update --dispatcher-heartbeat"';
  return {
    kind: 'node-unsteady',
    severity: WARNING,
    cause,
    hints: [hint(help)],
    calmMs,
    patienceMs: 0,
  };
}

function refusedVerdict(node: Node): Verdict {
  return {
    kind: 'node-too-old',
    // A manager keeps its vote, and may become the leader.
    severity: node.role === NodeRole.MANAGER ? CRITICAL : WARNING,
    cause: tooOldCause,
    hints: [hint(`${tooOldRemedy}. Through ssh, run`, 'node', 'upgrade', ofNode(node).objectName)],
    patienceMs: 0,
  };
}

function judgePresence(facts: NodeFacts, node: Node, isUnreachable: boolean): Symptom[] {
  if (isRetired(node)) return [];
  const id = ids.node(node.id);
  if (isRefused(node)) return [symptom(id, ofNode(node), refusedVerdict(node))];
  const loss = lossOf(facts.view, node, isUnreachable);
  const unsteadiness = facts.unsteadinessOf(node, problemRecords.get(facts.view, id)?.calmMs ?? 0);
  const verdict =
    unsteadiness === undefined
      ? loss
      : { impairs: [node.id], suspects: [node.id], ...unsteadyVerdict(unsteadiness, loss) };
  if (verdict !== undefined) return [symptom(id, ofNode(node), verdict)];
  const isKnown = node.status?.state === NodeStatusState.READY;
  return isKnown ? [] : [undecided(id)];
}

function judgeMajority(voters: readonly Voter[]): Symptom[] {
  const missing = voters.filter((voter) => !countsForQuorum(voter));
  const reached = voters.length - missing.length;
  const [first] = missing;
  if (first === undefined || reached > Math.floor(voters.length / 2) + 1) return [];
  return [
    symptom(ids.majority, theSwarm, {
      kind: 'no-spare-manager',
      severity: CRITICAL,
      cause: `${reached} of ${voters.length} managers are reachable: if one more fails, the swarm has no leader`,
      hints: [hint('Bring the others back, or demote them and promote workers', 'node', 'ls')],
      rootId: first.reachable ? lagId(first) : ids.node(first.nodeId),
    }),
  ];
}

function lagId({ nodeId }: Voter): string {
  return `lag/${nodeId}`;
}

function judgeLag(view: ReadTx, voter: Voter): Symptom[] {
  const node = view.node.get(voter.nodeId);
  if (node === undefined || !voter.reachable || voter.isBehind !== true) return [];
  // A new leader begins the minute again.
  if (voter.isLagging !== true) return [undecided(lagId(voter))];
  const help = 'Check its disk, its link and its version. On that node, run';
  return [
    symptom(lagId(voter), ofNode(node), {
      kind: 'manager-behind',
      severity: WARNING,
      cause:
        'is a manager that answers but does not follow the log, so it does not count for the quorum',
      hints: [hint(help, 'doctor')],
      rootId: diskFaultOf(node),
      patienceMs: 0,
    }),
  ];
}

/** A node that should be a manager has no vote, usually because its version is too old. */
function judgePromotion(view: ReadTx, node: Node, voters: readonly Voter[]): Symptom[] {
  if (node.spec?.desiredRole !== NodeRole.MANAGER || voters.length === 0) return [];
  if (voters.some(({ nodeId }) => nodeId === node.id)) return [];
  const id = `promotion/${node.id}`;
  if (node.status?.state !== NodeStatusState.READY) return [undecided(id)];
  const object = ofNode(node);
  const why = obstacleFor(view, (feature) => lacks(node, feature));
  const help =
    why === undefined
      ? hint('On that node, run', 'doctor')
      : hint('Upgrade it, or keep it a worker', 'node', 'demote', object.objectName);
  return [
    symptom(id, object, {
      kind: 'promotion-waits',
      severity: WARNING,
      cause: `waits to become a manager${why ?? ', and has no vote yet'}`,
      hints: [help],
      patienceMs: why === undefined ? promotionMs : 0,
    }),
  ];
}

function judgeClashes(view: ReadTx): Symptom[] {
  return nodeClashes(view, gatewayClaims(view)).map(({ node, claim, cause, remedy }) =>
    symptom(ids.clash(claim.subnet), ofNode(node), {
      kind: clashKind,
      severity: WARNING,
      cause,
      hints: [hint(remedy)],
      patienceMs: 0,
    }),
  );
}

export function judgeNodes(facts: NodeFacts): Symptom[] {
  const { view, voters, nowMs } = facts;
  const nodes = view.node.all().filter((node) => !isStillDockers(view, node));
  const unreachable = new Set(voters.flatMap((one) => (one.reachable ? [] : one.nodeId)));
  const presence = nodes.flatMap((node) => judgePresence(facts, node, unreachable.has(node.id)));
  const expiryMs = nodeCertificateExpiryMs(view.cluster.all()[0]);
  const present = nodes.filter((node) => !isRetired(node));
  return [
    ...presence,
    ...voters.flatMap((voter) => judgeLag(view, voter)),
    ...judgeMajority(voters),
    ...judgeLaterState(view),
    ...judgeConditions(view, present),
    ...judgePaths(facts, present),
    ...present.flatMap((node) => judgeCertificate(node, expiryMs, nowMs)),
    ...present.flatMap((node) => judgePromotion(view, node, voters)),
    ...judgeClashes(view),
    ...judgeClearText(view),
  ];
}
