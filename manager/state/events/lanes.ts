/**
 * The backlog is divided into lanes with separate limits, so that frequent events do not displace
 * rare ones: neither a crashing service nor a client that is refused erases who changed what.
 */

import { isClientActor } from '#model/events/actor';
import type { StoreEvent } from '#proto/gen/swarm';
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
function bytesOf({ type, action, id, stack, actor, attributes }: StoreEvent): number {
  let bytes = 32 + type.length + action.length + id.length + stack.length + actor.length;
  for (const key in attributes) bytes += 6 + key.length + (attributes[key]?.length ?? 0);
  return bytes;
}

/** Dropped events leave the array together, because removing its first item copies all others. */
const droppedMax = 1_024;

export class Lane {
  /** The lane has all of its events after this place. */
  floor: Position = endOf(0);
  readonly #bytesMax: number;
  readonly #events: StoreEvent[] = [];
  #first = 0;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Drops the oldest events to make room, but never the new one. */
  add(event: StoreEvent): void {
    this.#events.push(event);
    this.#bytes += bytesOf(event);
    while (this.#bytes > this.#bytesMax) {
      const oldest = this.#events[this.#first] ?? event;
      if (oldest === event) break;
      this.#first++;
      this.#bytes -= bytesOf(oldest);
      this.floor = oldest;
    }
    if (this.#first < droppedMax) return;
    this.#events.splice(0, this.#first);
    this.#first = 0;
  }

  after(position: Position, countMax = Number.POSITIVE_INFINITY): StoreEvent[] {
    let low = this.#first;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(position, this.#events[middle] ?? position)) high = middle;
      else low = middle + 1;
    }
    return this.#events.slice(low, low + countMax);
  }
}
