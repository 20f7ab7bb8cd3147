/**
 * Lists the unix sockets on which programs listen. Reads the kernel's table instead of connecting.
 */
import { readProcNet } from '#lib/linux/kernel-files';

export interface ListeningSocket {
  /** Inode of the socket itself, not of its file. */
  readonly inode: number;
  /** The path to which the program bound the socket. */
  readonly path: string;
}

/** The kernel's `__SO_ACCEPTCON` flag: the socket accepts connections. */
const acceptsConnectionsFlag = 0x10000;

/** The rows of `/proc/net/unix` that have a path and accept connections. */
export function parseListeningSockets(table: string): ListeningSocket[] {
  return table.split('\n').flatMap((line) => {
    const match = /^\S+ \S+ \S+ (\S+) \S+ \S+ +(\d+) (\/.*)$/.exec(line);
    const [, flags = '0', inode, path = ''] = match ?? [];
    return (Number.parseInt(flags, 16) & acceptsConnectionsFlag) === 0
      ? []
      : [{ inode: Number(inode), path }];
  });
}

/** Listening sockets of this network namespace; empty if the kernel's table cannot be read. */
export async function listeningSockets(): Promise<readonly ListeningSocket[]> {
  return parseListeningSockets((await readProcNet('unix').catch(() => undefined)) ?? '');
}

/** `/var/run` is a symbolic link to `/run`. */
export function plainSocketPath(path: string): string {
  return path.replace(/^\/var\/run\//, '/run/');
}
