/**
 * Lets the handler of a long-lived stream wait for more to send, or for its end. A leader has
 * several such streams per node, and each `AbortSignal` that this replaces takes over 1 KiB.
 */
import { Wakeup } from '#lib/signal';

export class StreamWaiter {
  readonly #wakeup = new Wakeup();
  readonly #call: AbortSignal;
  readonly #onEnd: (() => void) | undefined;
  readonly #callEnded = (): void => this.end();
  #isEnded = false;
  #error: Error | undefined;

  /** The stream ends when `call` aborts. `onEnd` can end other waits of the handler. */
  constructor(call: AbortSignal, onEnd?: () => void) {
    this.#call = call;
    this.#onEnd = onEnd;
    this.#isEnded = call.aborted;
    if (!call.aborted) call.addEventListener('abort', this.#callEnded);
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  wake(): void {
    this.#wakeup.signal();
  }

  /** Resolves at once if the stream was woken since the last wait, or has ended. */
  wait(): Promise<void> {
    return this.#isEnded ? Promise.resolve() : this.#wakeup.wait();
  }

  /** Only the first call counts. Call it in the handler's `finally` block, too. */
  end(error?: Error): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#error = error;
    this.#call.removeEventListener('abort', this.#callEnded);
    this.#wakeup.signal();
    this.#onEnd?.();
  }

  /** Throws the error that the stream was ended with, if any. */
  throwIfFailed(): void {
    if (this.#error !== undefined) throw this.#error;
  }
}
