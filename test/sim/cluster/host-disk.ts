/** The disk of a simulated host, with its latency, its space and its faults. */
import type { Disks } from '#lib/disk/space';
import { type DiskChange, type DiskOperation, MemoryDisk } from '#lib/disk/testing/memory-disk';
import type { Random } from '#lib/random';
import { pieceBytes, piecesMax, type Reserve } from '#machine/conditions/reserve';
import type { SimProcess } from '../world/process.ts';

const sizeBytes = 10e9;
/** The longest time of an operation: one that reaches the device, and a rare slow one. */
const latencyMs = { usual: 2, slow: 150 } as const;
const slowOneIn = 200;

export interface HostDiskDeps {
  readonly random: Random;
  readonly tmpfs: string;
  /** The host's wall clock. */
  nowMs(): number;
  process(): SimProcess | undefined;
  /** Called right before an operation takes effect. */
  onEffect(operation: DiskOperation, path: string): void;
  onWrite(path: string, bytes: Uint8Array): void;
}

export interface FullDisk {
  readonly kind: 'full';
  /** What can still be written. Only the reserve adds to it: the space of other files is taken. */
  freeBytes: number;
  /** As on btrfs or ZFS, a write over present bytes needs space, too. */
  readonly isCopyOnWrite: boolean;
}

export type DiskTrouble = FullDisk | { readonly kind: 'read-only' };

/** The faults of the disk leave the tmpfs alone. */
export class HostDisk {
  readonly memory: MemoryDisk;
  readonly #deps: HostDiskDeps;
  #reservePieces = 0;
  /** Why the disk refuses changes; undefined while it takes them. */
  trouble: DiskTrouble | undefined;
  /** Each operation takes up to this much longer. */
  slowMs = 0;
  /** Changes wait while this is set. */
  thaw: Promise<void> | undefined;

  constructor(deps: HostDiskDeps) {
    this.#deps = deps;
    this.memory = new MemoryDisk({
      tmpfs: deps.tmpfs,
      delay: (kind, path) => this.#delay(kind, path),
      onWrite: deps.onWrite,
      nowMs: deps.nowMs,
      refusal: (change) => this.admit(change),
    });
  }

  readonly space: Disks = {
    device: async (directory) => (this.#isInMemory(directory) ? 2 : 1),
    isReadOnly: async (directory) => this.#troubleAt(directory)?.kind === 'read-only',
    tryWrite: async (directory) => {
      if (this.thaw !== undefined) await this.#delay('write', directory);
      const trouble = this.#troubleAt(directory);
      return trouble?.kind === 'full' && trouble.freeBytes > 0 ? undefined : trouble?.kind;
    },
    space: async (directory) => {
      const trouble = this.#troubleAt(directory);
      const freeBytes = trouble?.kind === 'full' ? trouble.freeBytes : sizeBytes / 2;
      return { sizeBytes, availableBytes: freeBytes, freeBytes, freeInodes: 1e6 };
    },
  };

  /** Only counts its pieces: writing the real reserve would take most of a run's time. */
  readonly reserve: Pick<Reserve, 'fill' | 'spend'> = {
    fill: async () => {
      if (this.trouble === undefined) this.#reservePieces = piecesMax;
    },
    spend: async () => {
      if (this.#reservePieces === 0 || this.trouble?.kind === 'read-only') return false;
      this.#reservePieces--;
      if (this.trouble !== undefined) this.trouble.freeBytes += pieceBytes;
      return true;
    },
  };

  /** Takes the space for a change, or returns the code with which the kernel refuses it. */
  admit({ path, addedBytes, replacedBytes }: DiskChange): 'EROFS' | 'ENOSPC' | undefined {
    const trouble = this.#troubleAt(path);
    if (trouble === undefined) return undefined;
    if (trouble.kind === 'read-only') return 'EROFS';
    const neededBytes = addedBytes + (trouble.isCopyOnWrite ? replacedBytes : 0);
    if (neededBytes > trouble.freeBytes) return 'ENOSPC';
    trouble.freeBytes -= neededBytes;
    return undefined;
  }

  #isInMemory(path: string): boolean {
    return `${path}/`.startsWith(`${this.#deps.tmpfs}/`) || path.startsWith('/proc/');
  }

  #troubleAt(path: string): DiskTrouble | undefined {
    return this.trouble === undefined || this.#isInMemory(path) ? undefined : this.trouble;
  }

  async #delay(operation: DiskOperation, path: string): Promise<void> {
    const { random } = this.#deps;
    const process = this.#deps.process();
    // Without a process, only the simulator itself uses the disk.
    if (process === undefined) return;
    const mostMs = random.integer(slowOneIn) === 0 ? latencyMs.slow : latencyMs.usual;
    // What is opened, listed and read is usually in the kernel's cache.
    const needsDevice = operation !== 'open' && !this.#isInMemory(path);
    if (needsDevice && this.thaw !== undefined) await this.thaw;
    await process.sleep(random.fraction() * (mostMs + (needsDevice ? this.slowMs : 0)));
    this.#deps.onEffect(operation, path);
  }
}
