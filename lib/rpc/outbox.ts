/**
 * The send queue of a stream: it keeps messages in order, limits how much is in flight to the
 * socket, and tells the sender when its message was written or that the call has failed.
 */

/** Calls `done` once the bytes have been written to the socket. */
export type Write<Bytes = Buffer> = (bytes: Bytes, done: () => void) => void;

export interface OutboxOptions {
  /** How many messages may be in flight to the socket at once. */
  readonly inFlightMax: number;
}

interface Message<Bytes> {
  readonly bytes: Bytes;
  readonly settle: Omit<PromiseWithResolvers<void>, 'promise'> | undefined;
}

/** Enough to fill a socket's buffer, and little memory even with many slow peers. */
const inFlightBytesMax = 256 * 1024;

export class Outbox<Bytes extends { readonly length: number } = Buffer> {
  readonly #options: OutboxOptions;
  readonly #write: Write<Bytes>;
  #inFlight: Message<Bytes>[] = [];
  #queue: Message<Bytes>[] = [];
  #inFlightBytes = 0;
  #failure: { readonly error: unknown } | undefined;
  #onWritable: (() => void) | undefined;
  #onDrained: (() => void) | undefined;

  constructor(options: OutboxOptions, write: Write<Bytes>) {
    this.#options = options;
    this.#write = write;
  }

  /**
   * Queues a message. Returns false when the outbox is full: then wait for `whenWritable` before
   * the next message. Must not be called after `fail`.
   */
  post(bytes: Bytes): boolean {
    this.#enqueue({ bytes, settle: undefined });
    return this.#isWritable;
  }

  /** Resolves once the bytes have been written to the socket; rejects if the call fails. */
  send(bytes: Bytes): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#failure === undefined) this.#enqueue({ bytes, settle: { resolve, reject } });
      else reject(this.#failure.error);
    });
  }

  /** Calls `callback` once the outbox is below its limits, or once the call has failed. */
  whenWritable(callback: () => void): void {
    this.#onWritable = callback;
  }

  /** Calls `callback` as soon as nothing is left to send, and never if the call fails. */
  whenDrained(callback: () => void): void {
    if (this.#inFlight.length + this.#queue.length === 0) callback();
    else this.#onDrained = callback;
  }

  /** Rejects all unsent messages and every later `send`. */
  fail(error: unknown): void {
    if (this.#failure !== undefined) return;
    this.#failure = { error };
    const lost = [...this.#inFlight, ...this.#queue];
    this.#inFlight = [];
    this.#queue = [];
    this.#onDrained = undefined;
    for (const message of lost) message.settle?.reject(error);
    this.#wake();
  }

  get #isWritable(): boolean {
    return (
      this.#inFlight.length < this.#options.inFlightMax && this.#inFlightBytes < inFlightBytesMax
    );
  }

  #enqueue(message: Message<Bytes>): void {
    if (this.#isWritable && this.#queue.length === 0) this.#dispatch(message);
    else this.#queue.push(message);
  }

  #dispatch(message: Message<Bytes>): void {
    this.#inFlight.push(message);
    this.#inFlightBytes += message.bytes.length;
    this.#write(message.bytes, () => this.#sent(message));
  }

  #sent(message: Message<Bytes>): void {
    const at = this.#inFlight.indexOf(message);
    if (at < 0) return;
    this.#inFlight.splice(at, 1);
    this.#inFlightBytes -= message.bytes.length;
    message.settle?.resolve();
    while (this.#isWritable) {
      const next = this.#queue.shift();
      if (next === undefined) break;
      this.#dispatch(next);
    }
    if (this.#isWritable) this.#wake();
    if (this.#inFlight.length > 0) return;
    const onDrained = this.#onDrained;
    this.#onDrained = undefined;
    onDrained?.();
  }

  #wake(): void {
    const onWritable = this.#onWritable;
    this.#onWritable = undefined;
    onWritable?.();
  }
}

/** grpc-js needs Buffers. This never copies: it wraps the memory of other arrays. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
