/** The one way in which a client waits for something that it can only ask about. */
import { type Clock, pause } from '#lib/clock';
import { messageOf } from '#lib/errors';
import { Exit, interruptedCode } from '#lib/process/exit';

export interface Time {
  nowMs(): number;
  /** Resolves early, without an error, if the signal aborts. Only this file calls it. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
}

/** Measures on the clock that never jumps, so `nowMs` is not a date. */
export function timeOf(clock: Clock): Time {
  return { nowMs: () => clock.monotonic(), sleep: (ms, signal) => pause(clock, ms, signal) };
}

/** The milliseconds between two looks. */
export const paces = {
  /** Something is out of service meanwhile. */
  urgent: 100,
  /** The user watches the progress. */
  quick: 200,
  /** For an election, a restart, or the end of other work. */
  steady: 500,
  /** Each look is costly. */
  slow: 1_000,
} as const;

/** What a look returns while the wait must go on. */
export class NotYet {
  readonly reason: string;
  /** Extends the limit while this is the reason. */
  readonly graceMs: number;

  constructor(reason: string, graceMs = 0) {
    this.reason = reason;
    this.graceMs = graceMs;
  }
}

export interface Wait<T> {
  /** `Infinity` only if the look itself gives up, or the managers end the work in any case. */
  readonly limitMs: number;
  readonly pace: keyof typeof paces | ((waitedMs: number) => number);
  /** Skips the first look, because the caller has just had one. */
  readonly pausesFirst?: boolean;
  /** The looks must succeed for this long without a break. The limit does not cut that short. */
  readonly holdMs?: number;
  /** Receives the reason before each pause. */
  readonly onWait?: (reason: string, waitedMs: number) => void;
  /** Gives the result at the limit, or throws. The default throws the reason. */
  readonly atLimit?: (reason: string) => T | Promise<T>;
  /** The signal of `withInterrupt`. Without it, Ctrl-C ends the program at once. */
  readonly interrupted?: AbortSignal;
  /** Gives the result after Ctrl-C, or throws. The default throws `Exit`. */
  readonly atInterrupt?: () => T;
}

/** Lets a fixed time pass, or less if the signal aborts. */
export function delay(
  time: Pick<Time, 'sleep'>,
  ms: number,
  signal = new AbortController().signal,
): Promise<void> {
  return time.sleep(ms, signal);
}

function fail(reason: string): never {
  throw new Error(reason);
}

function exit(): never {
  throw new Exit(interruptedCode);
}

/** Repeats `look` until it has a result. An error of `look` ends the wait. */
export async function until<T>(
  time: Time,
  wait: Wait<NoInfer<T>>,
  look: () => Promise<T | NotYet>,
): Promise<T> {
  const { limitMs, pace, holdMs = 0, interrupted, atLimit = fail, atInterrupt = exit } = wait;
  const startMs = time.nowMs();
  const waitedMs = (): number => time.nowMs() - startMs;
  let goodSinceMs: number | undefined;
  for (let pauses = wait.pausesFirst === true; ; pauses = true) {
    if (pauses) {
      const pauseMs = typeof pace === 'string' ? paces[pace] : pace(waitedMs());
      const leftMs = limitMs - waitedMs();
      await delay(time, leftMs > 0 ? Math.min(pauseMs, leftMs) : pauseMs, interrupted);
      if (interrupted?.aborted) return atInterrupt();
    }
    const found = await look();
    const nowMs = waitedMs();
    if (found instanceof NotYet) {
      if (nowMs >= limitMs + found.graceMs) return atLimit(found.reason);
      goodSinceMs = undefined;
      wait.onWait?.(found.reason, nowMs);
    } else {
      goodSinceMs ??= nowMs;
      if (nowMs - goodSinceMs >= holdMs) return found;
    }
  }
}

/** Like `until`, for a look that returns what is still in the way, or undefined. */
export function untilClear(
  time: Time,
  wait: Wait<void>,
  look: () => Promise<string | undefined>,
): Promise<void> {
  return until<void>(time, wait, async () => {
    const obstacle = await look();
    return obstacle === undefined ? undefined : new NotYet(obstacle);
  });
}

export interface Retry extends Omit<Wait<never>, 'atLimit' | 'holdMs'> {
  isTemporary(error: unknown): boolean;
  /** Makes the error at the limit from the last one. */
  readonly lastError?: (error: unknown) => unknown;
}

/** Repeats a call while it fails for a temporary reason. At the limit, it throws the last error. */
export async function retrying<T>(time: Time, retry: Retry, call: () => Promise<T>): Promise<T> {
  let last: unknown;
  const atLimit = (): never => {
    throw retry.lastError?.(last) ?? last;
  };
  const { result } = await until<{ result: T }>(time, { ...retry, atLimit }, async () => {
    try {
      // The call may be a look, whose `NotYet` is for another wait.
      return { result: await call() };
    } catch (error) {
      if (error instanceof Exit || !retry.isTemporary(error)) throw error;
      last = error;
      return new NotYet(messageOf(error));
    }
  });
  return result;
}
