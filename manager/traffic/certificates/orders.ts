/**
 * The leader's work with the ACME authority, for the hosts that `keeper.ts` has marked: orders,
 * renewal advice, and the removal of DNS records. A few hosts are dealt with at a time.
 */
import type { AcmeNetwork } from '#lib/acme/network';
import { backoffMs } from '#lib/backoff';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { wakeOn } from '#manager/state/loop/leader-loop';
import type { Change } from '#manager/state/store/types';
import { certificateOf, hostCertificates } from '#model/edge/certificates';
import type { HostCertificate } from '#proto/gen/swarm';
import { Authority } from './accounts.ts';
import { Attempt, type AttemptDeps } from './attempt.ts';
import { publisherOf } from './dns-challenges.ts';
import { acmeIn } from './records.ts';
import { afterAdvice, type Work, withProgress, workFor } from './schedule.ts';

/** Let's Encrypt allows about 20 requests a second from one address. */
export const jobsMax = 6;
/** Checks of a name cost the authority nothing, and users wait for them after they fix the DNS. */
const recheck = { firstMs: 2_000, capMs: 120_000 };
/** Due times are on the wall clock, which may be set. */
const roundPeriodMs = 60_000;
/** Without an authority, only commits bring work. */
const idlePeriodMs = 86_400_000;

export interface OrdersDeps extends Omit<AttemptDeps, 'network'> {
  readonly log: Logger;
  /** Without it, nothing is ordered. */
  readonly network?: AcmeNetwork | undefined;
}

interface Job {
  /** That of the host's record when the job began. */
  readonly digest: string | undefined;
  readonly abort: AbortController;
  readonly done: Promise<void>;
}

/** What one version of the settings needs. */
interface Session {
  readonly digest: string;
  readonly authority: Authority;
  readonly deps: AttemptDeps;
  /** By host: delays that are not worth a commit, on the monotonic clock. */
  readonly pauses: Map<string, { readonly count: number; readonly untilMs: number }>;
}

/** No host has this name. */
const accountJob = ' account';

/** Some hooks keep one value for a name, which a wildcard shares with its domain. */
function jobKey(host: string): string {
  return host.replace(/^\*\./, '');
}

export class Orders extends ReconcileLoop {
  readonly #deps: OrdersDeps;
  readonly #jobs = new Map<string, Job & { readonly host: string }>();
  #session: Session | undefined;

  constructor(deps: OrdersDeps) {
    super({
      ...deps,
      round: async () => this.#round(),
      subscribe: wakeOn(deps.store, (change) => this.#matters(change)),
    });
    this.#deps = deps;
  }

  /** Leaves open orders and their challenges to the next leader. */
  override async stop(): Promise<void> {
    await super.stop();
    const jobs = [...this.#jobs.values()];
    for (const { abort } of jobs) abort.abort(new ShoalError('cancelled', 'the leader stops'));
    await Promise.all(jobs.map(({ done }) => done));
  }

  #matters(change: Change): boolean {
    if (change.table === 'cluster') return true;
    if (this.#session === undefined) return false;
    return change.table === 'resource'
      ? change.object.kind === hostCertificates.kind
      : change.table === 'secret';
  }

  #currentSession(): Session | undefined {
    const { store, network } = this.#deps;
    const { acme, digest } = acmeIn(store.view);
    if (acme === undefined || network === undefined) return undefined;
    if (this.#session?.digest === digest) return this.#session;
    const deps = { ...this.#deps, network };
    return { digest, deps, authority: new Authority(acme, deps), pauses: new Map() };
  }

  #round(): number {
    const { store, clock } = this.#deps;
    const nowMs = clock.now();
    const session = this.#currentSession();
    for (const { host, digest, abort } of this.#jobs.values()) {
      const isCurrent = certificateOf(store.view, host)?.acme?.settingsDigest === digest;
      if (session === this.#session && isCurrent) continue;
      abort.abort(new ShoalError('cancelled', 'the route or the settings have changed'));
    }
    this.#session = session;
    if (session === undefined) return nowMs + idlePeriodMs;
    const { authority, digest, pauses } = session;
    const pausedUntil = (host: string): number =>
      nowMs + (pauses.get(host)?.untilMs ?? Number.NEGATIVE_INFINITY) - clock.monotonic();
    if (authority.hasOldEmail && pausedUntil(accountJob) <= nowMs) {
      this.#launch(session, accountJob, async (signal) => Boolean(await authority.account(signal)));
    }
    const settings = { directory: authority.settings.directory, digest };
    const due = hostCertificates.all(store.view).flatMap((record) => {
      const work = workFor(record, settings, nowMs);
      if (work === undefined) return [];
      return [{ record, kind: work.kind, atMs: Math.max(work.dueAtMs, pausedUntil(record.host)) }];
    });
    const hosts = new Set(due.map(({ record }) => record.host)).add(accountJob);
    for (const host of pauses.keys()) if (!hosts.has(host)) pauses.delete(host);
    for (const { record, kind, atMs } of due.sort((a, b) => a.atMs - b.atMs)) {
      if (atMs > nowMs) return Math.min(atMs, nowMs + roundPeriodMs);
      this.#launch(session, record.host, (signal) => this.#work(session, record, kind, signal));
    }
    return nowMs + roundPeriodMs;
  }

  /** `work` returns whether it has stored when the next work is due. If not, the host pauses. */
  #launch(
    { pauses }: Session,
    host: string,
    work: (signal: AbortSignal) => Promise<boolean>,
  ): void {
    if (this.#jobs.size >= jobsMax || this.#jobs.has(jobKey(host))) return;
    const { store, clock, log } = this.#deps;
    const abort = new AbortController();
    const run = async (): Promise<void> => {
      const isScheduled = await work(abort.signal).catch((error: unknown) => {
        if (!isShoalError(error)) throw error;
        log.debug('work for a certificate ended early', { host, reason: explain(error) });
        return abort.signal.aborted;
      });
      const count = pauses.get(host)?.count ?? 0;
      const delayMs = backoffMs(recheck, count);
      if (isScheduled) pauses.delete(host);
      else pauses.set(host, { count: count + 1, untilMs: clock.monotonic() + delayMs });
      this.#jobs.delete(jobKey(host));
      this.wake();
    };
    const digest = certificateOf(store.view, host)?.acme?.settingsDigest;
    this.#jobs.set(jobKey(host), { host, digest, abort, done: run() });
  }

  async #work(
    session: Session,
    record: HostCertificate,
    kind: Work['kind'],
    signal: AbortSignal,
  ): Promise<boolean> {
    if (kind !== 'order') {
      await (kind === 'advice'
        ? this.#askAdvice(session, record, signal)
        : this.#cleanUp(session, record, signal));
      return true;
    }
    const { host } = record;
    const { authority, digest, deps } = session;
    const { store, log } = this.#deps;
    const outcome = await new Attempt({ host, authority, digest, signal }, deps).run();
    const error = certificateOf(store.view, host)?.error;
    if (outcome === 'issued') log.info('certificate issued', { host, by: authority.client.name });
    else if (error !== record.error) log.warn('certificate not issued', { host, reason: error });
    return outcome !== 'unchecked';
  }

  async #askAdvice(
    { authority }: Session,
    { host, chain }: HostCertificate,
    signal: AbortSignal,
  ): Promise<void> {
    const { store, clock, random, log } = this.#deps;
    const advice = await authority.client.renewalAdvice(chain, signal).catch((error: unknown) => {
      // A certificate that the parser of ASN.1 rejects also gets no advice.
      signal.throwIfAborted();
      log.debug('no renewal advice', { host, reason: explain(error) });
      return 'failed' as const;
    });
    await store.update((tx) => {
      const record = certificateOf(tx, host);
      if (record?.chain !== chain) return;
      hostCertificates.put(tx, host, afterAdvice(record, advice, random.fraction(), clock.now()));
    });
  }

  /** Tries once: a record that stays does no harm, and must not hold up the next order. */
  async #cleanUp(
    { authority, deps }: Session,
    { host, acme }: HostCertificate,
    signal: AbortSignal,
  ): Promise<void> {
    const { store, log } = this.#deps;
    try {
      const publish = publisherOf(store.view, authority.settings, deps);
      if (acme?.record) await publish?.('cleanup', acme.record, signal);
    } catch (error) {
      if (signal.aborted || !isShoalError(error)) throw error;
      log.warn('DNS record not removed', { name: acme?.record?.name, reason: explain(error) });
    }
    await store.update((tx) => {
      const record = certificateOf(tx, host);
      if (record) hostCertificates.put(tx, host, withProgress(record, { record: undefined }));
    });
  }
}
