/**
 * Updates the copy of a client's directory to a new list of files. The old and the new list have the
 * same order and are compared line by line, so the memory does not grow with the number of files.
 *
 * Invariant: every parent of an entry is a directory that this module has made, so no path leads
 * through a link. Only one transfer uses a copy at a time, and builds can only read it.
 */
import {
  chmod,
  link,
  lutimes,
  mkdir,
  readFile,
  rename,
  rmdir,
  symlink,
  unlink,
  writeFile,
} from 'node:fs/promises';
import { join, posix } from 'node:path';
import { removeTrees } from '#lib/disk/remove-trees';
import { toBytes } from '#lib/files/walk';
import { makeNode } from '../../containers/archive/node-files.ts';
import { BuildContext } from './context.ts';
import { badEntry, type Entry, fileDigest, LineWriter, precedes, readLines } from './listing.ts';

/** An entry that the copy lacks, and its position in the client's list. */
export type Change = readonly [id: number, entry: Entry];

/** Written last and removed first: a copy without it is incomplete, and is not used again. */
interface Seal {
  /** Of the list. */
  readonly digest: string;
  /** Changes whenever a transfer changes the files. */
  readonly stamp: string;
  /** Files that changed during their transfer. */
  readonly stale: readonly string[];
}

interface OpenDirectory {
  readonly change: Change;
  /** Whether its mode and time must be set again. */
  isTouched: boolean;
}

/** With more, the next build transfers all files. */
const staleFilesMax = 1_000;

export function modifiedOf([, , , , modifiedNs]: Entry): Date {
  return new Date(Number(BigInt(modifiedNs) / 1_000_000n));
}

/** Undefined if the copy is missing, incomplete or damaged. */
async function readSeal(root: string): Promise<Seal | undefined> {
  try {
    const seal: Seal = JSON.parse(await readFile(join(root, 'seal'), 'utf8'));
    const isWhole = seal.digest === (await fileDigest(join(root, 'list')));
    return isWhole && typeof seal.stamp === 'string' && Array.isArray(seal.stale)
      ? seal
      : undefined;
  } catch {
    return undefined;
  }
}

export class Mirror {
  readonly context: BuildContext;
  readonly #root: string;
  readonly #list: LineWriter;
  readonly #changes: LineWriter;
  /** The parents of the last entry, outermost first. */
  readonly #parents: OpenDirectory[] = [];
  readonly #stale: string[] = [];
  #oldSeal: Seal | undefined;
  #oldStale: ReadonlySet<string> = new Set();
  #oldLines: AsyncGenerator<string, undefined> | undefined;
  /** The first entry of the old list that has not been compared. */
  #old: { readonly line: string; readonly entry: Entry } | undefined;
  #lastPath = '';
  #count = 0;
  #digest = '';

  constructor(root: string) {
    this.#root = root;
    this.context = new BuildContext(join(root, 'files'));
    this.#list = new LineWriter(join(root, 'list.new'));
    this.#changes = new LineWriter(join(root, 'changes'));
  }

  async begin(): Promise<void> {
    const isNew = (await mkdir(this.#root, { recursive: true, mode: 0o700 })) !== undefined;
    const seal = isNew ? undefined : await readSeal(this.#root);
    if (seal === undefined) {
      if (!isNew) await removeTrees([this.#root]);
      await mkdir(this.context.path, { recursive: true });
      return chmod(this.context.path, 0o755);
    }
    await unlink(join(this.#root, 'seal'));
    this.#oldSeal = seal;
    this.#oldStale = new Set(seal.stale);
    this.#oldLines = readLines(join(this.#root, 'list'));
    await this.#nextOld();
  }

  /** Takes the next entry of the client's list. Errors: invalid_argument. */
  async add(entry: Entry): Promise<void> {
    const [path, type] = entry;
    const change: Change = [this.#count++, entry];
    if (!precedes(this.#lastPath, path)) throw badEntry(path, 'is out of order');
    this.#lastPath = path;
    while (this.#old !== undefined && precedes(this.#old.entry[0], path)) await this.#removeOld();
    await this.#leaveUntil(posix.dirname(path));
    if ((this.#parents.at(-1)?.change[1][0] ?? '.') !== posix.dirname(path)) {
      throw badEntry(path, 'is not in a directory that it sent');
    }
    const line = JSON.stringify(entry);
    await this.#list.add(line);
    const old = this.#old?.entry[0] === path ? this.#old : undefined;
    // The other name of a hard link may be a new file.
    const isSame = old?.line === line && type !== 'hard-link' && !this.#oldStale.has(path);
    if (isSame || (type === 'directory' && old?.entry[1] === type)) {
      await this.#nextOld();
    } else {
      if (old !== undefined) await this.#removeOld();
      this.#touchParent(path);
      if (type === 'directory') await mkdir(this.pathOf(path));
      else await this.#changes.add(JSON.stringify(change));
    }
    if (type === 'directory') this.#parents.push({ change, isTouched: !isSame });
  }

  /** Ends the client's list. Afterwards, `missingFiles` are to be written. */
  async endList(): Promise<void> {
    while (this.#old !== undefined) await this.#removeOld();
    await this.#leaveUntil('.');
    await this.#changes.end();
    this.#digest = await this.#list.end();
  }

  async *missingFiles(): AsyncGenerator<Change, undefined> {
    for await (const line of readLines(join(this.#root, 'changes'))) {
      const change: Change = JSON.parse(line);
      if (change[1][1] === 'file') yield change;
    }
  }

  /** The next transfer fetches this file again, whatever its entry says. */
  markStale(path: string): void {
    if (this.#stale.length <= staleFilesMax) this.#stale.push(path);
  }

  /**
   * Makes the links and special files. Each directory comes after its content, for its time. Returns
   * the stamp of the files: the last one if nothing has changed, otherwise `newStamp`.
   */
  async finish(newStamp: string, signal: AbortSignal): Promise<string> {
    const changes = join(this.#root, 'changes');
    for await (const line of readLines(changes)) {
      signal.throwIfAborted();
      const [, entry]: Change = JSON.parse(line);
      await this.#complete(entry);
    }
    await unlink(changes);
    await rename(join(this.#root, 'list.new'), join(this.#root, 'list'));
    const old = this.#oldSeal;
    const stamp = old?.digest === this.#digest && old.stale.length === 0 ? old.stamp : newStamp;
    const seal: Seal = { digest: this.#digest, stamp, stale: this.#stale };
    if (seal.stale.length <= staleFilesMax)
      await writeFile(join(this.#root, 'seal'), JSON.stringify(seal));
    return stamp;
  }

  async close(): Promise<void> {
    await this.#oldLines?.return(undefined);
  }

  pathOf(path: string): Buffer {
    return Buffer.from(`${toBytes(this.context.path)}/${path}`, 'latin1');
  }

  async #complete(entry: Entry): Promise<void> {
    const [path, type, mode, , , target, device] = entry;
    if (type === 'file') return;
    if (type === 'hard-link') {
      if (!(await this.context.isPlainFile(target))) {
        throw badEntry(path, 'is a hard link to a file that it did not send');
      }
      return link(this.pathOf(target), this.pathOf(path));
    }
    if (type === 'symlink') {
      await symlink(Buffer.from(target, 'latin1'), this.pathOf(path));
    } else if (type === 'directory') {
      await chmod(this.pathOf(path), mode);
    } else {
      await this.context.withRoot((root) => makeNode(root, path, type, device, mode & 0o777));
    }
    await lutimes(this.pathOf(path), modifiedOf(entry), modifiedOf(entry));
  }

  async #leaveUntil(parent: string): Promise<void> {
    for (let last = this.#parents.at(-1); last !== undefined; last = this.#parents.at(-1)) {
      if (last.change[1][0] === parent) return;
      this.#parents.pop();
      if (last.isTouched) await this.#changes.add(JSON.stringify(last.change));
    }
  }

  #touchParent(path: string): void {
    const name = posix.dirname(path);
    const parent = this.#parents.findLast(({ change }) => change[1][0] === name);
    if (parent !== undefined) parent.isTouched = true;
  }

  /** Removes the current entry of the old list, and all that is below it. */
  async #removeOld(): Promise<void> {
    if (this.#old === undefined) return;
    const [path, type] = this.#old.entry;
    await this.#nextOld();
    while (this.#old?.entry[0].startsWith(`${path}/`)) await this.#removeOld();
    await (type === 'directory' ? rmdir : unlink)(this.pathOf(path));
    this.#touchParent(path);
  }

  async #nextOld(): Promise<void> {
    const line = (await this.#oldLines?.next())?.value;
    this.#old = line === undefined ? undefined : { line, entry: JSON.parse(line) };
  }
}
