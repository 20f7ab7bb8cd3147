/**
 * Sends a container's log to a log server. The log's files are the buffer: the container never waits
 * for the server, and what the server did not take in time is lost when the rotation removes it. A
 * line is sent again if it is not certain that the server has it.
 */
import { Backoff } from '#lib/backoff';
import { type Clock, pause, type Timer } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { Cursor } from '../cursor.ts';
import type { LogChanges } from '../log-changes.ts';
import type { Pace } from './pace.ts';
import { loadSentPosition, type SentPosition, saveSentPosition } from './sent-position.ts';
import type { LogSink, RetryRules } from './types.ts';
import { type UnsentBatch, unsentBatches } from './unsent-lines.ts';

const retryMsDefault = 1_000;
const retryMsMax = 60_000;
/** After a crash, at most the lines of this time are sent again. */
const saveMs = 1_000;

export interface ForwarderOptions {
  /** The directory of the container's log. */
  readonly folder: string;
  readonly retry: RetryRules;
}

export interface ForwarderDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Its lines name the container and the driver. */
  readonly logger: Logger;
  readonly sink: LogSink;
  /** The same for all containers. */
  readonly pace: Pace;
  /** The log of the current run; undefined if the container does not run. */
  changes(): LogChanges | undefined;
}

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #deps: ForwarderDeps;
  readonly #backoff: Backoff;
  #sent: SentPosition | undefined;
  #saving: Timer | undefined;
  #failures = 0;
  #hasEnded = false;

  constructor(options: ForwarderOptions, deps: ForwarderDeps) {
    this.#options = options;
    this.#deps = deps;
    const { retryMs } = options.retry;
    const firstMs = Math.min(retryMs ?? retryMsDefault, retryMsMax);
    this.#backoff = new Backoff({ firstMs, capMs: retryMsMax }, deps.random);
  }

  /** Whether the last attempt to send failed. */
  get isFailing(): boolean {
    return this.#failures > 0;
  }

  /** Whether it will not send the lines of another run. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Resolves when the container has ended and all its lines are sent, or on abort. */
  async run(signal: AbortSignal): Promise<void> {
    const { sink } = this.#deps;
    const stop = (): void => sink.close();
    signal.addEventListener('abort', stop, { once: true });
    try {
      this.#sent = await loadSentPosition(this.#options.folder);
      while (!signal.aborted && !this.#hasEnded) await this.#round(signal);
    } finally {
      this.#hasEnded = true;
      signal.removeEventListener('abort', stop);
      sink.close();
      this.#saving?.cancel();
      await this.#save();
    }
  }

  async #round(signal: AbortSignal): Promise<void> {
    const { clock, changes } = this.#deps;
    const current = changes();
    // Take the version before reading, so that lines appended meanwhile cause another round.
    const version = current?.version ?? 0;
    const isLast = current === undefined || current.isComplete;
    try {
      await this.#sendAll(signal);
    } catch (error) {
      if (signal.aborted) return;
      this.#report(error);
      // An abort ends the pause and then the loop.
      await pause(clock, this.#backoff.nextMs(), signal);
      return;
    }
    if (!isLast) await current.whenChanged(version, signal);
    else if (changes() === current) this.#hasEnded = true;
  }

  async #sendAll(signal: AbortSignal): Promise<void> {
    const { folder } = this.#options;
    const start = this.#sent ?? (await loadSentPosition(folder));
    const cursor = new Cursor(folder, start);
    try {
      for await (const batch of unsentBatches(cursor, start)) {
        if (signal.aborted) return;
        await this.#send(batch, signal);
      }
    } finally {
      await cursor.close();
    }
  }

  async #send({ lines, end }: UnsentBatch, signal: AbortSignal): Promise<void> {
    const { sink, logger, pace } = this.#deps;
    const { retriesMax } = this.#options.retry;
    try {
      await pace.run(() => sink.send(lines), signal);
      if (this.isFailing) logger.info('the log server takes lines again');
    } catch (error) {
      if (retriesMax === undefined || this.#failures < retriesMax) throw error;
      const fields = { lines: lines.length, reason: explain(error) };
      logger.warn('lines were given up after the last retry', fields);
    }
    this.#failures = 0;
    this.#backoff.reset();
    this.#sent = end;
    this.#saving ??= this.#deps.clock.schedule(saveMs, () => {
      this.#saving = undefined;
      void this.#save();
    });
  }

  async #save(): Promise<void> {
    if (this.#sent !== undefined) await saveSentPosition(this.#options.folder, this.#sent);
  }

  /** Once for each time that the server is away. */
  #report(error: unknown): void {
    if (!this.isFailing) {
      const fields = { reason: explain(error) };
      this.#deps.logger.warn('cannot send a container log; its lines wait on the disk', fields);
    }
    this.#failures++;
  }
}
