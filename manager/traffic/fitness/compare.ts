/** Finds the faults that some nodes have at this moment, and others do not. Pure. */

import { isServing } from '#manager/model/release-transitions';
import type { ReadTx } from '#manager/state/store/types';
import { hasStalledDisk, lacksOf } from '#model/node/conditions';
import { allFaults, type Fault, faultsOf } from '#model/node/fitness';
import type { EdgePorts } from '#proto/gen/shoal';
import type { Node } from '#proto/gen/swarm';
import { isOnGateway } from '../network-tables/entries.ts';
import type { Sights } from '../network-tables/sight.ts';
import { Links } from './links.ts';

export interface Finding {
  readonly faults: readonly Fault[];
  readonly silentPeerIds: readonly string[];
}

export function isAboutPorts(fault: string): boolean {
  return fault === 'closed-ports' || fault === 'restricted-ports';
}

/**
 * Whether more services run only on this node than only on others. Clients would then lose by
 * leaving it. A service with a primary needs the other nodes, because they elect that.
 */
function runsMostAlone(view: ReadTx, nodeId: string): boolean {
  let lead = 0;
  for (const service of view.service.all()) {
    if (service.primary !== undefined) return false;
    const tasks = view.task
      .where('service', service.id)
      .filter((task) => isServing(task) && (task.networks.length > 0 || isOnGateway(task)));
    if (tasks.some((task) => task.nodeId === nodeId)) lead++;
    if (tasks.some((task) => task.nodeId !== nodeId)) lead--;
  }
  return lead > 0;
}

/** A primary that has lost most nodes is about to step down, so nothing should move towards it. */
function primaryNodesOf(view: ReadTx, links: Links): ReadonlySet<string> {
  const ids = view.service
    .all()
    .flatMap(({ primary }) => (primary?.isVacant === false ? [primary.nodeId] : []));
  return new Set(ids.filter((id) => !links.hasLostMost(id)));
}

function linkFindings(view: ReadTx, links: Links): ReadonlyMap<string, Finding> {
  const ids = links.living.map(({ id }) => id).filter((id) => links.silentPeersOf(id).length > 0);
  const findings = new Map<string, Finding>();
  if (ids.length === 0) return findings;
  const cutOff = new Set(ids.filter((id) => links.isCutOff(id)));
  const primaries = primaryNodesOf(view, links);
  for (const id of ids) {
    // A node that is cut off takes the blame for all its links.
    const silentPeerIds = links.silentPeersOf(id).filter((peerId) => !cutOff.has(peerId));
    if (silentPeerIds.length === 0 || (cutOff.has(id) && runsMostAlone(view, id))) continue;
    const faults: Fault[] = ['broken-link'];
    if (cutOff.has(id)) faults.push('cut-off');
    else if (silentPeerIds.some((peerId) => primaries.has(peerId))) faults.push('misses-primary');
    findings.set(id, { faults, silentPeerIds });
  }
  return findings;
}

/** Returns a function that compares a node's ports with the most open ones. */
function portJudge(nodes: readonly Node[], sights: Sights): (node: Node) => readonly Fault[] {
  const all = nodes.flatMap(({ id }) => sights.sightOf(id)?.edgePorts ?? []);
  const limitedOf = ({ closed, restricted }: EdgePorts): number =>
    closed.length + restricted.length;
  const closedMin = Math.min(...all.map(({ closed }) => closed.length));
  const limitedMin = Math.min(...all.map(limitedOf));
  return (node) => {
    const sight = sights.sightOf(node.id);
    // A firewall outlasts a reboot.
    if (sight === undefined) return faultsOf(node).filter(isAboutPorts);
    if (sight.edgePorts === undefined) return [];
    if (sight.edgePorts.closed.length > closedMin) return ['closed-ports'];
    return limitedOf(sight.edgePorts) > limitedMin ? ['restricted-ports'] : [];
  };
}

/**
 * Such a node also loses VRRP packets, so the address would keep moving to and from it. One lossy
 * path does not tell which end is at fault.
 */
function losesPackets({ description }: Node): boolean {
  return lacksOf(description).filter(({ code }) => code === 'lossy-tunnel').length > 1;
}

/** By node id. Nodes without a fault are absent. */
export function compareNodes(view: ReadTx, sights: Sights): ReadonlyMap<string, Finding> {
  const nodes = view.node.all();
  const links = new Links(nodes, sights);
  const ofLinks = linkFindings(view, links);
  const portFaultsOf = portJudge(nodes, sights);
  const has = (node: Node, fault: Fault): boolean => {
    if (fault === 'disk-stalled') return hasStalledDisk(node.description?.conditions);
    if (fault === 'packet-loss') return losesPackets(node);
    return ofLinks.get(node.id)?.faults.includes(fault) === true;
  };
  const heard = nodes.filter(({ id }) => sights.sightOf(id) !== undefined);
  const unshared = allFaults.filter((fault) => heard.some((node) => !has(node, fault)));
  const findings = new Map<string, Finding>();
  for (const node of nodes) {
    const faults = [...portFaultsOf(node), ...unshared.filter((fault) => has(node, fault))];
    const silentPeerIds = ofLinks.get(node.id)?.silentPeerIds ?? [];
    if (faults.length > 0) findings.set(node.id, { faults, silentPeerIds });
  }
  return findings;
}
