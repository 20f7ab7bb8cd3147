/** Turns the labels and secrets with which a task carries its project's files into requests. */

import { isSameTarget } from '#machine/containers/mounts';
import type { SecretTree } from '#machine/containers/secret-files';
import type { ImageInfo, Images } from '#machine/images/types';
import { resolveUser } from '#machine/oci/user';
import type { VolumeUse } from '#machine/volumes/carried/carried-volumes';
import { type Owner, unpackArchive } from '#model/files/archive';
import { archivesOf, carriedOf, carriesFiles } from '#model/files/carried';
import { projectOwnerOf } from '#model/files/owner';
import { type ContainerSpec, MountType, type Task } from '#proto/gen/swarm';
import type { DependencyStore } from '../../secrets/dependency-store.ts';
import { isMeantToEnd } from '../surviving-files.ts';

type Archives = Pick<DependencyStore, 'archiveOf' | 'archiveTimeOf'>;

/** Throws if an archive is missing or damaged, while the task that this one replaces still runs. */
export function checkCarried(task: Task, spec: ContainerSpec, archives: Archives): void {
  for (const name of archivesOf(carriedOf(spec.labels)))
    unpackArchive(archives.archiveOf(spec, task.id, name));
}

/** The user of the container; undefined if the task carries no files. */
export async function filesOwnerOf(
  { spec }: Task,
  image: ImageInfo,
  images: Pick<Images, 'users'>,
): Promise<Owner | undefined> {
  if (!carriesFiles(spec)) return undefined;
  const user = spec?.container?.user || image.config.user;
  if (user === '') return [0, 0];
  const { uid, gid } = resolveUser(user, [], await images.users(image.name));
  return [uid, gid];
}

/** Leaves out the volumes of the image at whose paths the task has carried files. */
export function uncoveredVolumes({ labels }: ContainerSpec, image: ImageInfo): readonly string[] {
  const { mounted } = carriedOf(labels);
  return image.volumes.filter((path) => !mounted.some(({ target }) => isSameTarget(target, path)));
}

export function treesOf(
  task: Task,
  spec: ContainerSpec,
  user: Owner,
  archives: Archives,
): SecretTree[] {
  const targets = new Map<string, string[]>();
  for (const { archive, target } of carriedOf(spec.labels).mounted)
    targets.getOrInsertComputed(archive, () => []).push(target);
  return [...targets].map(([name, all]) => ({
    entries: unpackArchive(archives.archiveOf(spec, task.id, name)),
    targets: all,
    user: user[0] === 0 ? (projectOwnerOf(spec.labels) ?? user) : user,
    modifiedAt: archives.archiveTimeOf(spec, task.id, name),
  }));
}

/** Leaves out volumes that the task does not mount, as in `service run --volumes none`. */
export function volumeUsesOf(
  task: Task,
  spec: ContainerSpec,
  user: Owner,
  archives: Archives,
): VolumeUse[] {
  return carriedOf(spec.labels).volumes.flatMap(({ volume: name, archive, fingerprint }) => {
    const mounts = spec.mounts
      .filter(({ type, source }) => type === MountType.VOLUME && source === name)
      .map(({ volumeOptions, readonly }) => ({
        subpath: volumeOptions?.subpath ?? '',
        writes: !readonly,
      }));
    if (mounts.length === 0) return [];
    const data = archive === undefined ? undefined : archives.archiveOf(spec, task.id, archive);
    const isCopiedIn = fingerprint !== undefined;
    const owners = { user, projectOwner: projectOwnerOf(spec.labels) };
    return [{ name, archive: data, isCopiedIn, isFromJob: isMeantToEnd(task), ...owners, mounts }];
  });
}
