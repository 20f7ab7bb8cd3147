/**
 * Remembers which volumes users have removed, with an empty file for each. This tells a volume that
 * was given up from one that is missing, for example because its disk is not mounted.
 */
import { mkdir, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { syncDirectory } from '#lib/durable-file';
import { ignoreMissing, namesIn } from './records.ts';

/** Not a valid name of a volume, so every version ignores it. */
const removalsDirectory = '.removed';
/** The managers learn of a removal within seconds. This many cover a `prune` while they are away. */
export const removalsMax = 1_000;

export interface Removal {
  readonly name: string;
  /** The time of the file. */
  readonly atMs: number;
}

export class Removals {
  readonly #directory: string;
  readonly #clock: Clock;

  /** `volumes` is the directory of all volumes. */
  constructor(volumes: string, clock: Clock) {
    this.#directory = join(volumes, removalsDirectory);
    this.#clock = clock;
  }

  /** Newest first. */
  async list(): Promise<readonly Removal[]> {
    const found = await Promise.all((await namesIn(this.#directory)).map((one) => this.#find(one)));
    return found.filter((removal) => removal !== undefined).sort((a, b) => b.atMs - a.atMs);
  }

  async has(name: string): Promise<boolean> {
    return (await this.#find(name)) !== undefined;
  }

  async #find(name: string): Promise<Removal | undefined> {
    const info = await stat(join(this.#directory, name)).catch(ignoreMissing);
    return info && { name, atMs: Math.round(info.mtimeMs) };
  }

  /** Durably notes the removal as the newest one, also if the clock was set back. */
  async add(name: string): Promise<void> {
    const before = await this.list();
    const at = new Date(Math.max(this.#clock.now(), (before[0]?.atMs ?? 0) + 1));
    const path = join(this.#directory, name);
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await writeFile(path, '');
    await utimes(path, at, at);
    const others = before.filter((removal) => removal.name !== name);
    for (const oldest of others.slice(removalsMax - 1)) await this.forget(oldest.name);
    await syncDirectory(this.#directory);
  }

  async forget(name: string): Promise<void> {
    await rm(join(this.#directory, name), { force: true });
  }
}
