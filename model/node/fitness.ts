/**
 * The faults that make a node less fit than others. The leader compares the nodes in
 * `manager/traffic/fitness/`, and stores the result in each node's `fitness`.
 */
import type { Node } from '#proto/gen/swarm';

interface FaultRow {
  /** In points of VRRP's priority. */
  readonly handicap: number;
  /** Whether the node's tasks probably fail their requests. */
  readonly harmsTasks: boolean;
  readonly text: string;
}

/** The handicap of a node that is about to reboot. Only faults that fail requests have a higher one. */
export const leavingHandicap = 40;

/** The worst comes first. */
const rows = {
  'closed-ports': { handicap: 60, harmsTasks: false, text: 'its firewall closes port 80 or 443' },
  'cut-off': { handicap: 55, harmsTasks: true, text: 'its tunnels to most nodes do not work' },
  'misses-primary': { handicap: 50, harmsTasks: true, text: 'it does not reach a primary' },
  'disk-stalled': { handicap: 45, harmsTasks: true, text: 'its disk does not answer' },
  'restricted-ports': {
    handicap: 8,
    harmsTasks: false,
    text: 'its firewall admits only some clients to port 80 or 443',
  },
  'packet-loss': { handicap: 6, harmsTasks: false, text: 'it loses packets' },
  'broken-link': { handicap: 5, harmsTasks: false, text: 'it does not reach all nodes' },
} as const satisfies Record<string, FaultRow>;

export type Fault = keyof typeof rows;

/** The worst comes first. */
export const allFaults = Object.keys(rows) as readonly Fault[];

/** The worst comes first. Leaves out the codes of later versions. */
export function faultsOf(node: Node | undefined): readonly Fault[] {
  const stored = node?.fitness?.faults;
  return stored === undefined ? [] : allFaults.filter((fault) => stored.includes(fault));
}

export function handicapOf(faults: readonly Fault[]): number {
  return Math.max(0, ...faults.map((fault) => rows[fault].handicap));
}

/** Whether new connections should go to the tasks of other nodes. */
export function isAvoided(node: Node): boolean {
  return faultsOf(node).some((fault) => rows[fault].harmsTasks);
}

/** Whether the node would fail the clients of the floating address, or not take it by itself. */
export function isLastResort(node: Node): boolean {
  return handicapOf(faultsOf(node)) > leavingHandicap || node.fitness?.standsAside === true;
}

/** Why other nodes should rather hold the floating address, as a clause; undefined if it is fit. */
export function unfitnessOf(node: Node | undefined): string | undefined {
  const [worst] = faultsOf(node);
  if (worst !== undefined) return rows[worst].text;
  return node?.fitness?.standsAside ? 'VRRP does not reach it' : undefined;
}
