/** Hands the images and anonymous volumes of Docker's tasks to the tasks that replace them. */
import { dirname } from 'node:path';
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import type { Inheritance } from '#machine/containers/inheritances';
import type { LocalImage } from '#machine/images/image-store';
import { taskIdLabel } from '#model/base/task-name';
import { hasFileSystem } from '#model/volumes/driver-options';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { type Container, type ContainerSummary, isTask, isUp } from './containers/docker-json.ts';
import { listContainers } from './containers/source.ts';
import { type DockerVolume, isAnonymous, listVolumes } from './docker-volumes.ts';
import { isCopyOf } from './images.ts';
import { serviceIdLabel } from './running.ts';
import type { DockerTask, KeptVolume, Progress, Replica } from './steps.ts';

export interface KeepDeps {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly engine: Pick<Client, 'get' | 'find' | 'post'>;
}

/** Leaves out the volumes whose data is on another file system. */
function tasksOf(
  wanted: (container: ContainerSummary) => boolean,
  containers: readonly ContainerSummary[],
  volumes: readonly DockerVolume[],
): DockerTask[] {
  const anonymous = new Map(
    volumes.filter(({ Name }) => isAnonymous(Name)).map((v) => [v.Name, v]),
  );
  const mounted = containers.flatMap(({ Mounts }) => Mounts?.map(({ Name }) => Name) ?? []);
  return containers
    .filter((one) => isTask(one) && wanted(one))
    .map(({ Id, Labels, ImageID = '', Mounts }) => ({
      id: Labels?.[taskIdLabel] ?? '',
      containerId: Id,
      service: Labels?.['com.docker.swarm.service.name'] ?? '',
      imageId: ImageID,
      volumes: (Mounts ?? []).flatMap(({ Name: name = '', Destination: target }) => {
        const volume = anonymous.get(name);
        const options = volume?.Options ?? {};
        if (volume === undefined || (volume.Driver === 'local' && hasFileSystem(options)))
          return [];
        const isPlain = volume.Driver === 'local' && Object.keys(options).length === 0;
        const isShared = mounted.indexOf(name) !== mounted.lastIndexOf(name);
        return { name, target, canKeep: isPlain && !isShared };
      }),
    }));
}

export function runningTasksOf(
  containers: readonly ContainerSummary[],
  volumes: readonly DockerVolume[],
): DockerTask[] {
  return tasksOf(isUp, containers, volumes);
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

/** Gives the directory back, and leaves the named volume empty. It stays if the other has gone. */
export async function unkeepVolume({ source, name }: KeptVolume, deps: KeepDeps): Promise<void> {
  const { disk, engine } = deps;
  const anonymous = await engine.find<DockerVolume>(path`/volumes/${source}`);
  const named = await engine.find<DockerVolume>(path`/volumes/${name}`);
  if (anonymous === undefined || named === undefined) return;
  if ((await disk.stat(anonymous.Mountpoint)) === undefined) {
    await moveDirectory(named.Mountpoint, anonymous.Mountpoint, deps);
  }
  await disk.makeDurableDirectory(named.Mountpoint, 0o755);
}

/** An ended task may have the only copy of a replica's former data, as after a reboot. */
export async function keepEndedVolumes(
  serviceIds: readonly string[],
  deps: KeepDeps,
  progress: Progress,
): Promise<void> {
  const { disk, engine } = deps;
  const containers = await listContainers(engine);
  const { volumes } = await listVolumes(engine);
  const hasEnded = ({ State, Labels }: ContainerSummary): boolean =>
    State === 'exited' && serviceIds.includes(Labels?.[serviceIdLabel] ?? '');
  for (const { containerId, service, volumes: own } of tasksOf(hasEnded, containers, volumes)) {
    for (const { name: source, target } of own.filter(({ canKeep }) => canKeep)) {
      const directory = volumes.find(({ Name }) => Name === source)?.Mountpoint ?? '';
      if (!(await disk.hasEntries(directory))) continue;
      // A spec may mount a former anonymous volume by its name.
      const container = await engine.find<Container>(path`/containers/${containerId}/json`);
      if (container?.HostConfig.Mounts?.some(({ Source }) => Source === source)) continue;
      const name = `${service}-ended-${source.slice(0, 12)}`;
      await keepVolume({ source, name, target }, deps, progress);
      progress(`volume ${name} now has what an ended task of service ${service} had at ${target}`);
    }
  }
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
