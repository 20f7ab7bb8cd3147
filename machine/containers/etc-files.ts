/**
 * Renders and writes a container's /etc/hosts, /etc/hostname and /etc/resolv.conf. They are written
 * before each start, because the address may change when the node restarts.
 */

import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import { hostGateway } from '#model/network/network';
import { hostAddress } from '../network/names.ts';
import type { MountRequest } from '../runtime/types.ts';

export interface EtcFilesInput {
  readonly hostname: string;
  readonly domainname?: string;
  readonly address: string;
  /** Lines `IP name` from the spec; the address may be `host-gateway`. */
  readonly hosts: readonly string[];
  /** The addresses of `host-gateway`; empty or absent for the node's on the gateway network. */
  readonly hostGatewayIps?: readonly string[];
  /** The whole content of resolv.conf. */
  readonly resolvConf: string;
}

/** The kernel's limit. */
const hostnameBytesMax = 64;

/** Needed because templates are expanded after the spec was checked. Throws `invalid_argument`. */
function requireHostname(hostname: string): void {
  if (/[\s\p{Cc}]/u.test(hostname)) {
    const reason = 'it must be one word without control characters';
    throw new ShoalError('invalid_argument', `hostname ${JSON.stringify(hostname)}: ${reason}`);
  }
  if (Buffer.byteLength(hostname) > hostnameBytesMax) {
    const reason = `it is longer than ${hostnameBytesMax} bytes`;
    throw new ShoalError('invalid_argument', `hostname ${JSON.stringify(hostname)}: ${reason}`);
  }
}

function hostLines(entry: string, hostGatewayIps: readonly string[]): string[] {
  const [address = '', ...names] = entry.trim().split(/\s+/);
  const gateways = hostGatewayIps.length > 0 ? hostGatewayIps : [hostAddress];
  return (address === hostGateway ? gateways : [address]).map((ip) => [ip, ...names].join('\t'));
}

function ownNames(hostname: string, domainname: string): string {
  return domainname === '' ? hostname : `${hostname}.${domainname} ${hostname}`;
}

export function renderHosts(input: EtcFilesInput): string {
  const { hostname, domainname = '', address, hosts, hostGatewayIps = [] } = input;
  for (const name of [hostname, domainname]) requireHostname(name);
  const names = ownNames(hostname, domainname);
  const lines = [
    '127.0.0.1\tlocalhost',
    '::1\tlocalhost ip6-localhost ip6-loopback',
    'fe00::0\tip6-localnet',
    'ff00::0\tip6-mcastprefix',
    'ff02::1\tip6-allnodes',
    'ff02::2\tip6-allrouters',
    ...hosts.flatMap((entry) => hostLines(entry, hostGatewayIps)),
    // In the node's own network, the container has no address of its own.
    `${address === '' ? '127.0.1.1' : address}\t${names}`,
  ];
  return `${lines.join('\n')}\n`;
}

/** The paths of a container's files on the node, by their path in the container. */
export function etcPaths(directory: string): Readonly<Record<string, string>> {
  return {
    '/etc/hosts': join(directory, 'hosts'),
    '/etc/hostname': join(directory, 'hostname'),
    '/etc/resolv.conf': join(directory, 'resolv.conf'),
  };
}

/** Overwrites the files in place, so that a container that mounts them sees the new content. */
export async function writeEtcFiles(
  disk: Disk,
  directory: string,
  info: EtcFilesInput,
): Promise<void> {
  await disk.makeDirectory(directory, 0o755);
  await Promise.all([
    disk.overwrite(join(directory, 'hosts'), renderHosts(info), 0o644),
    disk.overwrite(join(directory, 'hostname'), `${info.hostname}\n`, 0o644),
    disk.overwrite(join(directory, 'resolv.conf'), info.resolvConf, 0o644),
  ]);
}

/** Changes the address of the hostname, and keeps the lines that the container has added. */
export async function replaceOwnAddress(
  disk: Disk,
  directory: string,
  {
    hostname,
    domainname = '',
    address,
  }: Pick<EtcFilesInput, 'hostname' | 'domainname' | 'address'>,
): Promise<void> {
  const path = join(directory, 'hosts');
  const lines = (await disk.read(path))?.toString().split('\n') ?? [];
  const names = `\t${ownNames(hostname, domainname)}`;
  const index = lines.findLastIndex((line) => line.endsWith(names));
  if (index < 0 || lines[index] === `${address}${names}`) return;
  await disk.overwrite(path, lines.with(index, `${address}${names}`).join('\n'), 0o644);
}

/** The mounts that give a container these files. */
export function etcMounts(directory: string, access: 'ro' | 'rw'): MountRequest[] {
  return Object.entries(etcPaths(directory)).map(([target, source]) =>
    fileMount(source, target, access),
  );
}

export function fileMount(source: string, target: string, access: 'ro' | 'rw'): MountRequest {
  const options = ['bind', 'rprivate', access];
  return { type: 'bind', source, target, options, isInternal: true };
}

/** The content of the node's own resolv.conf; empty if there is none. */
export async function readNodeResolvConf(disk: Disk): Promise<string> {
  return (await disk.read('/etc/resolv.conf'))?.toString() ?? '';
}
