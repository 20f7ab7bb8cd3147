/**
 * Runs work that brings something up to date. Requests that arrive during a run are merged into one
 * further run.
 */

export class MergedWork {
  readonly #work: () => Promise<void>;
  #running: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(work: () => Promise<void>) {
    this.#work = work;
  }

  /** Resolves when a run that began after this call has ended; rejects when that run failed. */
  request(): Promise<void> {
    if (this.#next !== undefined) return this.#next;
    const next = this.#running.then(() => {
      this.#next = undefined;
      return this.#work();
    });
    this.#next = next;
    // A failure must not stop later runs; the callers get it from `next`.
    this.#running = next.catch(() => undefined);
    return next;
  }

  /** Resolves when all requested runs have ended, successfully or not. */
  async settled(): Promise<void> {
    await this.#running;
  }
}
