/** Adds the volumes and bind mounts of a container to a private mount of its root directory. */
import { type FileHandle, open, stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { type Clock, within } from '#lib/clock';
import { explain, ShoalError, unlessMissing } from '#lib/errors';
import { entryPath, fromBytes, makeDirectories, toBytes, walk } from '#lib/files/walk';
import type { OciMount } from '../../oci/oci.ts';
import { type ChildError, startFileProgram } from '../../runtime/file-program.ts';
import { bindIn } from './private-mounts.ts';

const mountPointMode = 0o755;
/** The file system of a plugin may have to ask its server. */
const childMsMax = 30_000;

export interface Binds {
  readonly mounts: readonly OciMount[];
  /** Where the root directory is mounted in the namespace. */
  readonly mountPoint: string;
  /** The path of the mount namespace. */
  readonly namespace: string;
  /** The owner of new mount points, if not the node's root. */
  readonly firstId?: number | undefined;
}

export interface BindsReport {
  readonly mountPaths?: readonly string[];
  readonly error?: ChildError;
}

/** Like `bindAll`, for sources and targets on a file system that may block for ever. */
export async function bindAllInChild(
  root: FileHandle,
  binds: Binds,
  clock: Clock,
): Promise<readonly string[]> {
  const failed = (reason: string): ChildError => {
    return {
      code: 'unavailable',
      message: `the files of the container cannot be mounted: ${reason}`,
    };
  };
  const child = startFileProgram(root);
  const reporting = new Promise<BindsReport>((resolve) => {
    child.on('message', resolve);
    child.on('error', (error) => resolve({ error: failed(explain(error)) }));
    child.on('disconnect', () => resolve({ error: failed('the process has ended') }));
  });
  child.send({ binds });
  const report = await within(clock, childMsMax, reporting);
  child.kill('SIGKILL');
  for (const stream of [child.stdin, child.stdout]) stream?.destroy();
  if (report?.mountPaths !== undefined) return report.mountPaths;
  const { code, message } = report?.error ?? failed('they do not answer: check its volume plugins');
  throw new ShoalError(code, message);
}

/**
 * Adds the bind mounts in their order, and returns the paths of all mounts. A mount whose source is
 * gone, such as a secret of a task that has ended, is left out.
 */
export async function bindAll(
  root: FileHandle,
  { mounts, mountPoint, namespace, firstId }: Binds,
): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const { destination, source, options, type } of mounts) {
    const stats = type === 'bind' ? await unlessMissing(stat(source)) : undefined;
    if (stats === undefined) {
      paths.push(posix.normalize(destination));
      continue;
    }
    const path = await makeTarget(root, destination, stats.isDirectory(), firstId);
    const target = `${mountPoint}${path}`;
    paths.push(path);
    await bindIn(namespace, { source, target, isReadOnly: options.includes('ro') });
  }
  return paths;
}

/** Creates the target like the start of the container would, and returns its path without links. */
async function makeTarget(
  root: FileHandle,
  destination: string,
  isDirectory: boolean,
  ownerId: number | undefined,
): Promise<string> {
  const path = toBytes(destination);
  if (isDirectory) {
    const made = await makeDirectories(root, path, mountPointMode, ownerId);
    await made.close();
    return fromBytes(made.path);
  }
  const found = await walk(root, path, true);
  await found.close();
  if (found.stats === undefined) {
    const { dir, base } = posix.parse(found.path);
    const parent = await makeDirectories(root, dir, mountPointMode, ownerId);
    try {
      await using file = await open(entryPath(parent.directory, base), 'ax', mountPointMode);
      if (ownerId !== undefined) await file.chown(ownerId, ownerId);
    } finally {
      await parent.close();
    }
  }
  return fromBytes(found.path);
}
