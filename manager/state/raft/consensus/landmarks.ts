/**
 * The first two entries of each term of a log, which outlast its compaction. They give the term at
 * any index. The first entry of a term is empty, so only the second tells apart two leaders that had
 * the same term, which can happen after a disk has gone back.
 */
import type { Entry, Landmark, Snapshot } from './types.ts';

/** A proposal of the store begins with an id that its leader has taken from the clock. */
const checksumBytes = 64;
/** The log of a member that has missed more than half as many terms cannot be compared. */
const landmarksMax = 512;

export function checksumOf({ data }: Entry): number {
  // FNV-1a. The result is never 0, which stands for an unknown checksum.
  let hash = 0x811c9dc5;
  for (const byte of data.subarray(0, checksumBytes)) hash = Math.imul(hash ^ byte, 0x01000193);
  return (hash >>> 0) + 1;
}

/** The landmark that describes the entry at `index`. Undefined if all are later. */
export function landmarkFor(landmarks: readonly Landmark[], index: number): Landmark | undefined {
  return landmarks.findLast((landmark) => landmark.index <= index);
}

export class Landmarks {
  #all: Landmark[];

  constructor(snapshot: Snapshot | undefined) {
    this.#all = [...(snapshot?.landmarks ?? [])];
    if (snapshot === undefined || this.#all.length > 0) return;
    // Both entries are unknown, and no later one of this term may pass for the second.
    const unknown = { index: snapshot.index, term: snapshot.term, checksum: 0 };
    this.#all = [unknown, unknown];
  }

  /** The index must not lie beyond the log. */
  for(index: number): Landmark | undefined {
    return landmarkFor(this.#all, index);
  }

  /** Those for a snapshot at `index`. */
  upTo(index: number): Landmark[] {
    return this.#all.filter((landmark) => landmark.index <= index);
  }

  /** Call this for each entry that the log gains. */
  note(entry: Entry): void {
    if (entry.term === this.#all.at(-2)?.term) return;
    this.#all.push({ index: entry.index, term: entry.term, checksum: checksumOf(entry) });
    if (this.#all.length > landmarksMax) this.#all.shift();
  }

  cutAfter(index: number): void {
    this.#all = this.upTo(index);
  }
}
