/**
 * One attempt to get a host's certificate from the authority. Each step is stored before the
 * authority can act on it, so that a new leader resumes the same order.
 */

import * as acme from '#lib/acme/answers';
import type { Account } from '#lib/acme/client';
import type { DnsPublisher, TextRecord } from '#lib/acme/dns-publishers';
import { dnsAnswer, jwkOf, keyAuthorization } from '#lib/acme/jws';
import { isShoalError, ShoalError } from '#lib/errors';
import { unavailable } from '#lib/http/web';
import { newId } from '#lib/ids';
import { printable } from '#lib/text/printable';
import { type Bundle, coversHost, readBundle } from '#lib/tls/bundle';
import { generateKey } from '#lib/tls/keys';
import { isPublicAuthority } from '#manager/model/acme-settings';
import type { Store } from '#manager/state/store/types';
import type { ChallengeBoard } from '#manager/traffic/edge/challenges';
import { msOfTimestamp, rfc3339, timestampOfMs } from '#model/base/time';
import { certificateOf, hostCertificates } from '#model/edge/certificates';
import { isWildcard } from '#model/settings/types/route';
import type { AcmeOrder, HostCertificate, HttpChallenge } from '#proto/gen/swarm';
import type { Authority } from './accounts.ts';
import { type DnsDeps, publisherOf, recordNamesOf, waitForRecord } from './dns-challenges.ts';
import { checkName } from './name-check.ts';
import type { NameProblem } from './name-problems.ts';
import { afterFailure, afterIssue, isFrom, withProgress } from './schedule.ts';

/** Tells the leader's own tokens from the authority's. */
const probePrefix = 'shoal-check-';
/** After this time, the authority gets to try a name that the leader cannot connect to. */
export const unreachableMsMax = 600_000;

export interface AttemptDeps extends DnsDeps {
  readonly store: Store;
  readonly challenges: ChallengeBoard;
}

export interface AttemptOptions {
  readonly host: string;
  readonly authority: Authority;
  /** The attempt writes nothing once the host's record has another one. */
  readonly digest: string;
  readonly signal: AbortSignal;
}

/** `unchecked`: the name does not lead here, and the authority was not asked. */
export type Outcome = 'issued' | 'failed' | 'unchecked';

export class Attempt {
  readonly #options: AttemptOptions;
  readonly #deps: AttemptDeps;
  /** What the leader saw that may explain a failure. */
  readonly #notes: string[] = [];

  constructor(options: AttemptOptions, deps: AttemptDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Rejects only if it is aborted or cannot write to the store. */
  async run(): Promise<Outcome> {
    const { authority, signal } = this.#options;
    const { directory } = authority.settings;
    const { clock } = this.#deps;
    try {
      const type = await this.#chooseChallenge();
      if (type === undefined) return 'unchecked';
      const bundle = await this.#obtain(type);
      await this.#write((record) => afterIssue(record, bundle, directory, clock.now()));
      return 'issued';
    } catch (error) {
      if (signal.aborted || !isShoalError(error)) throw error;
      const notes = this.#notes.map((note) => `; ${note}`).join('');
      await this.#write((record) => {
        const failed = afterFailure(record, error, directory, clock.now());
        return { ...failed, error: failed.error + notes };
      });
      return 'failed';
    }
  }

  get #record(): HostCertificate | undefined {
    return certificateOf(this.#deps.store.view, this.#options.host);
  }

  #write(change: (record: HostCertificate) => HostCertificate): Promise<void> {
    const { host, digest, signal } = this.#options;
    signal.throwIfAborted();
    return this.#deps.store.update((tx) => {
      const record = certificateOf(tx, host);
      if (record?.acme?.settingsDigest !== digest) {
        throw new ShoalError('cancelled', `the route or the settings of ${host} have changed`);
      }
      hostCertificates.put(tx, host, change(record));
    });
  }

  async #chooseChallenge(): Promise<acme.ChallengeType | undefined> {
    const { host, authority } = this.#options;
    const hasDns = authority.settings.dns !== undefined;
    const { acme: progress, challenge } = this.#record ?? {};
    if (isWildcard(host)) return 'dns-01';
    // The authority may be fetching this token now, so a probe must not replace it.
    if (progress?.order && challenge && !challenge.token.startsWith(probePrefix)) return 'http-01';
    const problem = await this.#check(challenge);
    if (problem === undefined) return 'http-01';
    if (hasDns) {
      this.#notes.push(`HTTP cannot be used, because ${problem.message}`);
      return 'dns-01';
    }
    const nowMs = this.#deps.clock.now();
    const sinceMs = Math.min(msOfTimestamp(progress?.unreachableAt) || nowMs, nowMs);
    const since = timestampOfMs(sinceMs - (sinceMs % 1000));
    const tryAtMs = msOfTimestamp(since) + unreachableMsMax;
    if (problem.isInconclusive && nowMs >= tryAtMs) {
      this.#notes.push(problem.message);
      return 'http-01';
    }
    const later = `; from ${rfc3339(timestampOfMs(tryAtMs))}, the authority tries from outside`;
    await this.#write((record) => ({
      ...withProgress(record, { unreachableAt: problem.isInconclusive ? since : undefined }),
      error: `no certificate is ordered: ${problem.message}${problem.isInconclusive ? later : ''}`,
    }));
    return undefined;
  }

  /** The token stays while checks fail, so that repeating one changes nothing in the store. */
  async #check(stored: HttpChallenge | undefined): Promise<NameProblem | undefined> {
    const { host, authority, signal } = this.#options;
    const { random } = this.#deps;
    const token = `${probePrefix}${newId(random)}`;
    const challenge = stored?.token.startsWith(probePrefix)
      ? stored
      : { token, answer: `${token}.${newId(random)}` };
    try {
      await this.#publish(challenge);
      const isPublic = isPublicAuthority(authority.settings);
      return await checkName({ host, challenge, isPublic }, this.#deps, signal);
    } catch (error) {
      if (signal.aborted || !isShoalError(error, 'unavailable')) throw error;
      // The nodes may still be starting their proxy, so they get a second chance before DNS.
      if (authority.settings.dns !== undefined && !this.#record?.acme?.failures) throw error;
      return { message: error.message, isInconclusive: false };
    }
  }

  async #publish(challenge: HttpChallenge): Promise<void> {
    await this.#write((record) => ({ ...record, challenge }));
    await this.#deps.challenges.whenPublished(challenge.token, this.#options.signal);
  }

  async #obtain(type: acme.ChallengeType): Promise<Bundle> {
    const { authority, signal } = this.#options;
    // An unusable secret shows before an order is made.
    if (type === 'dns-01') publisherOf(this.#deps.store.view, authority.settings, this.#deps);
    const account = await authority.account(signal);
    try {
      return await this.#complete(account, type);
    } catch (error) {
      if (!(await authority.forgetIfGone(error, account))) throw error;
      return this.#complete(await authority.account(signal), type);
    }
  }

  async #complete(account: Account, type: acme.ChallengeType): Promise<Bundle> {
    const { host, authority, signal } = this.#options;
    const { client } = authority;
    const { url, key } = (await this.#resumable(account)) ?? (await this.#newOrder(account));
    const after = async (status: string): Promise<acme.Order> =>
      acme.orderOf(await client.readAfter(account, { url, status }, signal));
    try {
      let order = acme.orderOf(await client.read(account, url, signal));
      if (order.status === 'pending' || order.status === 'invalid') {
        await this.#validate(account, order, type);
        order = await after('pending');
      }
      if (order.status === 'ready') {
        const finalize = acme.httpsUrlOf(order.finalize, 'finalizing the order');
        await client.finalize(account, { url: finalize, host, keyPem: key }, signal);
      }
      if (order.status !== 'valid') order = await after('processing');
      if (order.status === 'valid') return await this.#download(account, order, key);
      const detail = order.problem?.detail ?? `it is ${printable(order.status, 50) || 'malformed'}`;
      throw new ShoalError('failed_precondition', `${client.name} rejects the order: ${detail}`);
    } catch (error) {
      if (isShoalError(error, 'failed_precondition')) await this.#dropOrder();
      throw error;
    }
  }

  /** Returns the stored order unless it has expired or the authority has forgotten it. */
  async #resumable(account: Account): Promise<AcmeOrder | undefined> {
    const { authority, signal } = this.#options;
    const order = this.#record?.acme?.order;
    if (order?.accountUrl !== account.url) return undefined;
    try {
      const { status, expires } = await authority.client.read(account, order.url, signal);
      const isExpired = Date.parse(acme.textOf(expires)) < this.#deps.clock.now();
      return status === 'invalid' && isExpired ? undefined : order;
    } catch (error) {
      if (acme.isRefusal(error) && error.code === 'failed_precondition') return undefined;
      throw error;
    }
  }

  async #newOrder(account: Account): Promise<AcmeOrder> {
    const { host, authority, signal } = this.#options;
    const { directory, profile } = authority.settings;
    const stored = this.#record;
    const replaces = stored && isFrom(stored, directory) ? stored.chain : undefined;
    const url = await authority.client.order(account, { host, profile, replaces }, signal);
    const order = { url, key: generateKey(), accountUrl: account.url };
    await this.#write((record) => withProgress(record, { order }));
    return order;
  }

  #dropOrder(): Promise<void> {
    return this.#write((record) =>
      withProgress({ ...record, challenge: undefined }, { order: undefined }),
    );
  }

  async #validate(account: Account, order: acme.Order, type: acme.ChallengeType): Promise<void> {
    const { host, authority, signal } = this.#options;
    const { client } = authority;
    const url = acme.httpsUrlOf(order.authorization, 'the authorization');
    let authorization = await client.read(account, url, signal);
    if (authorization.status === 'pending') {
      const challenge = acme.challengeOf(authorization, type);
      await this.#answer(account, challenge.token, type);
      try {
        if (challenge.isPending) await client.post(account, challenge.url, {}, signal);
      } catch (error) {
        // The request of the previous leader may have arrived meanwhile.
        if (!acme.isRefusal(error, 'malformed')) throw error;
      }
      authorization = await client.readAfter(account, { url, status: 'pending' }, signal);
    }
    if (authorization.status === 'valid') return;
    const status = printable(acme.textOf(authorization.status), 50) || 'malformed';
    const detail = acme.challengeProblemOf(authorization)?.detail ?? `the challenge is ${status}`;
    const message = `${client.name} could not validate ${host} by ${type}: ${detail}`;
    throw new ShoalError('failed_precondition', message);
  }

  async #answer({ key }: Account, token: string, type: acme.ChallengeType): Promise<void> {
    const jwk = jwkOf(key);
    if (type === 'http-01') return this.#publish({ token, answer: keyAuthorization(jwk, token) });
    const { host, authority, signal } = this.#options;
    const publish = publisherOf(this.#deps.store.view, authority.settings, this.#deps);
    if (publish === undefined) throw unavailable('the swarm has no --acme-dns');
    const names = await recordNamesOf(host, this.#deps, signal);
    const value = dnsAnswer(jwk, token);
    const old = this.#record?.acme?.record;
    if (old && (old.value !== value || !names.includes(old.name))) {
      // An old value does not disturb a validation, so the order goes on.
      await publish('cleanup', old, signal).catch((error: unknown) => {
        if (!isShoalError(error)) throw error;
        this.#notes.push(`an earlier record was not removed: ${error.message}`);
      });
    }
    const record = await this.#present(publish, names, value);
    if (await waitForRecord(record, this.#deps, signal)) return;
    const name = printable(record.name);
    this.#notes.push(`the record ${name} did not appear on all servers of its zone`);
  }

  /** Uses the first name that the provider takes. If it takes none, the first error counts. */
  async #present(
    publish: DnsPublisher,
    names: readonly string[],
    value: string,
  ): Promise<TextRecord> {
    const errors: ShoalError[] = [];
    for (const name of names) {
      const record = { name, value };
      await this.#write((stored) => withProgress(stored, { record }));
      try {
        await publish('present', record, this.#options.signal);
        return record;
      } catch (error) {
        if (!isShoalError(error, 'unavailable')) throw error;
        errors.push(error);
      }
    }
    throw errors[0];
  }

  async #download(account: Account, order: acme.Order, key: string): Promise<Bundle> {
    const { host, authority, signal } = this.#options;
    const url = acme.httpsUrlOf(order.certificate, 'the certificate');
    const { body } = await authority.client.post(account, url, undefined, signal);
    try {
      const bundle = readBundle(`${body}\n${key}`);
      if (coversHost(bundle, host)) return bundle;
      throw new ShoalError('invalid_argument', `it is not for ${host}`);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const message = `${authority.client.name} has sent an unusable certificate: ${error.message}`;
      throw new ShoalError('failed_precondition', message);
    }
  }
}
