/** Tells what a group runs in Shoal on this node, and which of its volumes Docker does not have. */
import type { Disk } from '#lib/disk/disk';
import type { LocalImage } from '#machine/images/image-store';
import type { ContainerInfo } from '#machine/runtime/types';
import { isPluginMount } from '#machine/volumes/plugins/container-mounts';
import type { LocalVolumes } from '#machine/volumes/volumes';
import { taskIdLabel } from '#model/base/task-name';
import { hasFileSystem } from '#model/volumes/driver-options';
import { isAnonymous } from './docker-volumes.ts';
import { serviceIdLabel } from './running.ts';
import type { OwnVolume, ShoalTask } from './steps.ts';

export interface OwnVolumeDeps {
  readonly disk: Disk;
  readonly volumes: Pick<LocalVolumes, 'list' | 'disown'>;
}

/** The containers of the services' present tasks. */
export function taskContainers(
  all: readonly ContainerInfo[],
  serviceIds: readonly string[],
): ContainerInfo[] {
  return all.filter(
    ({ labels, state }) =>
      ['running', 'paused'].includes(state) && serviceIds.includes(labels[serviceIdLabel] ?? ''),
  );
}

export function shoalTaskOf(container: ContainerInfo, images: readonly LocalImage[]): ShoalTask {
  const { labels, imageId = '', request } = container;
  const aliases = images
    .filter(({ configDigest }) => configDigest === imageId)
    .flatMap(({ name, targetDigest }) => [targetDigest, ...name.split('@').slice(1)]);
  return {
    id: labels[taskIdLabel] ?? '',
    imageIds: [...new Set([imageId, ...aliases])],
    volumes: request.mounts.flatMap(({ volume }) => volume ?? []),
  };
}

/** A template stands for any text. */
function matches(source: string, name: string): boolean {
  const parts = source.split(/\{\{.*?\}\}/s);
  const [first = '', last = ''] = [parts[0], parts.at(-1)];
  if (parts.length === 1) return source === name;
  return name.startsWith(first) && name.endsWith(last) && parts.every((one) => name.includes(one));
}

/** The volumes created in Shoal that the containers mount, or that one of `sources` names. */
export async function ownVolumes(
  containers: readonly ContainerInfo[],
  sources: readonly string[],
  { disk, volumes }: OwnVolumeDeps,
): Promise<OwnVolume[]> {
  const mounts = containers.flatMap((container) =>
    container.request.mounts.map((mount) => ({
      mount,
      user: `${mount.target} of ${container.name}`,
    })),
  );
  const found: OwnVolume[] = [];
  for (const { name, link, options, mountpoint } of await volumes.list()) {
    if (link !== undefined || hasFileSystem(options)) continue;
    const user = mounts.find(({ mount }) => mount.volume === name)?.user;
    const isNamed = !isAnonymous(name) && sources.some((source) => matches(source, name));
    if (user === undefined && !isNamed) continue;
    const hasFiles = await disk.hasEntries(mountpoint);
    found.push({ name, user: user ?? '', directory: mountpoint, hasFiles });
  }
  const ofPlugins = mounts
    .filter(({ mount }) => isPluginMount(mount) && isAnonymous(mount.volume ?? ''))
    .map(({ mount, user }) => ({ name: mount.volume ?? '', user, directory: '' }));
  return [...found, ...ofPlugins.map((one) => ({ ...one, hasFiles: true }))];
}

/**
 * Keeps the anonymous volumes of the services' tasks from going with them, and returns those. A
 * running task may write its first file when it stops.
 */
export async function keepOwnVolumes(
  all: readonly ContainerInfo[],
  serviceIds: readonly string[],
  deps: OwnVolumeDeps,
): Promise<OwnVolume[]> {
  const ended = all.filter(
    ({ labels, state }) => state === 'exited' && serviceIds.includes(labels[serviceIdLabel] ?? ''),
  );
  const kept = [
    ...(await ownVolumes(taskContainers(all, serviceIds), [], deps)),
    ...(await ownVolumes(ended, [], deps)).filter(({ hasFiles }) => hasFiles),
  ].filter(({ name, directory }) => isAnonymous(name) && directory !== '');
  for (const { name } of kept) await deps.volumes.disown(name);
  return kept;
}
