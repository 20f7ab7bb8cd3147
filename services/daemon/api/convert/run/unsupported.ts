/**
 * Rejects container options that Docker has and this node does not support, if they are set to
 * anything but their default. They are never ignored silently.
 */
import { ShoalError } from '#lib/errors';
import { own } from '#lib/objects';
import type { Reader } from '../reader.ts';

/**
 * Docker's fields that are not supported, in lower case, with a reason or an alternative for the
 * error message. Any other unknown field is ignored, as in Docker.
 */
const unsupportedFields: Readonly<Record<string, string>> = {
  cgroup: 'each container has its own cgroup',
  cpucount: 'only for Windows: use --cpus',
  cpupercent: 'only for Windows: use --cpus',
  iomaximumbandwidth: 'only for Windows',
  iomaximumiops: 'only for Windows',
  isolation: 'Linux has only one isolation mode: leave it out',
  shell: 'health checks use /bin/sh',
  storageopt: 'the disk space of a container cannot be limited',
};

/** Values that request what every container has anyway, and are therefore accepted. */
const acceptedValues: Readonly<Record<string, (value: unknown) => boolean>> = {
  isolation: (value) => value === 'default',
  shell: (value) => JSON.stringify(value) === '["/bin/sh","-c"]',
};

/**
 * With cgroup version 2, a container has its own cgroup namespace. With version 1, it sees the
 * node's hierarchies read-only.
 */
export function cgroupModeOf(cgroupVersion: string): 'private' | 'host' {
  return cgroupVersion === '2' ? 'private' : 'host';
}

/** Whether the value is what Go clients send for a field that was not set. */
export function isUnset(value: unknown): boolean {
  if (value === undefined || value === null || value === '' || value === 0) return true;
  if (value === false) return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}

export function withoutUnset<T extends object>(fields: T): Partial<T> {
  return Object.fromEntries(
    Object.entries(fields).filter(([, value]) => !isUnset(value)),
  ) as Partial<T>;
}

/** Throws `unimplemented` for the first field that requests something unsupported. */
export function refuseUnsupported(reader: Reader): void {
  for (const sent of reader.names) {
    const name = sent.toLowerCase();
    const why = own(unsupportedFields, name);
    if (why === undefined) continue;
    const value = reader.raw(name);
    if (isUnset(value) || acceptedValues[name]?.(value) === true) continue;
    throw unsupportedError(reader.path(sent), why);
  }
}

export function unsupportedError(path: string, reason: string): ShoalError {
  return new ShoalError('unimplemented', `${path} is not available for containers: ${reason}`);
}
