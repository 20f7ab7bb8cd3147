/**
 * Assigns a gateway block to every node. The node objects are the source of truth: a block belongs
 * to the node that lists it. If the blocks of two nodes overlap, the older node keeps its block.
 */

import { formatIpBlock, type IpBlock, ipBlocksOverlap, parseIpv4Block } from '#lib/ip/ip-block';
import type { Logger } from '#lib/log';
import type { Commit, ReadTx, WriteTx } from '#manager/state/store/types';
import { compareCreation } from '#model/base/creation-order';
import { gatewayBlockPrefix, networksWithin } from '#model/network/gateway-range';
import { networksOfNodes } from '#model/network/machine-addresses';
import { type Node, NodeStatus } from '#proto/gen/swarm';
import {
  blockAt,
  type Choice,
  chooseBlock,
  type GatewayPool,
  gatewayPoolOf,
  usedPositions,
} from './gateway-blocks.ts';

export interface GatewayOptions {
  readonly rangeOf: (view: ReadTx) => string;
  readonly quarantineMs: number;
  /** How many blocks above the highest in use a new leader keeps in quarantine. */
  readonly unknownReleasesMax: number;
}

export interface Assignment {
  /** Number of written nodes. */
  readonly written: number;
  /** Whether there are more nodes that could get a block now. */
  readonly hasMore: boolean;
  /** When the quarantine ends for a block that a node waits for; Infinity if none waits. */
  readonly wakeAtMs: number;
}

/** Stored in the status of nodes and compared there, so it must not change between releases. */
const exhaustedMessage =
  'no gateway block is free, so containers here have no way out: remove nodes that are gone';

export class Gateways {
  readonly #options: GatewayOptions;
  readonly #log: Logger;
  /** When blocks were released, by their first address. */
  readonly #freedAtMs = new Map<bigint, number>();
  /** Until this time, blocks may be in quarantine that this leader does not know of. */
  #knowsAllAtMs = 0;

  constructor(options: GatewayOptions, log: Logger) {
    this.#options = options;
    this.#log = log;
  }

  /** Must be called when this manager becomes the leader. */
  start(nodes: readonly Node[], nowMs: number): void {
    // If no node has a block yet, none can have been released.
    const isFirst = nodes.every(({ gatewaySubnet }) => gatewaySubnet === '');
    this.#knowsAllAtMs = isFirst ? 0 : nowMs + this.#options.quarantineMs;
  }

  /** Notes released blocks. Returns whether a node may need a block, or can get one now. */
  follow(commit: Commit, nowMs: number): boolean {
    let isNeeded = false;
    for (const change of commit.changes) {
      if (change.table !== 'node') continue;
      const { kind, object: node, previous } = change;
      const before = previous?.gatewaySubnet ?? '';
      const isFreed = before !== '' && (kind === 'remove' || node.gatewaySubnet !== before);
      if (isFreed) this.#noteFreed(before, nowMs);
      if (isFreed || (kind === 'create' && node.gatewaySubnet === '')) isNeeded = true;
    }
    return isNeeded;
  }

  /** Assigns blocks to nodes that have none. Writes at most `writesMax` nodes. */
  assign(tx: WriteTx, writesMax: number, nowMs: number): Assignment {
    const pool = gatewayPoolOf(this.#options.rangeOf(tx), gatewayBlockPrefix);
    const { taken, without } = this.#splitByBlock(tx.node.all());
    const used = usedPositions(pool, taken);
    const avoided = usedPositions(pool, networksWithin(pool.pool, networksOfNodes(tx.node.all())));
    let written = 0;
    let wakeAtMs = Number.POSITIVE_INFINITY;
    for (const node of without) {
      if (written >= writesMax) return { written, hasMore: true, wakeAtMs };
      const choice = this.#choose(pool, used, avoided, nowMs);
      if (choice.kind === 'quarantined') wakeAtMs = Math.min(wakeAtMs, choice.untilMs);
      if (choice.kind === 'block') used.add(choice.position);
      if (this.#write(tx, node, choice)) written++;
    }
    return { written, hasMore: false, wakeAtMs };
  }

  #noteFreed(subnet: string, nowMs: number): void {
    const block = parseIpv4Block(subnet);
    if (block !== undefined) this.#freedAtMs.set(block.first, nowMs);
  }

  /** Goes through the nodes by age, so that the oldest owner keeps a disputed block. */
  #splitByBlock(nodes: readonly Node[]): { taken: IpBlock[]; without: Node[] } {
    const taken: IpBlock[] = [];
    const without: Node[] = [];
    const byAge = [...nodes].sort(compareCreation);
    for (const node of byAge) {
      const block = parseIpv4Block(node.gatewaySubnet);
      if (block !== undefined && insertDisjoint(taken, block)) continue;
      if (node.gatewaySubnet !== '') {
        const fields = { nodeId: node.id, gatewaySubnet: node.gatewaySubnet };
        this.#log.error(
          'gateway block is malformed or belongs to another node: assigning a new one',
          fields,
        );
      }
      without.push(node);
    }
    return { taken, without };
  }

  /** `avoided` has the positions of the blocks that would hide a network of a machine. */
  #choose(
    pool: GatewayPool,
    used: ReadonlySet<number>,
    avoided: ReadonlySet<number>,
    nowMs: number,
  ): Choice {
    const { quarantineMs, unknownReleasesMax } = this.#options;
    return chooseBlock(pool, used, nowMs, (position, ahead) => {
      if (avoided.has(position)) return Number.POSITIVE_INFINITY;
      const freedAtMs = this.#freedAtMs.get(blockAt(pool, position).first);
      const quarantinedUntilMs = freedAtMs === undefined ? 0 : freedAtMs + quarantineMs;
      return ahead < unknownReleasesMax
        ? Math.max(quarantinedUntilMs, this.#knowsAllAtMs)
        : quarantinedUntilMs;
    });
  }

  /** Returns false if there is nothing to write. */
  #write(tx: WriteTx, node: Node, choice: Choice): boolean {
    const status = node.status ?? NodeStatus.create();
    if (choice.kind === 'block') {
      const gatewaySubnet = formatIpBlock(choice.block);
      const message = status.message === exhaustedMessage ? '' : status.message;
      tx.update('node', { ...node, gatewaySubnet, status: { ...status, message } });
      return true;
    }
    if (choice.kind === 'quarantined' || status.message === exhaustedMessage) return false;
    this.#log.error(exhaustedMessage, { nodeId: node.id });
    const message = exhaustedMessage;
    tx.update('node', { ...node, gatewaySubnet: '', status: { ...status, message } });
    return true;
  }
}

/**
 * Adds `block` to `blocks`, which are sorted and disjoint, unless it overlaps one of them. Only its
 * neighbours can, so this stays fast with thousands of nodes.
 */
function insertDisjoint(blocks: IpBlock[], block: IpBlock): boolean {
  const at = blocks.findLastIndex(({ first }) => first <= block.first) + 1;
  if (blocks.slice(Math.max(0, at - 1), at + 1).some((other) => ipBlocksOverlap(other, block))) {
    return false;
  }
  blocks.splice(at, 0, block);
  return true;
}
