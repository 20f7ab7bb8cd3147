/**
 * The backlog is divided into lanes with separate limits, so that frequent events do not displace
 * rare ones: neither a crashing service nor a client that is refused erases who changed what.
 */

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { isClientActor } from '#model/events/actor';
import { type StoreEvent, StoreSnapshot } from '#proto/gen/swarm';
import { endOf, isBefore, type Position } from './cursor.ts';

export const laneNames = ['tasks', 'system', 'changes', 'records', 'refusals'] as const;
export type LaneName = (typeof laneNames)[number];
export const auditLanes: readonly LaneName[] = ['changes', 'records', 'refusals'];

const MiB = 1024 * 1024;
/** Every snapshot holds the backlog. A task event takes about 300 bytes, others about 150. */
export const laneBytesMax: Readonly<Record<LaneName, number>> = {
  tasks: 8 * MiB,
  system: MiB,
  changes: 2 * MiB,
  records: MiB,
  refusals: MiB / 4,
};

export function laneOf({ type, action, actor, isRecord }: StoreEvent): LaneName {
  if (isRecord) return action === 'refuse' ? 'refusals' : 'records';
  if (type === 'task') return 'tasks';
  const isJoin = type === 'node' && action === 'create';
  return isJoin || isClientActor(actor) ? 'changes' : 'system';
}

/** Roughly the encoded size: the texts, and an allowance for numbers and tags. */
export function bytesOf({ type, action, id, stack, actor, attributes }: StoreEvent): number {
  let bytes = 32 + type.length + action.length + id.length + stack.length + actor.length;
  for (const key in attributes) bytes += 6 + key.length + (attributes[key]?.length ?? 0);
  return bytes;
}

/** About 200 events, which take a millisecond to pack or to unpack. */
const blockBytesMax = 64 * 1024;

/** Consecutive events, compressed. They take a twentieth of the memory of their objects. */
interface Block {
  readonly last: Position;
  readonly packed: Uint8Array;
}

function encode(events: StoreEvent[]): Uint8Array {
  return StoreSnapshot.encode(StoreSnapshot.create({ events }));
}

function unpack({ packed }: Block): readonly StoreEvent[] {
  return StoreSnapshot.decode(inflateRawSync(packed)).events;
}

function* partsOf(oldest: StoreEvent[], blocks: readonly Block[], newest: StoreEvent[]) {
  yield encode(oldest);
  for (const { packed } of blocks) yield inflateRawSync(packed);
  yield encode(newest);
}

function* eventsAfter(position: Position, events: readonly StoreEvent[]): Generator<StoreEvent> {
  const first = events.findLastIndex((event) => !isBefore(position, event)) + 1;
  yield* events.slice(first);
}

/** Only the events at both ends are objects. Those between them are packed into blocks. */
export class Lane {
  /** The lane has all of its events after this place. */
  floor: Position = endOf(0);
  readonly #bytesMax: number;
  readonly #blockBytes: number;
  /** What is left of the block from which events are being dropped. */
  #oldest: StoreEvent[] = [];
  readonly #blocks: Block[] = [];
  #newest: StoreEvent[] = [];
  #newestBytes = 0;
  /** The block that was packed or read last, which the next reader probably wants, too. */
  #open: { readonly block: Block; readonly events: readonly StoreEvent[] } | undefined;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#blockBytes = Math.min(blockBytesMax, bytesMax / 4);
  }

  /** Drops the oldest events to make room, but never the new one. */
  add(event: StoreEvent): void {
    const bytes = bytesOf(event);
    if (this.#newestBytes + bytes > this.#blockBytes) this.#pack();
    this.#newest.push(event);
    this.#newestBytes += bytes;
    this.#bytes += bytes;
    while (this.#bytes > this.#bytesMax) {
      const oldest = this.#takeOldest();
      if (oldest === undefined) break;
      this.#bytes -= bytesOf(oldest);
      this.floor = oldest;
    }
  }

  /** Unpacks only the blocks that the caller reaches. Invalid after the next `add`. */
  *after(position: Position): Generator<StoreEvent, void> {
    yield* eventsAfter(position, this.#oldest);
    const first = this.#blocks.findLastIndex(({ last }) => !isBefore(position, last)) + 1;
    for (const block of this.#blocks.slice(first)) {
      if (this.#open?.block !== block) this.#open = { block, events: unpack(block) };
      yield* eventsAfter(position, this.#open.events);
    }
    yield* eventsAfter(position, this.#newest);
  }

  /** The present events as parts of a `StoreSnapshot`. Later events do not change the result. */
  encoded(): Iterable<Uint8Array> {
    return partsOf([...this.#oldest], [...this.#blocks], [...this.#newest]);
  }

  #pack(): void {
    const events = this.#newest;
    const last = events.at(-1);
    if (last === undefined) return;
    // zlib returns a part of a larger buffer.
    const packed = new Uint8Array(deflateRawSync(encode(events), { level: 1 }));
    const block = { last: { version: last.version, index: last.index }, packed };
    this.#blocks.push(block);
    this.#open = { block, events };
    this.#newest = [];
    this.#newestBytes = 0;
  }

  /** The newest events are never due: they are one event, or less than the lane holds. */
  #takeOldest(): StoreEvent | undefined {
    const block = this.#oldest.length === 0 ? this.#blocks.shift() : undefined;
    if (block !== undefined) this.#oldest = [...unpack(block)];
    return this.#oldest.shift();
  }
}
