/** What a command gets: the daemon, where to print, what is typed, and the time. */

import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Command } from 'commander';
import { pause, systemClock } from '#lib/clock';
import { visibleLines } from '#lib/text/visible';
import type { MachineReader } from '#services/doctor/read/machine';
import { Client } from './client.ts';
import type { Environment } from './connection/contexts.ts';
import { endpointOf } from './connection/endpoint.ts';
import { type Console, systemConsole } from './console.ts';
import { type RunWith, runWith } from './run-with.ts';

export interface Context {
  client(): Client;
  /**
   * Prints results to standard output. On a terminal, control characters in strings are escaped.
   */
  print(text: string | Uint8Array): void;
  /** Writes a stream of any length to standard output, which must not be a terminal. */
  write(chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /** Prints progress, warnings and errors to standard error; strings as for `print`. */
  note(text: string | Uint8Array): void;
  nowMs(): number;
  /** Whether progress may overwrite its own line. */
  readonly isTerminal: boolean;
  /** Resolves early, without an error, if the signal aborts. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  input(): Readable;
  /** The terminal, for commands that connect the user with a process. */
  console(): Console;
  /** Reads this machine, and connects to addresses that the user named or configured. */
  machine(): Promise<MachineReader>;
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

/** With --stale, answers may be outdated, and each one is marked on standard error. */
function staleOf(program: Command): ((note: string) => void) | undefined {
  const { stale } = program.opts<{ stale?: boolean }>();
  if (stale !== true) return undefined;
  return (note) => {
    process.stderr.write(`this may be old: ${note}\n`);
  };
}

/** Escapes control characters on a terminal only; files and pipes get the text unchanged. */
export function forStream(
  text: string | Uint8Array,
  { isTTY }: { readonly isTTY?: boolean },
): string | Uint8Array {
  return typeof text === 'string' && isTTY === true ? visibleLines(text) : text;
}

export function makeContext(program: Command, env: Environment): Context {
  let client: Client | undefined;
  return {
    client: () => {
      client ??= new Client(endpointOf(program.opts(), env), staleOf(program));
      return client;
    },
    print: (text) => {
      process.stdout.write(forStream(text, process.stdout));
    },
    write: async (chunks) => {
      if (process.stdout.isTTY === true) {
        throw new Error('the output is not for terminals: write it to a file with > or -o');
      }
      await pipeline(Readable.from(chunks), process.stdout, { end: false });
    },
    note: (text) => {
      process.stderr.write(forStream(text, process.stderr));
    },
    nowMs: () => systemClock.now(),
    isTerminal: process.stderr.isTTY === true,
    sleep: (ms, signal) => pause(systemClock, ms, signal),
    input: () => process.stdin,
    console: () => systemConsole,
    machine: async () => (await import('#services/doctor/read/machine')).localMachine,
    runWith,
    variable: (name) => process.env[name],
    onInterrupt: (callback) => {
      process.once('SIGINT', callback);
      return () => {
        process.off('SIGINT', callback);
      };
    },
  };
}
