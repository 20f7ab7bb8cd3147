/** The disk of a simulated host, with its latency and its space. */
import type { Disks } from '#lib/disk/space';
import { type DiskOperation, MemoryDisk } from '#lib/disk/testing/memory-disk';
import type { Random } from '#lib/random';
import type { Reserve } from '#machine/conditions/reserve';
import type { SimProcess } from '../world/process.ts';

const sizeBytes = 10e9;
/** The longest time of an operation: one that reaches the device, and a rare slow one. */
const latencyMs = { usual: 2, slow: 150 } as const;
const slowOneIn = 200;

export interface HostDiskDeps {
  readonly random: Random;
  readonly tmpfs: string;
  process(): SimProcess | undefined;
  /** Called right before an operation takes effect. */
  onEffect(operation: DiskOperation, path: string): void;
}

export class HostDisk {
  readonly memory: MemoryDisk;
  readonly #deps: HostDiskDeps;
  /** Multiplies the time of each operation. */
  slowness = 1;

  constructor(deps: HostDiskDeps) {
    this.#deps = deps;
    this.memory = new MemoryDisk({ ...deps, delay: (kind, path) => this.#delay(kind, path) });
  }

  readonly space: Disks = {
    device: async () => 1,
    isReadOnly: async () => false,
    tryWrite: async () => undefined,
    space: async () => {
      const freeBytes = sizeBytes / 2;
      return { sizeBytes, availableBytes: freeBytes, freeBytes, freeInodes: 1e6 };
    },
  };

  /** Holds no bytes: the real reserve would take most of a run's time. */
  readonly reserve: Pick<Reserve, 'fill' | 'spend'> = {
    fill: async () => undefined,
    spend: async () => false,
  };

  async #delay(operation: DiskOperation, path: string): Promise<void> {
    const { random } = this.#deps;
    const process = this.#deps.process();
    // Without a process, only the simulator itself uses the disk.
    if (process === undefined) return;
    const mostMs = random.integer(slowOneIn) === 0 ? latencyMs.slow : latencyMs.usual;
    await process.sleep(random.fraction() * mostMs * this.slowness);
    this.#deps.onEffect(operation, path);
  }
}
