/**
 * The disk operations of the daemon, each with an exact promise about what survives a power cut.
 * system-disk.ts implements them on a real file system, testing/memory-disk.ts in memory with
 * injected faults. An error of a write or a sync is final and must not be retried: the kernel may
 * have dropped the dirty pages, and the next sync would report success.
 */

/** Most files hold secrets, so only the owner has access unless the caller says otherwise. */
export const ownerOnly = { file: 0o600, directory: 0o700 } as const;

/**
 * `read`: the file must exist. `write`: the file is created if missing, and writes survive a power
 * cut once `sync` has resolved. `durable`: like `write`, but each write is on disk once it resolves
 * (`O_DSYNC`).
 */
export type OpenMode = 'read' | 'write' | 'durable';

/** An open file. It stays readable after its name is removed or replaced. */
export interface DiskFile {
  /** Writes all of `bytes` at `offset`. Rejects if fewer bytes could be written. */
  write(offset: number, bytes: Uint8Array): Promise<void>;
  /** Reads `length` bytes at `offset`, or fewer at the end of the file. */
  read(offset: number, length: number): Promise<Uint8Array>;
  /** Once it resolves, everything written so far, and the file size, survive a power cut. */
  sync(): Promise<void>;
  truncate(sizeBytes: number): Promise<void>;
  size(): Promise<number>;
  close(): Promise<void>;
}

export interface FileAccess {
  readonly uid: number;
  readonly gid: number;
  readonly permissions: number;
}

export interface FileStatus extends FileAccess {
  readonly modifiedMs: number;
}

export type VisitFile = (file: {
  readonly sizeBytes: number;
  readonly modifiedMs: number;
}) => 'stop' | undefined;

export interface Disk {
  /** A crash keeps or loses each aligned piece of this size of a write as a whole. */
  readonly sectorBytes: number;
  /** Rejects with `ShoalError('not_found')` if mode is `read` and the file does not exist. */
  open(path: string, mode: OpenMode): Promise<DiskFile>;
  /** Returns the content of the file, or undefined if it does not exist. */
  read(path: string): Promise<Buffer | undefined>;
  /**
   * Creates a file and syncs its content; the name is durable after `syncDirectory`. Rejects with
   * `EEXIST` if the name is taken, even by a symbolic link. Other failures may leave a part of it.
   */
  create(path: string, content: string | Uint8Array, permissions: number): Promise<void>;
  /**
   * Replaces the content of a file in place, so that mounts of the file show it. Creates a missing
   * file with `permissions`. It syncs nothing.
   */
  overwrite(path: string, content: string | Uint8Array, permissions: number): Promise<void>;
  /** Describes a file or directory, or returns undefined if there is none. Follows links. */
  stat(path: string): Promise<FileStatus | undefined>;
  /** Sets the owner and the exact permissions of a file. It syncs nothing. */
  setAccess(path: string, access: FileAccess): Promise<void>;
  /** Sets the modification time of a file. It syncs nothing. */
  setModified(path: string, atMs: number): Promise<void>;
  /** Returns the path without symbolic links and `..`. Rejects with `ENOENT` if nothing is there. */
  realPath(path: string): Promise<string>;
  /**
   * Replaces `to` if it exists; a directory replaces only an empty one. Durable after
   * `syncDirectory`.
   */
  rename(from: string, to: string): Promise<void>;
  /** Does nothing if the file does not exist. Durable after `syncDirectory`. */
  remove(path: string): Promise<void>;
  /**
   * Removes a directory with its content, if it exists. Mount points in it are only emptied. It
   * syncs nothing.
   */
  removeTree(directory: string): Promise<void>;
  /**
   * Removes trees that a container has written to, however deep they are. Rejects with
   * `ShoalError('unavailable')` if anything stays, also a mount point. It syncs nothing.
   */
  removeUntrusted(paths: readonly string[]): Promise<void>;
  /** Returns the sorted names in a directory, or an empty list if it does not exist. */
  list(directory: string): Promise<string[]>;
  /** Whether the directory exists and is not empty. It does not read the whole directory. */
  hasEntries(directory: string): Promise<boolean>;
  /**
   * Visits the regular files of a tree that a container may be writing to, in any order and without
   * other mounts. Rejects with `ShoalError('unavailable')` if a part of it cannot be read.
   */
  visitFiles(directory: string, visit: VisitFile, signal?: AbortSignal): Promise<void>;
  /** Whether the directory is on a file system whose files never reach a disk. */
  isInMemory(directory: string): Promise<boolean>;
  /** False if the directory's mount has `noexec`. The directory must be writable. */
  allowsPrograms(directory: string): Promise<boolean>;
  /** Creates the directory and its parents, unless they exist. It syncs nothing. */
  makeDirectory(directory: string, permissions: number): Promise<void>;
  /** Creates the directory and its parents. They are durable once it resolves. */
  makeDurableDirectory(directory: string, permissions?: number): Promise<void>;
  /** Makes created, renamed and removed names in `directory` durable. */
  syncDirectory(directory: string): Promise<void>;
  /** Makes everything on the file system of `path` durable. `what` names the files in the error. */
  syncFileSystem(path: string, what: string): Promise<void>;
}
