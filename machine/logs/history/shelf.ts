/**
 * The logs of the removed tasks of one service, in a directory of compressed files:
 *
 *   FIRST-LAST-TASK-NUMBER.zst   a file of one task, with the times of its first and last line
 *   recent.zst                   the short logs of the latest tasks, ordered by their first lines
 *   FIRST-LAST.zst               the same, once it is large or a day old
 *   service.json                 the service's name and stack, and which lines are missing
 */
import { open, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { sumOf } from '#lib/collections';
import { writeDurable } from '#lib/disk/durable';
import { systemDisk } from '#lib/disk/system-disk';
import { unlessMissing } from '#lib/errors';
import type { LogOwner } from '#model/logging/log-owner';
import { type LogGap, LogGapReason } from '#proto/gen/shoal';
import { compressedBytesMin } from '../compressor.ts';
import { type PackedBlock, pack, packedBlocks } from '../packed.ts';
import {
  describeSegment,
  firstLineMs,
  listSegments,
  packedPath,
  segmentBlocks,
  writePacked,
} from '../segment-files.ts';
import { readJson } from './read-json.ts';

const aboutName = 'service.json';
const recentName = 'recent.zst';
const namePattern = /^(\d+)-(\d+)(?:-(\w+)-\d+)?\.zst$/;
/** Each removed task rewrites the file. */
const recentBytesMax = 256 * 1024;
/** A file expires as a whole. */
const recentMsMax = 24 * 3_600_000;

interface About {
  readonly version: 1;
  readonly name: string;
  readonly stack: string;
  readonly gaps: readonly LogGap[];
}

export interface ShelfFile {
  readonly path: string;
  readonly firstMs: number;
  readonly lastMs: number;
  /** Undefined if it may have the logs of several tasks. */
  readonly taskId: string | undefined;
}

/** Yields nothing if the file was removed. */
export async function* blocksIn(path: string): AsyncGenerator<PackedBlock> {
  await using handle = await unlessMissing(open(path, 'r'));
  if (handle !== undefined) yield* packedBlocks(handle);
}

/** Returns the times of the first and the last line as they stand in a name; empty without lines. */
async function rangeOf(
  blocks: Iterable<PackedBlock> | AsyncIterable<PackedBlock>,
): Promise<string> {
  let [firstMs, lastMs] = [Number.POSITIVE_INFINITY, 0];
  for await (const block of blocks) {
    if (block.lastMs === 0) continue;
    [firstMs, lastMs] = [Math.min(firstMs, block.firstMs), Math.max(lastMs, block.lastMs)];
  }
  return lastMs === 0 ? '' : `${firstMs}-${lastMs}`;
}

/** Returns the time of the first line if the rotation has removed earlier ones; otherwise 0. */
export async function rotatedUntilMs(folder: string): Promise<number> {
  // The rotation leaves at least two files, and an erasure one.
  const [first = 1, second] = await listSegments(folder);
  return first === 1 || second === undefined ? 0 : firstLineMs(folder, first);
}

export class Shelf {
  readonly #folder: string;
  #about: About;
  #saved: About | undefined;

  constructor(folder: string, about?: About) {
    this.#folder = folder;
    this.#about = about ?? { version: 1, name: '', stack: '', gaps: [] };
    this.#saved = about;
  }

  /** If `service.json` is damaged, only the id of the service finds its logs. */
  static async load(folder: string): Promise<Shelf> {
    const about = await readJson<About>(join(folder, aboutName));
    return new Shelf(folder, typeof about === 'object' ? about : undefined);
  }

  get about(): Omit<About, 'version'> {
    return this.#about;
  }

  /** A service can move to another stack. */
  describe({ serviceName: name, stack }: LogOwner): void {
    if (name === this.#about.name && stack === this.#about.stack) return;
    this.#about = { ...this.#about, name, stack };
  }

  noteGap(reason: LogGapReason, untilMs: number): void {
    const { gaps } = this.#about;
    if (gaps.some((gap) => gap.reason === reason && gap.untilMs >= untilMs)) return;
    const others = gaps.filter((gap) => gap.reason !== reason);
    this.#about = { ...this.#about, gaps: [...others, { reason, untilMs: Math.ceil(untilMs) }] };
  }

  async save(): Promise<void> {
    const about = this.#about;
    if (about === this.#saved) return;
    await writeDurable(systemDisk, join(this.#folder, aboutName), JSON.stringify(about));
    this.#saved = about;
  }

  async files(): Promise<readonly ShelfFile[]> {
    return ((await unlessMissing(readdir(this.#folder))) ?? []).flatMap((name) => {
      const [, first = 0, last = Number.POSITIVE_INFINITY, taskId] = namePattern.exec(name) ?? [];
      if (first === 0 && name !== recentName) return [];
      return {
        path: join(this.#folder, name),
        firstMs: Number(first),
        lastMs: Number(last),
        taskId,
      };
    });
  }

  /**
   * Moves the log of a removed task here. Returns false if it still has a large uncompressed file.
   * It can be repeated after a crash.
   */
  async take(folder: string, owner: LogOwner): Promise<boolean> {
    const packed: number[] = [];
    const short: PackedBlock[] = [];
    for (const number of await listSegments(folder)) {
      const { form, bytes = 0 } = (await describeSegment(folder, number)) ?? {};
      if (form === 'packed') packed.push(number);
      else if (bytes >= compressedBytesMin) return false;
      else {
        for await (const block of segmentBlocks(folder, number)) {
          if (block.lastMs > 0) short.push(pack(block, owner));
        }
      }
    }
    if (packed.length + short.length === 0) return true;
    this.describe(owner);
    const rotatedMs = owner.hasOwnSize ? await rotatedUntilMs(folder) : 0;
    if (rotatedMs > 0) this.noteGap(LogGapReason.GAP_OPTIONS, rotatedMs);
    await this.save();
    for (const number of packed) {
      const source = packedPath(folder, number);
      const range = await rangeOf(blocksIn(source));
      const target = join(this.#folder, `${range}-${owner.taskId}-${number}.zst`);
      if (range !== '') await unlessMissing(rename(source, target));
    }
    if (short.length > 0) await this.#addRecent(short, owner.taskId);
    await systemDisk.syncDirectory(this.#folder);
    return true;
  }

  async #addRecent(added: readonly PackedBlock[], taskId: string): Promise<void> {
    const path = join(this.#folder, recentName);
    let blocks = await Array.fromAsync(blocksIn(path));
    if (blocks.some((block) => block.taskId === taskId)) return;
    const bytes = sumOf(
      blocks.map((block) => block.bytes),
      'length',
    );
    const lastMs = added.at(-1)?.lastMs ?? 0;
    const isOld = blocks.some((block) => lastMs - block.lastMs > recentMsMax);
    // A damaged block has no bytes. It stays in its file, so that readers learn of it.
    if (bytes >= recentBytesMax || isOld || blocks.some((block) => block.bytes.length === 0)) {
      await unlessMissing(rename(path, join(this.#folder, `${await rangeOf(blocks)}.zst`)));
      blocks = [];
    }
    await writePacked(
      path,
      [...blocks, ...added].sort((a, b) => a.firstMs - b.firstMs),
    );
  }

  /** Deletes the files with lines up to this time. Returns whether there were any. */
  async erase(untilMs: number): Promise<boolean> {
    // A crash may have left this copy.
    await rm(join(this.#folder, `${recentName}.tmp`), { force: true });
    let count = 0;
    for (const { path, firstMs } of await this.files()) {
      const [first] = firstMs === 0 ? await Array.fromAsync(blocksIn(path)) : [];
      if ((first?.firstMs ?? firstMs) > untilMs) continue;
      await rm(path, { force: true });
      count++;
    }
    return count > 0;
  }

  /** Removes the directory. `save` creates it again. */
  async clear(): Promise<void> {
    this.#saved = undefined;
    await rm(this.#folder, { recursive: true, force: true });
  }
}
