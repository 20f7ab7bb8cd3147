/**
 * Remembers which volumes users have removed, with an empty file for each. This tells a volume that
 * was given up from one that is missing, for example because its disk is not mounted.
 */
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { type Disk, ownerOnly } from '#lib/disk/disk';
import { unlessMissing } from '#lib/errors';

/** Not a valid name of a volume, so every version ignores it. */
const removalsDirectory = '.removed';
/** The managers learn of a removal within seconds. This many cover a `prune` while they are away. */
const removalsMax = 1_000;

export interface Removal {
  readonly name: string;
  /** The time of the file. */
  readonly atMs: number;
}

export class Removals {
  readonly #directory: string;
  readonly #clock: Clock;
  readonly #disk: Disk;
  /** The time of each removal, by name. Undefined until the files were read. */
  #times: Map<string, number> | undefined;

  /** `volumes` is the directory of all volumes. */
  constructor(volumes: string, { clock, disk }: { readonly clock: Clock; readonly disk: Disk }) {
    this.#directory = join(volumes, removalsDirectory);
    this.#clock = clock;
    this.#disk = disk;
  }

  /** Newest first. */
  async list(): Promise<readonly Removal[]> {
    const all = [...(await this.#load())].map(([name, atMs]) => ({ name, atMs }));
    return all.sort((a, b) => b.atMs - a.atMs);
  }

  async has(name: string): Promise<boolean> {
    return (await this.#load()).has(name);
  }

  /** Durably notes the removal as the newest one, also if the clock was set back. */
  async add(name: string): Promise<void> {
    const before = await this.list();
    const atMs = Math.max(this.#clock.now(), (before[0]?.atMs ?? 0) + 1);
    // The managers learn of it even if the disk takes no more files.
    (await this.#load()).set(name, atMs);
    const others = before.filter((removal) => removal.name !== name);
    for (const oldest of others.slice(removalsMax - 1)) await this.forget(oldest.name);
    const path = join(this.#directory, name);
    await this.#disk.makeDirectory(this.#directory, ownerOnly.directory);
    await this.#disk.overwrite(path, '', ownerOnly.file);
    await this.#disk.setModified(path, atMs);
    await this.#disk.syncDirectory(this.#directory);
  }

  /** Durably drops the note. Otherwise a new volume that goes missing would count as removed. */
  async forget(name: string): Promise<void> {
    if (!(await this.has(name))) return;
    await this.#disk.remove(join(this.#directory, name));
    await unlessMissing(this.#disk.syncDirectory(this.#directory));
    (await this.#load()).delete(name);
  }

  async #load(): Promise<Map<string, number>> {
    if (this.#times !== undefined) return this.#times;
    const times = new Map<string, number>();
    for (const name of await this.#disk.list(this.#directory)) {
      const info = await this.#disk.stat(join(this.#directory, name));
      if (info !== undefined) times.set(name, info.modifiedMs);
    }
    this.#times ??= times;
    return this.#times;
  }
}
