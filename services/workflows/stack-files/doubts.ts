/** Collects the files that a deployment uses without their real content. A person gets warnings. */

import { join, relative } from 'node:path';
import { warningText } from '#lib/text/warning';
import type { Finding } from '#services/workflows/deploy/plan/types';
import { isInside } from './confine.ts';
import type { FilesContext } from './context.ts';

const kinds = {
  'lfs-pointer': [
    'is only a pointer of Git LFS',
    'use the real file; a push needs it committed without LFS',
  ],
  'submodule-empty': ['is a submodule, whose files are not fetched', 'commit the files themselves'],
  ciphertext: [
    'is encrypted, and is used as it is',
    'mount the file by itself to have it decrypted',
  ],
} as const;

type Kind = keyof typeof kinds;

/** More files in one folder get one finding, because consent is stored for each. */
const namedFilesMax = 3;

export class Doubts {
  readonly #context: Pick<FilesContext, 'checkout' | 'note'>;
  readonly #found = new Map<string, Finding>();

  constructor(context: Pick<FilesContext, 'checkout' | 'note'>) {
    this.#context = context;
  }

  findings(): Finding[] {
    return [...this.#found.values()];
  }

  nameOf(path: string): string {
    const { checkout } = this.#context;
    return checkout ? relative(checkout.directory, path) || '.' : path;
  }

  add(
    kind: Kind,
    path: string,
    remedy: string = kinds[kind][1],
    subject: string = this.nameOf(path),
  ): void {
    const { checkout, note } = this.#context;
    const Text = `${subject} ${kinds[kind][0]}`;
    if (this.#found.has(Text)) return;
    const Remedy = remedy.charAt(0).toUpperCase() + remedy.slice(1);
    this.#found.set(Text, { Kind: kind, Name: this.nameOf(path), Text, Remedy, Harm: 'none' });
    if (checkout === undefined) note(warningText(`${Text}: ${remedy}`));
  }

  addAll(kind: Kind, folder: string, paths: readonly string[], remedy?: string): void {
    if (paths.length > namedFilesMax) {
      this.add(
        kind,
        folder,
        remedy,
        `${this.nameOf(paths[0] ?? '')}, like ${paths.length - 1} other files,`,
      );
    } else for (const path of paths) this.add(kind, path, remedy);
  }

  /** Doubts a path that is a submodule or lies in one, and returns whether it does. */
  checkPath(path: string): boolean {
    const { directory = '', submodules = [] } = this.#context.checkout ?? {};
    const found = submodules.map((one) => join(directory, one)).find((one) => isInside(one, path));
    if (found !== undefined) this.add('submodule-empty', found);
    return found !== undefined;
  }
}
