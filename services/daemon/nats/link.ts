/** Keeps a connection to NATS, repeats the work of senders until it succeeds, and knows what fails. */
import { once, setMaxListeners } from 'node:events';
import { Backoff } from '#lib/backoff';
import { type Clock, pause } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { withEither } from '#lib/signal';
import type { Broker, StreamKind } from './broker.ts';
import { lossShownMs, retry } from './limits.ts';

export interface Member {
  readonly clusterId: string;
  readonly nodeId: string;
}

export interface LinkDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  connect(): Promise<Broker>;
}

export interface Attempt {
  readonly broker: Broker;
  /** Aborts when the connection ends or the sender is stopped. */
  readonly signal: AbortSignal;
  /** Call when the server has taken a message: earlier failures are over. */
  onProgress(): void;
}

export class Link {
  readonly #deps: LinkDeps;
  readonly #stopping = new AbortController();
  /** Aborts when the link is stopped. */
  readonly signal: AbortSignal = this.#stopping.signal;
  /** Senders that wait for a connection. */
  readonly #waiting = new Set<() => void>();
  readonly #prepared = new Map<StreamKind, Promise<void>>();
  /** The last failure of each sender. */
  readonly #failures = new Map<object, string>();
  /** When each kind of loss happened last. */
  readonly #losses = new Map<string, number>();
  #broker: Broker | undefined;
  #reason = 'connecting';
  #downSinceMs: number;

  constructor(deps: LinkDeps) {
    this.#deps = deps;
    this.#downSinceMs = deps.clock.now();
    // Each task listens.
    setMaxListeners(0, this.signal);
  }

  start(): void {
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
    this.#broker?.close();
  }

  get isConnected(): boolean {
    return this.#broker?.closed.aborted === false;
  }

  /** For readers, which do not wait. Throws `unavailable` without a connection. */
  broker(): Broker {
    if (this.#broker !== undefined) return this.#broker;
    throw new ShoalError('unavailable', this.#outage());
  }

  problems(): readonly string[] {
    const shownSinceMs = this.#deps.clock.now() - lossShownMs;
    const losses = [...this.#losses]
      .filter(([, atMs]) => atMs > shownSinceMs)
      .map(([text, atMs]) => `${text}, last at ${timeText(atMs)}`);
    const failures = this.isConnected ? new Set(this.#failures.values()) : [this.#outage()];
    return [...failures, ...losses];
  }

  /** Reports data that will never be in the archive. `text` must be one of a few constants. */
  reportLoss(text: string): void {
    const { clock, log } = this.#deps;
    const lastMs = this.#losses.get(text);
    if (lastMs === undefined || clock.now() - lastMs > lossShownMs) log.warn(text);
    this.#losses.set(text, clock.now());
  }

  /**
   * Runs `work` whenever there is a connection and the stream exists, until it completes without
   * interruption or `signal` aborts. Never rejects: the archive must not end the daemon.
   */
  async persist(
    kind: StreamKind,
    signal: AbortSignal,
    work: (attempt: Attempt) => Promise<void>,
  ): Promise<void> {
    const backoff = new Backoff(retry, this.#deps.random);
    const onProgress = (): void => {
      backoff.reset();
      this.#failures.delete(work);
    };
    while (!signal.aborted) {
      const broker = await this.#whenConnected(signal);
      if (broker === undefined) continue;
      try {
        await this.#prepare(broker, kind);
        await withEither([signal, broker.closed], (either) =>
          work({ broker, signal: either, onProgress }),
        );
        if (!broker.closed.aborted) break;
      } catch (error) {
        if (signal.aborted) break;
        // The stream may have been deleted.
        this.#prepared.delete(kind);
        if (!broker.closed.aborted) this.#fail(work, `stream "${kind}": ${explain(error)}`);
        await pause(this.#deps.clock, backoff.nextMs(), signal);
      }
    }
    this.#failures.delete(work);
  }

  #fail(sender: object, reason: string): void {
    const text = `cannot write to the archive's ${reason}`;
    if (![...this.#failures.values()].includes(text)) this.#deps.log.warn(text);
    this.#failures.set(sender, text);
  }

  #outage(): string {
    return `no connection to NATS since ${timeText(this.#downSinceMs)}: ${this.#reason}`;
  }

  #prepare(broker: Broker, kind: StreamKind): Promise<void> {
    const preparing = this.#prepared.get(kind) ?? broker.prepare(kind, false);
    this.#prepared.set(kind, preparing);
    return preparing;
  }

  /** Undefined on abort, or if the connection has ended again. */
  async #whenConnected(signal: AbortSignal): Promise<Broker | undefined> {
    if (this.isConnected) return this.#broker;
    const changed = Promise.withResolvers<void>();
    const wake = (): void => changed.resolve();
    this.#waiting.add(wake);
    signal.addEventListener('abort', wake);
    await changed.promise;
    signal.removeEventListener('abort', wake);
    this.#waiting.delete(wake);
    return this.isConnected && !signal.aborted ? this.#broker : undefined;
  }

  async #run(): Promise<void> {
    const { clock, random, log, connect } = this.#deps;
    const backoff = new Backoff(retry, random);
    while (!this.signal.aborted) {
      const before = this.#reason;
      try {
        const broker = await connect();
        if (this.signal.aborted) return broker.close();
        const connectedAtMs = clock.monotonic();
        await this.#use(broker);
        // A server that drops each connection at once must not be called ten times a second.
        if (clock.monotonic() - connectedAtMs > retry.capMs) backoff.reset();
      } catch (error) {
        this.#reason = explain(error);
      }
      if (this.signal.aborted) return;
      if (this.#reason !== before) log.warn('no connection to NATS', { reason: this.#reason });
      await pause(clock, backoff.nextMs(), this.signal);
    }
  }

  /** Resolves when the connection has ended. */
  async #use(broker: Broker): Promise<void> {
    this.#deps.log.info('connected to NATS');
    setMaxListeners(0, broker.closed);
    this.#prepared.clear();
    this.#failures.clear();
    this.#broker = broker;
    for (const wake of this.#waiting) wake();
    if (!broker.closed.aborted) await once(broker.closed, 'abort');
    this.#broker = undefined;
    this.#downSinceMs = this.#deps.clock.now();
    this.#reason = explain(broker.closed.reason);
  }
}

function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, '');
}
