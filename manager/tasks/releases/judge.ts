/**
 * The leader's loop that judges the canaries of releases. It only writes verdicts, on which the
 * orchestrator acts. Figures stay in memory, so a new leader starts counting again.
 */
import { setMaxListeners } from 'node:events';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { TrafficSource } from '#manager/model/traffic';
import { Queries, type QueriesDeps, type QueryAnswer } from '#manager/tasks/autoscale/queries';
import { deepEqual } from '#model/base/equal';
import { msOfTimestamp } from '#model/base/time';
import { hasRoutes } from '#model/edge/routes';
import { isSideBySide, type ReleasePolicy, releasePolicyOf } from '#model/release/release';
import {
  type ReleaseStatus,
  ReleaseStatusState,
  type ReleaseVerdict,
  ReleaseVerdictResult,
  type Service,
} from '#proto/gen/swarm';
import { verdictOf } from './compare.ts';
import { counted, newTally, type Tally } from './tally.ts';

/** Nodes report their requests this often. */
export const lookPeriodMs = 2_000;
/** New figures with the same result are written at most this often. */
export const writePeriodMs = 10_000;
/** Prometheus rarely scrapes more often. */
const queryPeriodMs = 10_000;

export interface JudgeDeps extends QueriesDeps {
  readonly log: Logger;
  readonly traffic: TrafficSource;
}

/** One step of one release. Times are on the monotonic clock. */
interface Trial {
  readonly serviceId: string;
  readonly key: string;
  tally: Tally;
  asked?: { readonly query: string; readonly atMs: number; readonly answer: QueryAnswer };
  writtenAtMs: number;
}

/** Identifies the step that needs a verdict; undefined if there is none. A failure is final. */
function trialKeyOf(service: Service): string | undefined {
  const { spec, release, runsInDocker } = service;
  if (release === undefined || !isSideBySide(service) || runsInDocker) return undefined;
  const { revision, step, stepStartedAt, verdict } = release;
  if (stepStartedAt === undefined) return undefined;
  if (verdict?.step === step && verdict.result === ReleaseVerdictResult.FAILED) return undefined;
  const policy = releasePolicyOf(spec);
  if (policy === undefined || (policy.query === undefined && !hasRoutes(spec))) return undefined;
  return `${revision} ${step} ${msOfTimestamp(stepStartedAt)}`;
}

/** After a blue-green swap, the canary has the users' requests, and no step waits for their number. */
function policyInEffect({ spec, release }: Service): ReleasePolicy | undefined {
  const policy = releasePolicyOf(spec);
  const isSwapped = release?.state === ReleaseStatusState.PROMOTED;
  return policy && isSwapped ? { ...policy, isBlueGreen: false, requestsMin: 0 } : policy;
}

/** A label outlives a release, so its query names the revisions by placeholders. */
function withRevisions(query: string, { revision, stableRevision }: ReleaseStatus): string {
  return query
    .replaceAll(/\$canary\b/g, String(revision))
    .replaceAll(/\$stable\b/g, String(stableRevision));
}

export class Judge extends ReconcileLoop {
  readonly #deps: JudgeDeps;
  readonly #queries: Queries;
  readonly #trials = new Map<string, Trial>();

  constructor(deps: JudgeDeps) {
    super({
      ...deps,
      round: (signal) => this.#round(signal),
      subscribe: () => this.#followServices(),
    });
    this.#deps = deps;
    this.#queries = new Queries(deps);
  }

  #followServices(): () => void {
    const { store } = this.#deps;
    for (const service of store.view.service.all()) this.#track(service);
    return store.watch(({ changes }) => {
      for (const { table, kind, object } of changes) {
        if (table !== 'service') continue;
        if (kind === 'remove') this.#trials.delete(object.id);
        else this.#track(object);
      }
    });
  }

  /** Reads the counters in the commit that starts a step, so that only its requests count. */
  #track(service: Service): void {
    const serviceId = service.id;
    const key = trialKeyOf(service);
    if (key === this.#trials.get(serviceId)?.key) return;
    this.#trials.delete(serviceId);
    if (key === undefined) return;
    const tally = newTally(this.#deps.traffic.totalsOf(serviceId));
    this.#trials.set(serviceId, { serviceId, key, tally, writtenAtMs: -Infinity });
    this.wake();
  }

  async #round(signal: AbortSignal): Promise<number> {
    if (this.#trials.size === 0) return Number.POSITIVE_INFINITY;
    const { clock } = this.#deps;
    const dueAtMs = clock.monotonic() + lookPeriodMs;
    // Every query listens to the signal.
    setMaxListeners(0, signal);
    await Promise.all([...this.#trials.values()].map((trial) => this.#judge(trial, signal)));
    return clock.now() + Math.ceil(dueAtMs - clock.monotonic());
  }

  async #judge(trial: Trial, signal: AbortSignal): Promise<void> {
    const { store, traffic, clock } = this.#deps;
    const seen = store.view.service.get(trial.serviceId);
    const policy = seen && policyInEffect(seen);
    if (seen?.release === undefined || policy === undefined) return;
    const { release } = seen;
    const text = policy.query && withRevisions(policy.query, release);
    const query = text === undefined ? undefined : await this.#ask(trial, text, signal);
    signal.throwIfAborted();
    const totals = traffic.totalsOf(seen.id);
    trial.tally = counted(trial.tally, totals, {
      revision: release.revision,
      latencyRatio: policy.latencyRatio,
      nowMs: clock.monotonic(),
    });
    const tally = hasRoutes(seen.spec) ? trial.tally : undefined;
    const silentNodes = traffic.silentNodes();
    await this.#write(
      trial,
      seen,
      verdictOf({ step: release.step, policy, tally, query, silentNodes }),
    );
  }

  async #ask(trial: Trial, query: string, signal: AbortSignal): Promise<QueryAnswer> {
    const atMs = this.#deps.clock.monotonic();
    if (trial.asked?.query !== query || atMs - trial.asked.atMs >= queryPeriodMs) {
      trial.asked = { query, atMs, answer: await this.#queries.ask(query, signal) };
    }
    return trial.asked.answer;
  }

  async #write(trial: Trial, seen: Service, verdict: ReleaseVerdict): Promise<void> {
    const { store, clock, log } = this.#deps;
    const stored = seen.release?.verdict;
    const isNews = stored?.result !== verdict.result || stored.step !== verdict.step;
    const isDue = clock.monotonic() - trial.writtenAtMs >= writePeriodMs;
    if (!isNews && (!isDue || deepEqual(stored, verdict))) return;
    const isWritten = await store.update((tx) => {
      const service = tx.service.get(seen.id);
      if (service?.release === undefined || trialKeyOf(service) !== trial.key) return false;
      // The user may have changed the checks meanwhile.
      if (!deepEqual(service.specVersion, seen.specVersion)) return false;
      tx.update('service', { ...service, release: { ...service.release, verdict } });
      return true;
    });
    if (!isWritten) return;
    trial.writtenAtMs = clock.monotonic();
    if (verdict.result !== ReleaseVerdictResult.FAILED) return;
    const fields = { serviceId: seen.id, name: seen.spec?.annotations?.name };
    log.warn('a canary has failed', { ...fields, reason: verdict.message });
  }
}
