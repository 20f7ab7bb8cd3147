/**
 * Decides when to give restic up. Versions before 0.17 wait for ever for a server that does not
 * answer, and later ones repeat a failed request for 15 minutes.
 */

/** What a process has done since its start. */
export interface Activity {
  /** Read and written on files and sockets, without its own messages. */
  readonly bytes: number;
  readonly processorMs: number;
}

/** An idle restic stays far below both in a minute, and a working one far above one of them. */
const progressBytesMin = 32 * 1024;
const progressProcessorMsMin = 1_000;
/** A single request may take long and then fail, so only this many failures count. */
const failuresMin = 3;

const retryLine = /^(.+?) returned error, retrying after [^:]+: /;
const successLine = /^(.+?) operation successful after /;

export class StallWatch {
  readonly #patienceMs: number;
  #progress: Activity & { readonly atMs: number };
  /** By request. */
  readonly #failures = new Map<string, { readonly sinceMs: number; readonly count: number }>();

  constructor(patienceMs: number, nowMs: number) {
    this.#patienceMs = patienceMs;
    this.#progress = { bytes: 0, processorMs: 0, atMs: nowMs };
  }

  /** Takes a sample. Returns whether the process has been idle for too long. */
  isIdle(activity: Activity, nowMs: number): boolean {
    const hasProgressed =
      activity.bytes - this.#progress.bytes >= progressBytesMin ||
      activity.processorMs - this.#progress.processorMs >= progressProcessorMsMin;
    if (hasProgressed) this.#progress = { ...activity, atMs: nowMs };
    return nowMs - this.#progress.atMs >= this.#patienceMs;
  }

  /** Takes a line of the standard error. Returns whether one request has failed for too long. */
  keepsFailing(line: string, nowMs: number): boolean {
    this.#failures.delete(successLine.exec(line)?.[1] ?? '');
    const request = retryLine.exec(line)?.[1];
    if (request === undefined) return false;
    const { sinceMs, count } = this.#failures.get(request) ?? { sinceMs: nowMs, count: 0 };
    this.#failures.set(request, { sinceMs, count: count + 1 });
    // The pauses between attempts grow, so the next line would come after the whole patience.
    return count + 1 >= failuresMin && nowMs - sinceMs >= this.#patienceMs / 2;
  }
}
