/** Creates, enters and deletes network namespaces. They are compatible with those of `ip netns`. */
import {
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { constants as os } from 'node:os';
import { dirname } from 'node:path';
import { tryLock } from './files.ts';
import { type Call, call, checked, SystemError, tryCall } from './native.ts';
import { tryCallsOn } from './threads.ts';

const newNetwork = 0x4000_0000;
export const bindFlag = 0x1000;
const mountFlag = { bind: bindFlag, recursive: 0x4000, shared: 0x10_0000 } as const;
const detach = 2;
const threadNamespace = '/proc/thread-self/ns/net';

let homeFd: number | undefined;

/** The namespace of this process. */
function home(): number {
  homeFd ??= openSync(threadNamespace, 'r');
  return homeFd;
}

/**
 * Runs `work` inside a namespace, or right here without a path. Sockets and files of /proc/sys/net
 * that it opens stay in that namespace. It must neither await nor start a process or thread.
 * Meanwhile /proc/net shows the namespace to all threads, so read it only with `readProcNet`.
 * Errors: ENOENT if the namespace does not exist, EINVAL if the file is not a namespace.
 */
export function inNamespace<T>(netnsPath: string | undefined, work: () => T): T {
  if (netnsPath === undefined) return work();
  const before = home();
  const fd = openSync(netnsPath, 'r');
  try {
    call(`enter the network namespace ${netnsPath}`, 'setns', fd, newNetwork);
  } finally {
    closeSync(fd);
  }
  try {
    return work();
  } finally {
    const result = tryCall('setns', before, newNetwork);
    if (result < 0) die(`cannot leave the network namespace ${netnsPath}: error ${-result}`);
  }
}

/** Ends the process without running handlers, which would act on a container's network. */
function die(message: string): void {
  try {
    writeSync(2, `${message}\n`);
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}

/**
 * Makes the directory a shared mount, so that a deletion reaches all mount namespaces. An empty
 * directory gets a tmpfs: bound onto itself, it would hold each namespace twice, and runc copies
 * all mounts of the node for each container. Errors: EAGAIN while `ip netns add` does the same.
 */
export function shareDirectory(directory: string): void {
  const share: Call = ['mount', '', directory, 'none', mountFlag.shared, ''];
  if (tryCall(...share) === 0) return;
  mkdirSync(directory, { recursive: true, mode: 0o755 });
  const purpose = `mount the directory ${directory}`;
  const fd = openSync(directory, 'r');
  try {
    if (!tryLock(fd)) throw new SystemError(purpose, os.errno.EAGAIN);
    if (tryCall(...share) === 0) return;
    const isEmpty = readdirSync(directory).length === 0;
    if (!isEmpty || tryCall('mount', 'netns', directory, 'tmpfs', 0, 'mode=755') < 0)
      call(
        purpose,
        'mount',
        directory,
        directory,
        'none',
        mountFlag.bind | mountFlag.recursive,
        '',
      );
    call(purpose, ...share);
  } finally {
    closeSync(fd);
  }
}

/**
 * Creates a namespace that lives as long as its file. With `pid`, the file names the namespace of
 * that process instead. Errors: EEXIST if the file exists.
 */
export async function createNamespace(netnsPath: string, pid?: number): Promise<void> {
  const leave: Call = ['setns', home(), newNetwork];
  shareDirectory(dirname(netnsPath));
  closeSync(openSync(netnsPath, constants.O_CREAT | constants.O_EXCL, 0));
  try {
    const source = pid === undefined ? threadNamespace : `/proc/${pid}/ns/net`;
    const keep: Call = ['mount', source, netnsPath, 'none', mountFlag.bind, ''];
    // If the worker stays in the namespace, it only keeps it alive until its next use or its end.
    const calls: Call[] = pid === undefined ? [['unshare', newNetwork], keep, leave] : [keep];
    const result = await tryCallsOn('quick', ...calls);
    checked(`create the network namespace ${netnsPath}`, result);
  } catch (error) {
    tryCall('umount2', netnsPath, detach);
    rmSync(netnsPath, { force: true });
    throw error;
  }
}

/** Takes the mount at `path` away with all below it, if there is one. Its users keep it alive. */
export async function unmount(path: string): Promise<void> {
  const result = await tryCallsOn('slow', ['umount2', path, detach]);
  // EINVAL: a crash has left the path without its mount.
  if (result !== -os.errno.EINVAL && result !== -os.errno.ENOENT)
    checked(`unmount ${path}`, result);
}

/** Removes the file of a namespace, if it exists. Processes and sockets keep the namespace alive. */
export async function deleteNamespace(netnsPath: string): Promise<void> {
  await unmount(netnsPath);
  rmSync(netnsPath, { force: true });
}

/** A key with slashes, such as `net/ipv4/conf/eth0.5/forwarding`, keeps its dots. */
function sysctlPath(key: string): string {
  return `/proc/sys/${key.includes('/') ? key : key.replaceAll('.', '/')}`;
}

export function readSysctl(netnsPath: string | undefined, key: string): string {
  return inNamespace(netnsPath, () => readFileSync(sysctlPath(key), 'utf8')).trim();
}

/** Writes settings in order, and stops at the first error. */
export function writeSysctls(
  netnsPath: string | undefined,
  settings: Readonly<Record<string, string>>,
): void {
  inNamespace(netnsPath, () => {
    for (const [key, value] of Object.entries(settings))
      writeFileSync(sysctlPath(key), `${value}\n`, { flag: 'r+' });
  });
}
