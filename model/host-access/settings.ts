/**
 * What the containers of a service may use of their nodes: privileges, devices and namespaces. The
 * settings are container labels, so they roll out and roll back with the rest of the task's spec.
 */
import type { ContainerSpec } from '#proto/gen/swarm';
import { invalid } from '../base/validate.ts';
import { type DeviceMapping, isCdiName, parseDevice } from '../kernel/devices.ts';
import { sysctlOwner } from '../kernel/names.ts';
import { invalidLabel, read } from '../settings/read.ts';
import { type hostNamespaces, type Labels, settings } from '../settings/table.ts';
import type { GpuRequest } from '../settings/types/gpus.ts';
import { hasSettings } from '../settings/validate.ts';
import { entriesOf } from '../settings/values.ts';

export interface HostAccess {
  readonly isPrivileged: boolean;
  readonly devices: readonly DeviceMapping[];
  readonly cdiDevices: readonly string[];
  readonly gpus: readonly GpuRequest[];
  readonly namespaces: readonly (typeof hostNamespaces)[number][];
}

/** Reads the labels of a container. Throws `invalid_argument` with the name of the label. */
export function hostAccessOf(labels: Labels): HostAccess {
  const { name } = settings.devices;
  const twice = read(labels, settings.devices).find((key, at, keys) => keys.indexOf(key) < at);
  if (twice !== undefined) throw invalidLabel(name, `duplicate device: ${twice}`, 'container');
  const devices = entriesOf(labels[name]);
  return {
    isPrivileged: read(labels, settings.privileged) === 'true',
    devices: devices.filter((text) => !isCdiName(text)).map(parseDevice),
    cdiDevices: devices.filter(isCdiName),
    gpus: read(labels, settings.gpus),
    namespaces: read(labels, settings.namespaces),
  };
}

/** Refuses invalid host access, and settings that contradict it, with the name of the field. */
export function validateHostAccess(path: string, spec: ContainerSpec): void {
  if (!hasSettings(spec.labels)) return;
  const { namespaces } = hostAccessOf(spec.labels);
  if (namespaces.includes('uts') && spec.hostname !== '') {
    const reason = "a container in the host's UTS namespace has the node's hostname: remove one";
    throw invalid(`${path}.Hostname`, `${reason} of the two settings`);
  }
  for (const name of Object.keys(spec.sysctls)) {
    const namespace = namespaces.find((kind) => kind === sysctlOwner(name));
    if (namespace === undefined) continue;
    const reason = `sysctl ${name} would change the node, whose ${namespace} namespace is shared`;
    throw invalid(`${path}.Sysctls`, `${reason}: set it there`);
  }
}
