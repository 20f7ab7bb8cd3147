/** The copies of clients' directories in the build cache. They save the transfer of unchanged files. */
import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { removeTrees } from '#lib/disk/remove-trees';
import { systemDisk } from '#lib/disk/system-disk';
import { sha256Hex } from '#lib/sha256';

export interface Copy {
  readonly id: string;
  readonly path: string;
  readonly usedAtMs: number;
  readonly isInUse: boolean;
}

/** A CI job may have a new directory for each build. */
export const copiesMax = 32;
const idLength = 24;

export class DirectoryCopies {
  readonly #root: string;
  readonly #inUse = new Set<string>();

  constructor(root: string) {
    this.#root = root;
  }

  /** Builds of one directory at the same time get a copy each, because its files may differ. */
  lease(key: string): { readonly path: string; release(): void } {
    const hash = sha256Hex(key).slice(0, idLength);
    let number = 0;
    while (this.#inUse.has(`${hash}${number}`)) number++;
    const id = `${hash}${number}`;
    this.#inUse.add(id);
    return { path: join(this.#root, id), release: () => void this.#inUse.delete(id) };
  }

  /** The least recently used first. */
  async list(): Promise<readonly Copy[]> {
    const copies: Copy[] = [];
    for (const id of await systemDisk.list(this.#root)) {
      const path = join(this.#root, id);
      // Another build may just have removed it.
      const usedAtMs = (await stat(path).catch(() => undefined))?.mtimeMs;
      if (usedAtMs !== undefined) copies.push({ id, path, usedAtMs, isInUse: this.#inUse.has(id) });
    }
    return copies.sort((a, b) => a.usedAtMs - b.usedAtMs);
  }

  /** Does nothing if the copy is in use. */
  async remove({ id, path }: Copy): Promise<void> {
    if (this.#inUse.has(id)) return;
    this.#inUse.add(id);
    try {
      // After a crash in between, no build takes the rest for a whole copy.
      await rm(join(path, 'seal'), { force: true });
      await removeTrees([path]);
    } finally {
      this.#inUse.delete(id);
    }
  }

  async removeExcess(): Promise<void> {
    for (const copy of (await this.list()).slice(0, -copiesMax)) await this.remove(copy);
  }
}
