/**
 * Manages `wireguard-go`, the process that encrypts where the kernel cannot. Like containers, it
 * outlives the agent, which finds it again through a pid file. The interface vanishes with the
 * process.
 */
import { Backoff } from '#lib/backoff';
import type { Clock } from '#lib/clock';
import { sleep } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { removeDurable } from '#lib/disk/durable';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { RunCommand, StartDetached } from '#lib/process/command';
import { identify, isAlive, readIdentity, writeIdentity } from '#lib/process-identity';
import type { Random } from '#lib/random';

/** The process is ready after some 50 ms on an idle machine. */
const readyWaitMsMax = 10_000;
const stopWaitMsMax = 5_000;
const pollFirstMs = 10;
const pollMsMax = 200;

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

  constructor(options: WireguardProgramOptions, deps: WireguardProgramDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  isRunning(): Promise<boolean> {
    return asUnavailable(async () => {
      const identity = await readIdentity(this.#options.pidFile, this.#deps.disk);
      return identity !== undefined && (await isAlive(identity));
    });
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
    const { link, pidFile } = this.#options;
    const pid = await this.#deps.startDetached('wireguard-go', ['-f', link]);
    const identity = await identify(pid);
    if (identity !== undefined) await writeIdentity(pidFile, identity, this.#deps.disk);
    const isUp = await this.#waitUntil(readyWaitMsMax, async () => {
      if (!(await this.isRunning())) return undefined;
      return (await this.#deps.run('wg', ['show', link], '')).code === 0;
    });
    if (!isUp) {
      await this.stop();
      const hint = `run "wireguard-go -f ${link}" by hand to see why`;
      throw new ShoalError('failed_precondition', `wireguard-go creates no interface: ${hint}`);
    }
    this.#deps.log.info('started wireguard-go', { pid, link });
  }

  async #stop(): Promise<void> {
    const { pidFile } = this.#options;
    const identity = await readIdentity(pidFile, this.#deps.disk);
    if (identity === undefined) return;
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      if (!(await isAlive(identity))) break;
      process.kill(identity.pid, signal);
      await this.#waitUntil(stopWaitMsMax, async () => !(await isAlive(identity)));
    }
    await removeDurable(this.#deps.disk, pidFile);
  }

  /** Polls `check` until it is true. False after `waitMs`, or once `check` gives undefined. */
  async #waitUntil(waitMs: number, check: () => Promise<boolean | undefined>): Promise<boolean> {
    const { clock, random } = this.#deps;
    const backoff = new Backoff({ firstMs: pollFirstMs, capMs: pollMsMax }, random);
    const deadline = clock.monotonic() + waitMs;
    for (;;) {
      const result = await check();
      if (result !== false) return result === true;
      if (clock.monotonic() > deadline) return false;
      await sleep(clock, backoff.nextMs());
    }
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
