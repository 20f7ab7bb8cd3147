/**
 * Space and inodes that the daemon holds back for a full disk, because containerd must write to its
 * database to delete anything. The reserve has several files and is given up one at a time: the
 * process that filled the disk may take what is freed.
 */
import { mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withPath } from '#lib/disk/problem';
import type { Random } from '#lib/random';

/** Enough for many transactions of containerd's database. */
export const pieceBytes = 256 * 1024;
export const piecesMax = 16;

export class Reserve {
  readonly #folder: string;
  readonly #random: Pick<Random, 'bytes'>;

  constructor(folder: string, { random }: { readonly random: Pick<Random, 'bytes'> }) {
    this.#folder = folder;
    this.#random = random;
  }

  /** Writes the missing files. */
  async fill(): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const present = await readdir(this.#folder);
    const temporary = join(this.#folder, 'new');
    for (let number = 1; number <= piecesMax; number++) {
      if (present.includes(String(number))) continue;
      // Zeros would take no space on a file system that compresses.
      const content = this.#random.bytes(pieceBytes);
      await writeFile(temporary, content, { mode: 0o600 }).catch((error: unknown) => {
        throw withPath(error, temporary);
      });
      await rename(temporary, join(this.#folder, String(number)));
    }
  }

  /** Deletes one file. Returns false if none is left. */
  async spend(): Promise<boolean> {
    const [name] = await readdir(this.#folder).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
      return [];
    });
    if (name !== undefined) await rm(join(this.#folder, name), { force: true });
    return name !== undefined;
  }
}
