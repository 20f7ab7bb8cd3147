/** Reports new lines to the readers that follow a log. */

export class LogChanges {
  readonly #waiting = new Set<() => void>();
  #version = 0;
  #isComplete = false;

  /** Increases with every batch of lines. */
  get version(): number {
    return this.#version;
  }

  /** Whether the log will get no more lines. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Resolves once the version differs from `seen`, the log is complete or the signal aborts. */
  async whenChanged(seen: number, signal: AbortSignal): Promise<void> {
    if (this.#version !== seen || this.#isComplete || signal.aborted) return;
    await new Promise<void>((resolve) => {
      const done = (): void => {
        this.#waiting.delete(done);
        signal.removeEventListener('abort', done);
        resolve();
      };
      this.#waiting.add(done);
      signal.addEventListener('abort', done, { once: true });
    });
  }

  changed(): void {
    this.#version++;
    for (const wake of [...this.#waiting]) wake();
  }

  /** Call `changed` after the last write. */
  setComplete(): void {
    this.#isComplete = true;
  }
}
