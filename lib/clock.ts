/**
 * Time as a dependency. Production gets the system clock; tests and the simulator pass a clock
 * that they move by hand, so that no test waits or depends on the machine's load.
 */

import { deferred } from './signal.ts';

export interface Timer {
  /** Keeps the callback from running. Does nothing if it has already run. */
  cancel(): void;
}

export interface Clock {
  /** Wall time in milliseconds since 1970, for timestamps that people read. */
  now(): number;
  /** Milliseconds on a clock that never jumps, for durations and deadlines. */
  monotonic(): number;
  /** Calls `callback` once after `delayMs`. */
  schedule(delayMs: number, callback: () => void): Timer;
}

/** Node.js fires a longer timeout immediately, so longer delays are split into several timeouts. */
const timeoutMsMax = 2 ** 31 - 1;

export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  schedule: (delayMs, callback) => {
    let handle: NodeJS.Timeout;
    const arm = (leftMs: number): void => {
      handle =
        leftMs <= timeoutMsMax
          ? setTimeout(callback, leftMs)
          : setTimeout(() => arm(leftMs - timeoutMsMax), timeoutMsMax);
    };
    arm(delayMs);
    return { cancel: () => clearTimeout(handle) };
  },
};

/** Resolves after `delayMs`; rejects with the signal's reason when it aborts first. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason);
      return;
    }
    const onAbort = (): void => {
      timer.cancel();
      reject(signal?.reason);
    };
    const timer = clock.schedule(delayMs, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

/** Like `sleep`, but returns early, without an error, when the signal aborts. */
export function pause(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  return sleep(clock, delayMs, signal).catch(() => undefined);
}

/** Settles as `promise` does, or resolves to undefined after `limitMs`. */
export async function within<T>(
  clock: Clock,
  limitMs: number,
  promise: Promise<T>,
): Promise<T | undefined> {
  const timeout = deferred<undefined>();
  const timer = clock.schedule(limitMs, () => timeout.resolve(undefined));
  try {
    return await Promise.race([promise, timeout.promise]);
  } finally {
    timer.cancel();
  }
}
