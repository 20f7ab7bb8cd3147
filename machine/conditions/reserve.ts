/**
 * Space and inodes that the daemon holds back for a full disk, because containerd must write to its
 * database to delete anything. The reserve has several files and is given up one at a time: the
 * process that filled the disk may take what is freed.
 */
import { join } from 'node:path';
import { type Disk, ownerOnly } from '#lib/disk/disk';
import type { Random } from '#lib/random';

/** Enough for many transactions of containerd's database. */
export const pieceBytes = 256 * 1024;
export const piecesMax = 16;

export interface ReserveDeps {
  readonly disk: Disk;
  readonly random: Pick<Random, 'bytes'>;
}

export class Reserve {
  readonly #folder: string;
  readonly #deps: ReserveDeps;

  constructor(folder: string, deps: ReserveDeps) {
    this.#folder = folder;
    this.#deps = deps;
  }

  /** Writes the missing files. */
  async fill(): Promise<void> {
    const { disk, random } = this.#deps;
    await disk.makeDirectory(this.#folder, ownerOnly.directory);
    const present = await disk.list(this.#folder);
    const temporary = join(this.#folder, 'new');
    for (let number = 1; number <= piecesMax; number++) {
      if (present.includes(String(number))) continue;
      // Zeros would take no space on a file system that compresses.
      await disk.overwrite(temporary, random.bytes(pieceBytes), ownerOnly.file);
      await disk.rename(temporary, join(this.#folder, String(number)));
    }
  }

  /** Deletes one file. Returns false if none is left. */
  async spend(): Promise<boolean> {
    const [name] = await this.#deps.disk.list(this.#folder);
    if (name !== undefined) await this.#deps.disk.remove(join(this.#folder, name));
    return name !== undefined;
  }
}
