/** Turns two readings of the leader's traffic counters into the requests between them. */

import { countsBetween, endedOf } from '#model/edge/traffic-counts';
import type { TrafficTotal } from './traffic.ts';

/** A copy of the counters at one moment. */
export type TrafficReading = ReadonlyMap<string, TrafficTotal>;

export function readingOf(totals: readonly TrafficTotal[]): TrafficReading {
  return new Map(totals.map((one) => [`${one.route} ${one.revision} ${one.isCanary}`, { ...one }]));
}

/** A counter that was dropped adds nothing, and one that was started again counts from zero. */
export function growthOf(before: TrafficReading, after: TrafficReading): TrafficTotal[] {
  return [...after].map(([key, total]) => {
    const old = before.get(key);
    if (old === undefined || endedOf(old) > endedOf(total)) return total;
    return { ...total, ...countsBetween(old, total) };
  });
}

/** Names the nodes whose requests are unknown; empty if there are none. */
export function silenceText(hostnames: readonly string[]): string {
  const [first] = hostnames;
  if (first === undefined) return '';
  if (hostnames.length === 1) return `node ${first} does not report its requests`;
  return `node ${first} and ${hostnames.length - 1} more do not report their requests`;
}
