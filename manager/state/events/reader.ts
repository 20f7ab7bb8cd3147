/**
 * One consumer's place in the backlog. Readers have no queue, so a slow one costs no memory: it
 * fails when the backlog drops an event that it has not read.
 */
import type { StoreEvent } from '#proto/gen/swarm';
import { cursorOf, endOf, expiredCursor, isBefore, type Position, parseCursor } from './cursor.ts';
import type { Lane } from './lanes.ts';

/** About a millisecond of work for a consumer that turns the events into JSON. */
export const batchEventsMax = 256;

/** Merges ordered streams, and takes no more from them than it needs. */
function* merged(streams: readonly Iterator<StoreEvent, void>[]): Generator<StoreEvent, void> {
  const heads = streams.flatMap((stream) => {
    const { done, value } = stream.next();
    return done ? [] : [{ stream, event: value }];
  });
  while (heads.length > 0) {
    const head = heads.reduce((one, other) => (isBefore(other.event, one.event) ? other : one));
    yield head.event;
    const { done, value } = head.stream.next();
    if (done) heads.splice(heads.indexOf(head), 1);
    else head.event = value;
  }
}

export class EventReader {
  /** A snapshot replaces the lanes. */
  readonly #lanes: () => readonly Lane[];
  #cursor: string;
  #position: Position;
  /** What each lane had dropped when reading began at "oldest", and is not missed. */
  #forgiven: readonly Position[] = [];

  constructor(cursor: string, lanes: () => readonly Lane[]) {
    this.#lanes = lanes;
    this.#cursor = cursor;
    this.#position = cursor === 'oldest' ? endOf(0) : parseCursor(cursor);
  }

  /** Where another reader would continue. */
  get cursor(): string {
    return this.#cursor;
  }

  /** Throws `out_of_range` if an unread event is gone. */
  check(): void {
    const floors = this.#lanes().map(({ floor }) => floor);
    if (this.#cursor === 'oldest') this.#forgiven = floors;
    for (const [at, floor] of floors.entries()) {
      const isMissed =
        isBefore(this.#position, floor) && isBefore(this.#forgiven[at] ?? endOf(0), floor);
      if (isMissed) throw expiredCursor(this.#cursor);
    }
  }

  /** The next events in order; none if the reader has them all. Throws like `check`. */
  read(countMax = batchEventsMax): readonly StoreEvent[] {
    this.check();
    const lanes = this.#lanes().map((lane) => lane.after(this.#position));
    const events = merged(lanes).take(countMax).toArray();
    const last = events.at(-1);
    if (last !== undefined) {
      this.#position = last;
      this.#cursor = cursorOf(last);
    }
    return events;
  }
}
