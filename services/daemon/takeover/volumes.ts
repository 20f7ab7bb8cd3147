/** Gives Shoal the volumes of the Docker Engine beside it, without copying or reading their files. */
import { dirname, join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { hasCode, messageOf, ShoalError, unlessMissing } from '#lib/errors';
import { namePattern } from '#machine/volumes/records';
import { otherDataError } from '#machine/volumes/requests';
import type { LocalVolumes } from '#machine/volumes/volumes';
import { deepEqual } from '#model/base/equal';
import { hasFileSystem, volumeOptionsProblem } from '#model/volumes/driver-options';
import { anonymousLabel } from '#model/volumes/report';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { type DockerVolume, isAnonymous, listVolumes } from './docker-volumes.ts';
import type { Progress, UnsharedVolume } from './steps.ts';

/** Each new volume takes a few syncs of the disk. */
const volumesPerLine = 200;

type Engine = Pick<Client, 'get' | 'find'>;

export interface ShareDeps {
  readonly disk: Disk;
  readonly volumes: LocalVolumes;
  /** The directory of Shoal's volumes. */
  readonly directory: string;
  /** The containers and tasks of Shoal that mount the volume. */
  usersOf(name: string): Promise<readonly string[]>;
}

/** plugins.ts shares the volumes of plugins. The inventory has a finding for each of the others. */
function canMove({ Name, Driver, Options }: DockerVolume): boolean {
  const isValid = namePattern.test(Name) && volumeOptionsProblem(Options ?? {}) === undefined;
  return Driver === 'local' && isValid;
}

async function shareVolume(volume: DockerVolume, engine: Engine, deps: ShareDeps): Promise<void> {
  const { disk, volumes } = deps;
  const { Name: name, Mountpoint: target } = volume;
  const options = volume.Options ?? {};
  const labels = { ...volume.Labels, ...(isAnonymous(name) && { [anonymousLabel]: '' }) };
  if (hasFileSystem(options)) {
    const present = await volumes.find(name);
    if (present === undefined || present.damage !== undefined) {
      await volumes.create({ name, labels, options, ownerTaskId: '' });
    } else if (!deepEqual(present.options, options)) throw otherDataError(name);
    return;
  }
  // Unlike Docker's `CreatedAt`, the time of the parent stays when files are added. The managers
  // would take a volume with another time for a new one.
  const folder = await disk.stat(dirname(target));
  if (folder === undefined || (await disk.stat(target)) === undefined) {
    // A move has given the directory of an anonymous volume to a named one.
    if (isAnonymous(name) || (await engine.find(path`/volumes/${name}`)) === undefined) return;
    const message = `volume ${name} has no directory ${target}: put it back, or run "docker volume rm ${name}"`;
    throw new ShoalError('failed_precondition', message);
  }
  const own = await unlessMissing(disk.realPath(join(deps.directory, name)));
  if (own === (await disk.realPath(dirname(target)))) {
    const message = `volume ${name}: ${join(deps.directory, name)} is Docker's directory ${own}: give Shoal a directory of its own`;
    throw new ShoalError('failed_precondition', message);
  }
  const createdAt = new Date(folder.modifiedMs).toISOString();
  const isUsed = async (): Promise<boolean> => (await deps.usersOf(name)).length > 0;
  await volumes.link({ name, labels, options, target, createdAt }, isUsed);
}

/** Docker removes an anonymous volume with its container, which leaves a link to nothing. */
async function removeStaleLinks({ disk, volumes, usersOf }: ShareDeps): Promise<void> {
  for (const { name, link } of await volumes.list()) {
    if (link?.isShared !== true || !isAnonymous(name)) continue;
    if ((await disk.stat(link.target)) !== undefined || (await usersOf(name)).length > 0) continue;
    await unlessMissing(volumes.remove(name, []), 'already_exists');
  }
}

/**
 * Links the Engine's volumes, and creates those with a file system from their options. Returns why
 * some could not be shared.
 */
export async function shareVolumes(
  engine: Engine,
  deps: ShareDeps,
  progress: Progress,
  signal: AbortSignal,
): Promise<readonly UnsharedVolume[]> {
  const { volumes } = await listVolumes(engine);
  const movable = volumes.filter(canMove);
  await deps.volumes.links.beginSharing();
  const problems: UnsharedVolume[] = [];
  for (const [index, volume] of movable.entries()) {
    signal.throwIfAborted();
    if (index > 0 && index % volumesPerLine === 0) {
      progress(`sharing volumes: ${index} of ${movable.length}`);
    }
    try {
      await shareVolume(volume, engine, deps);
    } catch (error) {
      if (!hasCode(error, 'already_exists', 'failed_precondition')) throw error;
      problems.push({ name: volume.Name, problem: messageOf(error) });
    }
  }
  await removeStaleLinks(deps);
  return problems;
}
