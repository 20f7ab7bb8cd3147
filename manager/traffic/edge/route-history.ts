/** Remembers how the requests of each route have ended, for the list of problems. */
import { endedOf, type TrafficCounts } from '#model/edge/traffic-counts';
import { bucketMs, errorShareMax, historyMs } from './limits.ts';

/** The requests that ended within `bucketMs`, also those that found no task. */
export interface Period {
  /** A multiple of `bucketMs`. The current period has age 0. */
  readonly ageMs: number;
  readonly ended: number;
  readonly errors: number;
  readonly abandoned: number;
  /** The sum over the requests that were not abandoned. */
  readonly latencyMs: number;
}

type Bucket = Omit<Period, 'ageMs'> & { readonly number: number };

/** Times are the numbers of buckets. */
export class RouteHistories {
  /** By service id and route; oldest first. */
  readonly #services = new Map<string, Map<string, Bucket[]>>();
  /** By service id: the last time that too many requests of a route failed or were abandoned. */
  readonly #troubled = new Map<string, number>();

  add(serviceId: string, route: string, counts: TrafficCounts, now: number): void {
    if (endedOf(counts) + counts.errors === 0) return;
    const routes = this.#services.get(serviceId) ?? new Map<string, Bucket[]>();
    const buckets = routes.get(route) ?? [];
    this.#services.set(serviceId, routes.set(route, buckets));
    const before = buckets.at(-1)?.number === now ? buckets.pop() : undefined;
    const ended = (before?.ended ?? 0) + endedOf(counts);
    const errors = (before?.errors ?? 0) + counts.errors;
    const abandoned = (before?.abandoned ?? 0) + counts.abandoned;
    const latencyMs = (before?.latencyMs ?? 0) + counts.latencyMs;
    buckets.push({ number: now, ended, errors, abandoned, latencyMs });
    if (errors + abandoned > errorShareMax * ended) this.#troubled.set(serviceId, now);
  }

  /** Newest first. Periods without requests are left out. */
  of(serviceId: string, route: string, now: number): Period[] {
    return (this.#services.get(serviceId)?.get(route) ?? [])
      .map(({ number, ...counts }) => ({ ...counts, ageMs: (now - number) * bucketMs }))
      .filter(({ ageMs }) => ageMs <= historyMs)
      .reverse();
  }

  /** The ids of the services whose requests have failed since that time. */
  troubledSince(first: number): string[] {
    return [...this.#troubled].flatMap(([serviceId, last]) => (last >= first ? serviceId : []));
  }

  sweep(now: number): void {
    for (const [serviceId, routes] of this.#services) {
      for (const [route, buckets] of routes) {
        const first = buckets.findIndex(({ number }) => (now - number) * bucketMs <= historyMs);
        if (first < 0) routes.delete(route);
        else buckets.splice(0, first);
      }
      if (routes.size > 0) continue;
      this.#services.delete(serviceId);
      this.#troubled.delete(serviceId);
    }
  }

  get isEmpty(): boolean {
    return this.#services.size === 0;
  }
}
