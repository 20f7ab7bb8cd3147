/**
 * Allocates the addresses of a node's block. A freed address rests before it is used again, because
 * other nodes may still send to it. The search starts at a random place, so that a restart, which
 * forgets resting addresses, does not hand out the same ones.
 */
import { ShoalError } from '#lib/errors';
import {
  formatIp,
  formatIpBlock,
  type IpBlock,
  ipBlockHas,
  ipBlockSize,
  parseIp,
} from '#lib/ip/ip-block';
import type { Random } from '#lib/random';

/** Longer than the last packets of a closed TCP connection and than cached DNS answers live. */
export const quarantineMs = 60_000;

/** The node itself has the first address of its block. Other nodes send their probes to it. */
const ownOffset = 1;

export function ownAddress(block: IpBlock): string {
  return addressAt(block, ownOffset);
}

function addressAt({ family, first }: IpBlock, offset: number): string {
  return formatIp({ family, value: first + BigInt(offset) });
}

export interface PoolOptions {
  /** The node's address; by default the first of the block. */
  readonly own?: string | undefined;
  /** The part of the block from which addresses are chosen; by default all of it. */
  readonly range?: IpBlock | undefined;
  /** Whether no other node sends to the block, so that a full pool may end a rest early. */
  readonly isLocal?: boolean;
}

export class AddressPool {
  readonly #block: IpBlock;
  readonly #isLocal: boolean;
  /** The offset and the size of the range. */
  readonly #start: number;
  readonly #size: number;
  /** The offsets of the network address, the node's own address and the broadcast address. */
  readonly #reserved: readonly number[];
  /** Addresses are kept as offsets in the block. */
  readonly #taken = new Set<number>();
  /** From a resting address to the time when its rest ends. */
  readonly #resting = new Map<number, number>();
  #cursor: number;

  constructor(block: IpBlock, random: Random, options: PoolOptions = {}) {
    const { own = '', range = block, isLocal = false } = options;
    this.#block = block;
    this.#isLocal = isLocal;
    this.#start = Number(range.first - block.first);
    this.#size = Number(ipBlockSize(range));
    this.#reserved = [0, this.#offsetOf(own) ?? ownOffset, Number(ipBlockSize(block)) - 1];
    this.#cursor = random.integer(this.#size);
  }

  /** Whether an address of the block is in use or rests. */
  get isUsed(): boolean {
    return this.#taken.size + this.#resting.size > 0;
  }

  /**
   * Allocates an address: `former` if it is free, even if it rests. Throws `resource_exhausted` when
   * all are in use or rest.
   */
  take(nowMs: number, former = ''): string {
    const previous = this.#offsetOf(former);
    if (previous !== undefined && !this.#taken.has(previous)) {
      this.#resting.delete(previous);
      this.#taken.add(previous);
      return former;
    }
    const offset = this.#nextFree(nowMs) ?? (this.#isLocal ? this.#nextFree(Infinity) : undefined);
    if (offset !== undefined) {
      this.#resting.delete(offset);
      this.#taken.add(offset);
      this.#cursor = (offset - this.#start + 1) % this.#size;
      return addressAt(this.#block, offset);
    }
    if (this.#isLocal) {
      throw new ShoalError(
        'resource_exhausted',
        `the network bridge (${formatIpBlock(this.#block)}) has no free address, and each ` +
          `standalone container needs one: ${this.#taken.size} are in use; stop containers, or ` +
          'give shoald a wider "bip" or "fixed-cidr"',
      );
    }
    throw new ShoalError(
      'resource_exhausted',
      `the node's address block ${formatIpBlock(this.#block)} has no free ` +
        `address: ${this.#taken.size} are in use and ${this.#resting.size} rest for up to ` +
        `${quarantineMs / 1000} s after their last use; stop containers here or enlarge the blocks`,
    );
  }

  /** The first offset from the cursor on that is free and does not rest at this time. */
  #nextFree(nowMs: number): number | undefined {
    for (let tried = 0; tried < this.#size; tried++) {
      const offset = this.#start + ((this.#cursor + tried) % this.#size);
      if (this.#reserved.includes(offset) || this.#taken.has(offset)) continue;
      if ((this.#resting.get(offset) ?? nowMs) <= nowMs) return offset;
    }
    return undefined;
  }

  /** Records an address as used; ignores addresses of other blocks. */
  claim(addressText: string): void {
    const offset = this.#offsetOf(addressText);
    if (offset !== undefined) this.#taken.add(offset);
  }

  release(addressText: string, nowMs: number): void {
    const offset = this.#offsetOf(addressText);
    if (offset !== undefined && this.#taken.delete(offset)) this.rest(addressText, nowMs);
  }

  /** Keeps the address from being used for a while, except by the container that had it. */
  rest(addressText: string, nowMs: number): void {
    const offset = this.#offsetOf(addressText);
    if (offset !== undefined) this.#resting.set(offset, nowMs + quarantineMs);
  }

  /** Undefined for an address outside the block. */
  #offsetOf(address: string): number | undefined {
    const ip = parseIp(address);
    return ip !== undefined && ipBlockHas(this.#block, ip)
      ? Number(ip.value - this.#block.first)
      : undefined;
  }
}
