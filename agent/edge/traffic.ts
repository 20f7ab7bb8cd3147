/** Assigns the proxy's requests to services and revisions, and sums them up for the metrics. */

import type { BackendTraffic } from '#machine/edge/types';
import { withoutGuard } from '#model/edge/options';
import { isRouted } from '#model/edge/routes';
import { followedBy, noCounts, sumOf, type TrafficCounts } from '#model/edge/traffic-counts';
import { routeKey } from '#model/settings/types/route';
import type { EdgeTraffic, NetworkTable, TableEndpoint } from '#proto/gen/shoal';
import type { NodeTrafficTotal } from './types.ts';

/** Long enough for a scraper to see the last value of a total, and for most requests to end. */
export const keptMs = 300_000;

/** A value with the time at which the table last had it. */
class Remembered<T> {
  readonly #entries = new Map<string, { readonly value: T; readonly seenAtMs: number }>();

  get(key: string): T | undefined {
    return this.#entries.get(key)?.value;
  }

  set(key: string, value: T, seenAtMs: number): void {
    this.#entries.set(key, { value, seenAtMs });
  }

  forgetBefore(limitMs: number): void {
    for (const [key, { seenAtMs }] of this.#entries) {
      if (seenAtMs < limitMs) this.#entries.delete(key);
    }
  }
}

export class NodeTraffic {
  /** Tasks, routes and services stay after their rows: the proxy counts their last requests later. */
  readonly #tasks = new Remembered<TableEndpoint>();
  /** Service ids by route key. */
  readonly #routes = new Remembered<string>();
  readonly #serviceNames = new Remembered<string>();
  /** By `sourceKey`. */
  readonly #sources = new Remembered<true>();
  readonly #totals = new Map<string, NodeTrafficTotal & TrafficCounts>();

  /** Call this with each table that the proxy gets, and from time to time. `nowMs` is monotonic. */
  follow({ services, endpoints }: NetworkTable, nowMs: number): void {
    for (const { serviceId, name, routes } of services) {
      if (routes.length > 0) this.#serviceNames.set(serviceId, name, nowMs);
      for (const route of routes.map(routeKey)) {
        this.#routes.set(route, serviceId, nowMs);
        this.#sources.set(sourceKey({ serviceId, route, revision: 0 }), true, nowMs);
      }
    }
    for (const endpoint of endpoints.filter(isRouted)) {
      const { taskId, serviceId, revision, routePorts } = endpoint;
      this.#tasks.set(taskId, endpoint, nowMs);
      for (const route of Object.keys(routePorts).map(withoutGuard)) {
        this.#sources.set(sourceKey({ serviceId, route, revision }), true, nowMs);
      }
    }
    for (const each of [this.#tasks, this.#routes, this.#serviceNames, this.#sources]) {
      each.forgetBefore(nowMs - keptMs);
    }
    for (const key of this.#totals.keys()) {
      if (this.#sources.get(key) === undefined) this.#totals.delete(key);
    }
  }

  /** Adds the requests to the totals, and returns them as the leader takes them. */
  count(taken: readonly BackendTraffic[]): EdgeTraffic[] {
    const entries: EdgeTraffic[] = [];
    for (const { route, taskId, ...counts } of taken) {
      const task = this.#tasks.get(taskId);
      const serviceId = taskId === '' ? this.#routes.get(route) : task?.serviceId;
      if (serviceId === undefined) continue;
      const counted = { serviceId, route, revision: task?.revision ?? 0, ...counts };
      const serviceName = this.#serviceNames.get(serviceId) ?? '';
      const key = sourceKey(counted);
      const total = followedBy(this.#totals.get(key) ?? noCounts, counts);
      this.#totals.set(key, { ...counted, ...total, serviceName });
      entries.push({ ...counted, isCanary: task?.isCanary ?? false });
    }
    return merged(entries, (one, other) => sumOf([one, other]));
  }

  totals(): readonly NodeTrafficTotal[] {
    return [...this.#totals.values()];
  }
}

function sourceKey(source: Pick<EdgeTraffic, 'serviceId' | 'route' | 'revision'>): string {
  return `${source.serviceId} ${source.revision} ${source.route}`;
}

/** Joins the entries that differ only in their counts. */
export function merged(entries: readonly EdgeTraffic[], join: typeof followedBy): EdgeTraffic[] {
  const sums = new Map<string, EdgeTraffic>();
  for (const entry of entries) {
    const key = `${entry.isCanary} ${sourceKey(entry)}`;
    sums.set(key, { ...entry, ...join(sums.get(key) ?? noCounts, entry) });
  }
  return [...sums.values()];
}
