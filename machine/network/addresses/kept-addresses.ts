/**
 * The addresses that the bridges of a Docker Engine had before a takeover. Many setups reach the node
 * at them, so the node keeps them on its loopback interface, which exists with or without a swarm.
 */
import { isIP, isIPv6 } from 'node:net';
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Kernel } from '../kernel/kernel.ts';
import type { Operation } from '../kernel/operations.ts';
import { observeNode } from '../observe.ts';
import type { RepairSchedule, ScheduledRepair } from '../repair-schedule.ts';
import { canonicalIp } from '../sandbox/state.ts';

const device = 'lo';

export interface KeptAddressesDeps {
  readonly disk: Disk;
  readonly kernel: Kernel;
  readonly log: Logger;
  readonly repairs: RepairSchedule;
}

export class KeptAddresses {
  readonly #path: string;
  readonly #deps: KeptAddressesDeps;
  #all: readonly string[] = [];
  #repair: ScheduledRepair | undefined;

  constructor(dataRoot: string, deps: KeptAddressesDeps) {
    this.#path = join(dataRoot, 'kept-addresses');
    this.#deps = deps;
  }

  get all(): readonly string[] {
    return this.#all;
  }

  /** Call before containers start: they may publish ports on these addresses. */
  async start(): Promise<void> {
    try {
      this.#all = await this.#read();
      await this.#apply();
    } catch (error) {
      const fields = { path: this.#path, err: explain(error) };
      this.#deps.log.error("the node lacks the addresses of Docker's bridges", fields);
      this.checkSoon();
    }
  }

  /** Durably adds addresses to those that the node keeps, and returns all of them. */
  async keep(addresses: readonly string[]): Promise<readonly string[]> {
    const all = [...new Set([...(await this.#read()), ...addresses])];
    await writeDurable(this.#deps.disk, this.#path, all.map((each) => `${each}\n`).join(''));
    this.#all = all;
    await this.#apply();
    return all;
  }

  /** Restores the addresses that were deleted from the interface. */
  checkSoon(): void {
    if (this.#all.length === 0) return;
    this.#repair ??= this.#deps.repairs.add({ run: () => this.#apply() });
    this.#repair.wake();
  }

  async stop(): Promise<void> {
    await this.#repair?.remove();
  }

  /** The operator may have edited the file. */
  async #read(): Promise<readonly string[]> {
    const words = (await this.#deps.disk.read(this.#path))?.toString().match(/\S+/g) ?? [];
    for (const text of words.filter((word) => isIP(word) === 0)) {
      this.#deps.log.warn('a kept address is invalid', { path: this.#path, text });
    }
    return words.filter((word) => isIP(word) !== 0);
  }

  /** Writes only what is missing: each write is reported, and would cause the next check. */
  async #apply(): Promise<void> {
    if (this.#all.length === 0) return;
    const { kernel } = this.#deps;
    const node = await observeNode(kernel);
    const operations = this.#all
      .filter((each) => node.hasIpv6 || !isIPv6(each))
      .map((each) => (isIPv6(each) ? `${canonicalIp(each)}/128` : `${each}/32`))
      .filter((one) => !node.addresses.some((has) => has.device === device && has.address === one))
      .map((address): Operation => ({ kind: 'replace-address', device, address }));
    if (operations.length > 0) await kernel.apply(undefined, operations);
  }
}
