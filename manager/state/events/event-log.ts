/**
 * The events of the cluster, with a bounded backlog. It is part of the replicated state: the store
 * feeds it each commit and carries it in snapshots, so a consumer can continue on any manager.
 */

import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { Wakeup } from '#lib/signal';
import { nextTurn } from '#lib/slices';
import type { Backlog, Commit, Journal, ReadTx } from '#manager/state/store/types';
import { type StoreEvent, StoreSnapshot } from '#proto/gen/swarm';
import { cursorOf, endOf, foreignCursor, isBefore, parseCursor } from './cursor.ts';
import { eventsOf } from './derive.ts';
import { Lane, type LaneName, laneBytesMax, laneNames, laneOf } from './lanes.ts';
import { EventReader } from './reader.ts';

export interface EventLogOptions {
  /** Replaces the limit of each lane. */
  readonly laneBytesMax?: number;
}

export interface EventLogDeps {
  readonly clock: Clock;
  /** Resolves when this manager has applied all that is committed. Rejects without a leader. */
  readonly catchUp: (signal: AbortSignal) => Promise<void>;
}

type Lanes = Readonly<Record<LaneName, Lane>>;

function* inTurn<T>(sources: readonly Iterable<T>[]): Generator<T> {
  for (const source of sources) yield* source;
}

export class EventLog implements Journal {
  readonly #options: EventLogOptions;
  readonly #deps: EventLogDeps;
  readonly #wakeups = new Set<Wakeup>();
  #lanes: Lanes;
  #newest: StoreEvent | undefined;
  #version = 0;
  #isClosed = false;

  constructor(options: EventLogOptions, deps: EventLogDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#lanes = this.#emptyLanes();
  }

  /** The version of the newest commit. */
  get version(): number {
    return this.#version;
  }

  /** The cursor after all events so far. */
  get head(): string {
    return this.#newest === undefined ? String(this.#version) : cursorOf(this.#newest);
  }

  append(commit: Commit, view: ReadTx): void {
    this.#version = commit.version;
    const events = eventsOf(commit, view, this.#deps.clock.now());
    for (const event of events) this.#add(event);
    if (events.length > 0) this.#wake();
  }

  backlog(): Iterable<Uint8Array> {
    const eventFloors = laneNames.map((lane) => {
      const { version, index } = this.#lanes[lane].floor;
      return { lane, version, index };
    });
    const floors = StoreSnapshot.encode(StoreSnapshot.create({ eventFloors }));
    return inTurn([[floors], ...laneNames.map((name) => this.#lanes[name].encoded())]);
  }

  restore(version: number, { events, eventFloors }: Backlog): void {
    this.#version = version;
    this.#lanes = this.#emptyLanes();
    this.#newest = undefined;
    for (const name of laneNames) {
      // The snapshot of an older manager has no backlog, so all events up to it are missing.
      this.#lanes[name].floor = eventFloors.find(({ lane }) => lane === name) ?? endOf(version);
    }
    for (const event of events) this.#add(event);
    this.#wake();
  }

  /** The manager stops: `follow` fails. */
  close(): void {
    this.#isClosed = true;
    this.#wake();
  }

  /** Signals `wakeup` when there may be more to read, until the result is called. */
  notify(wakeup: Wakeup): () => void {
    this.#wakeups.add(wakeup);
    return () => void this.#wakeups.delete(wakeup);
  }

  /** See `EventLogDeps`. */
  catchUp(signal: AbortSignal): Promise<void> {
    return this.#deps.catchUp(signal);
  }

  /** Reads all kept events, or only new ones. */
  reader(start: 'oldest' | 'now', lanes: readonly LaneName[] = laneNames): EventReader {
    return this.#readerAt(start === 'now' ? this.head : start, lanes);
  }

  /**
   * Reads the events after a cursor of any manager, "oldest" or "now". Throws `out_of_range` if it
   * cannot have them all, and `unavailable` if this manager is behind and has no leader.
   */
  async open(
    cursor: string,
    signal: AbortSignal,
    lanes: readonly LaneName[] = laneNames,
  ): Promise<EventReader> {
    if (cursor === 'oldest' || cursor === 'now') return this.reader(cursor, lanes);
    if (parseCursor(cursor).version > this.#version) await this.catchUp(signal);
    if (this.#isForeign(cursor)) throw foreignCursor(cursor);
    const reader = this.#readerAt(cursor, lanes);
    reader.check();
    return reader;
  }

  /** Yields batches until the signal aborts. Throws like `open`, also if the consumer is too slow. */
  async *follow(
    cursor: string,
    signal: AbortSignal,
    lanes: readonly LaneName[] = laneNames,
  ): AsyncGenerator<readonly StoreEvent[]> {
    const reader = await this.open(cursor, signal, lanes);
    const wakeup = new Wakeup();
    const stop = this.notify(wakeup);
    try {
      while (!signal.aborted) {
        if (this.#isClosed) throw new ShoalError('unavailable', 'this manager has stopped');
        const events = reader.read();
        if (events.length > 0) yield events;
        else await wakeup.wait(signal);
        await nextTurn();
      }
    } finally {
      stop();
    }
  }

  #readerAt(cursor: string, lanes: readonly LaneName[]): EventReader {
    return new EventReader(cursor, () => lanes.map((name) => this.#lanes[name]));
  }

  /** Whether the backlog proves that this swarm never gave out the cursor. */
  #isForeign(cursor: string): boolean {
    const position = parseCursor(cursor);
    if (position.version > this.#version) return true;
    if (!position.namesEvent) return false;
    const lanes = Object.values(this.#lanes);
    const sibling = lanes
      .flatMap((lane) =>
        lane
          .after(endOf(position.version - 1))
          .take(1)
          .toArray(),
      )
      .find(({ version }) => version === position.version);
    if (sibling !== undefined) return cursorOf({ ...sibling, index: position.index }) !== cursor;
    return lanes.every(({ floor }) => isBefore(floor, position));
  }

  #emptyLanes(): Lanes {
    const entries = laneNames.map((name) => [
      name,
      new Lane(this.#options.laneBytesMax ?? laneBytesMax[name]),
    ]);
    return Object.fromEntries(entries) as Lanes;
  }

  #add(event: StoreEvent): void {
    this.#lanes[laneOf(event)].add(event);
    if (this.#newest === undefined || isBefore(this.#newest, event)) this.#newest = event;
  }

  #wake(): void {
    for (const wakeup of this.#wakeups) wakeup.signal();
  }
}
