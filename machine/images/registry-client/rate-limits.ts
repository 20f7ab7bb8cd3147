/**
 * Pauses the pulls of a node after a registry has answered with HTTP 429. All tasks share one pause
 * for each registry and login. Registries count by login, so a new login is tried at once.
 */
import { backoffMs, type Growth } from '#lib/backoff';
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { hasCredentials, type RegistryAuth } from './credentials.ts';
import { hubDomain, type RegistryEndpoint } from './endpoint.ts';

/** Without `Retry-After`. Docker Hub counts pulls over six hours, so quick retries are useless. */
const growth: Required<Growth> = { firstMs: 30_000, capMs: 10 * 60_000, factor: 2 };
/** A longer `Retry-After` is cut to this, because a task must get another attempt before it fails. */
export const pauseMsMax = 30 * 60_000;

/** Whom a registry counts requests for. */
export interface Account {
  readonly endpoint: RegistryEndpoint;
  readonly auth: RegistryAuth | undefined;
}

export interface Limit {
  /** What the registry has answered. */
  readonly answer: string;
  /** From `Retry-After`; 0 without it. */
  readonly askedMs: number;
  /** The end of the node's pause, on the wall clock. */
  readonly endsAtMs?: number;
}

interface Pause {
  readonly limit: Limit;
  readonly untilMs: number;
  /** The number of pauses that came directly before this one. */
  readonly earlier: number;
}

function keyOf({ endpoint, auth }: Account): string {
  return JSON.stringify([endpoint.host, hasCredentials(auth) && auth]);
}

export class RateLimits {
  readonly #clock: Clock;
  readonly #pauses = new Map<string, Pause>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the limit for which the account's pulls pause now. */
  current(account: Account): Limit | undefined {
    const pause = this.#pauses.get(keyOf(account));
    return pause !== undefined && pause.untilMs > this.#clock.monotonic() ? pause.limit : undefined;
  }

  /** Begins a pause. Refusals of requests that were already under way do not lengthen it. */
  pause(account: Account, refused: Limit): Limit {
    const current = this.current(account);
    if (current !== undefined) return current;
    const nowMs = this.#clock.monotonic();
    // Only time ends a series, because a registry may serve manifests and refuse their layers.
    for (const [key, { untilMs }] of this.#pauses) {
      if (nowMs > untilMs + growth.capMs) this.#pauses.delete(key);
    }
    const earlier = (this.#pauses.get(keyOf(account))?.earlier ?? -1) + 1;
    const pauseMs = Math.min(refused.askedMs, pauseMsMax) || backoffMs(growth, earlier);
    const limit = { ...refused, endsAtMs: this.#clock.now() + pauseMs };
    this.#pauses.set(keyOf(account), { limit, untilMs: nowMs + pauseMs, earlier });
    return limit;
  }
}

function remedyFor({ endpoint, auth }: Account): string {
  const login = hasCredentials(auth)
    ? 'use a login with a higher limit'
    : 'log in and deploy with --with-registry-auth';
  const mirror =
    endpoint.registry === hubDomain
      ? 'give the nodes a mirror with --registry-mirror'
      : 'mirror the image in another registry';
  return `${login}, or ${mirror}`;
}

/** The registry's answer comes last, because the status of a task cuts long errors. */
export function rateLimitError(subject: string, account: Account, limit: Limit): ShoalError {
  const { registry } = account.endpoint;
  const { answer, askedMs, endsAtMs } = limit;
  const end = endsAtMs === undefined ? '' : new Date(endsAtMs).toISOString().slice(11, 19);
  const what = `the rate limit of ${registry} is reached${end && `, so the node waits until ${end} UTC`}`;
  const details = { limitedBy: registry, ...(askedMs > 0 && { retryAfterMs: String(askedMs) }) };
  const message = `cannot pull ${subject}: ${what}: ${remedyFor(account)} (${answer})`;
  return new ShoalError('resource_exhausted', message, { details });
}

export function isRateLimit(error: unknown): error is ShoalError {
  return isShoalError(error, 'resource_exhausted') && error.details.limitedBy !== undefined;
}
