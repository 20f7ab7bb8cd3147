/** What a command gets: the daemon, where to print, what is typed, and the time. */

import type { Readable } from 'node:stream';
import type { Client } from '#services/client/client';
import type { DeployContext } from '#services/deploy/context';
import type { Console } from './console.ts';
import type { RunWith } from './run-with.ts';
import type { Output } from './streams.ts';

export interface TerminalContext extends Output, Pick<DeployContext, 'nowMs' | 'sleep'> {
  client(): Client;
  /** Writes a stream of any length to standard output, which must not be a terminal. */
  write(chunks: AsyncIterable<Uint8Array>): Promise<void>;
  input(): Readable;
  /** The terminal, for commands that connect the user with a process. */
  console(): Console;
  /** Runs a program of the user, such as ssh. */
  readonly runWith: RunWith;
  /** A variable of the user's environment, for `--env NAME`. */
  variable(name: string): string | undefined;
  /**
   * Calls `callback` at the first Ctrl-C instead of ending the program; a second Ctrl-C ends it.
   * Returns a function that removes the callback.
   */
  onInterrupt(callback: () => void): () => void;
}
