/**
 * Decides which faults have lasted, and what follows from them for each node. It counts looks
 * instead of time, so that a leader which has stalled confirms nothing with old reports. Pure.
 */
import type { ReadTx } from '#manager/state/store/types';
import { hasProxy, isLeavingEdge } from '#model/edge/edge-settings';
import { isDown } from '#model/node/basics';
import { allFaults, type Fault, faultsOf, handicapOf, leavingHandicap } from '#model/node/fitness';
import { type Node, NodeFitness } from '#proto/gen/swarm';
import { servingNodes } from '../edge/readiness.ts';
import type { Sights } from '../network-tables/sight.ts';
import { addressParts, splitKeys } from './address.ts';
import { compareNodes, isAboutPorts } from './compare.ts';
import { afterLook, type Streaks } from './streaks.ts';

/** The nodes notice one fault up to two seconds apart. Until all have, the wrong one looks unfit. */
export const looksToBegin = 4;
/** A fault that returns within this time stays one fault. That also outlasts an election. */
export const looksToEnd = 30;
/** A node's object must stay small. */
const peersMax = 16;

/** Returns a function that says whether balancers should leave a node for the others. */
function healthJudge(
  view: ReadTx,
  sights: Sights,
  costOf: (node: Node) => number,
): (node: Node) => boolean {
  const harmsClients = (node: Node): boolean => costOf(node) > leavingHandicap;
  const serves = (node: Node): boolean =>
    hasProxy(node) &&
    !isDown(node) &&
    !isLeavingEdge(node) &&
    !sights.sightOf(node.id)?.isEdgeUnfit;
  const hasSoundNode = servingNodes(view).some((node) => serves(node) && !harmsClients(node));
  return (node) => hasSoundNode && harmsClients(node);
}

export interface Judgement {
  /** By node id. */
  readonly verdicts: ReadonlyMap<string, NodeFitness>;
  /** For the next look. */
  readonly streaks: Streaks;
}

/** The fitness of each node after one more look. */
export function judgeFitness(view: ReadTx, sights: Sights, before: Streaks): Judgement {
  const findings = compareNodes(view, sights);
  const nodes = view.node.all();
  const isSeen = (node: Node, fault: Fault): boolean =>
    findings.get(node.id)?.faults.includes(fault) === true;
  const keyOf = (node: Node, fault: Fault): string => `${node.id} ${fault} ${isSeen(node, fault)}`;
  const changeKeys = nodes.flatMap((node) =>
    allFaults
      .filter((fault) => isSeen(node, fault) !== faultsOf(node).includes(fault))
      .map((fault) => keyOf(node, fault)),
  );
  const streaks = afterLook(before, [...changeKeys, ...splitKeys(view, sights)]);
  const lasts = (node: Node, fault: Fault): boolean => {
    const looks = streaks.get(keyOf(node, fault));
    if (looks === undefined) return isSeen(node, fault);
    return isSeen(node, fault) ? looks >= looksToBegin : looks < looksToEnd;
  };
  const lasting = new Map(
    nodes.map((node) => [node.id, allFaults.filter((it) => lasts(node, it))]),
  );
  const costOf = ({ id }: Node): number => handicapOf(lasting.get(id) ?? []);
  const failsHealth = healthJudge(view, sights, costOf);
  const parts = addressParts({ view, sights, streaks, costOf });
  const fitnessOf = (node: Node): NodeFitness => {
    const faults = lasting.get(node.id) ?? [];
    const peerIds = findings.get(node.id)?.silentPeerIds ?? [];
    return NodeFitness.create({
      faults,
      failsHealth: failsHealth(node),
      ...parts.get(node.id),
      ...(faults.some(isAboutLinks) && linkDetails(node, peerIds)),
      ...(faults.some(isAboutPorts) && portDetails(node, sights)),
    });
  };
  return { verdicts: new Map(nodes.map((node) => [node.id, fitnessOf(node)])), streaks };
}

function isAboutLinks(fault: Fault): boolean {
  return fault === 'cut-off' || fault === 'misses-primary' || fault === 'broken-link';
}

/** A fault that is about to end keeps its last details. */
function linkDetails({ fitness }: Node, peerIds: readonly string[]): Partial<NodeFitness> {
  const known = peerIds.length > 0 ? peerIds : (fitness?.silentPeerIds ?? []);
  return { silentPeerIds: known.toSorted().slice(0, peersMax) };
}

function portDetails({ id, fitness }: Node, sights: Sights): Partial<NodeFitness> {
  const { closed = [], restricted = [], chain = '' } = sights.sightOf(id)?.edgePorts ?? {};
  const ports = closed.length > 0 ? closed : restricted;
  if (ports.length > 0) return { ports, chain };
  return { ports: fitness?.ports ?? [], chain: fitness?.chain ?? '' };
}
