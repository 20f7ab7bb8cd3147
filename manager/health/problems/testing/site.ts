/** A cluster with one routed service, whose traffic and proxy a test controls. */
import type { TestContext } from 'node:test';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { type EdgeObservations, listRoutes } from '#manager/traffic/edge/route-status';
import { TrafficTotals } from '#manager/traffic/edge/traffic';
import { timestampOfMs } from '#model/base/time';
import { hostCertificates } from '#model/edge/certificates';
import { ownLevel } from '#model/levels/table';
import { openProblems, severityText } from '#model/problems/open';
import type { Labels } from '#model/settings/table';
import { type BackendFault, EdgeTraffic } from '#proto/gen/shoal';
import {
  Annotations,
  HostCertificate,
  NodeDescription,
  type Problem,
  type RouteStatus,
} from '#proto/gen/swarm';
import { ProblemKeeper } from '../keeper.ts';
import { changeNode } from './watch.ts';

export const host = 'shop.test';
const dayMs = 86_400_000;
export const good = { requests: 20, latencyMs: 200 };
export const bad = { ...good, errors: 20 };

export type Report = Partial<EdgeTraffic> | undefined;

class Site extends TestCluster {
  #keeper: ProblemKeeper | undefined;
  unheard: string[] = [];
  traffic = new TrafficTotals({ clock: this.clock });
  faults: BackendFault[] = [];
  proxyProblem = '';
  lags: ReturnType<EdgeObservations['lags']> = [];
  /** The kinds of all problems that have been open. */
  readonly seen = new Set<string>();
  readonly edge: EdgeObservations = {
    recentOf: (id) => this.traffic.recentOf(id),
    expiredHoldOf: () => undefined,
    troubledServices: () => this.traffic.troubledServices(),
    historyOf: (id, route) => this.traffic.historyOf(id, route),
    lags: () => this.lags,
    silentNodes: () => this.unheard,
    statusOf: () => {
      const { faults, proxyProblem: problem } = this;
      return { faults, problem, isFailing: problem !== '', routeProblems: new Map() };
    },
  };

  /** Starts a keeper that knows no traffic, as a new leader does. */
  async lead(t: TestContext): Promise<void> {
    const { store, clock, edge } = this;
    await this.#keeper?.stop();
    this.traffic = new TrafficTotals({ clock });
    this.#keeper = new ProblemKeeper({
      agentOf: () => undefined,
      store,
      clock,
      edge,
      log: nullLogger,
      voters: () => [],
    });
    this.#keeper.start();
    t.after(() => this.#keeper?.stop());
  }

  get problems(): Problem[] {
    return openProblems(this.store.view);
  }

  get list(): string[] {
    return this.problems.map((one) => `${one.rootId && '< '}${severityText(one)} ${one.kind}`);
  }

  get route(): RouteStatus {
    return must(this.routes[0], 'web has a route');
  }

  get routes(): readonly RouteStatus[] {
    const input = { view: this.store.view, nowMs: this.clock.now(), observed: this.edge };
    return listRoutes({ ...input, desiredTasks: () => 2 }).routes;
  }

  deploy(name: string, replicas: number, route?: string): Promise<void> {
    const labels = { 'com.docker.stack.namespace': 'shop', ...(route && { 'shoal.route': route }) };
    const annotations = Annotations.create({ name, labels });
    return this.createService(name, { replicas, spec: { annotations } });
  }

  /** Gives `web` these labels beside its route. */
  label(more: Labels): Promise<void> {
    const labels = { 'com.docker.stack.namespace': 'shop', 'shoal.route': host, ...more };
    const annotations = Annotations.create({ name: 'web', labels });
    return this.updateService('web', { spec: { annotations } });
  }

  describeNode(init: Partial<NodeDescription>): Promise<void> {
    const edge = { haproxyVersion: '2.6' };
    const description = NodeDescription.create({ hostname: 'n1', edge, level: ownLevel, ...init });
    return changeNode(this.store, 'n1', { description });
  }

  /** The node reports every 2 s. */
  async serve(seconds: number, report?: Report | ((second: number) => Report)): Promise<void> {
    for (let second = 0; second < seconds; second += 2) {
      const counts = typeof report === 'function' ? report(second) : report;
      const entry = EdgeTraffic.create({ serviceId: 'web', route: host, revision: 1, ...counts });
      this.traffic.add(this.store.view, 'n1', [entry]);
      await this.run(2_000, 1_000);
      for (const { kind } of this.problems) this.seen.add(kind);
    }
  }

  async certify(leftDays: number, init: Partial<HostCertificate> = {}): Promise<void> {
    const endMs = this.clock.now() + leftDays * dayMs;
    const [notBefore, notAfter] = [timestampOfMs(endMs - 90 * dayMs), timestampOfMs(endMs)];
    const record = HostCertificate.create({ host, source: 'tls', notBefore, notAfter, ...init });
    await this.store.update((tx) => hostCertificates.put(tx, record.host, record));
  }
}

export async function started(t: TestContext): Promise<Site> {
  const site = new Site();
  t.after(() => site.stop());
  await site.addNodes('n1');
  await site.describeNode({ level: ownLevel });
  await site.lead(t);
  await site.deploy('web', 2, host);
  await site.serve(30);
  return site;
}
