/**
 * What the containers of a service may use of their nodes: privileges, devices and namespaces.
 * Docker's clients drop unknown fields when they update a service, so the settings are container
 * labels. As part of the task's spec, they roll out and roll back like any other setting.
 */
import { ShoalError } from '#lib/errors';
import { type DeviceMapping, deviceKey, isCdiName, parseDevice } from '../kernel/devices.ts';
import { shortListMax } from '../limits.ts';
import { validateCount, validateDistinct, validateLine, within } from '../validate/common.ts';
import { type GpuRequest, parseGpus } from './gpus.ts';

/** `true` or `false`. */
export const privilegedLabel = 'shoal.privileged';
/** Values of `--device`, separated by commas. */
export const devicesLabel = 'shoal.devices';
/** Values of `--gpus`, separated by semicolons. */
export const gpusLabel = 'shoal.gpus';
/** Any of `hostNamespaces`, separated by commas. */
export const namespacesLabel = 'shoal.host-namespaces';

export const hostNamespaces = ['pid', 'ipc', 'uts', 'cgroup'] as const;
export type HostNamespace = (typeof hostNamespaces)[number];

export type Labels = Readonly<Record<string, string>>;

export interface HostAccess {
  readonly isPrivileged: boolean;
  readonly devices: readonly DeviceMapping[];
  readonly cdiDevices: readonly string[];
  readonly gpus: readonly GpuRequest[];
  readonly namespaces: readonly HostNamespace[];
}

/** The entries of a label that is a list. */
export function entriesOf(value: string | undefined, separator = ','): string[] {
  const entries = (value ?? '').split(separator).map((entry) => entry.trim());
  return entries.filter((entry) => entry !== '');
}

/** Returns `text` if it is one of `words`. Throws `invalid_argument`. */
export function wordOf<T extends string>(what: string, words: readonly T[], text: string): T {
  const word = words.find((candidate) => candidate === text);
  if (word !== undefined) return word;
  const message = `invalid ${what} ${JSON.stringify(text)}: want one of ${words.join(', ')}`;
  throw new ShoalError('invalid_argument', message);
}

export { deviceKey };

function labelPath(label: string): string {
  return `TaskTemplate.ContainerSpec.Labels[${label}]`;
}

/** Reads the labels of a container. Throws `invalid_argument` with the name of the label. */
export function hostAccessOf(labels: Labels): HostAccess {
  const read = <T>(label: string, parse: (entry: string) => T, separator?: string): T[] => {
    const entries = entriesOf(labels[label], separator);
    validateLine(labelPath(label), 'the label', labels[label] ?? '');
    validateCount(labelPath(label), entries, shortListMax);
    return within(labelPath(label), () => entries.map(parse));
  };
  const keys = read(devicesLabel, deviceKey);
  validateDistinct(labelPath(devicesLabel), keys, (key) => `duplicate device: ${key}`);
  const devices = entriesOf(labels[devicesLabel]);
  const privileged = within(labelPath(privilegedLabel), () =>
    wordOf('value', ['true', 'false'], labels[privilegedLabel] ?? 'false'),
  );
  return {
    isPrivileged: privileged === 'true',
    devices: devices.filter((text) => !isCdiName(text)).map(parseDevice),
    cdiDevices: devices.filter(isCdiName),
    gpus: read(gpusLabel, parseGpus, ';'),
    namespaces: read(namespacesLabel, (text) => wordOf('namespace', hostNamespaces, text)),
  };
}
