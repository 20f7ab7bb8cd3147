/**
 * A small application and its clients: a site that needs its database, a service for long polls, and
 * a worker that exits after each run. The clients ask through every proxy.
 */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import { HealthConfig, Placement, type ServiceSpec, UpdateConfig } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';
import { failingCheck, isSick } from './containers.ts';
import {
  deploy,
  type HostedContainer,
  runningContainers,
  serviceNameOf,
  specOf,
} from './services.ts';

export const stack = 'cafe';
export const siteHost = 'cafe.test';
const pollHost = 'poll.cafe.test';
export const parts = ['db', 'site', 'poll', 'worker'] as const;
export type Part = (typeof parts)[number];

const requestsPerSecond = 2;
const workerRunMs = 20_000;

/** What the clients of the site saw in one second. */
export interface Second {
  /** The share of failures at the proxies of which the leader can hear. */
  readonly heardShare: number;
  /** No request has failed anywhere, and each service but the worker has a container that works. */
  readonly isServed: boolean;
}

export class Cafe {
  readonly #cluster: SimCluster;
  /** The proxies and tasks that have long polls. */
  readonly #polled = new Set<string>();
  /** The database has no volume, so a constraint holds it in its place. */
  readonly home: SimHost;
  /** While it is set, the site answers with status 500. */
  isBroken = false;

  constructor(cluster: SimCluster, home: SimHost) {
    this.#cluster = cluster;
    this.home = home;
    cluster.publish('cafe', ({ image }) => (image.includes(':2') ? { exec: failingCheck } : {}));
    cluster.publish('cafe-worker', () => ({ exitAfterMs: workerRunMs, code: 0 }));
  }

  /** Resolves to whether the swarm has accepted it. A task that hangs never becomes healthy. */
  async deploy(random: Random, part: Part, hangs = false): Promise<boolean> {
    return (await deploy(this.#cluster, random, this.#specOf(part, hangs))).error === undefined;
  }

  #specOf(part: Part, hangs: boolean): ServiceSpec {
    const route = { db: '', site: siteHost, poll: pollHost, worker: '' }[part];
    const constraints = part === 'db' ? [`node.hostname==${this.home.name}`] : [];
    const healthcheck = HealthConfig.create({
      test: ['CMD', 'check'],
      startPeriod: durationOfMs(600_000),
    });
    return specOf(`${stack}-${part}`, {
      image: part === 'worker' ? 'cafe-worker:1' : `cafe:${hangs ? 2 : 1}`,
      labels: { 'com.docker.stack.namespace': stack, ...(route && { 'shoal.route': route }) },
      container: hangs ? { healthcheck } : {},
      task: { placement: Placement.create({ constraints }) },
      // Stop-first, as for a service with a volume.
      service: { update: UpdateConfig.create({ parallelism: 1 }) },
    });
  }

  /** Sends the requests of one second. */
  ask(): Second {
    const cluster = this.#cluster;
    const working = runningContainers(cluster).filter((it) => !isSick(it.host, it.container.id));
    const of = (part: Part): HostedContainer[] =>
      working.filter(({ container }) => serviceNameOf(container) === `${stack}-${part}`);
    const sites = of('site').filter(({ host }) =>
      of('db').some((db) => this.#reaches(host, db.host)),
    );
    const proxies = cluster.hosts.filter(({ edgeProxy }) => edgeProxy.routeFor(siteHost));
    const failed = proxies.filter((host) => !this.#request(host, this.isBroken ? [] : sites));
    for (const host of proxies) this.#poll(host);
    const heard = proxies.filter((host) => this.#isHeard(host));
    return {
      heardShare: failed.filter((host) => heard.includes(host)).length / Math.max(1, heard.length),
      isServed: heard.length > 0 && failed.length === 0 && of('poll').length > 0,
    };
  }

  /** Returns whether the requests have succeeded. */
  #request(host: SimHost, sites: readonly HostedContainer[]): boolean {
    const [{ taskId = '' } = {}] = host.edgeProxy.backendsFor(siteHost);
    const isGood = sites.some((site) => site.taskId === taskId && this.#reaches(host, site.host));
    const counts = { requests: requestsPerSecond, errors: isGood ? 0 : requestsPerSecond };
    // A new daemon does not report what the proxy has counted before its start.
    if (host.daemon !== undefined)
      host.edgeProxy.addTraffic({ route: siteHost, taskId, ...counts });
    return isGood;
  }

  /** Pages load quickly, and then wait for news that never come. */
  #poll({ name, edgeProxy }: SimHost): void {
    for (const { taskId } of edgeProxy.backendsFor(pollHost)) {
      if (this.#polled.has(`${name} ${taskId}`)) continue;
      this.#polled.add(`${name} ${taskId}`);
      edgeProxy.addTraffic({ route: pollHost, taskId, requests: 10, latencyMs: 100, waiting: 6 });
    }
  }

  #isHeard(host: SimHost): boolean {
    const { leader, view } = this.#cluster;
    const isMember = view.node.get(host.nodeId) !== undefined && !host.daemon?.process.isFrozen;
    return isMember && leader !== undefined && this.#reaches(host, leader);
  }

  #reaches({ address: from }: SimHost, { address: to }: SimHost): boolean {
    const { links } = this.#cluster.world;
    return !links.isCut(from, to) && !links.isCut(to, from);
  }
}
