/** Creates user namespaces, and mounts that show the owners of files as such a namespace maps them. */

import { closeSync, openSync, writeFileSync } from 'node:fs';
import { Limiter } from '../limiter.ts';
import { withUnshared } from '../process/unshare.ts';
import { call } from './native.ts';

/** Maps `count` ids of users and of groups, from `inside` in the namespace, to ids of the node. */
export interface IdRow {
  readonly inside: number;
  readonly outside: number;
  readonly count: number;
}

const syscalls = { openTree: 428, moveMount: 429, mountSetattr: 442 } as const;
const currentDirectory = -100;
const pathFlag = { empty: 0x1000, recursive: 0x8000 } as const;
const treeFlag = { clone: 1, closeOnExec: 0o2000000 } as const;
const fromEmptyPath = 4;
const idmapAttribute = 0x10_0000n;
/** NOSUID, NODEV and NOEXEC. */
const lockedAttributes = 0b1110n;
const privatePropagation = 0x4_0000n;
/** NS_GET_USERNS. */
const getOwner = 0xb701;
/** Each concurrent creation needs its own shell, so a burst waits for two of them. */
const creationsMax = 2;
const turns = new Limiter(creationsMax);

/**
 * Calls `work` with a process in a new user namespace, which owns the `others` that are made with it,
 * such as `--net`. Errors: unavailable, and EPERM if the node does not have these ids itself.
 */
export function withUserNamespace<T>(
  rows: readonly IdRow[],
  others: readonly string[],
  work: (pid: number) => Promise<T>,
): Promise<T> {
  const map = rows.map(({ inside, outside, count }) => `${inside} ${outside} ${count}\n`).join('');
  const mapAndWork = (pid: number): Promise<T> => {
    for (const file of ['uid_map', 'gid_map']) writeFileSync(`/proc/${pid}/${file}`, map);
    return work(pid);
  };
  return turns.run(() => withUnshared(['--user', ...others], mapAndWork));
}

/** Returns a descriptor, which keeps the new namespace alive. */
export function openUserNamespace(rows: readonly IdRow[]): Promise<number> {
  return withUserNamespace(rows, [], async (pid) => openSync(`/proc/${pid}/ns/user`, 'r'));
}

/** Returns a descriptor of the user namespace that owns the namespace at `path`. */
export function openOwnerOf(path: string): number {
  const fd = openSync(path, 'r');
  try {
    return call(`find the owner of the namespace ${path}`, 'ioctl', fd, getOwner, null);
  } finally {
    closeSync(fd);
  }
}

export interface MountChanges {
  /** The mount shows each owner on the disk as that id of this user namespace. */
  readonly namespaceFd?: number | undefined;
  /** Clears `nosuid`, `nodev` and `noexec`, which a process in a user namespace cannot do. */
  readonly clearsFlags?: boolean;
}

/**
 * Mounts `source` and all below it at `target`. Errors: `SystemError`, with EINVAL if a file system
 * cannot map owners.
 */
export function mountMapped(
  source: string,
  target: string,
  { namespaceFd, clearsFlags }: MountChanges,
): void {
  const purpose = `map the owners of the files in ${source}`;
  const flags = treeFlag.clone | treeFlag.closeOnExec | pathFlag.recursive;
  const tree = call(purpose, 'openTree', syscalls.openTree, currentDirectory, source, flags);
  const change = (scope: number, ...fields: readonly bigint[]): void => {
    const attributes = BigUint64Array.from(fields);
    call(
      purpose,
      'mountSetattr',
      syscalls.mountSetattr,
      tree,
      '',
      scope,
      attributes,
      attributes.byteLength,
    );
  };
  try {
    const set = namespaceFd === undefined ? 0n : idmapAttribute;
    // A copy of a shared mount would pass its own unmounting on to the original's children.
    change(
      pathFlag.empty | pathFlag.recursive,
      set,
      0n,
      privatePropagation,
      BigInt(namespaceFd ?? 0),
    );
    if (clearsFlags) change(pathFlag.empty, 0n, lockedAttributes, 0n, 0n);
    call(
      purpose,
      'moveMount',
      syscalls.moveMount,
      tree,
      '',
      currentDirectory,
      target,
      fromEmptyPath,
    );
  } finally {
    closeSync(tree);
  }
}
