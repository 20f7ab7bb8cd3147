/** Tells which mounts keep data on one node. */
import { normalSource } from './normal-path.ts';

/** Directories that every node has, and in which applications keep no data. */
const systemPath = /^\/(dev|proc|sys|run(?!\/media\/)|tmp|var\/run|lib\/modules)(\/|$)|^\/$/;
const systemFile = /^\/etc\/(localtime|timezone|hostname|hosts|machine-id|resolv\.conf)$|\.sock$/;

/** Whether tasks may keep files in a bind mount of this path. `keepsData` says if these are data. */
export function isDataPath(source: string): boolean {
  const path = normalSource(source);
  return !systemPath.test(path) && !systemFile.test(path);
}

/** File systems whose data is on a server, so that every node sees it, or is lost with the mount. */
const unboundTypes: ReadonlySet<string> = new Set([
  'ceph',
  'cifs',
  'nfs',
  'nfs4',
  'ramfs',
  'smb3',
  'tmpfs',
]);

/** `driver` may be empty, which means `local`. The data of other drivers can be anywhere. */
export function isNodeLocal(
  driver: string,
  { type = '' }: Readonly<Record<string, string>>,
): boolean {
  return (driver === '' || driver === 'local') && !unboundTypes.has(type);
}
