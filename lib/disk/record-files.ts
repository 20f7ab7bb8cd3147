/**
 * Keeps records in memory and in a directory, a JSON file for each. The files are authoritative: a
 * change is on disk before it takes effect, unless the format lets it go ahead on a failing disk.
 */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Disk } from '#lib/disk/disk';
import { removeDurable, temporaryOf, writeDurable } from '#lib/disk/durable';
import { diskProblemOf } from '#lib/disk/problem';
import { explain } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';

export interface RecordFormat<T> {
  /** What a record describes, for the log. */
  readonly kind: string;
  /** A format that earlier versions cannot read gets a new number. */
  readonly version: number;
  /** Whether parsed JSON has the parts without which its readers would fail. */
  isComplete?(record: Partial<T>): boolean;
  /** Whether the change takes effect even if the disk refuses it. `catchUp` then writes it. */
  isUrgent?(before: T, after: T): boolean;
}

export interface DamagedRecord {
  readonly path: string;
  readonly reason: string;
}

interface Identified {
  readonly id: string;
}

const suffix = '.json';

export class RecordFiles<T extends Identified> {
  readonly #disk: Disk;
  readonly #format: RecordFormat<T>;
  readonly #folder: string;
  readonly #records = new Map<string, T>();
  readonly #damaged = new Map<string, DamagedRecord>();
  /** Ids of the records that are newer than their files. */
  readonly #unsaved = new Set<string>();
  readonly #mutex = new KeyedMutex();

  private constructor(disk: Disk, folder: string, format: RecordFormat<T>) {
    this.#disk = disk;
    this.#format = format;
    this.#folder = folder;
  }

  /** Removes what interrupted writes have left. Leaves unreadable files for an operator to repair. */
  static async open<T extends Identified>(
    folder: string,
    format: RecordFormat<T>,
    { disk, log }: { readonly disk: Disk; readonly log: Logger },
  ): Promise<RecordFiles<T>> {
    const records = new RecordFiles<T>(disk, folder, format);
    for (const name of await disk.list(folder)) {
      const path = join(folder, name);
      if (name.endsWith(temporaryOf(suffix))) {
        await disk.remove(path).catch((error: unknown) => {
          log.warn('an unfinished record stays', { path, err: explain(error) });
        });
      }
      if (!name.endsWith(suffix)) continue;
      const id = name.slice(0, -suffix.length);
      try {
        const bytes = await disk.read(path);
        if (bytes !== undefined) records.#records.set(id, parse(bytes.toString(), id, format));
      } catch (error) {
        // The message of a SyntaxError may quote the file, which can hold secrets.
        const reason = error instanceof SyntaxError ? 'it is not JSON' : explain(error);
        records.#damaged.set(id, { path, reason });
        log.error(`the record of a ${format.kind} is damaged`, { path, reason });
      }
    }
    return records;
  }

  get(id: string): T | undefined {
    return this.#records.get(id);
  }

  all(): readonly T[] {
    return [...this.#records.values()];
  }

  /** The files that could not be read, by id. Their objects may well exist. */
  get damaged(): ReadonlyMap<string, DamagedRecord> {
    return this.#damaged;
  }

  /** Replaces a record with the same id, also a damaged one. */
  add(record: T): Promise<void> {
    return this.#mutex.run(record.id, () => this.#write(record));
  }

  /** Applies `how` to the current record; a record that is gone stays so. */
  change(id: string, how: (record: T) => T): Promise<void> {
    return this.#mutex.run(id, async () => {
      const before = this.#records.get(id);
      const after = before && how(before);
      if (before === undefined || after === undefined || isDeepStrictEqual(after, before)) return;
      try {
        await this.#write(after);
      } catch (error) {
        const isUrgent = this.#format.isUrgent?.(before, after) === true;
        if (!isUrgent || diskProblemOf(error) === undefined) throw error;
        this.#records.set(id, after);
        this.#unsaved.add(id);
      }
    });
  }

  /** Writes the record if the disk has refused an urgent change. Rejects if it does so again. */
  catchUp(id: string): Promise<void> {
    return this.#mutex.run(id, async () => {
      const record = this.#records.get(id);
      if (record !== undefined && this.#unsaved.has(id)) await this.#write(record);
    });
  }

  async #write(record: T): Promise<void> {
    const text = `${JSON.stringify({ version: this.#format.version, ...record }, null, 2)}\n`;
    await writeDurable(this.#disk, this.#path(record.id), text);
    this.#records.set(record.id, record);
    this.#unsaved.delete(record.id);
    this.#damaged.delete(record.id);
  }

  remove(id: string): Promise<void> {
    return this.#mutex.run(id, async () => {
      await removeDurable(this.#disk, this.#path(id));
      this.#records.delete(id);
      this.#unsaved.delete(id);
      this.#damaged.delete(id);
    });
  }

  #path(id: string): string {
    return join(this.#folder, `${id}${suffix}`);
  }
}

function parse<T extends Identified>(text: string, id: string, format: RecordFormat<T>): T {
  const { version, ...fields } = { ...JSON.parse(text) } as { version?: number };
  const record = fields as Partial<T>;
  if (version !== format.version) {
    throw new Error(`it has version ${version}, this daemon reads ${format.version}`);
  }
  if (record.id !== id) throw new Error('its id is not that in its name');
  if (format.isComplete?.(record) === false) throw new Error('fields are missing');
  return record as T;
}
