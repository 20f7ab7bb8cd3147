/** Applies the flags for privileges, GPUs, host namespaces and /dev/shm to a container's spec. */

import { parseBytes } from '#lib/text/units';
import {
  entriesOf,
  gpusLabel,
  hostNamespaces,
  namespacesLabel,
  privilegedLabel,
} from '#proto/model/host-access/settings';
import type { ContainerSpecJson } from '../../../parse/json.ts';
import { shmMount, shmPath } from '../../../parse/mount.ts';
import type { ServiceFlags } from './flags.ts';

/** An empty value removes the label. */
export function setLabel(container: ContainerSpecJson, label: string, value: string): void {
  const { [label]: _before, ...others } = container.Labels ?? {};
  container.Labels = value === '' ? others : { ...others, [label]: value };
}

function applyNamespaces(container: ContainerSpecJson, flags: ServiceFlags): void {
  const modes = { pid: flags.pid, ipc: flags.ipc, uts: flags.uts, cgroup: flags.cgroupns };
  if (Object.values(modes).every((mode) => mode === undefined)) return;
  const before = entriesOf(container.Labels?.[namespacesLabel]);
  const after = hostNamespaces.filter((kind) =>
    modes[kind] === undefined ? before.includes(kind) : modes[kind] === 'host',
  );
  setLabel(container, namespacesLabel, after.join(','));
}

/** Zero returns to the default size. */
function applyShmSize(container: ContainerSpecJson, bytes: number): void {
  const mounts = container.Mounts ?? [];
  const before = mounts.find(({ Target }) => Target === shmPath);
  if (before !== undefined && before.Type !== 'tmpfs') {
    throw new Error(`--shm-size conflicts with the ${before.Type} mount at ${shmPath}`);
  }
  if (bytes > 0 && entriesOf(container.Labels?.[namespacesLabel]).includes('ipc')) {
    throw new Error(`--shm-size conflicts with --ipc host, which shares the node's ${shmPath}`);
  }
  if (bytes === 0) container.Mounts = mounts.filter((mount) => mount !== before);
  else if (before === undefined) container.Mounts = [...mounts, shmMount(bytes)];
  else before.TmpfsOptions = { ...before.TmpfsOptions, SizeBytes: bytes };
}

export function applyHostAccess(container: ContainerSpecJson, flags: ServiceFlags): void {
  const { privileged, gpus, shmSize } = flags;
  if (privileged !== undefined) setLabel(container, privilegedLabel, privileged ? 'true' : '');
  if (gpus !== undefined) setLabel(container, gpusLabel, gpus.join(';'));
  applyNamespaces(container, flags);
  if (shmSize !== undefined) applyShmSize(container, parseBytes(shmSize));
}
