/**
 * The receive queue of a stream: it buffers messages until the consumer's loop takes them. While it
 * is full, the producer stops reading from the connection; this is how back pressure reaches the
 * peer.
 */

/** A little read-ahead: the next message is decoded while the consumer handles the last one. */
const itemsMax = 16;

export interface InboxEvents {
  /** The inbox accepts items again after `push` returned false. */
  onResume(): void;
  /** The consumer left its loop before the end of the stream. */
  onLeave(): void;
}

/** Supports one consumer with one `for await` loop. */
export class Inbox<T> implements AsyncIterableIterator<T> {
  readonly #events: InboxEvents;
  #items: T[] = [];
  #waiter: Omit<PromiseWithResolvers<IteratorResult<T>>, 'promise'> | undefined;
  #isClosed = false;
  #failure: { readonly error: unknown } | undefined;
  #isFull = false;
  #onReady: (() => void) | undefined;

  constructor(events: InboxEvents) {
    this.#events = events;
  }

  /** Returns false when the inbox is full: then wait for `onResume` before the next `push`. */
  push(item: T): boolean {
    if (this.#isClosed) return false;
    const waiter = this.#waiter;
    if (waiter !== undefined) {
      this.#waiter = undefined;
      waiter.resolve({ done: false, value: item });
      return true;
    }
    this.#items.push(item);
    const isFull = this.#items.length >= itemsMax;
    this.#isFull = isFull;
    this.#announce();
    return !isFull;
  }

  /** Ends the consumer's loop after the buffered items, with `failure.error` if given. */
  close(failure?: { readonly error: unknown }): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#failure = failure;
    this.#announce();
    const waiter = this.#waiter;
    this.#waiter = undefined;
    if (waiter === undefined) return;
    if (failure === undefined) waiter.resolve({ done: true, value: undefined });
    else waiter.reject(failure.error);
  }

  /** See `AnnouncingIterator`. */
  whenReady(callback: () => void): void {
    this.#onReady = callback;
    if (this.#items.length > 0 || this.#isClosed) this.#announce();
  }

  #announce(): void {
    const onReady = this.#onReady;
    this.#onReady = undefined;
    onReady?.();
  }

  next(): Promise<IteratorResult<T>> {
    const value = this.#items.shift();
    if (value !== undefined) {
      if (this.#isFull) {
        this.#isFull = false;
        this.#events.onResume();
      }
      return Promise.resolve({ done: false, value });
    }
    if (this.#failure !== undefined) return Promise.reject(this.#failure.error);
    if (this.#isClosed) return Promise.resolve({ done: true, value: undefined });
    return new Promise((resolve, reject) => {
      this.#waiter = { resolve, reject };
    });
  }

  return(): Promise<IteratorResult<T>> {
    this.#items = [];
    this.#failure = undefined;
    this.close();
    this.#events.onLeave();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
