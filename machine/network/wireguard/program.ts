/**
 * Manages `wireguard-go`, the process that encrypts where the kernel cannot. Like containers, it
 * outlives the agent, which finds it again through a pid file. The interface vanishes with the
 * process.
 */
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { removeDurable } from '#lib/disk/durable';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { type Polling, poll } from '#lib/poll';
import type { RunCommand } from '#lib/process/command';
import { DetachedProgram, type StartDetached } from '#lib/process/detached';
import { readIdentity } from '#lib/process-identity';
import type { Random } from '#lib/random';

/** The process is ready after some 50 ms on an idle machine. */
const readyWaitMsMax = 10_000;
const stopWaitMsMax = 5_000;
const pauses = { firstMs: 10, capMs: 200 };

export interface WireguardProgramOptions {
  readonly link: string;
  readonly pidFile: string;
}

export interface WireguardProgramDeps {
  readonly disk: Disk;
  readonly run: RunCommand;
  readonly startDetached: StartDetached;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export class WireguardProgram {
  readonly #options: WireguardProgramOptions;
  readonly #deps: WireguardProgramDeps;
  readonly #process: DetachedProgram;

  constructor(options: WireguardProgramOptions, deps: WireguardProgramDeps) {
    this.#options = options;
    this.#deps = deps;
    const stopWait = this.#polling(stopWaitMsMax);
    this.#process = new DetachedProgram({ pidFile: options.pidFile, stopWait }, deps);
  }

  isRunning(): Promise<boolean> {
    return asUnavailable(() => this.#process.isRunning());
  }

  /** Resolves when the interface exists. Throws `failed_precondition` when it does not appear. */
  start(): Promise<void> {
    return asUnavailable(() => this.#start());
  }

  /** Stops the process if it runs. */
  stop(): Promise<void> {
    return asUnavailable(() => this.#stop());
  }

  async #start(): Promise<void> {
    const { link } = this.#options;
    const { clock, run, startDetached } = this.#deps;
    await this.#process.start(() => startDetached('wireguard-go', ['-f', link]));
    let isUp = false;
    await poll(clock, this.#polling(readyWaitMsMax), async () => {
      if (!(await this.isRunning())) return true;
      isUp = (await run('wg', ['show', link], '')).code === 0;
      return isUp;
    });
    if (!isUp) {
      await this.stop();
      const hint = `run "wireguard-go -f ${link}" by hand to see why`;
      throw new ShoalError('failed_precondition', `wireguard-go creates no interface: ${hint}`);
    }
    this.#deps.log.info('started wireguard-go', { pid: this.#process.pid, link });
  }

  async #stop(): Promise<void> {
    const { pidFile } = this.#options;
    if ((await readIdentity(pidFile, this.#deps.disk)) === undefined) return;
    await this.#process.stop();
    await removeDurable(this.#deps.disk, pidFile);
  }

  #polling(limitMs: number): Polling {
    return { limitMs, pauseMs: { ...pauses, random: this.#deps.random } };
  }
}

/** Turns system errors into `unavailable`, so that callers try again: they are not bugs. */
async function asUnavailable<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    const message = `wireguard-go cannot be managed now: ${explain(error)}`;
    throw new ShoalError('unavailable', message, { cause: error });
  }
}
