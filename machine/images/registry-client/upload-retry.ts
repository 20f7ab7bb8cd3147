/** Decides whether and when a failed upload to a registry starts again. */
import { type Clock, sleep } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { RepositorySession } from './session.ts';

/** Docker's pauses between its five attempts. They outlast the restart of a registry. */
const pausesMs = [5_000, 10_000, 15_000, 20_000];
/** A registry that asks for a longer pause fails the push, so that the user can decide. */
const askedPauseMsMax = 60_000;
/** How long a repeated upload waits for an answer before it sends more than its first byte. */
const earlyAnswerWaitMs = 1_000;

export interface RetryContext {
  readonly session: Pick<RepositorySession, 'hasAnswered'>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onRetry: (status: string) => void;
}

function isTransient(error: unknown): error is ShoalError {
  return isShoalError(error, 'unavailable') || isShoalError(error, 'resource_exhausted');
}

/** Runs `upload` until it succeeds. A registry that never answered gets no second attempt. */
export async function retryUpload<T>(
  { session, clock, signal, onRetry }: RetryContext,
  upload: (isRepeated: boolean) => Promise<T>,
): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await upload(attempt > 0);
    } catch (error) {
      signal.throwIfAborted();
      const usualMs = pausesMs[attempt];
      if (usualMs === undefined || !isTransient(error) || !session.hasAnswered) throw error;
      const pauseMs = Math.max(usualMs, Number(error.details.retryAfterMs ?? 0));
      const seconds = Math.ceil(pauseMs / 1_000);
      if (pauseMs > askedPauseMsMax) {
        const message = `${error.message}; the registry asks to try again in ${seconds} seconds`;
        throw new ShoalError(error.code, message, { cause: error });
      }
      onRetry(`Retrying in ${seconds} seconds: ${error.message}`);
      await sleep(clock, pauseMs, signal);
    }
  }
}

/**
 * Pauses a request body after its first byte. A proxy with a size limit answers the headers and
 * closes the connection. Without the pause, the next write fails before that answer is read.
 */
export async function* leavingTimeToRefuse(
  body: AsyncIterable<Uint8Array>,
  { clock, signal }: Pick<RetryContext, 'clock' | 'signal'>,
): AsyncGenerator<Uint8Array> {
  let hasPaused = false;
  for await (const chunk of body) {
    if (hasPaused) {
      yield chunk;
      continue;
    }
    yield chunk.subarray(0, 1);
    await sleep(clock, earlyAnswerWaitMs, signal);
    hasPaused = true;
    yield chunk.subarray(1);
  }
}
