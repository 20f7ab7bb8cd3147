/** Applies the flags for privileges, GPUs, host namespaces and /dev/shm to a container's spec. */

import { parseBytes } from '#lib/text/units';
import { readStored } from '#model/settings/read';
import { settings, settingsOn } from '#model/settings/table';
import type { ContainerSpecJson } from '#services/shared/api-types/specs';
import { shmMount, shmPath } from '#services/shared/parse/mount';
import { changedLabels, flaggedLabels } from '../setting-flags.ts';
import type { ServiceFlags } from './flags.ts';

/** Zero returns to the default size. */
function applyShmSize(container: ContainerSpecJson, bytes: number): void {
  const mounts = container.Mounts ?? [];
  const before = mounts.find(({ Target }) => Target === shmPath);
  if (before !== undefined && before.Type !== 'tmpfs') {
    throw new Error(`--shm-size conflicts with the ${before.Type} mount at ${shmPath}`);
  }
  if (bytes > 0 && readStored(container.Labels, settings.namespaces).includes('ipc')) {
    throw new Error(`--shm-size conflicts with --ipc host, which shares the node's ${shmPath}`);
  }
  if (bytes === 0) container.Mounts = mounts.filter((mount) => mount !== before);
  else if (before === undefined) container.Mounts = [...mounts, shmMount(bytes)];
  else before.TmpfsOptions = { ...before.TmpfsOptions, SizeBytes: bytes };
}

/** Throws if the flag and the label differ, because the flag would silently replace the label. */
function refuseOtherUserns(chosen: string | undefined, labels: readonly string[]): void {
  const prefix = `${settings.userns.name}=`;
  const label = labels.findLast((one) => one.startsWith(prefix));
  if (chosen === undefined || label === undefined || label === `${prefix}${chosen}`) return;
  throw new Error(`--userns "${chosen}" contradicts the label ${label}: remove one`);
}

export function applyHostAccess(container: ContainerSpecJson, flags: ServiceFlags): void {
  const changes = flaggedLabels(settingsOn('container'), flags, container.Labels);
  refuseOtherUserns(changes[settings.userns.name], flags.lists['container-label']);
  if (Object.keys(changes).length > 0) container.Labels = changedLabels(container.Labels, changes);
  if (flags.shmSize !== undefined) applyShmSize(container, parseBytes(flags.shmSize));
}
