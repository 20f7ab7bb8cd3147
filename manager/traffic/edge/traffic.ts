/** Sums up the requests that the nodes report. It is not replicated: a new leader starts at zero. */

import type { Clock } from '#lib/clock';
import type { TrafficSource, TrafficTotal } from '#manager/model/traffic';
import type { ReadTx } from '#manager/state/store/types';
import { trafficEntriesMax } from '#model/edge/report-limits';
import { routesOf } from '#model/edge/routes';
import {
  endedOf,
  followedBy,
  noCounts,
  sumOf,
  type TrafficCounts,
} from '#model/edge/traffic-counts';
import type { EdgeTraffic } from '#proto/gen/shoal';
import {
  bucketMs,
  latencyMsMax,
  recentMs,
  requestsPerEntryMax,
  revisionsPerRouteMax,
  waitingKeptMs,
} from './limits.ts';
import { type Period, RouteHistories } from './route-history.ts';

interface Waiting {
  readonly count: number;
  readonly atMs: number;
}

interface Counter {
  readonly id: Pick<TrafficTotal, 'route' | 'revision' | 'isCanary'>;
  total: TrafficCounts;
  /** The last report of each node, by its id. */
  readonly waiting: Map<string, Waiting>;
  /** By the number of the bucket. */
  readonly buckets: Map<number, TrafficCounts>;
  /** When it last had a request, or its route and tasks. */
  usedAtMs: number;
}

/** Whether the route of the service still exists, and may get requests for this revision. */
export type IsLive = (serviceId: string, route: string, revision: number) => boolean;

export class TrafficTotals implements Omit<TrafficSource, 'silentNodes'> {
  readonly #clock: Clock;
  readonly #startedAtMs: number;
  /** By service id and route. */
  readonly #services = new Map<string, Map<string, Counter[]>>();
  readonly #histories = new RouteHistories();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
    this.#startedAtMs = clock.monotonic();
  }

  get isEmpty(): boolean {
    return this.#services.size === 0 && this.#histories.isEmpty;
  }

  /** Ignores entries for routes that do not exist, and those with impossible figures. */
  add(view: ReadTx, nodeId: string, entries: readonly EdgeTraffic[]): void {
    const nowMs = this.#clock.monotonic();
    const bucket = this.#bucketAt(nowMs);
    for (const entry of entries.slice(0, trafficEntriesMax)) {
      const routes = routesOf(view.service.get(entry.serviceId)?.spec);
      if (!isPlausible(entry) || !routes.some(({ key }) => key === entry.route)) continue;
      this.#histories.add(entry.serviceId, entry.route, entry, bucket);
      const counter = this.#counterFor(entry);
      if (counter === undefined) continue;
      counter.buckets.set(bucket, followedBy(counter.buckets.get(bucket) ?? noCounts, entry));
      counter.total = followedBy(counter.total, entry);
      if (entry.waiting === 0) counter.waiting.delete(nodeId);
      else counter.waiting.set(nodeId, { count: entry.waiting, atMs: nowMs });
      counter.usedAtMs = nowMs;
    }
  }

  totalsOf(serviceId: string): readonly TrafficTotal[] {
    const nowMs = this.#clock.monotonic();
    return this.#countersOf(serviceId).map((counter) => ({
      ...counter.id,
      ...counter.total,
      waiting: waitingOf(counter, nowMs),
    }));
  }

  recentOf(serviceId: string): ReturnType<TrafficSource['recentOf']> {
    const nowMs = this.#clock.monotonic();
    const first = this.#firstRecentBucket(nowMs);
    const totals = this.#countersOf(serviceId).map((counter) => {
      const recent = [...counter.buckets].flatMap(([bucket, it]) => (bucket >= first ? it : []));
      return { ...counter.id, ...sumOf(recent), waiting: waitingOf(counter, nowMs) };
    });
    return {
      periodMs: nowMs - this.#startedAtMs - first * bucketMs,
      totals: totals.filter((total) => endedOf(total) > 0),
    };
  }

  /** The ids of the services of which too many requests have failed within the last minute. */
  troubledServices(): string[] {
    return this.#histories.troubledSince(this.#firstRecentBucket(this.#clock.monotonic()));
  }

  historyOf(serviceId: string, route: string): Period[] {
    return this.#histories.of(serviceId, route, this.#bucketAt(this.#clock.monotonic()));
  }

  /** Drops old buckets, and the counters that have been of no use for `recentMs`. */
  sweep(isLive: IsLive): void {
    const nowMs = this.#clock.monotonic();
    const first = this.#firstRecentBucket(nowMs);
    this.#histories.sweep(this.#bucketAt(nowMs));
    for (const [serviceId, routes] of this.#services) {
      for (const [route, counters] of routes) {
        for (const counter of counters) {
          if (isLive(serviceId, route, counter.id.revision)) counter.usedAtMs = nowMs;
          for (const bucket of counter.buckets.keys()) {
            if (bucket < first) counter.buckets.delete(bucket);
          }
        }
        const kept = counters.filter(({ usedAtMs }) => nowMs - usedAtMs <= recentMs);
        if (kept.length === 0) routes.delete(route);
        else routes.set(route, kept);
      }
      if (routes.size === 0) this.#services.delete(serviceId);
    }
  }

  #countersOf(serviceId: string): Counter[] {
    return [...(this.#services.get(serviceId)?.values() ?? [])].flat();
  }

  #counterFor({ serviceId, route, revision, isCanary }: EdgeTraffic): Counter | undefined {
    const routes = this.#services.get(serviceId) ?? new Map<string, Counter[]>();
    const counters = routes.get(route) ?? [];
    const known = counters.find(({ id }) => id.revision === revision && id.isCanary === isCanary);
    if (known !== undefined || counters.length >= revisionsPerRouteMax) return known;
    const id = { route, revision, isCanary };
    const counter: Counter = {
      id,
      total: noCounts,
      waiting: new Map(),
      buckets: new Map(),
      usedAtMs: 0,
    };
    this.#services.set(serviceId, routes.set(route, [...counters, counter]));
    return counter;
  }

  #bucketAt(nowMs: number): number {
    return Math.floor((nowMs - this.#startedAtMs) / bucketMs);
  }

  #firstRecentBucket(nowMs: number): number {
    return Math.max(0, this.#bucketAt(nowMs - recentMs) + 1);
  }
}

function waitingOf({ waiting }: Counter, nowMs: number): number {
  const reports = [...waiting.values()].filter(({ atMs }) => nowMs - atMs <= waitingKeptMs);
  return reports.reduce((sum, { count }) => sum + count, 0);
}

/** A proxy may count an error a moment after its request, so errors may exceed the requests. */
function isPlausible(entry: EdgeTraffic): boolean {
  const { latencyMs, ...counts } = sumOf([entry]);
  const count = Math.max(...Object.values(counts));
  const isLatencyValid = latencyMs >= 0 && latencyMs <= count * latencyMsMax;
  return count > 0 && count <= requestsPerEntryMax && isLatencyValid;
}
