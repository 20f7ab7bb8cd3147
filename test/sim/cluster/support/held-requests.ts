/**
 * Sends requests for one route through the proxy of each node. A request waits while the route is
 * held, as in HAProxy, and then needs a backend whose container runs.
 */
import type { EdgeRoute } from '#machine/edge/types';
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';
import { memberHosts } from './networks.ts';
import { secondsOf, taskLog } from './task-log.ts';

interface Hold {
  readonly taskId: string;
  readonly sinceMs: number;
}

export class HeldRequests {
  readonly #cluster: SimCluster;
  readonly #routeHost: string;
  readonly #holds = new Map<SimHost, Hold>();

  constructor(cluster: SimCluster, routeHost: string) {
    this.#cluster = cluster;
    this.#routeHost = routeHost;
  }

  /** Sends one request to each node. Returns why one has failed; undefined if none has. */
  send(): string | undefined {
    const failures = memberHosts(this.#cluster).flatMap((host) => {
      const failure = this.#failureOn(host, host.edgeProxy.routeFor(this.#routeHost));
      return failure === undefined ? [] : `on ${host.name}, ${failure}`;
    });
    return failures[0];
  }

  /** A node whose proxy holds the route. */
  get holder(): SimHost | undefined {
    const isHolding = ({ edgeProxy }: SimHost): boolean =>
      edgeProxy.routeFor(this.#routeHost)?.hold !== undefined;
    return memberHosts(this.#cluster).find(isHolding);
  }

  #failureOn(host: SimHost, route: EdgeRoute | undefined): string | undefined {
    const cluster = this.#cluster;
    const known = this.#holds.get(host);
    const { hold, backends = [] } = route ?? {};
    if (hold !== undefined) {
      const sinceMs = known?.taskId === hold.taskId ? known.sinceMs : cluster.nowMs;
      this.#holds.set(host, { taskId: hold.taskId, sinceMs });
      const waitedMs = cluster.nowMs - sinceMs;
      return waitedMs < hold.waitMs ? undefined : `requests have waited for ${secondsOf(waitedMs)}`;
    }
    this.#holds.delete(host);
    const targets = backends.filter(({ weight }) => weight > 0);
    if (targets.length === 0) return 'the route has no backend, and is not held';
    const gone = targets.find(({ taskId }) => taskLog(cluster).get(taskId)?.runs !== true);
    if (gone !== undefined) return `the route leads to task ${gone.taskId}, which does not run`;
    if (known !== undefined) cluster.count('requests served after a hold');
    return undefined;
  }
}
