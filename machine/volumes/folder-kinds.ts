/**
 * Finds out what the source of a writable bind mount holds. It reads mount tables and the names of
 * files, and never touches a shared file system, whose server may hang.
 */
import { posix } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { hasCode } from '#lib/errors';
import { type FolderKind, kindByPaths } from '#model/volumes/folders';
import {
  type BindPaths,
  isConfigurationFile,
  isDataName,
  roleOfBind,
} from '#model/volumes/path-roles';
import { mountContaining, mountsIn } from './file-system.ts';
import { normalizePath } from './node-paths.ts';

/** `9p` and `virtiofs` are missing: they show a folder of a hypervisor, which other nodes may lack. */
const sharedTypes: ReadonlySet<string> = new Set([
  ...['nfs', 'nfs4', 'cifs', 'smb3', 'afs', 'ceph', 'glusterfs'],
  ...['beegfs', 'gfs2', 'gpfs', 'lustre', 'ocfs2', 'panfs', 'pvfs2', 'wekafs'],
  ...['ceph-fuse', 'cubefs', 'juicefs', 'lizardfs', 'mfs', 'moosefs', 'saunafs', 'seaweedfs'],
  ...['blobfuse2', 'gcsfuse', 'geesefs', 'goofys', 'rclone', 's3fs', 'sshfs'],
]);

/** No program has more files of configuration. A folder with more counts as data. */
const entriesMax = 2_000;

export type FolderDisk = Pick<Disk, 'read' | 'list'>;

/**
 * `path` is that of the node, or with `pid` that of a mount in the container of this process. Rejects
 * if the mount table cannot be read.
 */
async function typeAt(disk: FolderDisk, path: string, pid?: number): Promise<string | undefined> {
  const table = await disk.read(`/proc/${pid ?? 'self'}/mountinfo`).catch((error: unknown) => {
    // The process has ended.
    if (pid !== undefined && hasCode(error, 'ESRCH', 'EINVAL')) return undefined;
    throw error;
  });
  const mount = mountContaining(table?.toString() ?? '', normalizePath(path));
  return pid === undefined || mount?.point === normalizePath(path) ? mount?.type : undefined;
}

function isSharedType(type = ''): boolean {
  return sharedTypes.has(type.replace(/^fuse\./, ''));
}

/** Does not follow symbolic links. Rejects if the mount table cannot be read. */
export async function isOnShare(disk: FolderDisk, path: string): Promise<boolean> {
  return isSharedType(await typeAt(disk, path));
}

/** Whether a share is mounted below the path. Rejects if the mount table cannot be read. */
export async function hasShareBelow(disk: FolderDisk, path: string): Promise<boolean> {
  const table = (await disk.read('/proc/self/mountinfo'))?.toString() ?? '';
  const folder = posix.join(normalizePath(path), '/');
  return mountsIn(table).some(({ point, type }) => point.startsWith(folder) && isSharedType(type));
}

/** Undefined for a file. */
function namesIn(disk: FolderDisk, path: string): Promise<string[] | undefined> {
  return disk.list(path).catch((error: unknown) => {
    if (hasCode(error, 'ENOTDIR')) return undefined;
    throw error;
  });
}

/** With `isStrict`, each file must have the name of a configuration file. */
async function holdsData(disk: FolderDisk, source: string, isStrict: boolean): Promise<boolean> {
  const paths = [normalizePath(source)];
  for (const path of paths) {
    const name = posix.basename(path);
    const names = await namesIn(disk, path);
    if (names === undefined && isStrict && !isConfigurationFile(name)) return true;
    if (path !== paths[0] && isDataName(name) && names?.length !== 0) return true;
    if (paths.length + (names?.length ?? 0) > entriesMax) return true;
    const others = (names ?? []).filter((one) => one !== '.git' && !isConfigurationFile(one));
    paths.push(...others.map((one) => posix.join(path, one)));
  }
  return false;
}

/** Whether a program can turn the folder into one with data while it runs. */
export function mayChangeKind(bind: BindPaths): boolean {
  return ['configuration', 'settings'].includes(roleOfBind(bind));
}

/**
 * `pid` is the container's process, or 0 before its start. Its mounts show what it has really got.
 * Rejects if a mount table or the folder cannot be read.
 */
export async function kindOfFolder(
  disk: FolderDisk,
  bind: BindPaths,
  pid: number,
): Promise<FolderKind> {
  const role = roleOfBind(bind);
  if (role === 'system' || role === 'logs') return 'configuration';
  const inside = pid > 0 ? await typeAt(disk, bind.target, pid) : undefined;
  if (isSharedType(inside ?? (await typeAt(disk, bind.source)))) return 'shared';
  if (!mayChangeKind(bind)) return kindByPaths(bind);
  const hasData = await holdsData(disk, bind.source, role === 'settings');
  return hasData ? 'data' : 'configuration';
}
