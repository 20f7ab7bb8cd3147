/** What a command gets: the daemon, where to print, what is typed, and the time. */

import type { Readable } from 'node:stream';
import type { UserContext } from '#services/workflows/context/context';
import type { Console } from './console.ts';
import type { Output } from './streams.ts';

export interface TerminalContext extends Output, Omit<UserContext, keyof Output | 'confirm'> {
  /** Writes a stream of any length to standard output, which must not be a terminal. */
  write(chunks: AsyncIterable<Uint8Array>): Promise<void>;
  input(): Readable;
  /** The terminal, for commands that connect the user with a process. */
  console(): Console;
}
