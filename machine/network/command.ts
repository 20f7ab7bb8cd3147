/** Runs programs of the machine: to completion, detached from the daemon, or watched. */
import { spawn } from 'node:child_process';
import { systemClock } from '#lib/clock';
import { CommandShell, cannotRun, type RunCommand } from './command-shell.ts';
import { Netlink } from './netlink/netlink.ts';
import { createRelay } from './netlink/relay.ts';

export type { CommandResult, RunCommand } from './command-shell.ts';

/** Runs a program with the given standard input. Run time and output are limited. */
export const runCommand: RunCommand = Object.assign(new CommandShell(systemClock).run, {
  netlink: new Netlink({ quick: createRelay(systemClock), slow: createRelay(systemClock) }),
});

/** Resolves to the process id. Rejects when the program cannot be started. */
export type StartDetached = (program: string, args: readonly string[]) => Promise<number>;

/** A session of its own: the program gets none of the daemon's signals and outlives the daemon. */
export const startDetached: StartDetached = (program, args) =>
  new Promise((resolve, reject) => {
    const child = spawn(program, args, { detached: true, stdio: 'ignore', cwd: '/' });
    child.once('error', (cause) => reject(cannotRun(program, cause)));
    child.once('spawn', () => {
      child.unref();
      resolve(child.pid ?? 0);
    });
  });

export interface WatchedProgram {
  stop(): void;
  /** Resolves when the program has ended or could not be started. */
  readonly ended: Promise<void>;
}

/** Runs a program that prints something for each event. */
export type WatchCommand = (
  program: string,
  args: readonly string[],
  onOutput: (text: string) => void,
) => WatchedProgram;

/** The kernel ends the program when the daemon ends, even if the daemon is killed. */
export const watchCommand: WatchCommand = (program, args, onOutput) => {
  const command = ['--pdeathsig', 'TERM', '--', program, ...args];
  const child = spawn('setpriv', command, { stdio: ['ignore', 'pipe', 'ignore'], cwd: '/' });
  const ended = new Promise<void>((resolve) => {
    child.once('error', () => resolve());
    child.once('close', () => resolve());
  });
  // When no file descriptor is free, `spawn` creates no streams, although the types say so.
  if ((child.stdout as unknown) !== undefined)
    child.stdout.setEncoding('utf8').on('data', onOutput);
  return { stop: () => child.kill('SIGTERM'), ended };
};
