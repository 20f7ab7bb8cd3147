/**
 * Listens on unix sockets. Only root and one group can connect, from the first moment. The socket
 * of a dead daemon is replaced; a socket that a program still serves is not.
 */
import { once } from 'node:events';
import { chmod, chown, lstat, mkdir, rename, rm } from 'node:fs/promises';
import { createConnection, type Server } from 'node:net';
import { dirname } from 'node:path';
import { hasCode, ShoalError, unlessMissing } from '#lib/errors';

export interface UnixListener {
  /** Stops accepting and removes its own socket; resolves when all connections have ended. */
  close(): Promise<void>;
}

/**
 * Read and write for owner and group only: a program that can write to the socket is as powerful as
 * root.
 */
const socketMode = 0o660;
const socketUmask = 0o117;
/** The longest path that fits into a unix socket address on Linux. */
const pathLengthMax = 107;

/** `unix:///path`, or a bare absolute path. Throws `invalid_argument` for anything else. */
export function socketPathOf(host: string): string {
  const path = host.startsWith('unix://') ? host.slice('unix://'.length) : host;
  if (!path.startsWith('/')) {
    throw new ShoalError(
      'invalid_argument',
      `cannot listen on ${host}: only unix sockets are served, such as unix:///run/shoal.sock`,
    );
  }
  if (Buffer.byteLength(path) > pathLengthMax) {
    throw new ShoalError(
      'invalid_argument',
      `cannot listen on ${host}: the path of a unix socket has at most ${pathLengthMax} bytes`,
    );
  }
  return path;
}

/** Whether a program accepts connections at `path`. */
function isServed(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createConnection(path);
    probe.on('connect', () => {
      probe.destroy();
      resolve(true);
    });
    // Any other error means that a program is there, perhaps too busy to accept.
    probe.on('error', (error) => resolve(!hasCode(error, 'ECONNREFUSED', 'ENOENT')));
  });
}

/** Throws `failed_precondition` unless `path` is free or holds the socket of a dead daemon. */
async function requireFree(path: string): Promise<void> {
  const stats = await unlessMissing(lstat(path));
  if (stats === undefined) return;
  if (!stats.isSocket()) {
    throw new ShoalError(
      'failed_precondition',
      `cannot listen on ${path}: the file there is not a socket; remove it`,
    );
  }
  if (await isServed(path)) {
    throw new ShoalError(
      'failed_precondition',
      `cannot listen on ${path}: another program serves it. Stop that one (if it is systemd: ` +
        'systemctl stop shoald.socket) or choose another path',
    );
  }
}

function listenOnce(server: Server, path: string): Promise<unknown> {
  // `listen` creates the socket synchronously, so no other file gets this mask.
  const mask = process.umask(socketUmask);
  try {
    return once(server.listen(path), 'listening');
  } finally {
    process.umask(mask);
  }
}

/** The socket is created here and then renamed to `path`. */
function temporaryPath(path: string): string {
  return Buffer.byteLength(path) < pathLengthMax ? `${path}~` : `${path.slice(0, -1)}~`;
}

export async function listenUnix(
  server: Server,
  path: string,
  groupId: number | undefined,
): Promise<UnixListener> {
  await mkdir(dirname(path), { recursive: true });
  await requireFree(path);
  const temporary = temporaryPath(path);
  await rm(temporary, { force: true });
  await listenOnce(server, temporary);
  await chmod(temporary, socketMode);
  if (groupId !== undefined) await chown(temporary, process.getuid?.() ?? 0, groupId);
  // Closing the server removes any file at the path where it was created. After this rename
  // only `close` below removes the socket, and only if it is still ours: by then another engine may
  // have put its own socket there.
  await rename(temporary, path);
  const { ino } = await lstat(path);
  return {
    close: async () => {
      const found = await lstat(path).catch(() => undefined);
      if (found?.ino === ino) await rm(path, { force: true });
      await closeServer(server);
    },
  };
}

/**
 * Accepts connections from a listening socket that another process keeps open. Its file and its
 * backlog outlive this process, so clients only wait while the daemon restarts.
 */
export async function listenInherited(server: Server, fd: number): Promise<UnixListener> {
  await once(server.listen({ fd }), 'listening');
  // The socket's file belongs to the other process, so it stays.
  return { close: () => closeServer(server) };
}

export function closeServer(server: Server): Promise<void> {
  return new Promise((resolve, reject) => {
    server.close((error) => (error === undefined ? resolve() : reject(error)));
  });
}
