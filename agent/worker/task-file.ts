/**
 * Saves the tasks that were assigned to this node, and their statuses. Changes that arrive during a
 * write share the next one, so that a burst of changes costs one fsync.
 */
import type { Disk, DiskFile } from '#lib/disk/disk';
import { damagedPath, setAside, writeDurable } from '#lib/disk/durable';
import { withPath } from '#lib/disk/problem';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Decoded, StoredTask, TaskChange } from './task-record.ts';
import { applyChanges, changesOf, decodeFile, encodeFrame, fileHeader } from './task-record.ts';

/** A smaller file is not worth compacting, even if most of it is outdated. */
const compactBytesMin = 256 * 1024;
/** A file may grow by this factor between compactions, which keeps the amortized cost constant. */
const compactGrowthFactor = 4;

export class TaskFile {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #log: Logger;
  readonly #tasks: Map<string, StoredTask>;
  #handle: DiskFile | undefined;
  #bytes = 0;
  #compactedBytes = 0;
  #pending: TaskChange[] = [];
  #flushed: PromiseWithResolvers<void> = Promise.withResolvers();
  /** Whether a caller waits for `#flushed`. */
  #isWanted = false;
  #writer: Promise<void> | undefined;

  private constructor(disk: Disk, path: string, tasks: Map<string, StoredTask>, log: Logger) {
    this.#disk = disk;
    this.#path = path;
    this.#tasks = tasks;
    this.#log = log;
  }

  /**
   * Reads the file, or creates an empty one. A damaged file is renamed and reported in the log: the
   * next complete assignment brings the tasks back, and their containers are found by label. A disk
   * that takes no writes is not an error here: the file is then out of date until a write succeeds.
   */
  static async open(disk: Disk, path: string, log: Logger): Promise<TaskFile> {
    const decoded = await read(disk, path);
    const tasks = new Map<string, StoredTask>();
    if (decoded !== undefined) {
      reportDefects(decoded, path, log);
      if (decoded.kind === 'damaged') await setAside(disk, path, log);
      else applyChanges(tasks, decoded.changes);
    }
    const file = new TaskFile(disk, path, tasks, log);
    await file.#compact().catch((error: unknown) => {
      log.warn('the task file was not written', { err: explain(error) });
    });
    return file;
  }

  /** Whether the last write has failed. The next one then writes the whole file. */
  get isOutdated(): boolean {
    return this.#handle === undefined && this.#writer === undefined;
  }

  /** Writes the whole file if it is out of date. Rejects if it cannot be written. */
  async catchUp(): Promise<void> {
    if (this.isOutdated) await this.append([]);
  }

  /** The tasks that were in the file, with all changes appended since. */
  get tasks(): ReadonlyMap<string, StoredTask> {
    return this.#tasks;
  }

  /** Resolves when the changes are durable. Rejects if they cannot be written. */
  append(changes: readonly TaskChange[]): Promise<void> {
    applyChanges(this.#tasks, changes);
    this.#pending.push(...changes);
    this.#isWanted = true;
    const { promise } = this.#flushed;
    this.#writer ??= this.#write();
    return promise;
  }

  async close(): Promise<void> {
    await this.#writer;
    await this.#handle?.close();
    this.#handle = undefined;
  }

  async #write(): Promise<void> {
    // Begin asynchronously, so that changes made at the same time share one write.
    await Promise.resolve();
    do {
      const changes = this.#pending;
      const flushed = this.#flushed;
      this.#pending = [];
      this.#isWanted = false;
      this.#flushed = Promise.withResolvers();
      try {
        await this.#writeBatch(changes);
        flushed.resolve();
      } catch (error) {
        // The end of the file is unknown now, so the next batch rewrites the file from memory.
        const handle = this.#handle;
        this.#handle = undefined;
        await handle?.close().catch((cause: unknown) => {
          this.#log.warn('the task file was not closed', { err: explain(cause) });
        });
        flushed.reject(withPath(error, this.#path));
      }
    } while (this.#isWanted);
    this.#writer = undefined;
  }

  async #writeBatch(changes: readonly TaskChange[]): Promise<void> {
    const isLarge = this.#bytes > compactBytesMin;
    const isStale = this.#bytes > this.#compactedBytes * compactGrowthFactor;
    if (this.#handle === undefined || (isLarge && isStale)) {
      await this.#compact();
      return;
    }
    if (changes.length === 0) return;
    const frame = encodeFrame(changes);
    await this.#handle.write(this.#bytes, frame);
    await this.#handle.sync();
    this.#bytes += frame.length;
  }

  async #compact(): Promise<void> {
    await this.#handle?.close();
    this.#handle = undefined;
    const changes = changesOf(this.#tasks);
    const frames = changes.length > 0 ? [encodeFrame(changes)] : [];
    const content = Buffer.concat([fileHeader, ...frames]);
    await writeDurable(this.#disk, this.#path, content);
    this.#handle = await this.#disk.open(this.#path, 'write');
    this.#bytes = content.length;
    this.#compactedBytes = content.length;
    this.#log.debug('task file compacted', { path: this.#path, bytes: content.length });
  }
}

async function read(disk: Disk, path: string): Promise<Decoded | undefined> {
  try {
    const bytes = await disk.read(path);
    return bytes && decodeFile(bytes);
  } catch (error) {
    return { kind: 'damaged', offset: 0, reason: explain(error) };
  }
}

function reportDefects(decoded: Decoded, path: string, log: Logger): void {
  if (decoded.kind === 'torn') {
    log.warn('task file: its last write was cut off and is ignored', {
      path,
      goodBytes: decoded.goodBytes,
    });
  }
  if (decoded.kind === 'damaged') {
    log.error('task file is damaged: a manager will send the tasks again', {
      path,
      offset: decoded.offset,
      reason: decoded.reason,
      keptAs: damagedPath(path),
    });
  }
}
