/**
 * Reads what a service asks of its node. `docker stack deploy` ignores these keys, so a value that a
 * service cannot have causes a warning, not an error.
 */
import { ignore } from '../document/findings.ts';
import { isList, isMap } from '../document/node.ts';
import { flag, list, type Reader, shape, text, texts } from '../document/readers.ts';
import { bytes } from './quantities.ts';

/** A variable without a value leaves the key unset. */
function unlessEmpty<T>(read: Reader<T>): Reader<T | undefined> {
  return (node) => (node.value === '' ? undefined : read(node));
}

function each<T>(read: Reader<T | undefined>): Reader<T[]> {
  return (node) => list(read)(node).filter((item) => item !== undefined);
}

const namespace: Reader<'host' | undefined> = (node) => {
  const mode = text(node);
  if (mode === 'host') return mode;
  if (mode === '' || mode === 'private') return undefined;
  return ignore(node, `a task has its own namespace or that of the host, not "${mode}"`);
};

const longDevice = shape({ source: text, target: text, permissions: text });

/** Returns the short form. */
export const device: Reader<string> = (node) => {
  if (!isMap(node.value)) return text(node);
  const { source = '', target, permissions } = longDevice(node);
  return [source, ...[target, permissions].filter((part) => part !== undefined)].join(':');
};

const deviceRequest = shape(
  { driver: text, count: text, device_ids: texts, capabilities: texts },
  { ignored: ['options'] },
);

export type DeviceRequest = ReturnType<typeof deviceRequest>;

export const reservedDevices: Reader<DeviceRequest[]> = each((node) => {
  const request = deviceRequest(node);
  const { driver = '', capabilities = [] } = request;
  if (['cdi', 'nvidia', 'amd'].includes(driver) || capabilities.includes('gpu')) return request;
  return ignore(node, 'it has neither the capability gpu nor the driver cdi');
});

const gpus: Reader<DeviceRequest[]> = (node) =>
  isList(node.value) ? list(deviceRequest)(node) : [{ count: text(node) }];

export const hostAccessKeys = {
  privileged: unlessEmpty(flag),
  devices: each(unlessEmpty(device)),
  gpus: unlessEmpty(gpus),
  shm_size: unlessEmpty(bytes),
  pid: namespace,
  ipc: namespace,
  uts: namespace,
  cgroup: namespace,
};
