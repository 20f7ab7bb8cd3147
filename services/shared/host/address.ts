/**
 * Chooses the address that a node advertises: the one in the request, else the daemon's default,
 * else the machine's only usable address. With several usable addresses the operator has to choose.
 */

import { isIP, isIPv6 } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import { ShoalError } from '#lib/errors';
import { formatIp, parseIp } from '#lib/ip/ip-block';
import { isPublicAddress } from '#lib/ip/public-address';

export const defaultManagerPort = 2377;

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

export type Interfaces = Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;

/** Splits `host[:port]`, `[v6]:port` or a bare IPv6 address. */
export function parseHostPort(text: string, defaultPort = defaultManagerPort): HostPort {
  const bracketed = /^\[([^\]]+)\](?::(\d+))?$/.exec(text);
  const plain = /^([^:]*)(?::(\d+))?$/.exec(text);
  const match = isIPv6(text) ? [text, text, undefined] : (bracketed ?? plain);
  if (match === null) {
    throw new ShoalError('invalid_argument', `invalid address "${text}": want HOST or HOST:PORT`);
  }
  const port = match[2] === undefined ? defaultPort : Number(match[2]);
  if (port < 1 || port > 65535) {
    throw new ShoalError('invalid_argument', `invalid port in address "${text}": want 1 to 65535`);
  }
  return { host: match[1] ?? '', port };
}

/**
 * Where this machine reaches its own listener. Its advertised address may be that of a router, which
 * need not send connections back.
 */
export function localAddressOf(listenAddr: string): string {
  const { host, port } = parseHostPort(listenAddr);
  const isEverywhere = ['', '0.0.0.0', '::'].includes(host);
  return formatHostPort({ host: isEverywhere ? '127.0.0.1' : host, port });
}

export function formatHostPort({ host, port }: HostPort): string {
  return isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

export function isLocal(host: string, interfaces: Interfaces): boolean {
  return Object.values(interfaces).some((infos) => infos?.some(({ address }) => address === host));
}

/** Whether other machines can reach this one at `host` only if a provider translates the address. */
export function isTranslated(host: string, interfaces: Interfaces): boolean {
  return isPublicAddress(host) && !isLocal(host, interfaces);
}

function notLocal(what: string, host: string): ShoalError {
  return new ShoalError(
    'invalid_argument',
    `${what} ${host} is not an address of this machine. If NAT translates it to one, name it ` +
      'only with --advertise-addr',
  );
}

function usable(info: NetworkInterfaceInfo): boolean {
  return (
    !info.internal && !info.address.startsWith('fe80:') && !info.address.startsWith('169.254.')
  );
}

/** The address of an interface: IPv4 first, as Swarm prefers it. */
function addressOf(name: string, infos: readonly NetworkInterfaceInfo[]): string {
  const ipv4 = infos.filter((info) => info.family === 'IPv4');
  const candidates = ipv4.length > 0 ? ipv4 : infos.filter(usable);
  const [first, second] = candidates;
  if (first === undefined) {
    throw new ShoalError('invalid_argument', `interface ${name} has no usable IP address`);
  }
  if (second !== undefined) {
    const all = candidates.map((info) => info.address).join(', ');
    const message = `interface ${name} has more than one IP address (${all}): name the one to use`;
    throw new ShoalError('invalid_argument', message);
  }
  return first.address;
}

function onlyAddress(interfaces: Interfaces, ignored: (name: string) => boolean): string {
  const found = Object.entries(interfaces)
    .filter(([name]) => !ignored(name))
    .flatMap(([name, infos]) => (infos ?? []).filter(usable).map((info) => ({ name, info })));
  const ipv4 = found.filter(({ info }) => info.family === 'IPv4');
  const candidates = ipv4.length > 0 ? ipv4 : found;
  const [first, second] = candidates;
  const advice = 'name one with --advertise-addr';
  if (first === undefined) {
    throw new ShoalError('invalid_argument', `this machine has no usable IP address: ${advice}`);
  }
  if (second !== undefined) {
    const all = candidates.map(({ name, info }) => `${info.address} on ${name}`).join(', ');
    const message = `could not choose an IP address to advertise since this system has multiple addresses (${all}): ${advice}`;
    throw new ShoalError('invalid_argument', message);
  }
  return first.info.address;
}

/** Shoal's own links carry container traffic; other nodes never reach this node through them. */
function isOwnLink(name: string): boolean {
  return /^(lo$|up0$|docker|veth|br-[0-9a-f]{12}$)/.test(name);
}

/**
 * The address to advertise. `wanted` is the request's --advertise-addr (an IP address or interface,
 * with optional port), `fallback` the daemon's default for it. `listenPort` applies if neither
 * names a port.
 */
export function advertiseAddress(
  wanted: string,
  fallback: string,
  interfaces: Interfaces,
  listenPort = defaultManagerPort,
): HostPort {
  const text = wanted === '' ? fallback : wanted;
  if (text === '') return { host: onlyAddress(interfaces, isOwnLink), port: listenPort };
  const { host: named, port } = parseHostPort(text, listenPort);
  const host = canonical(named);
  if (isIP(host) !== 0) {
    if (host === '0.0.0.0' || host === '::') {
      const message = 'the advertised address must be one that others can reach, not 0.0.0.0 or ::';
      throw new ShoalError('invalid_argument', message);
    }
    return { host, port };
  }
  return { host: addressOfInterface('advertise address', host, interfaces), port };
}

/** One IPv6 address has many spellings; the kernel reports interfaces in the canonical one. */
function canonical(text: string): string {
  const ip = parseIp(text);
  return ip === undefined ? text : formatIp(ip);
}

function addressOfInterface(what: string, name: string, interfaces: Interfaces): string {
  const infos = interfaces[name];
  if (infos === undefined) {
    const known = Object.keys(interfaces).join(', ');
    const message = `${what} "${name}" is neither an IP address nor one of ${known}`;
    throw new ShoalError('invalid_argument', message);
  }
  return addressOf(name, infos);
}

/**
 * This node's end of the overlay tunnels. `named` is the request's --data-path-addr, an IP address or
 * interface. The machine must have it, unless it is the advertised address.
 */
export function dataPathAddress(named: string, advertised: string, interfaces: Interfaces): string {
  const wanted = canonical(named);
  if (wanted === '') return advertised;
  if (isIP(wanted) === 0) return addressOfInterface('data path address', wanted, interfaces);
  if (wanted !== advertised && !isLocal(wanted, interfaces)) {
    throw notLocal('data path address', wanted);
  }
  return wanted;
}

/** The address of the manager port. The default, `0.0.0.0:2377`, includes IPv6. */
export function listenAddress(wanted: string, interfaces: Interfaces): HostPort {
  if (wanted === '') return { host: '0.0.0.0', port: defaultManagerPort };
  const { host, port } = parseHostPort(wanted);
  if (host === '') return { host: '0.0.0.0', port };
  const isEverywhere = ['0.0.0.0', '::'].includes(canonical(host));
  if (!isEverywhere && isTranslated(canonical(host), interfaces)) {
    throw notLocal('listen address', host);
  }
  if (isIP(host) !== 0) return { host, port };
  const infos = interfaces[host];
  if (infos === undefined) {
    const message = `listen address "${host}" is neither an IP address nor an interface`;
    throw new ShoalError('invalid_argument', message);
  }
  return { host: addressOf(host, infos), port };
}
