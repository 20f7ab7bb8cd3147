/**
 * Replays the records of Docker's log after a snapshot. It also applies the entries beyond the
 * commit index, because Docker writes that index to disk only with the next entry. Pure.
 */
import { EntryType } from '#proto/gen/raft';
import { sizeText, uncommittedBytesMax } from './limits.ts';
import { type LogRecord, recordTypes } from './log-file.ts';
import type { Objects } from './objects.ts';
import { damaged, decoded, tooLarge, unknownFeature } from './problems.ts';
import { unsealData } from './sealed.ts';
import type { Position } from './snapshot.ts';
import { type Field, fieldsOf, wireType } from './wire.ts';

const { varint, bytes } = wireType;

/**
 * The wire types of the first fields of each type of record, and how many it must have. The checksum
 * does not cover the type of a record, so this is what tells a changed one.
 */
const shapes: Readonly<Record<number, { types: readonly number[]; required: number }>> = {
  // Raft id, node id, address, status
  [recordTypes.member]: { types: [varint, bytes, bytes, bytes], required: 2 },
  // type, term, index, data
  [recordTypes.entry]: { types: [varint, varint, varint, bytes], required: 4 },
  // term, vote, commit index
  [recordTypes.hardState]: { types: [varint, varint, varint], required: 3 },
  [recordTypes.seed]: { types: [], required: 0 },
  // index, term, members
  [recordTypes.snapshot]: { types: [varint, varint, bytes], required: 2 },
};

interface Entry extends Position {
  readonly type: number;
  readonly data: Uint8Array;
  readonly place: string;
}

/** Returns the fields of a record, the first at position 0. */
function partsOf({ type, data, place }: LogRecord): Field[] {
  const shape = shapes[type];
  if (shape === undefined) {
    const remedy = 'use a newer Shoal; if the Engine is not newer than 29, the file is damaged';
    throw unknownFeature(`${place} has a record of type ${type}`, remedy);
  }
  const parts: Field[] = [];
  for (const field of fieldsOf(data)) {
    if (field.number > shape.types.length) {
      throw unknownFeature(`the record of type ${type} in ${place} has the field ${field.number}`);
    }
    if (shape.types[field.number - 1] !== field.type) throw new RangeError('wrong type of field');
    parts[field.number - 1] = field;
  }
  if (parts.length < shape.required) throw new RangeError('too few fields');
  return parts;
}

export class Replay {
  readonly #objects: Objects;
  readonly #keys: readonly Uint8Array[];
  readonly #start: Position;
  #appliedIndex: number;
  /** The entries after `#appliedIndex`. A new leader may still replace them. */
  #waiting: Entry[] = [];
  #waitingBytes = 0;
  /** The highest index that a hard state or the mark of a snapshot has named as committed. */
  #commitIndex = 0;

  /** `objects` are those of the snapshot at `start`. */
  constructor(objects: Objects, keys: readonly Uint8Array[], start: Position) {
    this.#objects = objects;
    this.#keys = keys;
    this.#start = start;
    this.#appliedIndex = start.index;
  }

  add(record: LogRecord): void {
    const { type, place } = record;
    const parts = decoded(place, () => partsOf(record));
    const [first = 0, second = 0, third = 0] = [0, 1, 2].map((at) => parts[at]?.value);
    if (type === recordTypes.entry) {
      const { bytes: data } = parts[3] as Field;
      this.#append({ type: first, term: second, index: third, data, place });
    } else if (type === recordTypes.hardState) {
      this.#commitIndex = Math.max(this.#commitIndex, third);
      this.#applyUpTo(third);
    } else if (type === recordTypes.snapshot) {
      this.#commitIndex = Math.max(this.#commitIndex, first);
      if (first === this.#start.index && second !== this.#start.term) {
        throw damaged(place, 'the snapshot belongs to another log');
      }
    }
  }

  /** Applies the remaining entries, and returns the index of the last. `place` names the log. */
  finish(place: string): number {
    this.#applyUpTo(Number.POSITIVE_INFINITY);
    if (this.#appliedIndex >= this.#commitIndex) return this.#appliedIndex;
    throw this.#gap(place, this.#appliedIndex + 1, this.#commitIndex);
  }

  #append(entry: Entry): void {
    // Entries that the snapshot covers or has replaced may be encrypted with a former key.
    if (entry.index <= this.#start.index || entry.term < this.#start.term) {
      this.#take(0, this.#waiting.length);
      return;
    }
    const at = entry.index - this.#appliedIndex - 1;
    if (at < 0) throw damaged(entry.place, `it replaces the committed entry ${entry.index}`);
    if (at > this.#waiting.length) {
      throw this.#gap(entry.place, this.#appliedIndex + this.#waiting.length + 1, entry.index - 1);
    }
    this.#take(at, this.#waiting.length);
    this.#waiting.push(entry);
    this.#waitingBytes += entry.data.length;
    if (this.#waitingBytes > uncommittedBytesMax) {
      const what = `${entry.place} follows too many entries that are not committed`;
      throw tooLarge(what, sizeText(uncommittedBytesMax), 'use the folder of the leader');
    }
  }

  #take(start: number, count: number): Entry[] {
    const taken = this.#waiting.splice(start, count);
    for (const { data } of taken) this.#waitingBytes -= data.length;
    return taken;
  }

  #applyUpTo(index: number): void {
    for (const entry of this.#take(0, index - this.#appliedIndex)) {
      const { type, data, place } = entry;
      if (type === EntryType.EntryNormal) {
        this.#objects.apply(unsealData(data, this.#keys, place), place);
      } else if (type !== EntryType.EntryConfChange && type !== EntryType.EntryConfChangeV2) {
        throw unknownFeature(`${place} has an entry of type ${type}`);
      }
      this.#appliedIndex = entry.index;
    }
  }

  #gap(place: string, first: number, last: number): Error {
    return damaged(place, `neither the log nor a snapshot has the entries ${first} to ${last}`);
  }
}
