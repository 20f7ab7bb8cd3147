/**
 * What the containers of a service may use of their nodes: privileges, devices and namespaces. The
 * settings are container labels, so they roll out and roll back with the rest of the task's spec.
 */
import { type DeviceMapping, isCdiName, parseDevice } from '../kernel/devices.ts';
import { invalidLabel, read } from '../settings/read.ts';
import { type hostNamespaces, type Labels, settings } from '../settings/table.ts';
import { entriesOf } from '../settings/values.ts';
import type { GpuRequest } from './gpus.ts';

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
