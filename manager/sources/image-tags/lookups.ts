/**
 * Asks registries for the digests of tags, and keeps the last answers. Each account at a registry has
 * one request under way at most, so a slow registry delays no other, and a refusal stops the rest.
 */
import { Backoff, type BackoffOptions } from '#lib/backoff';
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { abortable, withEither } from '#lib/signal';
import { printable } from '#lib/text/printable';

/** Enough for a mirror that is down, a token and the request itself. */
export const lookupDeadlineMs = 60_000;
/** A longer pause that a registry asks for is taken for a mistake. */
export const pauseMaxMs = 24 * 3_600_000;
/** After HTTP 429. Docker Hub counts requests over six hours. */
const limitBackoff: BackoffOptions = { firstMs: 4 * 60_000, capMs: 6 * 3_600_000 };
/** After other failures, unless the next regular check comes earlier. */
const failureBackoff: BackoffOptions = { firstMs: 60_000, capMs: 3_600_000 };
/** Checks come up to this fraction early, so that many swarms do not ask at the same moment. */
const jitterMax = 0.1;
const requestsMax = 16;
/** A problem may quote the registry. */
const problemLengthMax = 400;

export interface TagDigests {
  /** `credentials` are encoded as in the spec of a service. Rejects with a `ShoalError`. */
  digestOf(
    reference: string,
    credentials: string,
    signal: AbortSignal,
    stack: string,
  ): Promise<string>;
  /** Whether the registry hands the image out without a login. Rejects if it does not say. */
  isPublic?(reference: string, signal: AbortSignal): Promise<boolean>;
}

export interface LookupsDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly tagDigests: TagDigests;
}

/** Services share an answer only if they have the same credentials and the same stack. */
export interface Question {
  readonly name: string;
  readonly registry: string;
  readonly credentials: string;
  /** It decides whether the leader's credential helper may be asked. */
  readonly stack: string;
}

/** Times are on the monotonic clock. */
export interface Answer {
  readonly askedAtMs: number;
  /** Undefined if there is a problem. */
  readonly digest: string | undefined;
  readonly problem: string;
  /** Until when the registry wants no requests; undefined if it has set no limit. */
  readonly pausedUntilMs?: number;
  /** When to ask again after another problem. */
  readonly retryAtMs?: number;
  /** The part of its period after which a service checks again. */
  readonly periodFraction: number;
}

interface Account {
  readonly backoff: Backoff;
  readonly tags: Map<string, { readonly answer: Answer; readonly backoff: Backoff }>;
  request?: Promise<void> | undefined;
  /** The last refusal as one request too many. It holds for all tags. */
  limit?: Answer;
}

/** When a service with this period needs a newer answer. */
export function nextCheckMs(answer: Answer, periodMs: number): number {
  const regularMs = answer.askedAtMs + periodMs * answer.periodFraction;
  return answer.pausedUntilMs ?? Math.min(regularMs, answer.retryAtMs ?? regularMs);
}

function accountKey({ registry, credentials }: Question): string {
  return `${registry} ${credentials}`;
}

function tagKey({ name, stack }: Question): string {
  return `${name} ${stack}`;
}

export class Lookups {
  readonly #deps: LookupsDeps;
  readonly #accounts = new Map<string, Account>();
  readonly #requests = new Set<Promise<void>>();

  constructor(deps: LookupsDeps) {
    this.#deps = deps;
  }

  /** The last answer, if it was asked for after `sinceMs`, or the limit that is still in force. */
  answerTo(question: Question, sinceMs: number): Answer | undefined {
    const account = this.#accounts.get(accountKey(question));
    if ((account?.limit?.pausedUntilMs ?? -Infinity) > this.#deps.clock.monotonic()) {
      return account?.limit;
    }
    const answer = account?.tags.get(tagKey(question))?.answer;
    return answer !== undefined && answer.askedAtMs > sinceMs ? answer : undefined;
  }

  /** Sends the request if there is room for it. Calls `onEnd` when that request has ended. */
  ask(question: Question, stopped: AbortSignal, onEnd: () => void): void {
    const account: Account = this.#accounts.getOrInsertComputed(accountKey(question), () => ({
      backoff: new Backoff(limitBackoff, this.#deps.random),
      tags: new Map(),
    }));
    if (account.request !== undefined || this.#requests.size >= requestsMax) return;
    const request = this.#lookUp(account, question, stopped).then(() => {
      account.request = undefined;
      this.#requests.delete(request);
      onEnd();
    });
    account.request = request;
    this.#requests.add(request);
  }

  /** Forgets the answers and credentials that no service needs any more. */
  keep(questions: readonly Question[]): void {
    const keys = new Set(questions.map(accountKey));
    const names = new Set(questions.map(tagKey));
    for (const [key, { tags }] of this.#accounts) {
      if (!keys.has(key)) this.#accounts.delete(key);
      for (const name of tags.keys()) if (!names.has(name)) tags.delete(name);
    }
  }

  async #lookUp(account: Account, question: Question, stopped: AbortSignal): Promise<void> {
    const { clock, random } = this.#deps;
    const name = tagKey(question);
    const backoff = account.tags.get(name)?.backoff ?? new Backoff(failureBackoff, random);
    const base = {
      askedAtMs: clock.monotonic(),
      periodFraction: 1 - jitterMax * random.fraction(),
    };
    try {
      const digest = await this.#request(question, stopped);
      account.tags.set(name, { answer: { ...base, digest, problem: '' }, backoff });
      account.backoff.reset();
      backoff.reset();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const failure = { ...base, digest: undefined };
      if (error.code === 'resource_exhausted') {
        const askedMs = Math.min(pauseMaxMs, Number(error.details.retryAfterMs) || 0);
        const pausedUntilMs = clock.monotonic() + Math.max(askedMs, account.backoff.nextMs());
        const problem = `registry ${question.registry} limits requests (HTTP 429), so checks pause`;
        account.limit = { ...failure, problem, pausedUntilMs };
        return;
      }
      const problem = printable(`cannot check the tag: ${error.message}`, problemLengthMax);
      const retryAtMs = clock.monotonic() + backoff.nextMs();
      account.tags.set(name, { answer: { ...failure, problem, retryAtMs }, backoff });
    }
  }

  async #request(question: Question, stopped: AbortSignal): Promise<string> {
    const { name, registry, credentials, stack } = question;
    const { clock, tagDigests } = this.#deps;
    const late = new AbortController();
    const message = `registry ${registry} does not answer within ${lookupDeadlineMs / 1_000}s`;
    const timer = clock.schedule(lookupDeadlineMs, () =>
      late.abort(new ShoalError('deadline_exceeded', message)),
    );
    try {
      return await withEither([stopped, late.signal], (signal) =>
        abortable(tagDigests.digestOf(name, credentials, signal, stack), signal),
      );
    } finally {
      timer.cancel();
    }
  }
}
