/** The lines of one task on their way from a Docker Engine to one reader. */
import type { Clock } from '#lib/clock';
import type { ShoalError } from '#lib/errors';
import { Wakeup } from '#lib/signal';
import { runBytes } from '#model/logging/line-run';
import type { LogMessage } from '#proto/gen/swarm';
import { bufferBytesMax } from './limits.ts';

function bytesOf({ data, attrs }: LogMessage): number {
  const attributeBytes = attrs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  return runBytes({ time: '', data, moreLines: 0 }) + attributeBytes;
}

export class Subscription {
  readonly taskId: string;
  /** Whether a stream of the Engine publishes for it. A second one would evade the buffer's limit. */
  hasPublisher = false;
  readonly #clock: Clock;
  readonly #hasNews = new Wakeup();
  readonly #hasSpace = new Wakeup();
  #messages: LogMessage[] = [];
  #bytes = 0;
  #hasEnded = false;
  #failure: ShoalError | undefined;
  #silence: { readonly limitMs: number; readonly error: ShoalError | undefined } | undefined;

  constructor(taskId: string, clock: Clock) {
    this.taskId = taskId;
    this.#clock = clock;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Resolves when there is space for more, or when the subscription has ended. */
  async put(messages: readonly LogMessage[], signal: AbortSignal): Promise<void> {
    if (this.#hasEnded || messages.length === 0) return;
    for (const message of messages) {
      this.#messages.push(message);
      this.#bytes += bytesOf(message);
    }
    this.#hasNews.signal();
    while (this.#bytes >= bufferBytesMax && !this.#hasEnded && !signal.aborted) {
      await this.#hasSpace.wait(signal);
    }
  }

  /** The reader gets the lines that have come, and then `failure`. Only the first call counts. */
  end(failure?: ShoalError): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#failure = failure;
    this.#hasNews.signal();
    this.#hasSpace.signal();
  }

  /** Ends the subscription once the reader has waited this long. A slow reader does not count. */
  endAfterSilence(limitMs: number, error?: ShoalError): void {
    this.#silence = { limitMs, error };
    this.#hasNews.signal();
  }

  /** Call once. Rejects with the signal's reason when it aborts. */
  async *batches(signal: AbortSignal): AsyncGenerator<readonly LogMessage[]> {
    for (;;) {
      signal.throwIfAborted();
      if (this.#messages.length > 0) yield this.#take();
      else if (this.#failure !== undefined) throw this.#failure;
      else if (this.#hasEnded) return;
      else await this.#wait(signal);
    }
  }

  #take(): readonly LogMessage[] {
    const messages = this.#messages;
    this.#messages = [];
    this.#bytes = 0;
    this.#hasSpace.signal();
    return messages;
  }

  async #wait(signal: AbortSignal): Promise<void> {
    const silence = this.#silence;
    const timer = silence && this.#clock.schedule(silence.limitMs, () => this.end(silence.error));
    await this.#hasNews.wait(signal);
    timer?.cancel();
  }
}
