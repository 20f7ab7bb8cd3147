/**
 * A circuit breaker for optional registry requests: if a registry does not answer within seconds,
 * the request fails, and so do further ones for a while.
 */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { HttpFailure } from './failure.ts';
import type { Fetch } from './http.ts';

/** DNS, TCP, TLS and the first response take four round trips: 1.6 s to the far side of Earth. */
export const answerWaitMsMax = 3_000;
/**
 * Many tasks may start on a node one after the other; only the first should wait for the registry.
 */
export const coolDownMs = 30_000;
/** A connection that fails costs less than silence, and its registry may only be restarting. */
export const failureCoolDownMs = 5_000;

export class RegistryCircuitBreaker {
  readonly #fetch: Fetch;
  readonly #clock: Clock;
  /** By registry: the time until which requests fail immediately. */
  readonly #silentUntilMs = new Map<string, number>();
  /** By origin, because a registry that fails with HTTPS may answer HTTP. */
  readonly #failures = new Map<string, { readonly error: HttpFailure; readonly untilMs: number }>();

  constructor(fetch: Fetch, clock: Clock) {
    this.#fetch = fetch;
    this.#clock = clock;
  }

  /**
   * Returns a `Fetch` for one series of requests. Only the first request to each host has the short
   * timeout. Errors: unavailable if there is no response in time.
   */
  createFetch(): Fetch {
    // Per host, because the registry may answer while its token server is down.
    const answered = new Set<string>();
    return async (request, signal) => {
      const { host, origin } = new URL(request.url);
      if (answered.has(host)) return this.#fetch(request, signal);
      const { registry } = request;
      const noAnswer = new ShoalError('unavailable', `registry ${registry} does not answer`);
      if ((this.#silentUntilMs.get(registry) ?? 0) > this.#clock.monotonic()) throw noAnswer;
      this.#repeatFailure(origin);
      const timeout = new AbortController();
      const timer = this.#clock.schedule(answerWaitMsMax, () => {
        this.#silentUntilMs.set(registry, this.#clock.monotonic() + coolDownMs);
        timeout.abort(noAnswer);
      });
      try {
        const response = await this.#fetch(request, AbortSignal.any([signal, timeout.signal]));
        answered.add(host);
        this.#silentUntilMs.delete(registry);
        return response;
      } catch (error) {
        if (error instanceof HttpFailure && !signal.aborted) {
          this.#failures.set(origin, {
            error,
            untilMs: this.#clock.monotonic() + failureCoolDownMs,
          });
        }
        throw error;
      } finally {
        timer.cancel();
      }
    };
  }

  #repeatFailure(origin: string): void {
    const failure = this.#failures.get(origin);
    if (failure !== undefined && failure.untilMs > this.#clock.monotonic()) throw failure.error;
    this.#failures.delete(origin);
  }
}
