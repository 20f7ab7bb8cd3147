/** What a new container takes from existing ones: namespaces, the network's files, and volumes. */
import { posix } from 'node:path';
import { ShoalError } from '#lib/errors';
import { peerOf } from '#machine/runtime/access';
import type { ContainerRequest, MountRequest } from '#machine/runtime/types';
import { invalidJson } from '../codec.ts';
import { Reader } from '../reader.ts';
import { isUnset } from './unsupported.ts';

export type Peer = Pick<ContainerRequest, 'id' | 'hostname' | 'mounts'>;
/** By the name or id under which the body names them. */
export type Peers = ReadonlyMap<string, Peer>;

const joiningFields = ['PidMode', 'IpcMode', 'UTSMode', 'CgroupnsMode', 'NetworkMode'];
const networkFiles = ['/etc/hostname', '/etc/hosts', '/etc/resolv.conf'];
/** Settings that belong to the owner of a network namespace. */
const networkFields = [
  'PortBindings',
  'PublishAllPorts',
  'Dns',
  'DnsSearch',
  'DnsOptions',
  'ExtraHosts',
  'Links',
];

/** The containers that the body of a creation refers to. */
export function peerNamesOf(body: unknown): readonly string[] {
  const host = new Reader(body, '').object('HostConfig');
  const joined = joiningFields.map((field) => peerOf(host.text(field)));
  const lending = host.texts('VolumesFrom').map((entry) => entry.split(':')[0]);
  return [...new Set([...joined, ...lending].flatMap((name) => name || []))];
}

/** Not `not_found`: Docker's client would take that for a missing image. */
function requirePeer(name: string, peers: Peers, path: string): Peer {
  const peer = peers.get(name);
  if (peer === undefined)
    throw new ShoalError('invalid_argument', `${path}: No such container: ${name}`);
  return peer;
}

/** The container of a field with the value `container:NAME`; undefined for other values. */
export function joinedPeer(host: Reader, field: string, peers: Peers): Peer | undefined {
  const name = peerOf(host.text(field));
  return name === undefined ? undefined : requirePeer(name, peers, host.path(field));
}

/** Throws if the body sets what the owner of the network has decided. */
export function refuseNetworkSettings(config: Reader, host: Reader, owner: Peer): void {
  const { names } = config.object('NetworkingConfig').object('EndpointsConfig');
  const hasNetworks = names.some((name) => peerOf(name) === undefined && name !== 'default');
  const [path] = [
    ...networkFields.filter((name) => !isUnset(host.raw(name))).map((name) => host.path(name)),
    ...(['', owner.hostname].includes(config.text('Hostname')) ? [] : ['Hostname']),
    ...(isUnset(config.raw('MacAddress')) ? [] : ['MacAddress']),
    ...(hasNetworks ? ['NetworkingConfig'] : []),
  ];
  if (path === undefined) return;
  throw new ShoalError(
    'invalid_argument',
    `${path}: conflicting options: set this in the container whose network is used`,
  );
}

function readOnly(mount: MountRequest): MountRequest {
  const others = mount.options.filter((option) => option !== 'rw' && option !== 'ro');
  return { ...mount, options: [...others, 'ro'] };
}

/** `entry` is `CONTAINER[:ro|rw]`. A read-only mount stays so, and secrets are not passed on. */
function volumesFrom(entry: string, peers: Peers, path: string): readonly MountRequest[] {
  const [name = '', mode = 'rw', ...more] = entry.split(':');
  const words = mode.split(',');
  if (more.length > 0 || !words.every((word) => ['ro', 'rw', 'z', 'Z'].includes(word))) {
    throw invalidJson(path, `"${entry}": want CONTAINER, CONTAINER:ro or CONTAINER:rw`);
  }
  const { mounts } = requirePeer(name, peers, path);
  const lent = mounts.filter(({ type, isInternal }) => type !== 'tmpfs' && !isInternal);
  return words.includes('ro') ? lent.map(readOnly) : lent;
}

/** The mounts of other containers. Of several with one target, the last one counts. */
export function borrowedMountsOf(host: Reader, peers: Peers): readonly MountRequest[] {
  const { mounts = [] } = joinedPeer(host, 'NetworkMode', peers) ?? {};
  const files = mounts.filter(({ target }) => networkFiles.includes(target));
  const all = [
    ...(isUnset(host.raw('ReadonlyRootfs')) ? files : files.map(readOnly)),
    ...host
      .texts('VolumesFrom')
      .flatMap((entry) => volumesFrom(entry, peers, host.path('VolumesFrom'))),
  ];
  return [...new Map(all.map((mount) => [posix.join(mount.target, '.'), mount])).values()];
}
