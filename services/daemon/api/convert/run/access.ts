/** Converts what a container may use of its node, in both directions. */

import { explain, ShoalError } from '#lib/errors';
import type { StandaloneRequest } from '#machine/containers/standalone/types';
import {
  cgroupPathOf,
  type NamespaceKind,
  type NamespaceMode,
  type NodeAccess,
} from '#machine/runtime/access';
import {
  type DeviceMapping,
  isCdiName,
  isDevicePermissions,
  parseDeviceRule,
} from '#model/kernel/devices';
import { type Labels, settings } from '#model/settings/table';
import { runtimeName } from '#model/settings/types/container';
import type { GpuRequest } from '#model/settings/types/gpus';
import { invalidJson } from '../codec.ts';
import type { Reader } from '../reader.ts';
import { int32, list, text } from '../values.ts';
import { joinedPeer, type Peers } from './peers.ts';
import { unsupportedError, withoutUnset } from './unsupported.ts';

const texts = list(text);

/** The field of each namespace, and its values besides `container:NAME`. */
const namespaceFields: readonly (readonly [NamespaceKind, string, readonly NamespaceMode[]])[] = [
  ['pid', 'PidMode', ['host']],
  ['ipc', 'IpcMode', ['private', 'shareable', 'none', 'host']],
  ['uts', 'UTSMode', ['host']],
  ['cgroup', 'CgroupnsMode', ['private', 'host']],
  ['network', 'NetworkMode', []],
];

function namespacesOf(host: Reader, peers: Peers): NonNullable<NodeAccess['namespaces']> {
  const namespaces: Partial<Record<NamespaceKind, NamespaceMode>> = {};
  for (const [kind, field, modes] of namespaceFields) {
    const peer = joinedPeer(host, field, peers);
    const sent = host.text(field);
    const mode = modes.find((each) => each === sent);
    if (peer !== undefined) namespaces[kind] = `container:${peer.id}`;
    else if (mode !== undefined) namespaces[kind] = mode;
    else if (sent !== '' && kind !== 'network') {
      const wants = `${modes.join(', ')} or container:NAME`;
      throw invalidJson(host.path(field), `invalid mode "${sent}": want ${wants}`);
    }
  }
  return namespaces;
}

function deviceOf(device: Reader): DeviceMapping {
  const source = device.absolutePath('PathOnHost');
  const target = device.absolutePath('PathInContainer', source);
  const permissions = device.text('CgroupPermissions') || 'rwm';
  if (isDevicePermissions(permissions)) return { source, target, permissions };
  throw invalidJson(device.path('CgroupPermissions'), `"${permissions}": want any of r, w and m`);
}

function cdiNamesOf(request: Reader): readonly string[] {
  const names = request.texts('DeviceIDs');
  const wrong = names.find((name) => !isCdiName(name));
  if (wrong === undefined) return names;
  throw invalidJson(request.path('DeviceIDs'), `"${wrong}": want VENDOR/CLASS=NAME`);
}

const driverParts = ['compute', 'compat32', 'graphics', 'utility', 'video', 'display'];
const gpuCapabilities = new Set(['gpu', 'nvidia', 'amd', ...driverParts]);

/** `Capabilities` lists alternatives; the first one that GPUs can satisfy counts. */
function gpuOf(request: Reader): GpuRequest {
  const driver = request.text('Driver');
  const count = request.get('Count', int32, 0);
  const ids = request.texts('DeviceIDs');
  if (count !== 0 && ids.length > 0) {
    throw invalidJson(request.path('Count'), 'give a number of devices or their ids, not both');
  }
  const choices = request.get('Capabilities', list(texts), []);
  const chosen = choices.find((names) => names.every((name) => gpuCapabilities.has(name)));
  if (chosen === undefined && (choices.length > 0 || driver === '')) {
    const reason = `no device driver has ${JSON.stringify(choices)}: ask for "gpu" or a CDI device`;
    throw invalidJson(request.path('Capabilities'), reason);
  }
  return {
    driver,
    count,
    ids,
    capabilities: (chosen ?? []).filter((name) => driverParts.includes(name)),
  };
}

function devicesOf(host: Reader): NodeAccess {
  const requests = host.objects('DeviceRequests');
  const isCdi = (request: Reader): boolean => request.raw('Driver') === 'cdi';
  const devices = host.objects('Devices');
  // Clients that do not know CDI send its names as paths.
  const nameOf = (device: Reader): string => device.text('PathOnHost');
  const deviceRules = host.texts('DeviceCgroupRules');
  for (const rule of deviceRules) parseDeviceRule(rule);
  return {
    devices: devices.filter((device) => !isCdiName(nameOf(device))).map(deviceOf),
    deviceRules,
    cdiDevices: [
      ...devices.map(nameOf).filter(isCdiName),
      ...requests.filter(isCdi).flatMap(cdiNamesOf),
    ],
    gpus: requests.filter((request) => !isCdi(request)).map(gpuOf),
  };
}

function cgroupParentOf(host: Reader): string {
  const parent = host.text('CgroupParent');
  if (parent.split('/').includes('..') || /\p{Cc}/u.test(parent)) {
    const reason = `${JSON.stringify(parent)}: want a path without "..", or the name of a slice`;
    throw invalidJson(host.path('CgroupParent'), reason);
  }
  return parent && cgroupPathOf(parent);
}

function runtimeOf(host: Reader): string {
  const sent = host.text('Runtime');
  let name: string;
  try {
    name = runtimeName.parse(sent);
  } catch (error) {
    throw invalidJson(host.path('Runtime'), explain(error));
  }
  if (!name.startsWith('io.containerd.')) return name;
  const reason = `${name} is a shim of containerd: name a runtime that "docker info" lists`;
  throw unsupportedError(host.path('Runtime'), reason);
}

/** Docker's client accepts only `--userns host`, so its users write the label. An image's does not count. */
export function usernsOf(host: Reader, labels: Labels): Pick<StandaloneRequest, 'userns'> {
  const { name } = settings.userns;
  const [sent, label = ''] = [host.text('UsernsMode'), labels[name]];
  const userns = sent || label;
  if (label !== '' && userns !== label) {
    throw new ShoalError(
      'invalid_argument',
      `--userns ${sent} contradicts the label ${name}=${label}`,
    );
  }
  if (userns === 'private' || userns === 'host') return { userns };
  if (userns === '') return {};
  throw new ShoalError(
    'invalid_argument',
    `invalid user namespace "${userns}": want private or host`,
  );
}

export function accessOf(host: Reader, peers: Peers): NodeAccess {
  return {
    ...withoutUnset({
      runtime: runtimeOf(host),
      isPrivileged: host.flag('Privileged'),
      ...devicesOf(host),
      namespaces: namespacesOf(host, peers),
      cgroupParent: cgroupParentOf(host),
    }),
    // Here an empty list is a request: nothing is protected.
    ...(host.has('MaskedPaths') ? { maskedPaths: host.texts('MaskedPaths') } : {}),
    ...(host.has('ReadonlyPaths') ? { readonlyPaths: host.texts('ReadonlyPaths') } : {}),
  };
}

/** The fields of `HostConfig` for namespaces and protected paths, where they are not the default. */
export function isolationJson(access: NodeAccess): Readonly<Record<string, unknown>> {
  const { namespaces = {}, isPrivileged, maskedPaths, readonlyPaths } = access;
  return {
    ...withoutUnset(
      Object.fromEntries(namespaceFields.map(([kind, field]) => [field, namespaces[kind]])),
    ),
    ...(maskedPaths && { MaskedPaths: maskedPaths }),
    ...(readonlyPaths && { ReadonlyPaths: readonlyPaths }),
    ...(isPrivileged ? { Privileged: true, MaskedPaths: null, ReadonlyPaths: null } : {}),
  };
}

/** The fields of `HostConfig` for the container of a task, which has no request of a client. */
export function accessJson(access: NodeAccess): Readonly<Record<string, unknown>> {
  const { devices = [], cdiDevices = [], gpus = [] } = access;
  const cdi = { Driver: 'cdi', Count: 0, DeviceIDs: cdiDevices, Capabilities: null };
  return {
    ...isolationJson(access),
    ...withoutUnset({
      ShmSize: access.shmBytes,
      DeviceCgroupRules: access.deviceRules,
      Devices: devices.map(({ source, target, permissions }) => ({
        PathOnHost: source,
        PathInContainer: target,
        CgroupPermissions: permissions,
      })),
      DeviceRequests: [
        ...gpus.map(({ driver, count, ids, capabilities }) => ({
          Driver: driver,
          Count: count,
          DeviceIDs: ids,
          Capabilities: [[...capabilities, 'gpu']],
        })),
        ...(cdiDevices.length === 0 ? [] : [cdi]),
      ],
    }),
  };
}
