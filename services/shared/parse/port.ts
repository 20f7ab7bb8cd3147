/**
 * Parses both forms of `--publish`: `8080:80/udp` and `published=8080,target=80,mode=host`. Either
 * may contain an address of a node: `192.0.2.1:8080:80` or `host_ip=192.0.2.1`.
 */

import { formatIp, parseIp } from '#lib/ip/ip-block';
import { own } from '#lib/objects';
import { portMax, portsMax } from '#model/base/limits';
import type { PortJson } from '#services/shared/api-types/specs';
import { combine, fieldsOf, type Meanings } from './fields.ts';

function portNumber(text: string, where: string): number {
  const port = /^\d+$/.test(text) ? Number(text) : 0;
  if (port < 1 || port > portMax) {
    throw new Error(`invalid port "${text}" in "${where}" (want 1 to 65535)`);
  }
  return port;
}

function protocolOf(text: string, where: string): string {
  const protocol = text.toLowerCase();
  if (['tcp', 'udp', 'sctp'].includes(protocol)) return protocol;
  throw new Error(`invalid protocol "${text}" in "${where}" (want tcp, udp or sctp)`);
}

/** Normalizes an address; docker's clients write IPv6 in brackets. */
export function addressOf(text: string, where: string): string {
  const ip = parseIp(text.replace(/^\[(.*)\]$/, '$1'));
  if (ip === undefined) throw new Error(`invalid address "${text}" in "${where}"`);
  return formatIp(ip);
}

function range(text: string, where: string, countMax: number): number[] {
  const [first = '', last = first, ...more] = text.split('-');
  if (more.length > 0) throw new Error(`invalid range "${text}" in "${where}"`);
  const from = portNumber(first, where);
  const to = portNumber(last, where);
  if (to < from) throw new Error(`invalid range "${text}" in "${where}"`);
  if (to - from >= countMax) {
    throw new Error(`the range "${text}" has ${to - from + 1} ports, ${countMax} are allowed`);
  }
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

/** Returns no port for an empty text or 0, with which the swarm chooses one. */
export function publishedRange(text: string, where = text, countMax = portsMax): number[] {
  return text === '' || text === '0' ? [] : range(text, where, countMax);
}

const defaults: PortJson = {
  Protocol: 'tcp',
  TargetPort: 0,
  PublishedPort: 0,
  PublishMode: 'ingress',
};

function parseLong(text: string): PortJson {
  const meanings: Meanings<PortJson> = {
    host_ip: (address) => ({ HostIP: addressOf(address, text) }),
    mode: (word) => ({ PublishMode: word.toLowerCase() }),
    protocol: (word) => ({ Protocol: protocolOf(word, text) }),
    published: (number) => ({ PublishedPort: portNumber(number, text) }),
    target: (number) => ({ TargetPort: portNumber(number, text) }),
  };
  const parts = fieldsOf(text).map(({ key, value = '' }) => {
    const meaning = own(meanings, key.trim());
    if (meaning !== undefined) return meaning(value.split('=')[0] ?? '', key);
    throw new Error(`unknown key "${key.trim()}" in --publish "${text}"`);
  });
  const port = combine(defaults, parts);
  if (port.PublishMode !== 'host' && port.PublishMode !== 'ingress') {
    throw new Error(`invalid mode "${port.PublishMode}" in --publish (want host or ingress)`);
  }
  if (port.TargetPort === 0) throw new Error(`target is required in --publish "${text}"`);
  return port;
}

/** Returns one entry per port. A range of published ports may lead to a single target. */
export function parsePublish(text: string): PortJson[] {
  return parseUpTo(text, portMax);
}

/** Like `parsePublish`, but refuses a range with more ports than a service may have. */
export function parseServicePorts(text: string): PortJson[] {
  return parseUpTo(text, portsMax);
}

function parseUpTo(text: string, countMax: number): PortJson[] {
  if (text.includes('=')) return [parseLong(text)];
  const [ports = '', protocol = '', ...more] = text.split('/');
  if (more.length > 0) throw new Error(`invalid publish "${text}" (write 8080:80/tcp)`);
  // An IPv6 address needs no brackets: it is all that comes before the two ports.
  const parts = ports.split(':');
  const hostIp = parts.slice(0, -2).join(':');
  const bound = hostIp === '' ? {} : { HostIP: addressOf(hostIp, text) };
  const targets = range(parts.at(-1) ?? '', text, countMax);
  const published = publishedRange(parts.at(-2) ?? '', text, countMax);
  const Protocol = protocolOf(protocol || 'tcp', text);
  const entry = (TargetPort: number, PublishedPort: number): PortJson => ({
    Protocol,
    TargetPort,
    PublishedPort,
    PublishMode: 'ingress',
    ...bound,
  });
  const [single] = targets;
  if (published.length > 0 && targets.length === 1 && single !== undefined) {
    return published.map((port) => entry(single, port));
  }
  if (published.length > 0 && published.length !== targets.length) {
    throw new Error(`"${text}": both ranges must have the same length`);
  }
  return targets.map((port, index) => entry(port, published[index] ?? 0));
}
