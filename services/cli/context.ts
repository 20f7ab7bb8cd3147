/** What a command gets: the daemon, where to print, what is typed, and the time. */

import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Command } from 'commander';
import { pause, systemClock } from '#lib/clock';
import type { MachineReader } from '#services/doctor/read/machine';
import { Client } from './client.ts';
import type { Environment } from './connection/contexts.ts';
import { endpointOf } from './connection/endpoint.ts';
import { type Console, systemConsole } from './console.ts';
import { openOutput } from './output/open.ts';
import type { Output } from './output/streams.ts';
import { type RunWith, runWith } from './run-with.ts';

export interface Context extends Output {
  client(): Client;
  /** Writes a stream of any length to standard output, which must not be a terminal. */
  write(chunks: AsyncIterable<Uint8Array>): Promise<void>;
  nowMs(): number;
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
function staleOf(program: Command, output: Output): ((note: string) => void) | undefined {
  const { stale } = program.opts<{ stale?: boolean }>();
  return stale === true ? (note) => output.note(`this may be old: ${note}\n`) : undefined;
}

/** After Ctrl-Z and `fg`, the next frame would otherwise erase what the shell has printed. */
function eraseAtSuspension(live: NonNullable<Output['live']>): void {
  process.once('SIGTSTP', () => {
    live.erase();
    process.kill(process.pid, 'SIGTSTP');
    eraseAtSuspension(live);
  });
}

export async function makeContext(program: Command, env: Environment): Promise<Context> {
  const { stdout, stderr } = process;
  const output = await openOutput({ stdout, stderr, env }, systemClock);
  if (output.live !== undefined) eraseAtSuspension(output.live);
  let client: Client | undefined;
  return {
    ...output,
    client: () => {
      client ??= new Client(endpointOf(program.opts(), env), staleOf(program, output));
      return client;
    },
    write: async (chunks) => {
      if (process.stdout.isTTY === true) {
        throw new Error('the output is not for terminals: write it to a file with > or -o');
      }
      await pipeline(Readable.from(chunks), process.stdout, { end: false });
    },
    nowMs: () => systemClock.now(),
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
