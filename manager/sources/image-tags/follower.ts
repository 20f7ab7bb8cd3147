/**
 * The leader's loop that updates services with the label `shoal.image.follow` when their tag has a
 * new digest. It asks for the update as a user would, so steps, history and rollback apply.
 */
import { setMaxListeners } from 'node:events';
import { isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { listRevisions } from '#manager/state/history/revisions';
import type { ReadTx, Store } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { deepEqual } from '#model/base/equal';
import { isWanted } from '#model/base/task-state';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { type FollowPolicy, followPolicyOf, followStatusOf } from '#model/images/follow';
import { loginOf } from '#model/images/login';
import { isJob } from '#model/service/iteration';
import { type FollowStatus, type Service, UpdateServiceRequest } from '#proto/gen/swarm';
import { isBusy, type News, type Subject, specToFollow, statusOf } from './decide.ts';
import {
  type Answer,
  Lookups,
  type LookupsDeps,
  nextCheckMs,
  pauseMaxMs,
  type Question,
} from './lookups.ts';

/** A new spec gets this long to show as an update, which then holds back the follower. */
export const settleMs = 3_000;
/** A new leader spreads its first checks over this time. */
export const spreadMs = 30_000;
/** How often a job that holds back a check is looked at. */
const jobPollMs = 10_000;
const never = Number.POSITIVE_INFINITY;

export interface FollowerDeps extends LookupsDeps {
  readonly store: Store;
  readonly log: Logger;
  /** `UpdateService` of the control API, acting as `followActor`. */
  updateService(request: UpdateServiceRequest): Promise<unknown>;
}

/** Times are on the monotonic clock. */
interface Tracked {
  readonly question: Question;
  readonly periodMs: number;
  specVersion: number;
  changedAtMs: number;
  /** Only later answers count: an earlier one may name an older digest than a user has deployed. */
  sinceMs: number;
  dueAtMs: number;
  /** Whether the history may tell of a failure that the status lacks. */
  isDirty: boolean;
}

function questionOf({ spec }: Service, { name, registry }: FollowPolicy): Question {
  const credentials = loginOf(spec?.task).registryAuth;
  return { name, registry, credentials, stack: stackOf(spec?.annotations) };
}

/** A copy of a stack keeps the label, and follows nothing. */
function policyOf({ spec, copyId }: Service): FollowPolicy | undefined {
  return copyId === '' ? followPolicyOf(spec) : undefined;
}

function subjectOf(view: ReadTx, service: Service): Subject | undefined {
  const policy = policyOf(service);
  return policy && { service, policy, revisions: listRevisions(view, service) };
}

/** An update would end the run. */
function isRunningJob(view: ReadTx, { id, spec }: Service): boolean {
  return isJob(spec) && view.task.where('service', id).some(isWanted);
}

export class Follower extends ReconcileLoop {
  readonly #deps: FollowerDeps;
  readonly #lookups: Lookups;
  readonly #tracked = new Map<string, Tracked>();
  /** The services that have a status, but no longer follow a tag. */
  readonly #former = new Set<string>();

  constructor(deps: FollowerDeps) {
    super({
      ...deps,
      round: (signal) => this.#round(signal),
      subscribe: () => this.#followServices(),
    });
    this.#deps = deps;
    this.#lookups = new Lookups(deps);
  }

  #followServices(): () => void {
    const { store, clock, random } = this.#deps;
    for (const service of store.view.service.all()) {
      const tracked = this.#track(service);
      if (tracked === undefined) continue;
      const pauseMs = msOfTimestamp(followStatusOf(service)?.retryAt) - clock.now();
      tracked.dueAtMs += Math.min(pauseMaxMs, Math.max(0, pauseMs)) + spreadMs * random.fraction();
    }
    return store.watch(({ changes }) => {
      for (const { table, kind, object } of changes) {
        if (table !== 'service') continue;
        if (kind !== 'remove') this.#track(object);
        else if (this.#tracked.delete(object.id)) this.wake();
      }
    });
  }

  /** A new tag, period or login is checked soon, so that its user learns of a problem. */
  #track(service: Service): Tracked | undefined {
    const policy = policyOf(service);
    if (policy === undefined) {
      if (service.follow !== undefined) this.#former.add(service.id);
      if (this.#tracked.delete(service.id) || service.follow !== undefined) this.wake();
      return undefined;
    }
    const nowMs = this.#deps.clock.monotonic();
    const question = questionOf(service, policy);
    const { periodMs } = policy;
    const known = this.#tracked.get(service.id);
    const specVersion = service.specVersion?.index ?? 0;
    const change = { specVersion, changedAtMs: nowMs, sinceMs: nowMs, isDirty: true };
    const isSame = known?.periodMs === periodMs && deepEqual(known.question, question);
    const tracked: Tracked = isSame
      ? known
      : { ...change, question, periodMs, dueAtMs: nowMs + settleMs };
    if (tracked.specVersion !== specVersion) Object.assign(tracked, change);
    tracked.isDirty = true;
    this.#tracked.set(service.id, tracked);
    this.wake();
    return tracked;
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock } = this.#deps;
    // Every request listens to the signal.
    setMaxListeners(0, signal);
    for (const id of this.#former) {
      await this.#record(id);
      this.#former.delete(id);
    }
    this.#lookups.keep([...this.#tracked.values()].map(({ question }) => question));
    let dueAtMs = never;
    for (const [id, tracked] of this.#tracked) {
      signal.throwIfAborted();
      dueAtMs = Math.min(dueAtMs, await this.#attend(id, tracked, signal));
    }
    return clock.now() + Math.ceil(dueAtMs - clock.monotonic());
  }

  /** Returns when the service needs attention next, unless a commit or an answer comes first. */
  async #attend(id: string, tracked: Tracked, signal: AbortSignal): Promise<number> {
    const { store, clock } = this.#deps;
    if (tracked.isDirty) await this.#takeInHistory(id, tracked);
    const { view } = store;
    const service = view.service.get(id);
    if (service === undefined || this.#tracked.get(id) !== tracked) return never;
    const dueAtMs = Math.max(tracked.dueAtMs, tracked.changedAtMs + settleMs);
    if (clock.monotonic() < dueAtMs) return dueAtMs;
    if (isBusy(service, () => listRevisions(view, service))) return never;
    if (isRunningJob(view, service)) return clock.monotonic() + jobPollMs;
    const answer = this.#lookups.answerTo(tracked.question, tracked.sinceMs);
    if (answer === undefined || nextCheckMs(answer, tracked.periodMs) <= clock.monotonic()) {
      this.#lookups.ask(tracked.question, signal, () => this.wake());
      return never;
    }
    await this.#apply(service, answer);
    tracked.sinceMs = Math.max(tracked.sinceMs, answer.askedAtMs);
    // Services that share an answer are due together from now on, and share the next request.
    tracked.dueAtMs = nextCheckMs(answer, tracked.periodMs);
    return tracked.dueAtMs;
  }

  async #takeInHistory(id: string, tracked: Tracked): Promise<void> {
    tracked.isDirty = false;
    try {
      await this.#record(id);
    } catch (error) {
      tracked.isDirty = true;
      throw error;
    }
  }

  async #apply(service: Service, { digest, problem, pausedUntilMs }: Answer): Promise<void> {
    const { store, clock } = this.#deps;
    if (digest === undefined) {
      const pauseMs = pausedUntilMs && pausedUntilMs - clock.monotonic();
      const retryAt = pauseMs === undefined ? undefined : timestampOfMs(clock.now() + pauseMs);
      return this.#record(service.id, { problem, retryAt });
    }
    const subject = subjectOf(store.view, service);
    const spec = subject && specToFollow(subject, digest);
    const news = { digest, foundAt: timestampOfMs(clock.now()), problem: '' };
    if (spec === undefined) return this.#record(service.id, news);
    // The update reads the digest from the status: see `manager/control/service/followed-image.ts`.
    if (followStatusOf(service)?.digest !== digest) await this.#record(service.id, news);
    const serviceVersion = service.meta?.version;
    const refusal = await this.#update({ serviceId: service.id, serviceVersion, spec });
    await this.#record(service.id, {
      ...news,
      problem: refusal && `cannot update to ${digest}: ${refusal}`,
    });
  }

  /** Returns why the update is refused. Throws if a user has changed the spec meanwhile. */
  async #update(request: Partial<UpdateServiceRequest>): Promise<string> {
    const { serviceId, spec } = request;
    try {
      await this.#deps.updateService(UpdateServiceRequest.create(request));
      const fields = { name: spec?.annotations?.name, image: spec?.task?.container?.image };
      this.#deps.log.info('a service follows its tag to a new digest', { serviceId, ...fields });
      return '';
    } catch (error) {
      if (!isShoalError(error) || error.code === 'aborted') throw error;
      return error.message;
    }
  }

  /** Commits only if the status changes. */
  async #record(id: string, news?: News): Promise<void> {
    const { store, log } = this.#deps;
    const seen = store.view.service.get(id);
    const statusIn = (view: ReadTx, service: Service): FollowStatus | undefined => {
      const subject = subjectOf(view, service);
      const isSameTag = subject?.policy.name === followPolicyOf(seen?.spec)?.name;
      return subject && statusOf(subject, isSameTag ? news : undefined);
    };
    if (seen === undefined || seen.runsInDocker) return;
    if (deepEqual(statusIn(store.view, seen), seen.follow)) return;
    const problem = await store.update((tx) => {
      const service = tx.service.get(id);
      if (service === undefined) return '';
      const follow = statusIn(tx, service);
      tx.update('service', { ...service, follow });
      return follow?.problem ?? '';
    });
    if (problem === '' || problem === seen.follow?.problem) return;
    const fields = { serviceId: id, name: seen.spec?.annotations?.name, problem };
    log.warn('a service does not follow its tag', fields);
  }
}
