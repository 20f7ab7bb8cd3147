/**
 * Keeps the proxy in the state that the gateway table and the keys ask for. It also watches the
 * requests of draining tasks, and collects the traffic.
 */
import type { Clock } from '#lib/clock';
import { explain, messageOf } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { nothingToServe } from '#machine/edge/nothing';
import type { EdgeProxy } from '#machine/edge/types';
import type { EdgeNetworks } from '#machine/network/edge/paths';
import { isReplica } from '#machine/network/rows/backends';
import type { NetworkReport } from '#machine/network/table-source';
import { deepEqual } from '#model/base/equal';
import type { BackendFault, EdgeTraffic, NetworkTable, TableEndpoint } from '#proto/gen/shoal';
import { BackendWatch } from './backend-watch.ts';
import type { EdgeKeys } from './keys.ts';
import { type EdgePlan, hasRoutes, noPlan, planEdge, withoutUncertified } from './plan.ts';
import { ReachWatch } from './reach-watch.ts';
import type { Outcome } from './status.ts';
import { keptMs, NodeTraffic } from './traffic.ts';

export const trafficPeriodMs = 2_000;
/** How often a proxy that has failed is tried again: the port may be free, or HAProxy installed. */
export const retryPeriodMs = 3_000;
/** A proxy that keeps crashing is started at most this often. */
export const restartPeriodMs = 1_000;
/** The state is applied again after this time, in case an operator has changed the proxy. */
export const repairPeriodMs = 30_000;
/** Most requests end within milliseconds; streams are asked about less and less often. */
const busyPoll = { firstMs: 25, capMs: 1_000 };

export interface ProxyLoopDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly proxy: EdgeProxy;
  readonly networks: EdgeNetworks;
  /** Undefined while they are unknown. */
  keys(): EdgeKeys | undefined;
  /** Whether the leader knows a fitter node, to which balancers should send the clients. */
  failsHealth(): boolean;
  /** The proxy has applied `keys` or refused them. */
  onOutcome(outcome: Outcome, keys: EdgeKeys | undefined): void;
  onTraffic(entries: readonly EdgeTraffic[]): void;
  /** Called when `confirm` may give another result. */
  onConfirmed(): void;
}

/** The table that the proxy follows, and the draining tasks that still have its requests. */
interface Confirmed {
  readonly version: number;
  readonly busyTasks: readonly string[];
}

/** After `stop`, the proxy keeps serving. */
export class ProxyLoop extends ReconcileLoop {
  readonly traffic = new NodeTraffic();
  readonly #deps: ProxyLoopDeps;
  readonly #watch: BackendWatch;
  readonly #reach: ReachWatch;
  /** True until the first look, because the proxy of an earlier daemon may run. */
  #mayRun = true;
  /** Whether the proxy has ended and removed its files. */
  #isCleared = false;
  #isChanged = true;
  #outcome: Outcome | undefined;
  #confirmed: Confirmed | undefined;
  /** The tasks that may have requests. Undefined if any may, as after a start of the daemon. */
  #tasks: readonly TableEndpoint[] | undefined;
  #busyPollMs = busyPoll.firstMs;
  /** These three are times of the monotonic clock. */
  #applyAtMs = Number.POSITIVE_INFINITY;
  #startedAtMs = Number.NEGATIVE_INFINITY;
  #trafficAtMs = 0;

  constructor(deps: ProxyLoopDeps) {
    const { clock, log, networks, proxy } = deps;
    const subscribe = (): (() => void) => {
      const ends = [networks.onChange(() => this.changed()), proxy.onExit(() => this.#exited())];
      return () => {
        for (const end of ends) end();
      };
    };
    super({ clock, log, subscribe, round: () => this.#round() });
    this.#deps = deps;
    this.#watch = new BackendWatch({ clock, proxy, onChange: () => this.changed() });
    this.#reach = new ReachWatch({ clock, proxy, onChange: () => this.changed() });
  }

  changed(): void {
    this.#isChanged = true;
    this.wake();
  }

  get faults(): readonly BackendFault[] {
    return this.#watch.faults;
  }

  /** Undefined if this node has no routes to serve. */
  get isUp(): boolean | undefined {
    if (this.#outcome === undefined || this.#outcome.plan.routes.length === 0) return undefined;
    return this.#mayRun && this.#outcome.failure === undefined;
  }

  /** Whether clients would fare better at another node. */
  get isUnfit(): boolean {
    return this.isUp === false || this.#reach.isCutOff;
  }

  /**
   * Holds back the version of the gateway table until the proxy has applied it, so that a task does
   * not stop while this node sends it requests.
   */
  confirm(report: NetworkReport): NetworkReport {
    if (!this.#mayRun) return report;
    const applied = new Map(report.applied);
    const gatewayId = this.#deps.networks.table?.networkId;
    // Without the id of the gateway network, any of the versions may be its one.
    if (gatewayId === undefined) return { ...report, applied: new Map() };
    const inKernel = applied.get(gatewayId);
    if (inKernel === undefined || this.#confirmed === undefined) applied.delete(gatewayId);
    else applied.set(gatewayId, Math.min(inKernel, this.#confirmed.version));
    return { ...report, applied, busyTasks: this.#confirmed?.busyTasks ?? [] };
  }

  #exited(): void {
    this.#deps.log.warn('the proxy of the edge has ended: starting it again');
    this.#setMayRun(false);
    this.#applyAtMs = this.#startedAtMs + restartPeriodMs;
    this.wake();
  }

  async #round(): Promise<number> {
    const { clock } = this.#deps;
    if (this.#isChanged || clock.monotonic() >= this.#applyAtMs) await this.#apply();
    else await this.#watchBusyTasks();
    if (clock.monotonic() >= this.#trafficAtMs) await this.#takeTraffic();
    const nowMs = clock.monotonic();
    const isBusy = this.#mayRun && (this.#confirmed?.busyTasks.length ?? 0) > 0;
    // Without routes, a rare round only lets the totals of former routes expire.
    if (!this.#mayRun) this.#applyAtMs = Math.min(this.#applyAtMs, nowMs + keptMs);
    const delayMs = Math.min(
      this.#applyAtMs - nowMs,
      this.#mayRun ? this.#trafficAtMs - nowMs : keptMs,
      isBusy ? this.#busyPollMs : keptMs,
    );
    return clock.now() + delayMs;
  }

  async #apply(): Promise<void> {
    const { clock, networks } = this.#deps;
    const isDue = clock.monotonic() >= this.#applyAtMs;
    const { table } = networks;
    const keys = this.#deps.keys();
    const plan = planOf(table, keys, networks, this.faults);
    this.#isChanged = false;
    if (table !== undefined) this.traffic.follow(table, clock.monotonic());
    if (plan === undefined) {
      // Unknown is not empty: a proxy that runs keeps what it has.
      this.#applyAtMs = Number.POSITIVE_INFINITY;
      if (this.#mayRun) this.#setMayRun(await this.#isRunning());
      return;
    }
    this.#watch.follow(plan.routes);
    this.#reach.follow(plan);
    const isWanted = keys !== undefined && (plan.routes.length > 0 || keys.challenges.size > 0);
    const change = isWanted ? this.#serve(plan, keys, isDue) : this.#clear();
    const outcome = await change.catch((error: unknown) => this.#failed(plan, error));
    if (!deepEqual(outcome.omissions, this.#outcome?.omissions ?? [])) {
      for (const { message } of outcome.omissions) this.#deps.log.warn(message);
    }
    this.#outcome = outcome;
    this.#deps.onOutcome(outcome, keys);
    if (table !== undefined) await this.#endRequestsOfGoneTasks(table);
    if (table === undefined || (outcome.failure !== undefined && this.#mayRun)) {
      await this.#watchBusyTasks();
      return;
    }
    this.#busyPollMs = busyPoll.firstMs;
    const busyTasks = await this.#busyOf([...new Set([...plan.draining, ...plan.held])]);
    this.#setConfirmed({ version: table.version, busyTasks });
  }

  async #serve(plan: EdgePlan, keys: EdgeKeys, isDue: boolean): Promise<Outcome> {
    const { clock, proxy } = this.#deps;
    const failure = this.#outcome?.failure;
    // A start is costly, so changes of the table do not repeat one that has failed.
    if (!this.#mayRun && failure !== undefined && !isDue) return { plan, failure, omissions: [] };
    if (!this.#mayRun) this.#startedAtMs = clock.monotonic();
    this.#mayRun = true;
    this.#isCleared = false;
    this.#applyAtMs = clock.monotonic() + repairPeriodMs;
    const { isServing: _, ...rest } = keys;
    const isLeaving = keys.isLeaving || this.#reach.isCutOff || this.#deps.failsHealth();
    const desired = { ...rest, isLeaving, routes: plan.routes };
    return { plan, failure: undefined, omissions: await proxy.apply(desired) };
  }

  async #clear(): Promise<Outcome> {
    if (!this.#isCleared) await this.#deps.proxy.apply(nothingToServe);
    this.#isCleared = true;
    this.#applyAtMs = Number.POSITIVE_INFINITY;
    this.#setMayRun(false);
    return { plan: noPlan, failure: undefined, omissions: [] };
  }

  /** Whatever is wrong with the proxy, the node must keep running its tasks. */
  async #failed(plan: EdgePlan, error: unknown): Promise<Outcome> {
    this.#setMayRun(await this.#isRunning());
    this.#applyAtMs = this.#deps.clock.monotonic() + retryPeriodMs;
    return { plan, failure: messageOf(error), omissions: [] };
  }

  #isRunning(): Promise<boolean> {
    return this.#deps.proxy.isRunning().catch(() => true);
  }

  /**
   * Ends the requests of tasks without a row, because a lost node does not close its connections.
   * A running task loses its row with its service's last route, and may finish its requests.
   * A former primary counts as gone.
   */
  async #endRequestsOfGoneTasks({ endpoints: all, services }: NetworkTable): Promise<void> {
    if (!this.#mayRun) return;
    const endpoints = all.filter((endpoint) => !isReplica(endpoint));
    const { clock, log, proxy, networks } = this.#deps;
    const taskIds = new Set(endpoints.map(({ taskId }) => taskId));
    const left = this.#tasks?.filter(({ taskId }) => !taskIds.has(taskId));
    const unrouted = (left ?? []).filter(
      ({ serviceId, nodeId }) =>
        !networks.silentNodes.has(nodeId) &&
        !services.some((it) => it.serviceId === serviceId && it.routes.length > 0),
    );
    for (const id of await this.#busyOf(unrouted.map(({ taskId }) => taskId))) taskIds.add(id);
    this.#tasks = [...endpoints, ...unrouted.filter(({ taskId }) => taskIds.has(taskId))];
    if (left?.length === unrouted.length) return;
    await proxy.endRequestsExcept(taskIds).catch((error: unknown) => {
      log.warn('cannot end the requests of tasks that are gone', { reason: explain(error) });
      this.#tasks = undefined;
      this.#applyAtMs = Math.min(this.#applyAtMs, clock.monotonic() + retryPeriodMs);
    });
  }

  /** A task that has had no request since its weight fell to 0 gets none later. */
  async #watchBusyTasks(): Promise<void> {
    const confirmed = this.#confirmed;
    if (confirmed === undefined || confirmed.busyTasks.length === 0) return;
    this.#busyPollMs = Math.min(busyPoll.capMs, this.#busyPollMs * 1.5);
    this.#setConfirmed({ ...confirmed, busyTasks: await this.#busyOf(confirmed.busyTasks) });
  }

  /** In doubt the tasks are busy; the leader ends their drain at its deadline. */
  async #busyOf(taskIds: readonly string[]): Promise<readonly string[]> {
    if (!this.#mayRun || taskIds.length === 0) return [];
    return this.#deps.proxy.busyTasks(taskIds, this.#outcome?.plan.held).catch(() => taskIds);
  }

  async #takeTraffic(): Promise<void> {
    const { clock, proxy, log } = this.#deps;
    this.#trafficAtMs = clock.monotonic() + trafficPeriodMs;
    if (!this.#mayRun || this.#deps.networks.table === undefined) return;
    const taken = await proxy.takeTraffic().catch((error: unknown) => {
      log.debug('the proxy has not reported its traffic', { reason: explain(error) });
      return [];
    });
    this.#watch.look(taken);
    void this.#reach.look();
    const entries = this.traffic.count(taken);
    if (entries.length > 0) this.#deps.onTraffic(entries);
  }

  #setMayRun(mayRun: boolean): void {
    if (mayRun === this.#mayRun) return;
    this.#mayRun = mayRun;
    this.#deps.onConfirmed();
  }

  #setConfirmed(confirmed: Confirmed): void {
    if (deepEqual(confirmed, this.#confirmed)) return;
    this.#confirmed = confirmed;
    if (this.#mayRun) this.#deps.onConfirmed();
  }
}

/** Undefined if it is unknown what the proxy should serve. */
function planOf(
  table: NetworkTable | undefined,
  keys: EdgeKeys | undefined,
  networks: EdgeNetworks,
  faults: readonly BackendFault[],
): EdgePlan | undefined {
  if (keys?.isServing === false) return noPlan;
  if (table === undefined) return undefined;
  if (!hasRoutes(table)) return noPlan;
  return keys && withoutUncertified(planEdge(table, networks, faults), keys.certificates);
}
