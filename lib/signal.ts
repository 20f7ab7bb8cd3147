/**
 * Wake-ups and cancellation. A `Wakeup` tells a loop to run another round: it carries no data, and
 * signals that arrive during a round cause a single further round.
 */

export class Wakeup {
  #signalled = false;
  #waiter: (() => void) | undefined;

  /** Makes the current or the next `wait` return. */
  signal(): void {
    this.#signalled = true;
    const waiter = this.#waiter;
    this.#waiter = undefined;
    waiter?.();
  }

  /** Resolves immediately if signalled since the last wait, else at the next signal or abort. */
  async wait(abort?: AbortSignal): Promise<void> {
    if (!this.#signalled && abort?.aborted !== true) {
      await new Promise<void>((resolve) => {
        const done = (): void => {
          abort?.removeEventListener('abort', done);
          resolve();
        };
        this.#waiter = done;
        abort?.addEventListener('abort', done, { once: true });
      });
    }
    this.#signalled = false;
  }
}

/** Rejects with the signal's reason once it aborts; otherwise settles as `promise` does. */
export function abortable<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason);
    if (signal.aborted) onAbort();
    else signal.addEventListener('abort', onAbort, { once: true });
    // Listen even if the signal has aborted: an unhandled rejection would end the process.
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/**
 * Returns `promise`, marked as handled. Without this, Node.js ends the process when the promise
 * rejects before a caller awaits it, or when no caller needs its result any more.
 */
export function ignoreRejection<T>(promise: Promise<T>): Promise<T> {
  promise.catch(() => undefined);
  return promise;
}

/**
 * Runs `work` with a signal that aborts as soon as one of `sources` does. Use this instead of
 * `AbortSignal.any` when a source lives long and the work is frequent: that keeps about 1 KiB on
 * the source for each call whose listener remains.
 */
export async function withEither<T>(
  sources: readonly AbortSignal[],
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const either = new AbortController();
  const unlinks = sources.map((source) => {
    const abort = (): void => either.abort(source.reason);
    if (source.aborted) abort();
    else source.addEventListener('abort', abort, { once: true });
    return () => source.removeEventListener('abort', abort);
  });
  try {
    return await work(either.signal);
  } finally {
    for (const unlink of unlinks) unlink();
  }
}

/** Like `Promise.all`, but rejects only after all promises have settled. */
export async function settleAll<T extends readonly unknown[]>(
  promises: {
    [K in keyof T]: Promise<T[K]>;
  },
): Promise<T> {
  await Promise.allSettled(promises);
  return (await Promise.all(promises)) as unknown as T;
}

/** Settles as the first of the promises does, after it has aborted the others and they have ended. */
export async function firstOf<T>(
  signal: AbortSignal,
  start: (signal: AbortSignal) => readonly Promise<T>[],
): Promise<T> {
  const done = new AbortController();
  const promises = start(AbortSignal.any([signal, done.signal]));
  try {
    return await Promise.race(promises);
  } finally {
    done.abort();
    await Promise.allSettled(promises);
  }
}
