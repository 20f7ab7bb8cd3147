/**
 * A simulated machine: an address, a disk, and at most one process at a time. It can lose its
 * process, its power (and with it unsynced writes) or its whole disk.
 */

import { type DiskOperation, MemoryDisk } from '#lib/disk/testing/memory-disk';
import type { Random } from '#lib/random';
import type { SimNetwork } from './network.ts';
import { type ClockError, SimProcess } from './process.ts';
import type { Scheduler } from './scheduler.ts';

/** The longest time of a disk operation: usually, and for one in `slowOneIn`. */
const diskMs = { usual: 0.6, slow: 150 } as const;
const slowOneIn = 200;

export interface MachineDeps {
  readonly scheduler: Scheduler;
  readonly network: SimNetwork;
  readonly random: Random;
}

export class Machine {
  readonly name: string;
  readonly address: string;
  readonly #deps: MachineDeps;
  readonly #clockError: ClockError;
  disk: MemoryDisk;
  process: SimProcess | undefined;
  /** Multiplies the time of each disk operation. */
  diskSlowness = 1;
  /** Added to the time of each write. */
  extraWriteMs = 0;
  /** No disk operation that begins before this time ends before it. */
  diskHangsUntilMs = 0;
  /** Called for each disk operation of the current process when the operation takes effect. */
  onDisk: ((operation: DiskOperation) => void) | undefined;

  constructor(name: string, deps: MachineDeps) {
    this.name = name;
    this.address = `${name}:4242`;
    this.#deps = deps;
    const { random } = deps;
    this.#clockError = {
      offsetMs: random.integer(60_000) - 30_000,
      rate: 1 + (random.fraction() - 0.5) * 0.02,
    };
    this.disk = this.#newDisk();
  }

  get isUp(): boolean {
    return this.process !== undefined;
  }

  /** Starts an empty process; the caller runs code in it. */
  boot(): SimProcess {
    const { scheduler, random } = this.#deps;
    const process = new SimProcess(this.name, scheduler, random, this.#clockError);
    this.process = process;
    this.diskSlowness = 1;
    this.onDisk = undefined;
    this.disk.capacityBytes = Number.POSITIVE_INFINITY;
    return process;
  }

  /** Kills the process. The kernel keeps written data and resets the connections. */
  kill(): void {
    this.process?.kill();
    this.process = undefined;
    this.#deps.network.reset(this.address);
  }

  /** Cuts the power. Each unsynced write is lost, kept or torn. */
  powerCut(): void {
    this.process?.kill();
    this.process = undefined;
    this.#deps.network.powerOff(this.address);
    this.disk.powerCut(this.#deps.random);
  }

  /** Breaks old connections: the machine has power again, or is about to start a process. */
  powerOn(): void {
    this.#deps.network.reset(this.address);
  }

  /** Replaces the disk by an empty one. */
  wipe(): void {
    this.disk = this.#newDisk();
  }

  #newDisk(): MemoryDisk {
    return new MemoryDisk({ delay: (operation) => this.#diskDelay(operation) });
  }

  async #diskDelay(operation: DiskOperation): Promise<void> {
    const { random, scheduler } = this.#deps;
    const mostMs = random.integer(slowOneIn) === 0 ? diskMs.slow : diskMs.usual;
    const { process } = this;
    // Without a process, only the simulator itself uses the disk.
    if (process === undefined) return;
    const extraMs = operation === 'write' ? this.extraWriteMs : 0;
    const waitMs = Math.max(extraMs, this.diskHangsUntilMs - scheduler.nowMs);
    await process.sleep(waitMs + random.fraction() * mostMs * this.diskSlowness);
    this.onDisk?.(operation);
  }
}
