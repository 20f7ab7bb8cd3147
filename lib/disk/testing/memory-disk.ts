/**
 * An in-memory disk for tests and the simulator. It distinguishes durable from merely written data,
 * and injects faults on request: lost or torn writes, flipped bits, a full disk, a failing sync.
 * Operations settle in the order in which they were issued. There are no symbolic links.
 */
import { resolve } from 'node:path';
import { ShoalError } from '../../errors.ts';
import type { Random } from '../../random.ts';
import {
  type Disk,
  type DiskFile,
  type FileStatus,
  type OpenMode,
  ownerOnly,
  type VisitFile,
} from '../disk.ts';
import { MemoryInode, statusOf } from './memory-inode.ts';

export type DiskOperation = 'write' | 'sync' | 'open' | 'rename' | 'remove' | 'syncDirectory';

interface Fault {
  readonly operation: DiskOperation;
  readonly path: RegExp;
  readonly error: Error;
  remaining: number;
}

/** What an operation is about to change. A change of names or attributes has no bytes. */
export interface DiskChange {
  readonly path: string;
  /** By how much the file grows. A new directory takes one byte. */
  readonly addedBytes: number;
  /** How many of the file's present bytes are replaced. */
  readonly replacedBytes: number;
}

export interface MemoryDiskOptions {
  /** Writes that exceed this total fail with ENOSPC. Default: unlimited. */
  readonly capacityBytes?: number;
  /** Awaited by each operation before it takes effect. The simulator uses it for latency. */
  readonly delay?: (operation: DiskOperation, path: string) => Promise<void>;
  /** Returns the code of an error, such as `EROFS`, to refuse a change. It then has no effect. */
  readonly refusal?: (change: DiskChange) => string | undefined;
  /** Sees the bytes of each write that was not refused. */
  readonly onWrite?: (path: string, bytes: Uint8Array) => void;
  /** The time that a write gives its file. Without it, writes leave the time alone. */
  readonly nowMs?: () => number;
  /** A directory that is a tmpfs: a power cut empties it. Default: `/run`. */
  readonly tmpfs?: string;
}

/** A directory change that is not synced yet. */
interface NameChange {
  readonly directory: string;
  apply(names: Map<string, MemoryInode>): void;
}

function directoryOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

function isWithin(directory: string, path: string): boolean {
  return path.startsWith(directory) && (path[directory.length] ?? '/') === '/';
}

/** Gives the entry `from` and all entries below it their names under `to`. */
function moveEntries<T>(entries: Map<string, T>, from: string, to: string): void {
  for (const [path, entry] of [...entries].filter(([each]) => isWithin(from, each))) {
    entries.delete(path);
    entries.set(to + path.slice(from.length), entry);
  }
}

function bytesOf(content: string | Uint8Array): Uint8Array {
  return typeof content === 'string' ? new TextEncoder().encode(content) : content;
}

function refusedError(code: string, path: string): Error {
  const text = code === 'EROFS' ? 'read-only file system' : 'no space left on device';
  return Object.assign(systemError(code, path), { message: `${code}: ${text}, '${path}'` });
}

function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code, path, syscall: 'simulated' });
}

export class MemoryDisk {
  #durableNames = new Map<string, MemoryInode>();
  #names = new Map<string, MemoryInode>();
  /** The permissions of each directory. The root has the empty name. */
  readonly #directories = new Map([['', 0o755]]);
  /** The new directories whose parents were not synced yet. */
  readonly #looseDirectories = new Set<string>();
  #unsynced: NameChange[] = [];
  #faults: Fault[] = [];
  /** Incremented by each power cut. Handles from an earlier boot fail. */
  #boot = 0;
  readonly #delay: (operation: DiskOperation, path: string) => Promise<void>;
  readonly #refusal: MemoryDiskOptions['refusal'];
  readonly #onWrite: MemoryDiskOptions['onWrite'];
  readonly #nowMs: MemoryDiskOptions['nowMs'];
  readonly #tmpfs: string;
  capacityBytes: number;
  /** `powerCut` tears writes at any byte. A test that damages files by hand may claim more. */
  sectorBytes = 1;
  /** Number of durable writes and syncs. */
  syncCount = 0;

  constructor(options: MemoryDiskOptions = {}) {
    this.capacityBytes = options.capacityBytes ?? Number.POSITIVE_INFINITY;
    this.#refusal = options.refusal;
    this.#onWrite = options.onWrite;
    this.#nowMs = options.nowMs;
    this.#tmpfs = options.tmpfs ?? '/run';
    this.#delay = options.delay ?? (() => Promise.resolve());
  }

  /** Makes the next `times` operations of this kind on matching paths fail with `code`. */
  failNext(operation: DiskOperation, path: RegExp, code = 'EIO', times = 1): void {
    const error = systemError(code, String(path));
    this.#faults.push({ operation, path, error, remaining: times });
  }

  /** Removes all pending faults. */
  clearFaults(): void {
    this.#faults = [];
  }

  /** Inverts one stored bit, like a damaged sector. */
  flipBit(path: string, offset: number, bit: number): void {
    this.#inode(path).flipBit(offset, bit);
  }

  /** Durably cuts off the end of a file. */
  cut(path: string, sizeBytes: number): void {
    const inode = this.#inode(path);
    inode.truncate(sizeBytes);
    inode.beginSync()();
  }

  /** Durably removes a file, or a directory with its content. */
  erase(path: string): void {
    this.#removeTree(path);
    this.#syncDirectory(directoryOf(path));
  }

  /** Whether there is such a file or directory. */
  has(path: string): boolean {
    return this.#names.has(path) || this.#directories.has(path);
  }

  /** Returns the paths of all files, sorted. */
  paths(): string[] {
    return [...this.#names.keys()].sort();
  }

  /** Returns the current content of a file. */
  contentOf(path: string): Uint8Array {
    return this.#inode(path).content();
  }

  /** Returns the permissions of a file or directory. */
  permissionsOf(path: string): number {
    return this.#directories.get(path) ?? this.#inode(path).status.permissions;
  }

  /** Creates a durable file and its directory. */
  place(path: string, content: string | Uint8Array): void {
    this.#makeDurableDirectory(directoryOf(path), ownerOnly.directory);
    // An earlier removal of that name must not take effect after a power cut.
    this.#syncDirectory(directoryOf(path));
    const inode = new MemoryInode(ownerOnly.file);
    inode.writeDurable(0, bytesOf(content));
    this.#names.set(path, inode);
    this.#durableNames.set(path, inode);
  }

  /**
   * Simulates a power cut. Each unsynced write is kept, lost or torn, as `random` decides. Unsynced
   * name changes survive up to a random one, and an unsynced directory may be lost with all its
   * content. All earlier mounts fail from now on.
   */
  powerCut(random: Random): void {
    this.#boot++;
    const kept = random.integer(this.#unsynced.length + 1);
    for (const change of this.#unsynced.slice(0, kept)) change.apply(this.#durableNames);
    this.#unsynced = [];
    const lost = [...this.#looseDirectories].filter(() => random.integer(2) === 0);
    for (const directory of [this.#tmpfs, ...lost]) {
      for (const entries of [this.#durableNames, this.#directories]) {
        for (const path of entries.keys()) if (isWithin(directory, path)) entries.delete(path);
      }
    }
    this.#looseDirectories.clear();
    this.#names = new Map(this.#durableNames);
    for (const path of this.#names.keys()) {
      this.#makeDurableDirectory(directoryOf(path), ownerOnly.directory);
    }
    for (const inode of new Set(this.#names.values())) inode.powerCut(random);
    this.#faults = [];
  }

  /** Returns the disk for a process that starts now. It fails after the next power cut. */
  mount(): Disk {
    const boot = this.#boot;
    // The last check and the effect are one step, so nothing changes on the disk after a power cut.
    const perform = async <T>(
      operation: DiskOperation,
      path: string,
      effect: () => T,
    ): Promise<T> => {
      this.#checkAlive(boot, path);
      await this.#perform(operation, path);
      this.#checkAlive(boot, path);
      return effect();
    };
    const removeTree = (path: string): Promise<void> =>
      perform('remove', path, () => {
        if (this.has(path)) this.#admit(path);
        this.#removeTree(path);
      });
    const admitDirectory = (path: string): void => {
      if (!this.#directories.has(path)) this.#admit(path, 1);
    };
    return {
      sectorBytes: this.sectorBytes,
      open: (path, mode) =>
        perform('open', path, () => this.#handle(boot, path, this.#openInode(path, mode), mode)),
      read: (path) =>
        perform('open', path, () => {
          const inode = this.#names.get(path);
          return inode && Buffer.from(inode.content());
        }),
      create: async (path, content, permissions) => {
        const inode = await perform('open', path, () => this.#createInode(path, permissions));
        const file = this.#handle(boot, path, inode, 'write');
        await file.write(0, bytesOf(content));
        await file.sync();
      },
      overwrite: async (path, content, permissions) => {
        const find = (): MemoryInode =>
          this.#names.get(path) ?? this.#createInode(path, permissions);
        const file = this.#handle(boot, path, await perform('open', path, find), 'write');
        await file.truncate(0);
        await file.write(0, bytesOf(content));
      },
      stat: (path) => perform('open', path, () => this.#stat(path)),
      setAccess: (path, access) => perform('write', path, () => this.#setStatus(path, access)),
      setModified: (path, modifiedMs) =>
        perform('write', path, () => this.#setStatus(path, { modifiedMs })),
      realPath: (path) => perform('open', path, () => this.#realPath(path)),
      rename: (from, to) => perform('rename', from, () => this.#rename(from, to)),
      remove: (path) =>
        perform('remove', path, () => {
          if (this.#names.has(path)) this.#admit(path);
          this.#remove(path);
        }),
      list: (directory) => perform('open', directory, () => this.#list(directory)),
      removeTree,
      removeUntrusted: async (paths) => {
        for (const path of paths) await removeTree(path);
      },
      hasEntries: (directory) => perform('open', directory, () => this.#list(directory).length > 0),
      visitFiles: (directory, visit) =>
        perform('open', directory, () => this.#visit(directory, visit)),
      isInMemory: (directory) => perform('open', directory, () => isWithin(this.#tmpfs, directory)),
      allowsPrograms: async () => true,
      makeDirectory: (directory, permissions) =>
        perform('open', directory, () => {
          admitDirectory(directory);
          this.#makeDirectory(directory, permissions);
        }),
      makeDurableDirectory: (directory, permissions = ownerOnly.directory) =>
        perform('syncDirectory', directory, () => {
          admitDirectory(directory);
          this.#makeDurableDirectory(directory, permissions);
        }),
      syncDirectory: (directory) =>
        perform('syncDirectory', directory, () => this.#syncDirectory(directory)),
      syncFileSystem: (path) => perform('sync', path, () => this.#syncAll()),
    };
  }

  /** Throws if the change is refused. */
  #admit(path: string, addedBytes = 0, replacedBytes = 0): void {
    const code = this.#refusal?.({ path, addedBytes, replacedBytes });
    if (code !== undefined) throw refusedError(code, path);
  }

  #stat(path: string): FileStatus | undefined {
    const name = resolve('/', path).replace(/\/$/, '');
    const permissions = this.#directories.get(name);
    return permissions === undefined ? this.#names.get(name)?.status : statusOf(permissions);
  }

  #setStatus(path: string, changes: Partial<FileStatus>): void {
    const inode = this.#inode(path);
    this.#admit(path);
    inode.status = { ...inode.status, ...changes };
  }

  #realPath(path: string): string {
    if (this.#stat(path) === undefined) throw systemError('ENOENT', path);
    return resolve('/', path);
  }

  #syncAll(): void {
    for (const inode of this.#names.values()) inode.beginSync()();
    this.#durableNames = new Map(this.#names);
    this.#looseDirectories.clear();
    this.#unsynced = [];
  }

  #renameDirectory(from: string, to: string): void {
    if (this.#list(to).length > 0) throw systemError('ENOTEMPTY', to);
    moveEntries(this.#directories, from, to);
    this.#change(directoryOf(to), (names) => moveEntries(names, from, to));
  }

  #rename(from: string, to: string): void {
    this.#checkDirectory(directoryOf(to));
    this.#admit(to);
    if (this.#directories.has(from)) {
      this.#renameDirectory(from, to);
      return;
    }
    const inode = this.#inode(from);
    this.#change(directoryOf(to), (names) => {
      names.delete(from);
      names.set(to, inode);
    });
  }

  #remove(path: string): void {
    if (this.#names.has(path)) this.#change(directoryOf(path), (names) => names.delete(path));
  }

  #removeTree(directory: string): void {
    const isInside = (path: string): boolean => isWithin(directory, path);
    for (const path of [...this.#names.keys()].filter(isInside).sort()) this.#remove(path);
    for (const path of this.#directories.keys()) if (isInside(path)) this.#directories.delete(path);
  }

  #makeDirectory(directory: string, permissions: number): void {
    for (let at = directory; !this.#directories.has(at); at = directoryOf(at)) {
      this.#directories.set(at, permissions);
      this.#looseDirectories.add(at);
    }
  }

  #makeDurableDirectory(directory: string, permissions: number): void {
    this.#makeDirectory(directory, permissions);
    for (let at = directory; at !== ''; at = directoryOf(at)) this.#looseDirectories.delete(at);
  }

  #checkDirectory(directory: string): void {
    if (!this.#directories.has(directory)) throw systemError('ENOENT', directory);
  }

  #syncDirectory(directory: string): void {
    this.#checkDirectory(directory);
    for (const path of this.#looseDirectories) {
      if (directoryOf(path) === directory) this.#looseDirectories.delete(path);
    }
    // The removal of a directory's entry takes its content along.
    const isSynced = ({ directory: changed }: NameChange): boolean =>
      changed === directory || (!this.#directories.has(changed) && isWithin(directory, changed));
    for (const change of this.#unsynced) if (isSynced(change)) change.apply(this.#durableNames);
    this.#unsynced = this.#unsynced.filter((change) => !isSynced(change));
  }

  #checkAlive(boot: number, path: string): void {
    if (boot !== this.#boot) throw systemError('EIO', `${path}: there was a power cut`);
  }

  #openInode(path: string, mode: OpenMode): MemoryInode {
    const inode = this.#names.get(path);
    if (inode !== undefined && mode !== 'read') this.#admit(path);
    if (inode !== undefined) return inode;
    if (mode === 'read' || !this.#directories.has(directoryOf(path))) {
      throw new ShoalError('not_found', `${path} does not exist`);
    }
    return this.#createInode(path, ownerOnly.file);
  }

  #createInode(path: string, permissions: number): MemoryInode {
    this.#checkDirectory(directoryOf(path));
    if (this.#names.has(path) || this.#directories.has(path)) throw systemError('EEXIST', path);
    this.#admit(path);
    const created = new MemoryInode(permissions);
    this.#change(directoryOf(path), (names) => names.set(path, created));
    return created;
  }

  #list(directory: string): string[] {
    const prefix = `${directory}/`;
    return [...this.#names.keys(), ...this.#directories.keys()]
      .filter((path) => path.startsWith(prefix) && !path.slice(prefix.length).includes('/'))
      .map((path) => path.slice(prefix.length))
      .sort();
  }

  #visit(directory: string, visit: VisitFile): void {
    for (const [path, inode] of this.#names) {
      if (!isWithin(directory, path)) continue;
      const file = { sizeBytes: inode.content().length, modifiedMs: inode.status.modifiedMs };
      if (visit(file) === 'stop') return;
    }
  }

  #change(directory: string, apply: (names: Map<string, MemoryInode>) => void): void {
    apply(this.#names);
    this.#unsynced.push({ directory, apply });
  }

  #inode(path: string): MemoryInode {
    const inode = this.#names.get(path);
    if (inode === undefined) throw systemError('ENOENT', path);
    return inode;
  }

  async #perform(operation: DiskOperation, path: string): Promise<void> {
    await this.#delay(operation, path);
    const fault = this.#faults.find(
      (each) => each.operation === operation && each.remaining > 0 && each.path.test(path),
    );
    if (fault === undefined) return;
    fault.remaining--;
    throw fault.error;
  }

  #checkCapacity(inode: MemoryInode, end: number): void {
    if (this.capacityBytes === Number.POSITIVE_INFINITY) return;
    const others = [...new Set(this.#names.values())].filter((each) => each !== inode);
    const used = others.reduce((sum, each) => sum + each.sizeBytes, 0);
    if (used + Math.max(inode.sizeBytes, end) > this.capacityBytes) {
      throw systemError('ENOSPC', 'no space left on device');
    }
  }

  #handle(boot: number, path: string, inode: MemoryInode, mode: OpenMode): DiskFile {
    const alive = (): void => this.#checkAlive(boot, path);
    return {
      write: async (offset, bytes) => {
        alive();
        const addedBytes = Math.max(0, offset + bytes.length - inode.sizeBytes);
        try {
          this.#admit(path, addedBytes, Math.max(0, bytes.length - addedBytes));
        } catch (error) {
          await this.#delay('write', path);
          throw error;
        }
        this.#onWrite?.(path, bytes);
        if (this.#nowMs) inode.status = { ...inode.status, modifiedMs: this.#nowMs() };
        const confirm = inode.write(offset, bytes);
        await this.#perform('write', path);
        alive();
        this.#checkCapacity(inode, offset + bytes.length);
        if (mode !== 'durable') return;
        confirm();
        this.syncCount++;
      },
      read: async (offset, length) => {
        await this.#delay('open', path);
        alive();
        return inode.read(offset, length);
      },
      sync: async () => {
        alive();
        const confirm = inode.beginSync();
        await this.#perform('sync', path);
        alive();
        confirm();
        this.syncCount++;
      },
      truncate: async (sizeBytes) => {
        alive();
        this.#admit(path);
        inode.truncate(sizeBytes);
        await this.#perform('write', path);
        alive();
      },
      size: async () => {
        await this.#delay('open', path);
        return inode.sizeBytes;
      },
      close: () => Promise.resolve(),
    };
  }
}
