/**
 * The one directory from which buildah reads all files that are not in an image: the contexts, which
 * are mounted into it, and the files that the build writes. As its main context, buildah would remove
 * setuid bits. At the top of an additional one, newer versions would apply a .dockerignore.
 */
import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SharedPath } from '../buildah/sandbox.ts';
import type { BuildContext } from '../context/context.ts';
import { hashOf } from './literal.ts';

/** Its name in `--from`. */
export const shelfName = 'files';

/** Where a step finds the files of a stage, image or context. */
export type Root =
  | { readonly kind: 'image'; readonly id: string }
  | { readonly kind: 'files'; readonly files: BuildContext; readonly prefix: string };

/** A directory of the shelf. */
export interface Slot {
  /** On the node. */
  readonly path: string;
  /** For buildah, from the top of the shelf. */
  readonly prefix: string;
}

export class Shelf {
  readonly path: string;
  readonly #mounts: SharedPath[] = [];
  #count = 0;

  constructor(path: string) {
    this.path = path;
  }

  get mounts(): readonly SharedPath[] {
    return this.#mounts;
  }

  /** The same `name` gives the same directory in every build, which the cache of RUN compares. */
  async slot(name?: readonly unknown[]): Promise<Slot> {
    const prefix = `/${name === undefined ? this.#count++ : hashOf(name)}`;
    const path = join(this.path, prefix);
    await mkdir(path, { recursive: true });
    await chmod(path, 0o755);
    return { path, prefix };
  }

  /**
   * A new directory for files that are copied out of an image or a context. Its name has `from`,
   * because the daemon cannot compare the capabilities of files when it looks for an earlier result.
   */
  slotFor(from: string): Promise<Slot> {
    return this.slot(['copy', from, this.#count++]);
  }

  async addContext(name: string | undefined, files: BuildContext): Promise<Root> {
    const { path, prefix } = await this.slot(['context', name]);
    this.#mounts.push({ path: files.path, access: 'ro', target: path });
    return { kind: 'files', files, prefix };
  }

  /** Returns a directory that has only this file. `name` has no slash. */
  async addFile(name: string, text: string, mode: number): Promise<Slot> {
    const slot = await this.slot([name, text, mode]);
    await writeFile(join(slot.path, name), text);
    await chmod(join(slot.path, name), mode);
    return slot;
  }
}
