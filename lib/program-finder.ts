/** Finds a program that the operator installs, and notices when it comes, goes or is upgraded. */
import { type Stats, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { hasCode } from './errors.ts';

const systemProgram = /^(\/usr(\/local)?)?\/s?bin\/[^/]+$/;

/** Runs the program at `path` to learn about it. Resolves to undefined if it does not work. */
export type Examine<Found> = (path: string) => Promise<Found | undefined>;

export class ProgramFinder<Found> {
  readonly #paths: readonly string[];
  readonly #examine: Examine<Found>;
  #known: { readonly stamp: string; readonly found: Found } | undefined;

  constructor(paths: readonly string[], examine: Examine<Found>) {
    this.#paths = paths;
    this.#examine = examine;
  }

  /** Returns the first program that works. Examines it again only when its file has changed. */
  async find(): Promise<Found | undefined> {
    for (const path of this.#paths) {
      const file = await statusOf(path);
      if (file === undefined || !file.isFile() || (file.mode & 0o111) === 0) continue;
      const stamp = `${path} ${file.ino} ${file.ctimeMs}`;
      if (this.#known?.stamp === stamp) return this.#known.found;
      const found = await this.#examine(path);
      // A package that is being installed may still lack its libraries.
      if (found === undefined) continue;
      this.#known = { stamp, found };
      return found;
    }
    return undefined;
  }
}

/**
 * Reads the system's directories synchronously: an idle node looks often, and the thread pool
 * costs far more than the call. Any other directory may be on a network share that hangs.
 */
async function statusOf(path: string): Promise<Stats | undefined> {
  try {
    return systemProgram.test(path) ? statSync(path, { throwIfNoEntry: false }) : await stat(path);
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ENOTDIR', 'EACCES', 'ELOOP')) return undefined;
    throw error;
  }
}

/** Compares versions of the form `MAJOR.MINOR.PATCH`. A missing part counts as 0. */
export function isAtLeast(version: string, wanted: string): boolean {
  const numbers = version.split('.').map(Number);
  const differences = wanted.split('.').map((min, at) => (numbers[at] ?? 0) - Number(min));
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0;
}
