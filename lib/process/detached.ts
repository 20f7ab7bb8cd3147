/** A program that outlives the daemon. The next daemon adopts it through a pid file. */
import type { Clock } from '../clock.ts';
import type { Disk } from '../disk/disk.ts';
import { type Polling, poll } from '../poll.ts';
import {
  identify,
  isAlive,
  type ProcessIdentity,
  readIdentity,
  writeIdentity,
} from '../process-identity.ts';
import { sharePriority } from './priority.ts';
import type { Executable } from './programs.ts';
import { type Launch, signalProcess, startProgram } from './start.ts';

export interface DetachedLaunch extends Pick<Launch, 'cwd' | 'env'> {
  /** The descriptor of a file for both outputs. */
  readonly log?: number;
  /** Withholds the daemon's CPU priority from the program and its children. */
  readonly isOrdinary?: boolean;
  /** Called if the program ends while this process runs. */
  readonly onExit?: () => void;
}

/** Resolves to the process id. Errors: those of `cannotRun`. */
export type StartDetached = (
  program: Executable,
  args: readonly string[],
  launch?: DetachedLaunch,
) => Promise<number>;

/** The node depends on such a program as it does on the daemon, so it is protected too. */
export const startDetached: StartDetached = async (program, args, launch = {}) => {
  const { cwd = '/', env, log = 'ignore', onExit } = launch;
  const child = startProgram([program, ...args], {
    ...{ lifetime: 'own session', memory: 'protected' },
    ...{ cwd, env, stdio: ['ignore', log, log] },
  });
  if (launch.isOrdinary !== true) sharePriority(child.process.pid);
  child.process.unref();
  if (onExit !== undefined) child.process.once('exit', onExit);
  return child.started();
};

export interface DetachedOptions {
  readonly pidFile: string;
  /** The wait for its end after each signal. */
  readonly stopWait: Polling;
  /** Whether its whole process group gets the signals. */
  readonly stopsGroup?: boolean;
}

export interface DetachedDeps {
  readonly clock: Clock;
  readonly disk: Disk;
}

export class DetachedProgram {
  readonly #options: DetachedOptions;
  readonly #deps: DetachedDeps;
  #identity: ProcessIdentity | undefined;

  constructor(options: DetachedOptions, deps: DetachedDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Of the process that was started or adopted last, which may have ended since. */
  get pid(): number | undefined {
    return this.#identity?.pid;
  }

  /** Adopts the process of the pid file, unless the known one is alive. */
  async isRunning(): Promise<boolean> {
    return (await this.#find()) !== undefined;
  }

  /** `launch` calls a `StartDetached`. Returns false if the program has already ended. */
  async start(launch: () => Promise<number>): Promise<boolean> {
    const identity = await identify(await launch());
    this.#identity = identity;
    if (identity === undefined) return false;
    await writeIdentity(this.#options.pidFile, identity, this.#deps.disk);
    return true;
  }

  /** Sends SIGTERM and then SIGKILL. Returns false if the program survives both. */
  async stop(): Promise<boolean> {
    const { stopWait, stopsGroup } = this.#options;
    const identity = await this.#find();
    if (identity === undefined) return true;
    const hasEnded = async (): Promise<boolean> => !(await isAlive(identity));
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      signalProcess(stopsGroup === true ? -identity.pid : identity.pid, signal);
      if (await poll(this.#deps.clock, stopWait, hasEnded)) return true;
    }
    return false;
  }

  async #find(): Promise<ProcessIdentity | undefined> {
    const known = this.#identity;
    if (known !== undefined && (await isAlive(known))) return known;
    const recorded = await readIdentity(this.#options.pidFile, this.#deps.disk);
    if (recorded === undefined || !(await isAlive(recorded))) return undefined;
    this.#identity = recorded;
    return recorded;
  }
}
