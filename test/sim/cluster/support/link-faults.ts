/** The faults of the links between hosts. They may overlap: each one undoes only its own part. */
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';

export type Way = readonly [from: SimHost, to: SimHost];

export interface LinkFault {
  readonly kind: string;
  readonly ways: readonly Way[];
  /** Added to the time of each packet. A cut has an infinite delay. */
  readonly delayMs: number;
  readonly fromMs: number;
  /** Infinite while it lasts. */
  untilMs: number;
}

const histories = new WeakMap<SimCluster, LinkFault[]>();

function historyOf(cluster: SimCluster): LinkFault[] {
  const history = histories.get(cluster) ?? [];
  histories.set(cluster, history);
  return history;
}

function hasWay({ ways }: LinkFault, from: SimHost, to: SimHost): boolean {
  return ways.some((way) => way[0] === from && way[1] === to);
}

/** All faults so far of the link between two hosts, in either direction. */
export function linkFaultsBetween(cluster: SimCluster, a: SimHost, b: SimHost): LinkFault[] {
  return historyOf(cluster).filter((fault) => hasWay(fault, a, b) || hasWay(fault, b, a));
}

/** Sets these links as the faults that last demand. */
function applyFaults(cluster: SimCluster, ways: readonly Way[]): void {
  const { links } = cluster.world;
  const lasting = historyOf(cluster).filter(({ untilMs }) => untilMs > cluster.nowMs);
  for (const [from, to] of ways) {
    const faults = lasting.filter((fault) => hasWay(fault, from, to));
    const delayMs = faults.reduce((sum, fault) => sum + fault.delayMs, 0);
    if (Number.isFinite(delayMs)) {
      links.mend(from.address, to.address);
      links.clog(from.address, to.address, delayMs);
    } else links.cut(from.address, to.address);
  }
}

/** Cuts or slows links for a time. `cluster.faults` names the hosts at both of their ends. */
export async function disturb(
  cluster: SimCluster,
  {
    isFixed = false,
    ...what
  }: Pick<LinkFault, 'kind' | 'ways' | 'delayMs'> & { isFixed?: boolean },
  durationMs: number,
  detail: string,
): Promise<void> {
  const fault = { ...what, fromMs: cluster.nowMs, untilMs: Number.POSITIVE_INFINITY };
  historyOf(cluster).push(fault);
  applyFaults(cluster, fault.ways);
  const hosts = cluster.hosts.filter((host) => fault.ways.some((way) => way.includes(host)));
  await cluster.fault(fault.kind, hosts, durationMs, { detail: ` (${detail})`, isFixed });
  fault.untilMs = cluster.nowMs;
  applyFaults(cluster, fault.ways);
}
