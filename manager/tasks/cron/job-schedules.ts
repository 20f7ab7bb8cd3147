/**
 * The leader's reconcile loop that starts the runs of scheduled jobs. Each job has a transaction of
 * its own, so that one which cannot be written holds up no other.
 */
import { isShoalError, type ShoalError } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { type RandomLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import { hasSchedule } from '#model/schedule/schedule';
import { withRewoundSchedule, withRun, withSkippedRun } from '#model/schedule/status';
import type { Service } from '#proto/gen/swarm';
import { type Decision, decide, lookMs } from './decide.ts';

export class JobSchedules extends ReconcileLoop {
  readonly #deps: RandomLoopDeps;
  /** On the monotonic clock. */
  #leadsSinceMs = 0;

  constructor(deps: RandomLoopDeps) {
    super({
      ...deps,
      round: (signal) => this.#round(signal),
      subscribe: wakeOn(
        deps.store,
        ({ table, object }) => table === 'service' && hasSchedule(object.spec),
      ),
    });
    this.#deps = deps;
  }

  override start(): void {
    this.#leadsSinceMs = this.#deps.clock.monotonic();
    super.start();
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { store, clock } = this.#deps;
    let wakeAtMs = Number.POSITIVE_INFINITY;
    let failure: ShoalError | undefined;
    const jobs = store.view.service.all().filter(({ spec }) => hasSchedule(spec));
    for (const { id } of jobs) {
      if (signal.aborted) break;
      try {
        const decision = await this.#handle(id);
        if (decision.kind === 'wait') wakeAtMs = Math.min(wakeAtMs, decision.untilMs);
      } catch (error) {
        if (!isShoalError(error)) throw error;
        // Other jobs must not wait for this one. The loop retries after the round.
        failure = error;
      }
    }
    if (failure !== undefined) throw failure;
    return Math.min(wakeAtMs, clock.now() + lookMs);
  }

  /** Decides on the newest proposed state, in the transaction that writes the decision. */
  async #handle(id: string): Promise<Decision> {
    const { store } = this.#deps;
    const seen = store.view.service.get(id);
    const first = this.#decide(seen);
    if (first.kind === 'wait') return first;
    const decision = await store.update((tx) => {
      const service = tx.service.get(id);
      const now = this.#decide(service);
      if (service !== undefined && now.kind !== 'wait')
        tx.update('service', this.#apply(service, now));
      return now;
    });
    this.#report(id, seen, decision);
    return decision;
  }

  #decide(service: Service | undefined): Decision {
    if (service === undefined || service.pendingDelete) {
      return { kind: 'wait', untilMs: Number.POSITIVE_INFINITY };
    }
    const { clock } = this.#deps;
    const nowMs = clock.now();
    return decide(service, nowMs, nowMs - (clock.monotonic() - this.#leadsSinceMs));
  }

  #apply(service: Service, decision: Exclude<Decision, { kind: 'wait' }>): Service {
    const nowMs = this.#deps.clock.now();
    if (decision.kind === 'rewind') return withRewoundSchedule(service, decision.untilMs);
    return decision.kind === 'run'
      ? withRun(service, nowMs)
      : withSkippedRun(service, decision, nowMs);
  }

  #report(serviceId: string, service: Service | undefined, decision: Decision): void {
    if (decision.kind === 'wait') return;
    const { log } = this.#deps;
    const name = service?.spec?.annotations?.name;
    if (decision.kind === 'rewind') {
      log.warn('a clock was ahead: the schedule of a job continues from now', { serviceId, name });
      return;
    }
    const due = new Date(decision.dueMs).toISOString();
    if (decision.kind === 'run') log.info('a scheduled job runs', { serviceId, name, due });
    else log.warn('a scheduled job was skipped', { serviceId, name, due, reason: decision.reason });
  }
}
