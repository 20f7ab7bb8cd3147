/**
 * `FloatingHost` on Linux. A file lists each address before the machine can have it, so that any
 * daemon tells them from the machine's own, and a purge of the package can remove them.
 */

import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import type { NetworkInterfaceInfo } from 'node:os';
import { join } from 'node:path';
import { sleep } from '#lib/clock';
import { unlessMissing } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { receivePackets, sendPackets } from '#lib/linux/sockets';
import { findPackageManager } from '#lib/process/install';
import { deepEqual } from '#model/base/equal';
import type { Kernel } from '../network/kernel/kernel.ts';
import type { Address } from '../network/kernel/objects.ts';
import { addressLine } from './config.ts';
import { findKeepalived, Keepalived, type KeepalivedDeps } from './keepalived.ts';
import { outbidding, vrrpProtocol } from './outbid.ts';
import type { FloatingDesired, FloatingFacts, FloatingHost, Outbidding } from './types.ts';

/** A holder sends two packets in this time. */
const listenMs = 1_000;

type Interfaces = NodeJS.Dict<NetworkInterfaceInfo[]>;

export interface SystemFloatingDeps extends KeepalivedDeps {
  readonly kernel: Pick<Kernel, 'apply'>;
  networkInterfaces(): Interfaces;
}

function without(all: readonly Address[], others: readonly Address[]): Address[] {
  return all.filter((one) => !others.some((other) => deepEqual(one, other)));
}

function addressOf(name: string, { cidr }: NetworkInterfaceInfo): Address {
  // An address with a label is listed under `eth0:1`.
  return { device: name.replace(/:.*/, ''), address: cidr ?? '' };
}

export class SystemFloatingHost implements FloatingHost {
  readonly #directory: string;
  readonly #listPath: string;
  readonly #deps: SystemFloatingDeps;
  readonly #keepalived: Keepalived;
  readonly #turns = new Limiter(1);
  #listed: readonly Address[] = [];

  /** `directory` must be empty after a boot. */
  constructor(directory: string, deps: SystemFloatingDeps) {
    this.#directory = directory;
    this.#listPath = join(directory, 'addresses');
    this.#deps = deps;
    this.#keepalived = new Keepalived(directory, deps);
  }

  /** Reads what an earlier daemon has left. Call this first. */
  async load(): Promise<void> {
    const text = (await unlessMissing(readFile(this.#listPath, 'utf8'))) ?? '';
    const lines = [...text.matchAll(/^(\S+) dev (\S+)$/gm)];
    this.#listed = lines.map(([, address = '', device = '']) => ({ device, address }));
  }

  /** The interfaces without the floating addresses, which a node must never advertise. */
  ownInterfaces(): Interfaces {
    return Object.fromEntries(
      Object.entries(this.#deps.networkInterfaces()).map(([name, infos]) => [
        name,
        infos?.filter((info) => without([addressOf(name, info)], this.#listed).length > 0),
      ]),
    );
  }

  async read(): Promise<FloatingFacts> {
    const present = this.#present();
    const own = without(present, this.#listed);
    return {
      own,
      held: without(present, own),
      packageManager: findPackageManager(),
      // The program is missing for a moment while its package is upgraded.
      hasKeepalived: findKeepalived() !== undefined || (await this.#keepalived.isRunning()),
      isActive: this.#listed.length > 0,
    };
  }

  apply({ addresses, vrrp }: FloatingDesired): Promise<void> {
    return this.#turns.run(async () => {
      if (addresses.length + this.#listed.length === 0) return;
      const former = without(this.#listed, addresses);
      // A reload takes effect later, and until then keepalived could add a former address again.
      if (vrrp === undefined || former.length > 0) await this.#keepalived.stop();
      // A keepalived that was killed leaves its addresses behind.
      const mustStart = vrrp !== undefined && !(await this.#keepalived.isRunning());
      await this.#change('delete-address', mustStart ? this.#listed : former);
      await this.#list(addresses);
      if (vrrp !== undefined) await this.#keepalived.run(addresses, vrrp);
      else await this.#change('replace-address', without(addresses, this.#present()));
    });
  }

  async hearsVrrp(source: string, routerId: number): Promise<boolean> {
    const wait = (): Promise<void> => sleep(this.#deps.clock, listenMs);
    const packets = await receivePackets(source, vrrpProtocol, wait);
    return packets.some((packet) => packet[1] === routerId);
  }

  outbid(wanted: Outbidding): Promise<void> {
    const packets = wanted.peers.map((peer) => outbidding(wanted, peer));
    return sendPackets(undefined, packets);
  }

  #present(): Address[] {
    return Object.entries(this.#deps.networkInterfaces()).flatMap(([name, infos = []]) =>
      infos.map((info) => addressOf(name, info)),
    );
  }

  async #change(
    kind: 'replace-address' | 'delete-address',
    addresses: readonly Address[],
  ): Promise<void> {
    for (const address of addresses)
      await this.#deps.kernel.apply(undefined, [{ kind, ...address }]);
  }

  async #list(addresses: readonly Address[]): Promise<void> {
    if (deepEqual(addresses, this.#listed)) return;
    if (addresses.length === 0) await rm(this.#directory, { recursive: true, force: true });
    else {
      await mkdir(this.#directory, { recursive: true, mode: 0o700 });
      await writeFile(`${this.#listPath}.new`, `${addresses.map(addressLine).join('\n')}\n`);
      await rename(`${this.#listPath}.new`, this.#listPath);
    }
    this.#listed = addresses;
  }
}
