/** What a workflow gets from the program that runs it. That program may have no terminal. */

import type { Client } from '#services/shared/client/client';
import type { Time } from '#services/shared/client/wait';
import type { LiveProgress } from '#services/workflows/deploy/context';
import type { GateContext } from '#services/workflows/deploy/gate';

/**
 * Resolves with the exit code. Rejects if the program is not installed. With `onOutput`, its output
 * and its errors go there instead of to the user.
 */
export type RunWith = (
  program: string,
  args: readonly string[],
  input: AsyncIterable<Uint8Array>,
  onOutput?: (text: string) => void,
) => Promise<number>;

export interface WorkflowContext extends Time {
  client(): Client;
  /** Receives results. */
  print(text: string): void;
  /** Receives progress, warnings and advice. */
  note(text: string): void;
  /** Without it, `note` gets a line for each change of the progress. */
  readonly live?: (LiveProgress & { clear(): void }) | undefined;
  /** A variable of the user's environment. */
  variable(name: string): string | undefined;
  /**
   * Calls `callback` at the first Ctrl-C instead of ending the program; a second Ctrl-C ends it.
   * Returns a function that removes the callback.
   */
  onInterrupt(callback: () => void): () => void;
}

/** For a workflow that asks the user, or runs the user's programs. */
export interface UserContext extends WorkflowContext {
  /** Undefined if the user cannot see or answer a question. */
  readonly confirm: GateContext['confirm'];
  /** Runs a program of the user, such as ssh. */
  readonly runWith: RunWith;
}
