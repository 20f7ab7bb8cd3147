/** Decides what the nodes' faults mean for the floating address. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { heartbeatSettingMs } from '#model/cluster/heartbeat';
import { isLeavingEdge } from '#model/edge/edge-settings';
import { addressRankOf, type Floating, floatingOf, floatingReportOf } from '#model/edge/floating';
import { isDown } from '#model/node/basics';
import type { Node, NodeFitness } from '#proto/gen/swarm';
import type { Sights } from '../network-tables/sight.ts';
import { lookMs, type Streaks } from './streaks.ts';

/** A holder that has died seems to hold the address until it counts as down. */
const split = { heartbeats: 4, moreLooks: 3 };

export interface AddressFacts {
  readonly view: ReadTx;
  readonly sights: Sights;
  readonly streaks: Streaks;
  /** The handicap of the node's worst lasting fault. */
  costOf(node: Node): number;
}

export type AddressPart = Pick<NodeFitness, 'handicap' | 'isPreferred' | 'standsAside'>;

function holds(node: Node): boolean {
  return node.description?.floating?.isHolding === true;
}

/** Lower is better. */
function rankOf(node: Node, { costOf }: AddressFacts): number {
  return addressRankOf(node, costOf(node));
}

function splitKey({ holders }: Floating): string {
  return `split ${holders.map(({ id }) => id).sort()}`;
}

/** The key of a streak, if several nodes hold the address on a LAN and none was told to yield. */
export function splitKeys(view: ReadTx, sights: Sights): string[] {
  const floating = floatingOf(view);
  if (floating?.job !== '' || floating.holders.length < 2) return [];
  const insists = ({ id, fitness }: Node): boolean =>
    !fitness?.standsAside && sights.sightOf(id) !== undefined;
  return floating.holders.every(insists) ? [splitKey(floating)] : [];
}

/**
 * The holder that must yield, if several have held the address for a while. Of equals, it is the
 * one whose object has changed first, usually the former holder, whose VRRP packets are lost.
 */
function surplusHolderOf(floating: Floating, facts: AddressFacts): Node | undefined {
  const periodMs = heartbeatSettingMs(facts.view.cluster.all()[0]?.spec);
  const looks = facts.streaks.get(splitKey(floating)) ?? 0;
  if (looks < (split.heartbeats * periodMs) / lookMs + split.moreLooks) return undefined;
  const versionOf = ({ meta }: Node): number => meta?.version?.index ?? 0;
  return floating.holders.toSorted(
    (a, b) => rankOf(b, facts) - rankOf(a, facts) || versionOf(a) - versionOf(b),
  )[0];
}

/** A node stands aside only while one that is at least as fit takes part. */
function asideOf(floating: Floating, able: readonly Node[], facts: AddressFacts): readonly Node[] {
  const surplus = surplusHolderOf(floating, facts);
  const isDeaf = ({ id, fitness }: Node): boolean =>
    fitness?.standsAside === true && !facts.sights.sightOf(id)?.hearsVrrp;
  const aside = floating.nodes.filter((node) => node === surplus || isDeaf(node));
  const others = able.filter((node) => !aside.includes(node));
  return aside.filter((node) => others.some((it) => rankOf(it, facts) <= rankOf(node, facts)));
}

/**
 * A less fit node may not apply its handicap, because it may not reach the leader. So one fit node
 * outbids it. If all did, the first to hear of it would displace a fit holder.
 */
function preferredOf(fittest: readonly Node[]): Node | undefined {
  const able = fittest.filter((node) => !isLeavingEdge(node));
  return able.find(({ fitness }) => fitness?.isPreferred) ?? fittest.find(holds) ?? able[0];
}

/** By node id, for the nodes that should serve routes. */
export function addressParts(facts: AddressFacts): ReadonlyMap<string, AddressPart> {
  const { view, sights, costOf } = facts;
  const floating = floatingOf(view);
  if (floating === undefined) return new Map();
  const members = floating.nodes.filter((node) => floatingReportOf(node, floating)?.canHold);
  const able = members.filter((node) => !isDown(node) && !node.description?.floating?.isUnfit);
  const costMin = Math.min(...able.map(costOf));
  const isLessFit = (node: Node): boolean => costOf(node) > costMin;
  const isOnLan = floating.job === '';
  const aside = isOnLan ? asideOf(floating, able, facts) : [];
  const fittest = able.filter((node) => !isLessFit(node) && !aside.includes(node));
  const mayHoldWrongly = (node: Node): boolean =>
    isLessFit(node) && (holds(node) || sights.sightOf(node.id) === undefined);
  const preferred = isOnLan && members.some(mayHoldWrongly) ? preferredOf(fittest) : undefined;
  const partOf = (node: Node): AddressPart => ({
    handicap: isLessFit(node) ? costOf(node) : 0,
    isPreferred: node === preferred,
    standsAside: aside.includes(node),
  });
  return new Map(floating.nodes.map((node) => [node.id, partOf(node)]));
}
