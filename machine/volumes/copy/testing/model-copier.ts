/** A `TreeCopier` on a `Disk`, for unit tests and the simulator. Like rsync, it syncs nothing. */
import { join } from 'node:path';
import type { Disk, FileAccess } from '#lib/disk/disk';
import { hasCode, ShoalError } from '#lib/errors';
import { brokenLink } from '#model/volumes/transfer';
import type { ByteLink, Pass, PassControl, PassResult, TreeCopier } from '../types.ts';

/** A file, or a directory with its entries. */
interface Tree {
  readonly access: FileAccess;
  /** In base64. */
  readonly content?: string;
  readonly entries?: readonly (readonly [string, Tree])[];
}

const chunkBytes = 64 * 1024;

export class ModelCopier implements TreeCopier {
  readonly #disk: Disk;
  /** Set it to undefined for a node without rsync. */
  installed: string | undefined = '3.2.7';
  /** The passes that have begun here. */
  readonly passes: Pass[] = [];

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  async version(): Promise<string | undefined> {
    return this.installed;
  }

  async copy(pass: Pass, from: string, to: string, control: PassControl): Promise<PassResult> {
    this.#begin(pass);
    const tree = await this.#readRoot(from, control.signal);
    return resultOf(await this.#writeRoot(to, tree, control.signal), control);
  }

  async send(pass: Pass, from: string, link: ByteLink, control: PassControl): Promise<PassResult> {
    this.#begin(pass);
    const bytes = Buffer.from(JSON.stringify(await this.#readRoot(from, control.signal)));
    for (let at = 0; at < bytes.length; at += chunkBytes) {
      await link.write(bytes.subarray(at, at + chunkBytes));
    }
    link.end();
    return resultOf(await readJson<number>(link), control);
  }

  async receive(pass: Pass, to: string, link: ByteLink, { signal }: PassControl): Promise<void> {
    this.#begin(pass);
    const changedBytes = await this.#writeRoot(to, await readJson<Tree>(link), signal);
    await link.write(Buffer.from(JSON.stringify(changedBytes)));
    link.end();
  }

  async forget(): Promise<void> {}

  #begin(pass: Pass): void {
    if (this.installed === undefined) {
      throw new ShoalError('failed_precondition', 'rsync is missing: run "apt install rsync"');
    }
    this.passes.push(pass);
  }

  async #readRoot(path: string, signal: AbortSignal): Promise<Tree> {
    const tree = await this.#read(path, signal);
    if (tree === undefined) throw new ShoalError('unavailable', `${path} does not exist`);
    return tree;
  }

  async #read(path: string, signal: AbortSignal): Promise<Tree | undefined> {
    signal.throwIfAborted();
    const status = await this.#disk.stat(path);
    if (status === undefined) return undefined;
    const access = { uid: status.uid, gid: status.gid, permissions: status.permissions };
    const content = await this.#contentOf(path);
    if (content !== undefined) return { access, content: content.toString('base64') };
    const entries: [string, Tree][] = [];
    for (const name of await this.#disk.list(path)) {
      const entry = await this.#read(join(path, name), signal);
      if (entry !== undefined) entries.push([name, entry]);
    }
    return { access, entries };
  }

  /** Returns undefined for a directory. */
  async #contentOf(path: string): Promise<Buffer | undefined> {
    try {
      return await this.#disk.read(path);
    } catch (error) {
      if (hasCode(error, 'EISDIR')) return undefined;
      throw error;
    }
  }

  async #writeRoot(path: string, tree: Tree, signal: AbortSignal): Promise<number> {
    try {
      if ((await this.#disk.stat(path)) === undefined) throw new Error('it does not exist');
      return await this.#write(path, tree, signal);
    } catch (cause) {
      signal.throwIfAborted();
      const code = hasCode(cause, 'ENOSPC') ? 'resource_exhausted' : 'unavailable';
      throw new ShoalError(code, `${path} cannot be written: ${String(cause)}`, { cause });
    }
  }

  /** Returns the size of the files that differed. */
  async #write(path: string, tree: Tree, signal: AbortSignal): Promise<number> {
    signal.throwIfAborted();
    const disk = this.#disk;
    const present = await this.#contentOf(path);
    let changedBytes = 0;
    if (tree.entries === undefined) {
      const content = Buffer.from(tree.content ?? '', 'base64');
      if (present === undefined) await disk.removeTree(path);
      if (present?.equals(content) !== true) {
        await disk.overwrite(path, content, tree.access.permissions);
        changedBytes = content.length;
      }
      await disk.setAccess(path, tree.access);
    } else {
      if (present !== undefined) await disk.remove(path);
      await disk.makeDirectory(path, tree.access.permissions);
      const names = new Set(tree.entries.map(([name]) => name));
      for (const name of await disk.list(path)) {
        if (!names.has(name)) await this.#remove(join(path, name));
      }
      for (const [name, entry] of tree.entries) {
        changedBytes += await this.#write(join(path, name), entry, signal);
      }
    }
    return changedBytes;
  }

  async #remove(path: string): Promise<void> {
    if ((await this.#contentOf(path)) === undefined) await this.#disk.removeTree(path);
    else await this.#disk.remove(path);
  }
}

function resultOf(changedBytes: number, { onProgress }: PassControl): PassResult {
  onProgress?.({ doneBytes: changedBytes, totalBytes: changedBytes });
  return { sentBytes: changedBytes, changedBytes, notes: [] };
}

async function readJson<T>(link: ByteLink): Promise<T> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of link.input) chunks.push(Buffer.from(chunk));
  try {
    return JSON.parse(Buffer.concat(chunks).toString()) as T;
  } catch {
    throw brokenLink('the other node ended early');
  }
}
