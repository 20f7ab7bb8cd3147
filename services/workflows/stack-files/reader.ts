/** Reads the files of a stack: Compose files, variables, secrets and configs. */

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { messageOf, ShoalError } from '#lib/errors';
import { Mask } from '#lib/text/mask';
import { decodeLoosely } from '#lib/text/text-file';
import type { ArchiveEntry } from '#model/files/archive';
import { confine } from './confine.ts';
import { cipherOf, isPointer, valuesIn } from './content.ts';
import type { FilesContext } from './context.ts';
import { decryptAge, decryptSops } from './decrypt.ts';
import { Doubts } from './doubts.ts';
import { sopsFileOf } from './sops-file.ts';

export type FileReader = (path: string) => Buffer;
type ReaderContext = Pick<FilesContext, 'checkout' | 'variable' | 'note'>;

export class StackReader {
  readonly doubts: Doubts;
  /** The secret values of each decrypted file, by its absolute path. */
  readonly decrypted = new Map<string, readonly string[]>();
  readonly #context: ReaderContext;
  readonly #decrypts: boolean;
  /** The values that each decrypted file had in plain text, as sops allows. */
  readonly #open = new Map<string, ReadonlySet<string>>();
  readonly #known = new Map<string, Buffer>();

  constructor(context: ReaderContext, decrypts: boolean) {
    this.doubts = new Doubts(context);
    this.#context = context;
    this.#decrypts = decrypts;
  }

  /** Throws a `ShoalError` for a file that it refuses, and otherwise the system's error. */
  readonly read: FileReader = (path) => {
    const { checkout } = this.#context;
    if (checkout !== undefined) confine(checkout, path);
    if (this.doubts.checkPath(path)) {
      const message = `${this.doubts.nameOf(path)} is in a submodule: commit the file itself`;
      // An optional file may be missing.
      throw Object.assign(new Error(message), { code: 'ENOENT' });
    }
    const bytes = this.#known.get(path) ?? this.#plainTextOf(path, readFileSync(path));
    this.#known.set(path, bytes);
    return bytes;
  };

  readonly wasEncrypted = (path: string, value: string): boolean =>
    this.#open.get(resolve(path))?.has(value.trim()) === false;

  /** Adds the doubts about the entries of a carried folder. */
  checkFolder(folder: string, entries: readonly ArchiveEntry[]): void {
    const pathsOf = (applies: (bytes: Buffer) => unknown): string[] =>
      entries
        .filter(({ path, data }) => path !== '' && applies(Buffer.from(data)))
        .map(({ path }) => join(folder, path));
    for (const { path, kind } of entries)
      if (kind === 'folder') this.doubts.checkPath(join(folder, path));
    this.doubts.addAll('lfs-pointer', folder, pathsOf(isPointer));
    // A service that gets the plain text in another way does not need this copy.
    this.doubts.addAll(
      'ciphertext',
      folder,
      pathsOf(cipherOf).filter((path) => !this.decrypted.has(path)),
    );
  }

  /** Hides the values that were decrypted so far. */
  mask(): Mask {
    return new Mask([...this.decrypted.values()].flat());
  }

  #plainTextOf(path: string, bytes: Buffer): Buffer {
    const cipher = cipherOf(bytes);
    if (isPointer(bytes)) this.doubts.add('lfs-pointer', path);
    else if (cipher === 'git-crypt') {
      this.doubts.add('ciphertext', path, 'encrypt it with sops or age instead of git-crypt');
    } else if (cipher !== undefined || path.endsWith('.age')) {
      if (this.#decrypts) return this.#decrypt(path, bytes);
      const remedy = this.#context.checkout
        ? 'run "shoal stack follow" with --decrypt-secret'
        : 'add --decrypt to decrypt it';
      this.doubts.add('ciphertext', path, remedy);
    }
    return bytes;
  }

  #decrypt(path: string, bytes: Buffer): Buffer {
    const sops = sopsFileOf(path, bytes);
    try {
      const plain = sops ? decryptSops(this.#context, sops) : decryptAge(this.#context, path);
      const open = valuesIn(sops?.text ?? '');
      this.#open.set(resolve(path), open);
      this.decrypted.set(
        resolve(path),
        [...valuesIn(decodeLoosely(plain))].filter((value) => !open.has(value)),
      );
      return plain;
    } catch (error) {
      const problem = `cannot be decrypted: ${messageOf(error)}`;
      if (sops !== undefined || path.endsWith('.age')) {
        throw new ShoalError('invalid_argument', `${this.doubts.nameOf(path)} ${problem}`);
      }
      // The service may have the key itself.
      this.doubts.add('ciphertext', path, `it ${problem}`);
      return bytes;
    }
  }
}
