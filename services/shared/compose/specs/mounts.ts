/** Volumes of a service as mounts. */
import { definedFields, own } from '#lib/objects';
import type { MountJson } from '#services/shared/api-types/specs';
import { bindRecursions, shmMount, shmPath } from '#services/shared/parse/mount';
import type { ProjectService } from '../load.ts';
import { tmpfsMount } from '../model/tmpfs.ts';
import { cleanPath, type Volume } from '../model/volumes.ts';
import { declared, type Scope } from './scope.ts';

function volumeOptions(
  { source = '', volume }: Volume,
  scope: Scope,
): Pick<MountJson, 'Source' | 'VolumeOptions'> {
  const { name, external, labels, driver, driver_opts } = declared(scope, 'volumes', source);
  const config = definedFields({ Name: driver, Options: driver_opts });
  const ofUse = definedFields({ NoCopy: volume?.nocopy, Subpath: volume?.subpath });
  // A node needs these to create the volume. An external one exists already.
  const ofCreation = definedFields({
    Labels: scope.labels(labels),
    DriverConfig: Object.keys(config).length === 0 ? undefined : config,
  });
  return { Source: name, VolumeOptions: external === true ? ofUse : { ...ofUse, ...ofCreation } };
}

function bindOptions({ bind }: Volume, scope: Scope): MountJson['BindOptions'] {
  const { propagation, create_host_path, recursive = 'enabled' } = bind ?? {};
  const recursion = own(bindRecursions, recursive);
  if (recursion === undefined) {
    throw scope.errorIn('volumes', `has the unknown value "${recursive}" of bind.recursive`);
  }
  const others = definedFields({ Propagation: propagation, CreateMountpoint: create_host_path });
  return { ...recursion, ...others };
}

function mountOf(volume: Volume, scope: Scope): MountJson {
  const { type = 'volume', source, target = '', read_only, consistency, tmpfs, image } = volume;
  const others = definedFields({ Source: source, ReadOnly: read_only, Consistency: consistency });
  const mount: MountJson = { Type: type, Target: target, ...others };
  if (type === 'volume' && source !== undefined) Object.assign(mount, volumeOptions(volume, scope));
  if (volume.bind !== undefined) Object.assign(mount, { BindOptions: bindOptions(volume, scope) });
  if (image?.subpath !== undefined) mount.ImageOptions = { Subpath: image.subpath };
  if (tmpfs !== undefined) {
    mount.TmpfsOptions = definedFields({ SizeBytes: tmpfs.size, Mode: tmpfs.mode });
  }
  return mount;
}

export function mountsOf(service: ProjectService, scope: Scope): MountJson[] {
  const { volumes = [], tmpfs = [], shm_size = 0, ipc } = service;
  const mounts = [...volumes.map((volume) => mountOf(volume, scope)), ...tmpfs.map(tmpfsMount)];
  // As in Compose, the size does not apply to the node's /dev/shm or to a mount there.
  const isShared = ipc === 'host' && scope.allowed.includes('host-namespaces');
  if (shm_size === 0 || isShared || mounts.some(({ Target }) => cleanPath(Target) === shmPath))
    return mounts;
  return [...mounts, shmMount(shm_size)];
}
