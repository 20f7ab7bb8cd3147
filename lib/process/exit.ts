/** Ends a command early: with a certain exit code, or at Ctrl-C. */

/** Thrown to end the command with a certain exit code, and with the error that caused it, if any. */
export class Exit extends Error {
  override readonly name = 'Exit';
  readonly code: number;

  /** Nothing is printed without a cause. */
  constructor(code: number, cause?: unknown) {
    super(`exit code ${code}`, cause === undefined ? undefined : { cause });
    this.code = code;
  }

  /** Goes by the name, because the bundle of a takeover has its own copy of this class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Error && value.name === 'Exit';
  }
}

/** The exit code of a wait that Ctrl-C has ended, as a shell reports it for other programs. */
export const interruptedCode = 130;

/** Runs `work` with a signal that Ctrl-C aborts. */
export async function withInterrupt<T>(
  context: { onInterrupt(callback: () => void): () => void },
  work: (interrupted: AbortSignal) => Promise<T>,
): Promise<T> {
  const interruption = new AbortController();
  const forget = context.onInterrupt(() => interruption.abort());
  return work(interruption.signal).finally(forget);
}
