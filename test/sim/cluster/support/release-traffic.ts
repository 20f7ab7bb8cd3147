/** The requests of a service during its releases: where they go, and what the leader concludes. */

import type { EdgeBackend } from '#machine/edge/types';
import type { TrafficCounts } from '#model/edge/traffic-counts';
import { problemRecords } from '#model/problems/open';
import type { Service } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';
import { backendsOn, frontsOf, guestsOf } from './networks.ts';
import { imageOf, type ReleaseLog } from './release-log.ts';
import { labelOf, taskLog } from './task-log.ts';

export const routeHost = 'shop.test';
export const failingImage = 'shop-errors:1';
type Outcome = (requests: number) => Partial<TrafficCounts>;
/** The containers of these images run, and fail their requests in different ways. */
const failures: Readonly<Record<string, Outcome>> = {
  [failingImage]: (requests) => ({ errors: requests }),
  'shop-404:1': (requests) => ({ clientErrors: requests }),
  'shop-abandoned:1': (requests) => ({ abandoned: requests }),
  'shop-hanging:1': (requests) => ({ waiting: requests }),
};
/** Their failures show only beside stable tasks that get requests. */
export const subtleImages: readonly string[] = Object.keys(failures).filter(
  (image) => image !== failingImage,
);
/** What each proxy gets between two checks. */
const requestsPerCheck = 20;
const latencyMs = 10;
/** A proxy's weights are rounded. */
const roundingPercent = 1;
const shareRule = 'a canary gets no more than the share of its step';

function weightOf(backends: readonly EdgeBackend[]): number {
  return backends.reduce((sum, { weight }) => sum + weight, 0);
}

export class ReleaseTraffic {
  readonly #cluster: SimCluster;
  readonly #log: ReleaseLog;
  /** The tasks that have answered with errors. */
  readonly #failed = new Set<string>();

  constructor(cluster: SimCluster, log: ReleaseLog) {
    this.#cluster = cluster;
    this.#log = log;
    log.onFailedCheck = ({ image }, message) => {
      cluster.count('releases aborted by their check');
      if (failures[image] === undefined)
        cluster.fail('a canary without errors passes its check', `${image}: ${message}`);
    };
    log.onTimedPass = (trial) => {
      // Errors of other tasks may count for the stable side, and the canary may be no worse then.
      const isAlone = [...this.#failed].every((taskId) => log.trialOf(taskId) === trial);
      if (this.#failed.size > 0 && isAlone)
        cluster.fail('a canary that fails every request passes no check', trial.image);
    };
  }

  /** Judges the nodes' balancers and proxies, and sends requests while a release holds. */
  check(service: Service): void {
    if (this.#cluster.isCalm && !this.#log.isHolding) this.#showRecovery(service);
    if (this.#log.trial === undefined) return;
    this.#judgeBalancers(service);
    for (const host of this.#cluster.hosts) {
      const backends = host.edgeProxy.backendsFor(routeHost);
      this.#judgeProxy(host, backends);
      if (this.#log.isHolding) this.#send(host, backends);
    }
  }

  /** Without good requests, a problem of the route stays for ten minutes, longer than a run waits. */
  #showRecovery({ id }: Service): void {
    const cluster = this.#cluster;
    const isListed = problemRecords
      .all(cluster.view)
      .some(({ objectType, serviceId }) => objectType === 'route' && serviceId === id);
    if (!isListed) return;
    const isSound = ({ taskId }: EdgeBackend): boolean =>
      failures[imageOf(taskLog(cluster).get(taskId)?.task.spec)] === undefined;
    for (const host of cluster.hosts) {
      const backends = host.edgeProxy.backendsFor(routeHost);
      if (backends.every(isSound)) this.#send(host, backends);
    }
  }

  #send({ edgeProxy }: SimHost, backends: readonly EdgeBackend[]): void {
    for (const { taskId, weight } of backends) {
      const requests = Math.ceil((requestsPerCheck * weight) / weightOf(backends));
      const image = imageOf(taskLog(this.#cluster).get(taskId)?.task.spec);
      if (image === failingImage) this.#failed.add(taskId);
      const counts = { requests, latencyMs: requests * latencyMs, ...failures[image]?.(requests) };
      edgeProxy.addTraffic({ route: routeHost, taskId, ...counts });
    }
  }

  /** A proxy may lag behind, so the limit is the highest share that the canary has ever had. */
  #judgeProxy({ name }: SimHost, backends: readonly EdgeBackend[]): void {
    for (const trial of new Set(backends.map(({ taskId }) => this.#log.trialOf(taskId)))) {
      if (trial === undefined) continue;
      const own = backends.filter(({ taskId }) => this.#log.trialOf(taskId) === trial);
      // A canary that has a share gets all requests while no stable task is ready.
      if (trial.percentMax > 0 && own.length === backends.length) continue;
      const percent = (100 * weightOf(own)) / weightOf(backends);
      if (percent <= trial.percentMax + roundingPercent) continue;
      const facts = `${percent.toFixed(0)}% instead of ${trial.percentMax}% to ${trial.image}`;
      this.#cluster.fail(shareRule, `the proxy of ${name} sends ${facts}`);
    }
  }

  #judgeBalancers(service: Service): void {
    const cluster = this.#cluster;
    const { percentMax, canaries = [] } = this.#log.trial ?? {};
    if (percentMax !== 0 || !canaries.some(({ runs }) => runs)) return;
    cluster.count('looks at canaries without a share');
    for (const guest of guestsOf(cluster)) {
      const { task } = guest;
      if (task === undefined || this.#log.trialOf(task.id)?.percentMax !== 0) continue;
      for (const front of frontsOf(service)) {
        const backend = front.backendOf(guest) ?? '';
        const host = cluster.hosts.find((each) => backendsOn(each, front).includes(backend));
        if (host === undefined) continue;
        const facts = `${host.name} sends ${front.key} to ${labelOf(task)}`;
        cluster.fail('no balancer has a canary without a share', facts);
      }
    }
  }
}
