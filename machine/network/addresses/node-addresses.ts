/**
 * Allocates the node's addresses on the gateway network from two blocks: the managers' block for
 * tasks, and a block of the node's own for standalone containers, which keep their addresses when
 * the node joins or leaves a swarm.
 */

import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { requireIpv4Block } from '#lib/ip/ip-block';
import type { Random } from '#lib/random';
import { prefixLengthOf } from '../attachment/interfaces.ts';
import { builtInNetworkDefaults, type NetworkDefaultsDeps } from '../defaults.ts';
import type { FixedBlock } from '../subnet-pools.ts';
import { AddressPool, ownAddress } from './address-pool.ts';

export type AddressSource = 'cluster' | 'local';

/** Chooses a block that overlaps with no route of this node, the previous one if it is free. */
export type ChooseLocalBlock = () => Promise<string | undefined>;

/** Returns an address that no other container has. */
export type TakeAddress = () => Promise<string>;

interface Pool {
  readonly block: string;
  readonly addresses: AddressPool;
}

export interface NodeAddressesDeps extends NetworkDefaultsDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Absent where standalone containers get addresses as tasks do. */
  readonly chooseLocalBlock?: ChooseLocalBlock | undefined;
  /** The addresses that containers have now, in any block. */
  readonly inUse: () => readonly string[];
  /**
   * The addresses that the managers' table has for containers of this node. Other nodes send there,
   * also after a restart of the machine.
   */
  readonly announced?: () => readonly string[];
  /** Called when a block has changed or is used for the first time: routes must follow. */
  readonly onChange: () => void;
}

export class NodeAddresses {
  readonly #nodeId: string;
  readonly #deps: NodeAddressesDeps;
  readonly #pools: Record<AddressSource, Pool | undefined> = {
    cluster: undefined,
    local: undefined,
  };

  constructor(nodeId: string, deps: NodeAddressesDeps) {
    this.#nodeId = nodeId;
    this.#deps = deps;
  }

  blockOf(source: AddressSource): string | undefined {
    return this.#pools[source]?.block;
  }

  /**
   * The node's own block, if a container has an address in it or the operator's settings name it.
   * Machines elsewhere may have the same addresses, and a route to an unused block would hide them
   * for nothing.
   */
  get usedLocalBlock(): string | undefined {
    const { local } = this.#pools;
    if (local === undefined) return undefined;
    const { dns, hostGatewayIps } = this.#deps.defaults ?? builtInNetworkDefaults;
    const isNamed =
      this.#fixed(local.block) !== undefined ||
      [...dns.nameservers, ...hostGatewayIps].includes(this.localAddress ?? '');
    return isNamed || local.addresses.isUsed ? local.block : undefined;
  }

  /** The node's address in its own block. */
  get localAddress(): string | undefined {
    const block = this.blockOf('local');
    return block && (this.#fixed(block)?.gateway ?? ownAddress(requireIpv4Block(block)));
  }

  /** The operator's settings, if they are for this block. */
  #fixed(block: string): FixedBlock | undefined {
    const bridge = this.#deps.defaults?.addressing.bridge;
    return bridge?.subnet === block ? bridge : undefined;
  }

  setBlock(source: AddressSource, block: string): void {
    if (block === this.blockOf(source)) return;
    const isLocal = source === 'local';
    const fixed = isLocal ? this.#fixed(block) : undefined;
    const options = { isLocal, own: fixed?.gateway, range: fixed && requireIpv4Block(fixed.range) };
    const addresses = new AddressPool(requireIpv4Block(block), this.#deps.random, options);
    const nowMs = this.#deps.clock.monotonic();
    for (const address of this.#deps.announced?.() ?? []) addresses.rest(address, nowMs);
    for (const address of this.#deps.inUse()) addresses.claim(address);
    this.#pools[source] = { block, addresses };
    this.#deps.onChange();
  }

  /** Chooses the node's own block again unless it is in use: without our route, it may be taken. */
  async renewLocalBlock(): Promise<void> {
    if (this.usedLocalBlock !== undefined) return;
    const block = await this.#deps.chooseLocalBlock?.();
    if (block !== undefined) this.setBlock('local', block);
  }

  /**
   * Standalone containers get an address of the tasks' block if they have none of their own. A
   * container that had the address `former` before a restart of the machine gets it again.
   */
  async take(source: AddressSource, former?: string): Promise<string> {
    if (source === 'local') await this.renewLocalBlock();
    const pool = this.#pools[source] ?? this.#pools.cluster;
    if (pool !== undefined) {
      const before = this.usedLocalBlock;
      const address = pool.addresses.take(this.#deps.clock.monotonic(), former);
      if (this.usedLocalBlock !== before) this.#deps.onChange();
      return address;
    }
    throw new ShoalError(
      'unavailable',
      `node ${this.#nodeId} waits for its address block on the gateway network: ` +
        'a manager has not allocated it yet',
    );
  }

  prefixLengthOf(address: string): number {
    const blocks = Object.values(this.#pools).flatMap((pool) => pool?.block ?? []);
    return prefixLengthOf(address, blocks);
  }

  release(address: string): void {
    const nowMs = this.#deps.clock.monotonic();
    for (const pool of Object.values(this.#pools)) pool?.addresses.release(address, nowMs);
  }
}
