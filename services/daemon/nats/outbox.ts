/**
 * Sends messages that exist only in memory, in order and each once. While NATS is away they wait up
 * to a limit; then the oldest are dropped.
 */
import { Wakeup } from '#lib/signal';
import type { Message, StreamKind } from './broker.ts';
import { outboxBytesMax } from './limits.ts';
import type { Attempt, Link } from './link.ts';

function bytesOf({ subject, id, body }: Message): number {
  return subject.length + id.length + body.length;
}

export class Outbox {
  readonly #kind: StreamKind;
  readonly #link: Link;
  readonly #queue: Message[] = [];
  readonly #added = new Wakeup();
  #emptied = Promise.withResolvers<void>();
  #bytes = 0;
  /** Sent, but not acknowledged. */
  #inFlight: Message | undefined;

  /** No other sender may use the subjects of the messages. */
  constructor(kind: StreamKind, link: Link) {
    this.#kind = kind;
    this.#link = link;
  }

  /** Sends until the link is stopped. */
  start(): void {
    void this.#link.persist(this.#kind, this.#link.signal, (attempt) => this.#send(attempt));
  }

  add(message: Message): void {
    this.#queue.push(message);
    this.#bytes += bytesOf(message);
    while (this.#bytes > outboxBytesMax) {
      this.#take();
      this.#link.reportLoss(
        `messages for stream "${this.#kind}" were dropped before NATS had them`,
      );
    }
    this.#added.signal();
  }

  async whenEmpty(): Promise<void> {
    if (this.#inFlight !== undefined || this.#queue.length > 0) await this.#emptied.promise;
  }

  #take(): Message | undefined {
    const message = this.#queue.shift();
    if (message !== undefined) this.#bytes -= bytesOf(message);
    return message;
  }

  async #send({ broker, signal, onProgress }: Attempt): Promise<void> {
    if (this.#inFlight !== undefined) {
      // The server drops a duplicate only within two minutes, and an outage can be longer.
      const last = await broker.last(this.#kind, this.#inFlight.subject);
      if (last?.id === this.#inFlight.id) this.#inFlight = undefined;
    }
    while (!signal.aborted) {
      this.#inFlight ??= this.#take();
      if (this.#inFlight === undefined) {
        onProgress();
        this.#emptied.resolve();
        this.#emptied = Promise.withResolvers();
        await this.#added.wait(signal);
        continue;
      }
      await broker.publish(this.#kind, this.#inFlight);
      this.#inFlight = undefined;
      onProgress();
    }
  }
}
