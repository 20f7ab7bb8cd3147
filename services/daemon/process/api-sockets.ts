/**
 * Chooses the sockets of the API: those that systemd passes to the daemon, and those that the
 * daemon creates.
 */
import { readlink } from 'node:fs/promises';
import { type ListeningSocket, plainSocketPath } from '#services/daemon/api/http/unix-table';
import {
  dockerSocket,
  type Flags,
  inheritedSockets,
  ownSocket,
} from '#services/daemon/options/flags';

export interface InheritedSocket {
  readonly fd: number;
  /** Where clients find it; empty if the kernel does not report a path. */
  readonly path: string;
}

export interface ApiSockets {
  /** File descriptors of inherited sockets. */
  readonly inherited: readonly number[];
  readonly hosts: readonly string[];
  readonly optionalHosts: readonly string[];
  /** The socket for containers that mount Docker's socket. */
  readonly forContainers: string;
}

const scheme = 'unix://';
const pathOf = (host: string): string => plainSocketPath(host.slice(scheme.length));

/** Finds the socket paths of inherited file descriptors. */
export async function withPaths(
  fds: readonly number[],
  sockets: readonly ListeningSocket[],
): Promise<InheritedSocket[]> {
  return Promise.all(
    fds.map(async (fd) => {
      const link = await readlink(`/proc/self/fd/${fd}`).catch(() => '');
      const found = sockets.find(({ inode }) => link === `socket:[${inode}]`);
      return { fd, path: plainSocketPath(found?.path ?? '') };
    }),
  );
}

/**
 * Paths where only this daemon listens. A Docker Engine that starts later takes its own path over.
 */
export function unsharedPaths(
  kept: readonly InheritedSocket[],
  sockets: readonly ListeningSocket[],
): readonly string[] {
  const others = sockets.map(({ path }) => plainSocketPath(path));
  return kept
    .map(({ path }) => path)
    .filter((path) => others.filter((other) => other === path).length === 1);
}

/**
 * Does not listen again on the path of an inherited socket, which units of older versions also name
 * with -H. If systemd passed no socket, the daemon creates its usual one, so that the node can be
 * reached.
 */
export function chooseSockets(
  { hosts, optionalHosts }: Pick<Flags, 'hosts' | 'optionalHosts'>,
  kept: readonly InheritedSocket[],
): ApiSockets {
  const isOurs = (host: string): boolean => !kept.some(({ path }) => path === pathOf(host));
  const named = hosts.flatMap((host) => {
    if (host !== inheritedSockets) return [host];
    return kept.length === 0 ? [ownSocket] : [];
  });
  const own = [...new Set(named)].filter(isOurs);
  // Prefer inherited sockets, which outlive the daemon. Docker's path comes last, because a Docker
  // Engine may take it over.
  const paths = [...kept.map(({ path }) => path), ...[...own, ...optionalHosts].map(pathOf)];
  const usable = paths.filter((path) => path !== '');
  const forContainers = usable.find((path) => path !== pathOf(dockerSocket)) ?? usable[0] ?? '';
  return {
    inherited: kept.map(({ fd }) => fd),
    hosts: own,
    optionalHosts: optionalHosts.filter(isOurs),
    forContainers,
  };
}
