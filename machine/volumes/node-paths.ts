/**
 * Maps paths of a Docker Engine, which published command lines mount into containers, to the
 * counterparts on this node.
 */
import { posix } from 'node:path';
import { dockerRoot } from '#model/volumes/engine-paths';

export interface NodePaths {
  /** The socket of this node's own API; empty if it has none. */
  readonly apiSocket: string;
  /** The directory of local volumes. It has the same layout as Docker's. */
  readonly volumes: string;
  /** Whether a Docker Engine is or was installed here: then its paths stay as they are. */
  readonly hasDockerVolumes: boolean;
}

const socketPaths = new Set(['/var/run/docker.sock', '/run/docker.sock']);
export const dockerVolumes = `${dockerRoot}/volumes`;

/** Some shells on Windows only leave a path unchanged if it is written `//var/run/docker.sock`. */
export function normalizePath(path: string): string {
  return posix
    .normalize(path)
    .replace(/^\/+/, '/')
    .replace(/(.)\/$/, '$1');
}

/** Whether the path is the engine's socket. A directory must never be created there. */
export function isSocketPath(path: string): boolean {
  return socketPaths.has(normalizePath(path));
}

/** Whether the path is the directory of the engine's socket, whose content no mapping changes. */
export function isSocketDirectory(path: string): boolean {
  return isSocketPath(`${path}/docker.sock`);
}

/** Whether the path is the directory with all volumes of an Engine. */
export function isVolumesPath(source: string, dataRoot = dockerRoot): boolean {
  return normalizePath(source) === `${dataRoot}/volumes`;
}

/** Where the source of a bind mount leads on this node. All other paths stay as they are. */
export function resolveNodePath(source: string, paths: NodePaths): string {
  const path = normalizePath(source);
  if (socketPaths.has(path)) return paths.apiSocket === '' ? path : paths.apiSocket;
  if (paths.hasDockerVolumes) return source;
  if (path !== dockerVolumes && !path.startsWith(`${dockerVolumes}/`)) return source;
  return `${paths.volumes}${path.slice(dockerVolumes.length)}`;
}
