/** Makes the context of a command from the process and the global options. */

import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Command } from 'commander';
import { pause, systemClock } from '#lib/clock';
import { Client } from '#services/shared/client/client';
import type { Environment } from '#services/shared/client/contexts';
import { endpointOf } from '#services/shared/client/endpoint';
import type { DeployContext } from '#services/workflows/deploy/context';
import type { MachineReader } from './doctor/read/machine.ts';
import { systemConsole } from './terminal/console.ts';
import type { TerminalContext } from './terminal/context.ts';
import { openOutput } from './terminal/open.ts';
import { runWith } from './terminal/run-with.ts';
import type { Output } from './terminal/streams.ts';

export interface Context
  extends TerminalContext,
    Pick<DeployContext, 'journal' | 'printJson' | 'onLeftOver'> {
  /** Reads this machine, and connects to addresses that the user named or configured. */
  machine(): Promise<MachineReader>;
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
    machine: async () => (await import('./doctor/read/machine.ts')).localMachine,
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
