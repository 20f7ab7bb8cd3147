/**
 * Time as a dependency. Production gets the system clock; tests and the simulator pass a clock
 * that they move by hand, so that no test waits or depends on the machine's load.
 */

export interface Timer {
  /** Keeps the callback from running. Does nothing if it has already run. */
  cancel(): void;
}

/**
 * A rough timer of 2 s or more may fire 0.1 s early or 1 s late, together with another timer. Use
 * it for periodic checks: waking up costs an idle process more than most checks do.
 */
export type Timing = 'exact' | 'rough';

export interface Clock {
  /** Wall time in milliseconds since 1970, for timestamps that people read. */
  now(): number;
  /** Milliseconds on a clock that never jumps, for durations and deadlines. */
  monotonic(): number;
  /** Calls `callback` once after `delayMs`. */
  schedule(delayMs: number, callback: () => void, timing?: Timing): Timer;
}

/** Node.js fires a longer timeout immediately, so longer delays are split into several timeouts. */
const timeoutMsMax = 2 ** 31 - 1;
const rough = { delayMsMin: 2_000, earlyMsMax: 100, lateMsMax: 1_000 };

export const systemClock: Clock = withRoughTimers({
  now: () => Date.now(),
  monotonic: () => performance.now(),
  schedule: (delayMs, callback) => {
    let handle: NodeJS.Timeout;
    const arm = (leftMs: number): void => {
      handle =
        leftMs <= timeoutMsMax
          ? setTimeout(callback, Math.max(0, leftMs))
          : setTimeout(() => arm(leftMs - timeoutMsMax), timeoutMsMax);
    };
    arm(delayMs);
    return { cancel: () => clearTimeout(handle) };
  },
});

/** Adds rough timers to a clock that has only exact ones. */
export function withRoughTimers(clock: Clock): Clock {
  /** The functions that fire the waiting rough timers, and from when they may be called. */
  const waiting = new Map<() => void, number>();
  const fireWaiting = (): void => {
    if (waiting.size === 0) return;
    const nowMs = clock.monotonic();
    for (const [fire, earliestMs] of waiting) if (earliestMs <= nowMs) fire();
  };
  const scheduleExact = (delayMs: number, callback: () => void): Timer =>
    clock.schedule(delayMs, () => {
      callback();
      fireWaiting();
    });
  const scheduleRough = (delayMs: number, callback: () => void): Timer => {
    const cancel = (): void => {
      waiting.delete(fire);
      latest.cancel();
    };
    const fire = (): void => {
      cancel();
      callback();
    };
    const latest = scheduleExact(delayMs + rough.lateMsMax, fire);
    waiting.set(fire, clock.monotonic() + delayMs - rough.earlyMsMax);
    return { cancel };
  };
  return {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    schedule: (delayMs, callback, timing) =>
      timing === 'rough' && delayMs >= rough.delayMsMin
        ? scheduleRough(delayMs, callback)
        : scheduleExact(delayMs, callback),
  };
}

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

/** A timer that is later than this shows that the process did not run. */
const stallMsMin = 100;

/**
 * Settles as `promise` does, or resolves to undefined after `limitMs`. After a stall, Node.js fires
 * timers before it reads the answers that have arrived. So a late timer extends the wait once, by its
 * delay and at most by `limitMs`.
 */
export async function within<T>(
  clock: Clock,
  limitMs: number,
  promise: Promise<T>,
): Promise<T | undefined> {
  const timeout = Promise.withResolvers<undefined>();
  const expire = (): void => timeout.resolve(undefined);
  const dueMs = clock.monotonic() + limitMs;
  let timer = clock.schedule(limitMs, () => {
    const lateMs = clock.monotonic() - dueMs;
    if (lateMs < stallMsMin) expire();
    else timer = clock.schedule(Math.min(lateMs, limitMs), expire);
  });
  try {
    return await Promise.race([promise, timeout.promise]);
  } finally {
    timer.cancel();
  }
}
