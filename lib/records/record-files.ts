/**
 * Keeps records in memory and in a directory, a JSON file for each. The files are authoritative:
 * every change is on disk before it takes effect.
 */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readIfExists, removeDurable, writeDurable } from '#lib/durable-file';
import { explain } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';

export interface RecordFormat {
  /** What a record describes, for the log. */
  readonly kind: string;
  /** A format that earlier versions cannot read gets a new number. */
  readonly version: number;
}

interface Identified {
  readonly id: string;
}

const suffix = '.json';

export class RecordFiles<T extends Identified> {
  readonly #version: number;
  readonly #folder: string;
  readonly #records = new Map<string, T>();
  readonly #mutex = new KeyedMutex();

  private constructor(folder: string, version: number) {
    this.#version = version;
    this.#folder = folder;
  }

  /** Leaves unreadable files for an operator to repair. */
  static async open<T extends Identified>(
    folder: string,
    { kind, version }: RecordFormat,
    log: Logger,
  ): Promise<RecordFiles<T>> {
    const records = new RecordFiles<T>(folder, version);
    for (const name of await namesIn(folder)) {
      if (!name.endsWith(suffix)) continue;
      const path = join(folder, name);
      try {
        const bytes = await readIfExists(path);
        const record = bytes === undefined ? undefined : parse<T>(bytes.toString(), version);
        if (record !== undefined) records.#records.set(record.id, record);
      } catch (error) {
        log.error(`the record of a ${kind} is damaged`, { path, err: explain(error) });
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

  /** Replaces a record with the same id. */
  add(record: T): Promise<void> {
    return this.#mutex.run(record.id, () => this.#write(record));
  }

  /** Applies `how` to the current record; a record that is gone stays so. */
  change(id: string, how: (record: T) => T): Promise<void> {
    return this.#mutex.run(id, async () => {
      const before = this.#records.get(id);
      const after = before && how(before);
      if (after !== undefined && after !== before) await this.#write(after);
    });
  }

  async #write(record: T): Promise<void> {
    const text = `${JSON.stringify({ version: this.#version, ...record }, null, 2)}\n`;
    await writeDurable(this.#path(record.id), text);
    this.#records.set(record.id, record);
  }

  remove(id: string): Promise<void> {
    return this.#mutex.run(id, async () => {
      await removeDurable(this.#path(id));
      this.#records.delete(id);
    });
  }

  #path(id: string): string {
    return join(this.#folder, `${id}${suffix}`);
  }
}

function parse<T extends Identified>(text: string, formatVersion: number): T {
  const { version, ...record } = JSON.parse(text) as Identified & { version?: number };
  if (version === formatVersion && typeof record.id === 'string') return record as T;
  throw new Error(`it has version ${version}, this daemon reads ${formatVersion}`);
}

async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    return await readdir(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
