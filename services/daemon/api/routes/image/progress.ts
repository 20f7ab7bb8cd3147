/** Reports the progress of pulls, pushes and imports as JSON lines. */

import type { Clock } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import { ignoreRejection, Wakeup } from '#lib/signal';
import type { PullProgress } from '#machine/images/types';
import { type Answer, jsonLine, jsonType } from '../../http/answer.ts';
import { progressPeriodMs } from '../../limits.ts';

/** Holds the newest progress of each layer until the client reads it. */
class ProgressBuffer {
  readonly #clock: Clock;
  readonly #waiting = new Map<string, PullProgress>();
  readonly #shown = new Map<string, { status: string; atMs: number }>();
  readonly wakeup = new Wakeup();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  post(progress: PullProgress): void {
    const shown = this.#shown.get(progress.id);
    const nowMs = this.#clock.monotonic();
    const shownRecently =
      shown?.status === progress.status && nowMs - shown.atMs < progressPeriodMs;
    if (shownRecently && progress.current !== progress.total) return;
    this.#shown.set(progress.id, { status: progress.status, atMs: nowMs });
    this.#waiting.set(progress.id, progress);
    this.wakeup.signal();
  }

  /** Whether there is progress that the client has not read. */
  get pending(): boolean {
    return this.#waiting.size > 0;
  }

  take(): readonly PullProgress[] {
    const taken = [...this.#waiting.values()];
    this.#waiting.clear();
    return taken;
  }
}

function progressLine({ id, status, current, total }: PullProgress): string {
  return jsonLine({ status, progressDetail: { current, total }, id });
}

/** An error after the status has been sent. */
export function errorLine(message: string): string {
  return jsonLine({ errorDetail: { message }, error: message });
}

/** Runs `work`, yields its progress and returns its result. `work` must end when `signal` aborts. */
export async function* withProgress<T>(
  clock: Clock,
  signal: AbortSignal,
  work: (onProgress: (progress: PullProgress) => void) => Promise<T>,
): AsyncGenerator<string, T> {
  const buffer = new ProgressBuffer(clock);
  let isDone = false;
  const result = work((progress) => buffer.post(progress)).finally(() => {
    isDone = true;
    buffer.wakeup.signal();
  });
  ignoreRejection(result);
  while (!signal.aborted && (!isDone || buffer.pending)) {
    if (!buffer.pending) await buffer.wakeup.wait(signal);
    yield* buffer.take().map(progressLine);
  }
  return await result;
}

/**
 * An error before the first line is a plain HTTP error. A later one is the last line, because the
 * status has been sent.
 */
export async function progressAnswer(lines: AsyncGenerator<string, void>): Promise<Answer> {
  const first = await lines.next();
  async function* all(): AsyncGenerator<string> {
    try {
      if (!first.done) yield first.value;
      yield* lines;
    } catch (error) {
      yield errorLine(isShoalError(error) ? error.message : explain(error));
    }
  }
  const ifStopped = errorLine('the daemon stopped before the end of the transfer: try again');
  return { kind: 'stream', contentType: jsonType, chunks: all(), ifStopped };
}
