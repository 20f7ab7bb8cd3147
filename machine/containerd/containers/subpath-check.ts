/**
 * Checks what the runtime has mounted for a `volume-subpath`, before the container's process starts.
 * Another container with the volume may have put a symbolic link at that path for a moment.
 */
import { open, realpath } from 'node:fs/promises';
import { ShoalError, unlessMissing } from '#lib/errors';
import { codeOf, type Place, toBytes, walk } from '#lib/files/walk';
import { isNativeRuntime, plainRuntime } from '#model/service/runtimes';
import type { OciMount } from '../../oci/oci.ts';
import { currentSourceOf } from '../../runtime/mount-source.ts';
import type { MountRequest } from '../../runtime/types.ts';
import type { ContainerRecord } from './record.ts';

export const isSubpath = ({ volume, subpath }: MountRequest): boolean =>
  volume !== undefined && Boolean(subpath);

export function subpathMountsOf({
  request,
  runtime = plainRuntime,
}: Pick<ContainerRecord, 'request' | 'runtime'>): readonly MountRequest[] {
  // The node may not see the mounts of a sandbox.
  if (!isNativeRuntime(runtime)) return [];
  return request.mounts.filter(isSubpath);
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
  for (const mount of mounts) {
    const { target, volume, subpath } = mount;
    const source = await currentSourceOf(mount);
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

/**
 * The subpaths that a container's last start has mounted, as far as they still exist. Throws if a
 * link has replaced one, because that may lead anywhere on the node.
 */
export async function lastSubpathsOf(
  requested: readonly MountRequest[],
  started: readonly Pick<OciMount, 'destination' | 'source'>[],
): Promise<MountRequest[]> {
  const found: MountRequest[] = [];
  for (const { volumeRoot: _, ...mount } of requested) {
    const { source } = started.find(({ destination }) => destination === mount.target) ?? mount;
    const real = await unlessMissing(realpath(source));
    if (real === source) found.push({ ...mount, source });
    else if (real !== undefined) {
      const reason = `"${mount.subpath}" in volume ${mount.volume} has become a symbolic link`;
      throw new ShoalError(
        'failed_precondition',
        `${reason}: restore it, or restart the container`,
      );
    }
  }
  return found;
}
