/**
 * Checks what the runtime has mounted for a `volume-subpath`, before the container's process starts.
 * Another container with the volume may have put a symbolic link at that path for a moment.
 */
import { open } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';
import { codeOf, type Place, toBytes, walk } from '#lib/files/walk';
import { plainRuntime } from '#proto/model/runtimes';
import type { MountRequest } from '../../runtime/types.ts';
import type { ContainerRecord } from './record.ts';

/** The node sees the mounts of these runtimes. Others may run the container in a sandbox. */
const visibleRuntimes = [plainRuntime, 'crun'];

export function subpathMountsOf({
  request,
  runtime = plainRuntime,
}: Pick<ContainerRecord, 'request' | 'runtime'>): readonly MountRequest[] {
  if (!visibleRuntimes.includes(runtime)) return [];
  return request.mounts.filter(({ volume, subpath }) => volume !== undefined && subpath);
}

/** Undefined if the path cannot be followed. */
async function find(root: string, path: string): Promise<Place | undefined> {
  const top = await open(root);
  try {
    const place = await walk(top, toBytes(path), true);
    await place.close();
    return place;
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
    return undefined;
  } finally {
    await top.close();
  }
}

/** `root` is that of the created container, as the node sees it. */
export async function requireOwnSubpaths(
  root: string,
  mounts: readonly MountRequest[],
): Promise<void> {
  for (const { source, target, volume, subpath } of mounts) {
    const [wanted, mounted] = await Promise.all([find('/', source), find(root, target)]);
    const [a, b] = [wanted?.stats, mounted?.stats];
    const isSame = a !== undefined && a.dev === b?.dev && a.ino === b.ino;
    if (isSame && wanted?.path === toBytes(source)) continue;
    throw new ShoalError(
      'failed_precondition',
      `"${subpath}" in volume ${volume} was replaced while it was being mounted at ${target}`,
    );
  }
}
