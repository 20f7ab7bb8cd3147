/**
 * The leader's loop that sets the number of replicas of autoscaled services. It stores only decisions;
 * measurements stay in memory, so a new leader waits a whole down delay before it removes replicas.
 */
import { setMaxListeners } from 'node:events';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { isUpdateOpen } from '#manager/model/open-update';
import { holdOf } from '#manager/tasks/orchestrator/holds/holds';
import { deepEqual } from '#model/base/equal';
import { timestampOfMs } from '#model/base/time';
import { activeScalePolicy, desiredReplicas } from '#model/scaling/replicas';
import { AutoscaleStatus, type Service } from '#proto/gen/swarm';
import { decide, newTrend, periodMs, type Trend, unknownDemand } from './damping.ts';
import type { Measurement } from './demand.ts';
import { type MeasureDeps, Meter, type Subject } from './measure.ts';
import { windowMs } from './request-meter.ts';

/** A problem that comes and goes is written at most this often. */
const problemPeriodMs = 30_000;
/** A problem may quote the Prometheus server. */
const problemLengthMax = 400;

export interface AutoscalerDeps extends MeasureDeps {
  readonly log: Logger;
}

/** Times are on the monotonic clock. */
interface Tracked extends Subject {
  trend: Trend;
  isNew: boolean;
  problemAtMs: number;
  /** The last hold of the service's routes, and until when it distorts the measurements. */
  hold?: { readonly taskId: string; readonly endMs: number; readonly calmAtMs: number };
}

export class Autoscaler extends ReconcileLoop {
  readonly #deps: AutoscalerDeps;
  readonly #meter: Meter;
  readonly #tracked = new Map<string, Tracked>();
  /** On the monotonic clock. All services are measured together, to share the calls to nodes. */
  #dueAtMs = 0;

  constructor(deps: AutoscalerDeps) {
    super({
      ...deps,
      round: (signal) => this.#round(signal),
      subscribe: () => this.#followServices(),
    });
    this.#deps = deps;
    this.#meter = new Meter(deps);
  }

  #followServices(): () => void {
    const { store } = this.#deps;
    for (const service of store.view.service.all()) this.#track(service, false);
    return store.watch(({ changes }) => {
      for (const { table, kind, object } of changes) {
        if (table !== 'service') continue;
        if (kind === 'remove') this.#tracked.delete(object.id);
        else this.#track(object, true);
      }
    });
  }

  /** Starts over if the policy has changed. A user who has just set it sees its effect at once. */
  #track(service: Service, isEager: boolean): void {
    const serviceId = service.id;
    const isExempt = service.runsInDocker || service.copyId !== '';
    const policy = isExempt ? undefined : activeScalePolicy(service.spec);
    if (deepEqual(policy, this.#tracked.get(serviceId)?.policy)) return;
    this.#tracked.delete(serviceId);
    if (policy === undefined) return;
    const trend = newTrend(desiredReplicas(service), this.#deps.clock.monotonic(), isEager);
    // Nodes need a moment to find a new leader, and that is not worth a report.
    const problemAtMs = isEager ? -Infinity : this.#deps.clock.monotonic();
    this.#tracked.set(serviceId, { serviceId, policy, trend, isNew: true, problemAtMs });
    this.wake();
  }

  async #round(signal: AbortSignal): Promise<number> {
    if (this.#tracked.size === 0) return Number.POSITIVE_INFINITY;
    const { clock } = this.#deps;
    const isDue = clock.monotonic() >= this.#dueAtMs;
    if (isDue) this.#dueAtMs = clock.monotonic() + periodMs;
    const subjects = [...this.#tracked.values()].filter(({ isNew }) => isDue || isNew);
    for (const subject of subjects) subject.isNew = false;
    // Every call to a node and every query listens to the signal.
    setMaxListeners(0, signal);
    const measured = await this.#meter.measure(subjects, signal);
    signal.throwIfAborted();
    await Promise.all(measured.map(([tracked, load]) => this.#scale(tracked, load)));
    return clock.now() + Math.ceil(this.#dueAtMs - clock.monotonic());
  }

  async #scale(tracked: Tracked, load: Measurement): Promise<void> {
    const { store, log } = this.#deps;
    const { serviceId } = tracked;
    const seen = store.view.service.get(serviceId);
    if (seen === undefined || this.#tracked.get(serviceId) !== tracked) return;
    const autoscale = this.#nextStatus(tracked, seen, load);
    if (deepEqual(autoscale, seen.autoscale)) return;
    const isWritten = await store.update((tx) => {
      const service = tx.service.get(serviceId);
      const isSame = service !== undefined && deepEqual(service.specVersion, seen.specVersion);
      if (!isSame || service.runsInDocker) return false;
      tx.update('service', { ...service, autoscale });
      return true;
    });
    if (!isWritten) return;
    const { replicas: to, reason, problem } = autoscale;
    const fields = { serviceId, name: seen.spec?.annotations?.name };
    if (to !== desiredReplicas(seen)) log.info('a service was autoscaled', { ...fields, reason });
    else if (problem !== '') log.warn('a service cannot follow its load', { ...fields, problem });
  }

  /** While requests wait, the tasks have no load. Afterwards they get those requests all at once. */
  #isDistorted(tracked: Tracked, service: Service, nowMs: number): boolean {
    const hold = holdOf(this.#deps.store.view, service);
    if (hold !== undefined) {
      const { taskId, waitMs } = hold;
      const endMs = tracked.hold?.taskId === taskId ? tracked.hold.endMs : nowMs + waitMs;
      tracked.hold = { taskId, endMs, calmAtMs: Math.min(endMs, nowMs + periodMs) + windowMs };
    }
    return nowMs < (tracked.hold?.calmAtMs ?? nowMs);
  }

  #nextStatus(tracked: Tracked, service: Service, load: Measurement): AutoscaleStatus {
    const { clock } = this.#deps;
    const { policy } = tracked;
    const nowMs = clock.monotonic();
    const before = desiredReplicas(service);
    // New tasks that do not work use little, and removing slots could take the last good ones.
    const demand = isUpdateOpen(service) ? { ...load, high: unknownDemand.high } : load;
    const isDistorted = this.#isDistorted(tracked, service, nowMs);
    const observation = { demand: isDistorted ? unknownDemand : demand, replicas: before, nowMs };
    const { trend, replicas, isCapped } = decide(tracked.trend, observation, policy);
    tracked.trend = trend;
    const capped = isCapped ? `the load needs more than the maximum of ${policy.max} replicas` : '';
    const problem = (load.problem || capped).slice(0, problemLengthMax);
    if (replicas !== before) {
      const reason = `from ${before} to ${replicas}: ${load.text}`;
      return { replicas, scaledAt: timestampOfMs(clock.now()), reason, problem };
    }
    const status = AutoscaleStatus.create({ ...service.autoscale, replicas });
    if (problem === status.problem || nowMs - tracked.problemAtMs < problemPeriodMs) return status;
    tracked.problemAtMs = nowMs;
    return { ...status, problem };
  }
}
