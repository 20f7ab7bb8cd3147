/** Starts and stops containers in Docker or in Shoal. Each call has a deadline and can be repeated. */
import { type Clock, within } from '#lib/clock';
import { messageOf, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { poll } from '#lib/poll';
import { path } from '#services/shared/client/api';
import { unlessStatus } from '../unless-status.ts';
import { type Container, nameOf, stopTimeoutMsOf } from './docker-json.ts';
import { dependenciesOf, inOrder, startOrder, stopOrder } from './order.ts';
import { type Api, requestsAtOnce } from './source.ts';
import type { Source } from './translate.ts';

/** A daemon answers within seconds, also on a busy machine. A stop gets its timeout in addition. */
const answerMs = 120_000;
/** A dependency that is not healthy by then no longer holds up the others. */
const healthyMs = 120_000;
const healthPollMs = 100;

export class Daemon {
  readonly #api: Api;
  readonly #name: 'Docker' | 'Shoal';
  readonly #clock: Clock;
  readonly #limiter = new Limiter(requestsAtOnce);

  constructor(name: 'Docker' | 'Shoal', api: Api, clock: Clock) {
    this.#name = name;
    this.#api = api;
    this.#clock = clock;
  }

  /** `purpose` completes "cannot …". */
  call<T>(purpose: string, request: (api: Api) => Promise<T>): Promise<T> {
    return this.#limiter.run(() => this.#bounded(purpose, request(this.#api), answerMs));
  }

  /** Like `call`, for a change that is not needed if the daemon answers with one of `done`. */
  async change(
    purpose: string,
    request: (api: Api) => Promise<unknown>,
    ...done: readonly number[]
  ): Promise<void> {
    await this.call(purpose, (api) => unlessStatus(request(api), ...done));
  }

  async #bounded<T>(purpose: string, request: Promise<T>, limitMs: number): Promise<T> {
    const failure = `cannot ${purpose} in ${this.#name}`;
    const answer = await within(
      this.#clock,
      limitMs,
      request.then((value) => ({ value })),
    ).catch((error: unknown) => {
      throw new ShoalError('failed_precondition', `${failure}: ${messageOf(error)}`);
    });
    if (answer !== undefined) return answer.value;
    throw new ShoalError('deadline_exceeded', `${failure}: no answer within ${limitMs / 1000} s`);
  }

  /** Stops are not limited in number, because they mostly wait. */
  stopAll(source: Source): Promise<void> {
    return inOrder(stopOrder(source), async (id) => {
      const container = source.containers.find(({ Id }) => Id === id);
      if (container === undefined) return;
      const request = unlessStatus(this.#api.post(path`/containers/${id}/stop`), 304, 404);
      const limitMs = stopTimeoutMsOf(container) + answerMs;
      await this.#bounded(`stop container ${nameOf(container)}`, request, limitMs);
    });
  }

  /** Starts the containers of `source` that have one of the ids. */
  startAll(source: Source, ids: ReadonlySet<string>): Promise<void> {
    const containers = source.containers.filter(({ Id }) => ids.has(Id));
    const starting = { ...source, containers };
    const order = startOrder(starting);
    const waits = new Map<string, Promise<void>>();
    return inOrder(order, async (id) => {
      const container = containers.find(({ Id }) => Id === id);
      if (container === undefined) return;
      for (const { id: other, mustBeHealthy } of dependenciesOf(container, starting)) {
        if (!mustBeHealthy || !order.get(id)?.has(other)) continue;
        if (!waits.has(other)) waits.set(other, this.#awaitHealth(other));
        await waits.get(other);
      }
      const purpose = `start container ${nameOf(container)}`;
      await this.change(purpose, (api) => api.post(path`/containers/${id}/start`), 304);
    });
  }

  /** Returns when the container's health check has a result, or the container has ended. */
  async #awaitHealth(id: string): Promise<void> {
    await poll(this.#clock, { limitMs: healthyMs, pauseMs: healthPollMs }, async () => {
      const found = await this.call('inspect a container', (api) =>
        api.find<Container>(path`/containers/${id}/json`),
      );
      return !found?.State.Running || found.State.Health?.Status !== 'starting';
    });
  }
}
