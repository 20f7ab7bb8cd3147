/**
 * The snapshot files of one member: written from the state machine or received from a peer, and
 * read at recovery and for peers. The newest two are kept, in case the newest is damaged.
 */
import { must } from '#lib/assert';
import type { SnapshotMeta } from '#proto/gen/shoal';
import type { Position } from '../consensus/types.ts';
import { chunkBytes } from './frame.ts';
import { type Pacing, rechunk } from './rechunk.ts';
import { type SnapshotDeps, SnapshotReader } from './snapshot-reader.ts';
import { SnapshotWriter } from './snapshot-writer.ts';

/** The newest snapshot and one to fall back to. */
const snapshotsKept = 2;
const suffix = '.snap';
const temporarySuffix = '.tmp';
/** Indexes and terms are at most 2^53, which has 16 digits. */
const digits = 16;

export type SnapshotStoreDeps = SnapshotDeps & Pacing;

function pad(value: number): string {
  return String(value).padStart(digits, '0');
}

function nameOf(position: Position): string {
  return `${pad(position.index)}-${pad(position.term)}${suffix}`;
}

function positionOf(name: string): Position | undefined {
  const match = /^(\d{16})-(\d{16})\.snap$/.exec(name);
  return match === null ? undefined : { index: Number(match[1]), term: Number(match[2]) };
}

/** A finished snapshot, with the generation in which it was begun. */
interface Kept extends Position {
  readonly generation: number;
}

/** A snapshot that is being written. */
interface InProgress {
  readonly generation: number;
  /** Undefined until its file is open. */
  writer: SnapshotWriter | undefined;
}

export class SnapshotStore {
  readonly #directory: string;
  readonly #deps: SnapshotStoreDeps;
  /** Oldest first. */
  #kept: Kept[] = [];
  #writing = 0;
  /** Incremented when all existing snapshots become outdated. */
  #generation = 0;
  readonly #inProgress = new Set<InProgress>();

  private constructor(directory: string, deps: SnapshotStoreDeps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  /**
   * Lists the finished snapshots, makes their names durable, and removes the files of interrupted
   * writes.
   */
  static async open(directory: string, deps: SnapshotStoreDeps): Promise<SnapshotStore> {
    const store = new SnapshotStore(directory, deps);
    await deps.disk.makeDurableDirectory(directory);
    for (const name of await deps.disk.list(directory)) {
      const position = positionOf(name);
      if (position !== undefined) store.#kept.push({ ...position, generation: store.#generation });
      else if (name.endsWith(temporarySuffix)) await deps.disk.remove(`${directory}/${name}`);
    }
    // The process that renamed a snapshot may have died before it synced the directory.
    await deps.disk.syncDirectory(directory);
    return store;
  }

  /** Positions of the finished snapshots, oldest first. */
  get positions(): readonly Position[] {
    return this.#kept.map(({ index, term }) => ({ index, term }));
  }

  /** Marks all existing snapshots as outdated, including those that are being written. */
  markAllOutdated(): void {
    this.#generation++;
  }

  /** True while an outdated snapshot is still being written or received. */
  get isWritingOutdated(): boolean {
    for (const each of this.#inProgress)
      if (each.writer?.isOver === true) this.#inProgress.delete(each);
    return [...this.#inProgress].some(({ generation }) => generation < this.#generation);
  }

  /**
   * Deletes the outdated snapshots. Does nothing and returns false while one of them is still being
   * written or is the newest.
   */
  async removeOutdated(): Promise<boolean> {
    const isOutdated = ({ generation }: Kept): boolean => generation < this.#generation;
    const newest = this.#kept.at(-1);
    if (this.isWritingOutdated || newest === undefined || isOutdated(newest)) return false;
    for (const each of this.#kept.filter(isOutdated)) await this.discard(each);
    return true;
  }

  /**
   * Writes a snapshot of the local state machine. It is durable once this resolves. Only the newest
   * two snapshots are kept. Returns the size of the pieces.
   */
  async save(meta: SnapshotMeta, pieces: AsyncIterable<Uint8Array>): Promise<number> {
    const writer = await this.begin(meta);
    let bytes = 0;
    try {
      for await (const chunk of rechunk(pieces, chunkBytes, this.#deps)) {
        bytes += chunk.length;
        await writer.add(chunk);
      }
    } catch (error) {
      await writer.abort();
      throw error;
    }
    await this.commit(writer, meta);
    return bytes;
  }

  /** Begins a snapshot whose chunks the caller supplies. End it with `commit` or `writer.abort`. */
  async begin(meta: SnapshotMeta): Promise<SnapshotWriter> {
    const name = nameOf(meta);
    const temporary = `${name}.${++this.#writing}${temporarySuffix}`;
    const path = { directory: this.#directory, name, temporary };
    const inProgress: InProgress = { generation: this.#generation, writer: undefined };
    this.#inProgress.add(inProgress);
    try {
      inProgress.writer = await SnapshotWriter.create(this.#deps, path, meta);
      return inProgress.writer;
    } catch (error) {
      this.#inProgress.delete(inProgress);
      throw error;
    }
  }

  async commit(writer: SnapshotWriter, position: Position): Promise<void> {
    const generation = this.#generationOf(writer);
    try {
      await writer.finish();
    } catch (error) {
      // The partial file would take disk space, and `removeOutdated` would wait for it.
      await writer.abort();
      throw error;
    }
    const { index, term } = position;
    const others = this.#kept.filter((each) => each.index !== index || each.term !== term);
    this.#kept = [...others, { index, term, generation }].sort((a, b) => a.index - b.index);
    await this.#prune();
  }

  #generationOf(writer: SnapshotWriter): number {
    const inProgress = [...this.#inProgress].find((each) => each.writer === writer);
    return must(inProgress, 'a snapshot that is finished was begun here').generation;
  }

  /**
   * Opens a snapshot; the caller closes it. Rejects with `not_found` if the file does not exist.
   */
  read(position: Position): Promise<SnapshotReader> {
    return SnapshotReader.open(this.#deps, `${this.#directory}/${nameOf(position)}`, position);
  }

  /** Deletes a snapshot that turned out to be damaged. */
  async discard(position: Position): Promise<void> {
    this.#kept = this.#kept.filter((each) => nameOf(each) !== nameOf(position));
    await this.#deps.disk.remove(`${this.#directory}/${nameOf(position)}`);
    await this.#deps.disk.syncDirectory(this.#directory);
  }

  async #prune(): Promise<void> {
    const obsolete = this.#kept.slice(0, -snapshotsKept);
    if (obsolete.length === 0) return;
    this.#kept = this.#kept.slice(-snapshotsKept);
    for (const position of obsolete) {
      await this.#deps.disk.remove(`${this.#directory}/${nameOf(position)}`);
    }
    await this.#deps.disk.syncDirectory(this.#directory);
  }
}
