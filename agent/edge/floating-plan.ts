/** Decides what this node does about the floating addresses, and what it reports. Pure. */
import { isIPv6 } from 'node:net';
import { parseSubnet } from '#lib/ip/ip-address';
import { notInstalledText } from '#lib/process/packages';
import { type FloatingDesired, type FloatingFacts, noAddresses } from '#machine/floating/types';
import type { Address } from '#machine/network/kernel/objects';
import { vrrpNodesMax } from '#model/edge/floating';
import { findNode } from '#model/network/table-rows';
import { leavingHandicap } from '#model/node/fitness';
import type { NetworkTable, TableFloating, TableNode } from '#proto/gen/shoal';
import { createFloatingReport, type FloatingReport } from '#proto/gen/swarm';

/** All fit nodes have the same, so the addresses never move back. A high one takes over sooner. */
const fitPriority = 250;
const costs = { leaving: leavingHandicap, incomplete: 20, isolated: 10 };
/** Less than any cost. */
const preference = 4;

export interface FloatingSituation extends FloatingFacts {
  readonly nodeId: string;
  readonly table: NetworkTable;
  readonly row: TableFloating;
  /** Whether the node is cut off, or was a moment ago. It then yields to the other side's holder. */
  readonly isIsolated: boolean;
  /** Whether the swarm has routes, and the proxy has had the time to start for the first one. */
  readonly expectsProxy: boolean;
}

export interface FloatingPlan {
  readonly desired: FloatingDesired;
  readonly report: FloatingReport;
}

function hostOf({ address }: Address): string {
  return address.replace(/\/.*/, '');
}

function on(device: string, address: string): Address {
  return { device, address: `${address}/${isIPv6(address) ? 128 : 32}` };
}

/** The nodes that speak VRRP. All nodes choose the same ones. */
export function vrrpNodesOf({ nodes }: NetworkTable): TableNode[] {
  return nodes
    .filter(({ floating }) => floating?.source)
    .sort((a, b) => a.number - b.number)
    .slice(0, vrrpNodesMax);
}

/** An address that the operator has configured stays theirs. */
function planRouted({ row: { addresses }, own }: FloatingSituation): FloatingPlan {
  const missing = addresses.filter((address) => !own.map(hostOf).includes(address));
  return {
    desired: { addresses: missing.map((address) => on('lo', address)), vrrp: undefined },
    report: createFloatingReport({ addresses, canHold: true }),
  };
}

/** The machine's address in the subnet of `address`. It prefers the one that the peers know. */
function neighbourOf(address: string, { own, row }: FloatingSituation): Address | undefined {
  const near = own.filter(
    (one) => one.device !== 'lo' && parseSubnet(one.address)?.contains(address),
  );
  return near.find((one) => hostOf(one) === row.source) ?? near[0];
}

function planLan(situation: FloatingSituation): FloatingPlan {
  const { nodeId, table, row, own, held, hasKeepalived, isIsolated } = situation;
  const { addresses, routerId, isLeaving, handicap } = row;
  const aside = (fields: Partial<FloatingReport>): FloatingPlan => ({
    desired: noAddresses,
    report: createFloatingReport({ addresses, ...fields }),
  });
  const taken = own.find((one) => addresses.includes(hostOf(one)));
  if (taken !== undefined) {
    return aside({
      problem: `${hostOf(taken)} is already configured on ${taken.device}: remove it`,
    });
  }
  const neighbours = addresses.map((address) => neighbourOf(address, situation));
  const distant = addresses.filter((_, at) => neighbours[at] === undefined).join(', ');
  const problem = distant && `it has no interface in the subnet of ${distant}`;
  if (neighbours[0] === undefined) return aside({ problem, isOutside: true });
  if (!hasKeepalived)
    return aside({ problem: notInstalledText(situation.packageManager, 'keepalived') });
  const source = hostOf(neighbours[0]);
  // Until the peers know this address, they would neither send to it nor listen to it.
  if (source !== row.source) return aside({ source });
  const members = vrrpNodesOf(table);
  if (!members.some((node) => node.nodeId === nodeId)) {
    return aside({ source, problem: `only ${vrrpNodesMax} nodes take part`, isOutside: true });
  }
  if (row.standsAside) return aside({ source, problem, canHold: true });
  const peers = members
    .flatMap(({ floating }) => floating?.source ?? [])
    .filter((it) => it !== source);
  const priority =
    fitPriority +
    (row.isPreferred ? preference : 0) -
    handicap -
    (isLeaving ? costs.leaving : 0) -
    (distant === '' ? 0 : costs.incomplete) -
    (isIsolated ? costs.isolated : 0);
  // Such a node fails the check on purpose, but is better than one without a proxy.
  const check = isLeaving || findNode(table, nodeId)?.failsHealth ? 'answers' : 'passes';
  const isHolding = held.some((one) => hostOf(one) === addresses[0]);
  return {
    desired: {
      addresses: addresses.flatMap((one, at) =>
        neighbours[at] ? on(neighbours[at].device, one) : [],
      ),
      vrrp: { routerId, source, peers, priority, check: situation.expectsProxy ? check : 'none' },
    },
    report: createFloatingReport({ addresses, source, problem, canHold: true, isHolding }),
  };
}

export function planFloating(situation: FloatingSituation): FloatingPlan {
  return situation.row.routerId === 0 ? planRouted(situation) : planLan(situation);
}
