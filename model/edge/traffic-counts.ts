/** What is counted of the requests of routes, from the proxy to the leader. */
import type { EdgeTraffic } from '#proto/gen/shoal';

const counters = [
  'requests',
  'errors',
  'latencyMs',
  'redirects',
  'clientErrors',
  'abandoned',
] as const;
type Counter = (typeof counters)[number];

/** `waiting` is a level. All other figures add up over time. */
export type TrafficCounts = Pick<EdgeTraffic, Counter | 'waiting'>;

function countsOf(read: (counter: Counter) => number, waiting: number): TrafficCounts {
  const entries = counters.map((counter) => [counter, read(counter)]);
  return { ...(Object.fromEntries(entries) as Record<Counter, number>), waiting };
}

export const noCounts: TrafficCounts = countsOf(() => 0, 0);

/** The counts of several sources in one period. */
export function sumOf(all: readonly TrafficCounts[]): TrafficCounts {
  const sum = (name: keyof TrafficCounts): number => all.reduce((n, one) => n + one[name], 0);
  return countsOf(sum, sum('waiting'));
}

/** The counts of one source in two periods. */
export function followedBy(earlier: TrafficCounts, later: TrafficCounts): TrafficCounts {
  return countsOf((counter) => earlier[counter] + later[counter], later.waiting);
}

/** The counts between two readings of one source. */
export function countsBetween(before: TrafficCounts, after: TrafficCounts): TrafficCounts {
  return countsOf((counter) => Math.max(0, after[counter] - before[counter]), after.waiting);
}

/** The requests that have ended, with or without an answer. */
export function endedOf({ requests, abandoned }: TrafficCounts): number {
  return requests + abandoned;
}
