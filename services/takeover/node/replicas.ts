/** Hands the images and anonymous volumes of Docker's tasks to the tasks that replace them. */
import { dirname } from 'node:path';
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import type { Inheritance } from '#machine/containers/inheritances';
import type { LocalImage } from '#machine/images/image-store';
import { taskIdLabel } from '#proto/model/task-name';
import { hasFileSystem } from '#proto/model/validate/volume-options';
import { type Client, path } from '#services/cli/client';
import { type ContainerSummary, isTask } from './containers/docker-json.ts';
import { type DockerVolume, isAnonymous } from './docker-volumes.ts';
import { isCopyOf } from './images.ts';
import type { DockerTask, KeptVolume, Progress, Replica } from './steps.ts';

export interface KeepDeps {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly engine: Pick<Client, 'find' | 'post'>;
}

/** The running tasks of an Engine. Leaves out the volumes whose data is on another file system. */
export function dockerTasksOf(
  containers: readonly ContainerSummary[],
  volumes: readonly DockerVolume[],
): DockerTask[] {
  const anonymous = new Map(
    volumes.filter(({ Name }) => isAnonymous(Name)).map((v) => [v.Name, v]),
  );
  const mounted = containers.flatMap(({ Mounts }) => Mounts?.map(({ Name }) => Name) ?? []);
  const running = containers.filter(
    (one) => isTask(one) && ['running', 'paused'].includes(one.State),
  );
  return running.map(({ Labels, ImageID = '', Mounts }) => ({
    id: Labels?.[taskIdLabel] ?? '',
    service: Labels?.['com.docker.swarm.service.name'] ?? '',
    imageId: ImageID,
    volumes: (Mounts ?? []).flatMap(({ Name: name = '', Destination: target }) => {
      const volume = anonymous.get(name);
      const options = volume?.Options ?? {};
      if (volume === undefined || (volume.Driver === 'local' && hasFileSystem(options))) return [];
      const isPlain = volume.Driver === 'local' && Object.keys(options).length === 0;
      const isShared = mounted.indexOf(name) !== mounted.lastIndexOf(name);
      return { name, target, canKeep: isPlain && !isShared };
    }),
  }));
}

async function createVolume(Name: string, { engine }: KeepDeps): Promise<string> {
  const body = { Name, Driver: 'local' };
  return (await engine.post<DockerVolume>('/volumes/create', { body })).Mountpoint;
}

async function moveDirectory(from: string, to: string, { disk }: KeepDeps): Promise<void> {
  await disk.rename(from, to);
  await disk.syncDirectory(dirname(to));
  await disk.syncDirectory(dirname(from));
}

/**
 * Makes the directory of an anonymous volume that of a named one, which Docker does not delete with
 * the task. The container keeps its mount. The missing directory shows that this has been done.
 */
export async function keepVolume(
  { source, name }: KeptVolume,
  deps: KeepDeps,
  progress: Progress,
): Promise<void> {
  const { clock, disk, engine } = deps;
  const directory = await createVolume(name, deps);
  const anonymous = await engine.find<DockerVolume>(path`/volumes/${source}`);
  if (anonymous === undefined || (await disk.stat(anonymous.Mountpoint)) === undefined) return;
  if (await disk.hasEntries(directory)) {
    const aside = `${name}-until-${Math.floor(clock.now())}`;
    await moveDirectory(directory, await createVolume(aside, deps), deps);
    progress(`volume ${aside} now has what an earlier move kept in ${name}`);
  }
  await moveDirectory(anonymous.Mountpoint, directory, deps);
}

/** Throws unless Shoal has the image that the replica runs. */
export function inheritanceOf(replica: Replica, images: readonly LocalImage[]): Inheritance {
  const { serviceId, slot, image, imageId, volumes } = replica;
  const copy = images.find((record) => isCopyOf(record, imageId));
  if (copy === undefined && !image.includes('@')) {
    const what = `a replica runs image ${imageId}, which Docker no longer has`;
    const remedy = `load it again, or update the service to the present ${image} in Docker`;
    throw new ShoalError('failed_precondition', `${what}: ${remedy}`);
  }
  const kept = volumes.map(({ name, target }) => ({ name, target }));
  return { serviceId, slot, image, imageId: copy?.configDigest ?? imageId, volumes: kept };
}
