/**
 * Converts the network settings of a container: its networks, published ports, host names and DNS.
 */

import { isIP } from 'node:net';
import { ShoalError } from '#lib/errors';
import { formatIp, parseIp } from '#lib/ip/ip-block';
import { isObject } from '#lib/objects';
import { builtInDefaults } from '#machine/containers/defaults';
import type { NetworkSettings, WantedNetwork } from '#machine/containers/standalone/types';
import { validateLine } from '#model/base/validate';
import { hostGateway } from '#model/network/network';
import { invalidJson } from '../codec.ts';
import { Reader } from '../reader.ts';
import { checkPredefinedEndpoint, endpointOf, hardwareOf, linksOf } from './endpoint.ts';
import { isUnset } from './unsupported.ts';

const defaultNetworks = new Set(['', 'default', 'bridge']);
const exclusiveNetworks = new Set(['host', 'none']);
const portMax = 65_535;

/** The requested networks, predefined ones included. The one that `--network` names comes first. */
function networksOf(config: Reader, host: Reader, mode: string): WantedNetwork[] {
  const endpoints = config.object('NetworkingConfig').raw('EndpointsConfig');
  const named = Object.entries(isObject(endpoints) ? endpoints : {}).map(([target, raw]) => {
    const path = `NetworkingConfig.EndpointsConfig.${target}`;
    const requested = endpointOf(raw, path);
    if (isPredefined(target)) checkPredefinedEndpoint(requested, path);
    return { target, ...requested };
  });
  // As in Docker, named networks replace the default one.
  const first =
    named.find(({ target }) => target === mode) ??
    (defaultNetworks.has(mode) ? named[0] : undefined);
  // Older clients send these settings of the first network outside its endpoint.
  const outside = { ...hardwareOf(config), ...linksOf(host) };
  return [
    { target: mode, aliases: [], addresses: [], ...outside, ...first },
    ...named.filter((each) => each !== first),
  ];
}

function isPredefined(name: string): boolean {
  return defaultNetworks.has(name) || exclusiveNetworks.has(name);
}

/** Whether the container is on the network `bridge`, and its settings there. */
function defaultBridgeOf(
  requested: readonly WantedNetwork[],
): Pick<NetworkSettings, 'isOnBridge' | 'defaultEndpoint'> {
  const found = requested.find(({ target }) => defaultNetworks.has(target));
  if (found === undefined) return { isOnBridge: false };
  const { target: _target, aliases: _aliases, addresses: _addresses, ...defaultEndpoint } = found;
  return { isOnBridge: true, ...(isUnset(defaultEndpoint) ? {} : { defaultEndpoint }) };
}

/** Converts `name:address` to `address name`. */
function hostEntry(entry: string, path: string): string {
  const [name = '', address = ''] = /^([^:=]+)[:=](.*)$/.exec(entry)?.slice(1) ?? [];
  const plain = address.replace(/^\[(.*)\]$/, '$1');
  validateLine(path, 'the entry', entry);
  if (plain === hostGateway && name !== '') return `${hostGateway} ${name}`;
  if (name !== '' && isIP(plain) !== 0) return `${plain} ${name}`;
  throw invalidJson(path, `"${entry}": want NAME:ADDRESS`);
}

function portOf(key: string, path: string) {
  const match = /^(\d+)(?:\/(tcp|udp|sctp))?$/.exec(key);
  const targetPort = Number(match?.[1] ?? 0);
  if (targetPort < 1 || targetPort > portMax) throw invalidJson(path, `"${key}" is not a port`);
  return { targetPort, protocol: (match?.[2] ?? 'tcp') as 'tcp' | 'udp' | 'sctp' };
}

function portBindingOf(raw: unknown, path: string, defaultIp: string) {
  const binding = new Reader(raw, path);
  const port = binding.text('HostPort');
  const address = binding.text('HostIp') || defaultIp;
  const [publishedPort = 0, last = publishedPort] = port.split('-').map(Number);
  if (!/^(\d*|[1-9]\d*-\d+)$/.test(port) || last < publishedPort || last > portMax) {
    const want = 'want one port, a range to choose from, or nothing for any';
    throw invalidJson(binding.path('HostPort'), `"${port}": ${want}`);
  }
  const range = last === publishedPort ? {} : { publishedPortMax: last };
  const ip = parseIp(address);
  if (address !== '' && ip === undefined) {
    throw invalidJson(binding.path('HostIp'), `"${address}" is not an IP address`);
  }
  // Use the canonical form, in which the node lists its own addresses.
  return { publishedPort, ...range, ...(ip && { hostIp: formatIp(ip) }) };
}

/** `-P`: publishes all exposed ports that are not published yet, each on any free port. */
function exposedPortsToPublish(
  config: Reader,
  host: Reader,
  exposed: readonly string[],
  published: NetworkSettings['ports'],
): NetworkSettings['ports'] {
  if (!host.flag('PublishAllPorts')) return [];
  const sent = config.raw('ExposedPorts');
  const keys = new Set([...exposed, ...(isObject(sent) ? Object.keys(sent) : [])]);
  const taken = new Set(published.map(({ targetPort, protocol }) => `${targetPort}/${protocol}`));
  return [...keys]
    .map((key) => portOf(key, config.path('ExposedPorts')))
    .filter(({ targetPort, protocol }) => !taken.has(`${targetPort}/${protocol}`))
    .map((port) => ({ ...port, publishedPort: 0 }));
}

function portsOf(host: Reader, defaultIp: string): NetworkSettings['ports'] {
  const map = host.raw('PortBindings') ?? {};
  const path = host.path('PortBindings');
  if (!isObject(map)) throw invalidJson(path, 'want an object');
  const ports = Object.entries(map).flatMap(([key, bindings]) => {
    const at = `${path}.${key}`;
    const target = portOf(key, at);
    const each = Array.isArray(bindings) && bindings.length > 0 ? bindings : [{}];
    return each.map((binding) => ({ ...target, ...portBindingOf(binding, at, defaultIp) }));
  });
  // Clients may send an entry twice.
  const distinct = new Map(ports.map((port) => [JSON.stringify(port), port]));
  return [...distinct.values()];
}

/**
 * These texts are written to files in the container, where a line break would start another entry.
 */
function lineOf(reader: Reader, name: string): string {
  const value = reader.text(name);
  validateLine(reader.path(name), 'the text', value);
  return value;
}

function linesOf(reader: Reader, name: string): readonly string[] {
  const values = reader.texts(name);
  for (const value of values) validateLine(reader.path(name), 'the text', value);
  return values;
}

/** `exposed` are the ports that the image exposes, such as `80/tcp`. */
export function networkSettingsOf(
  config: Reader,
  host: Reader,
  exposed: readonly string[],
  defaults = builtInDefaults,
): NetworkSettings {
  const isDisabled = config.flag('NetworkDisabled');
  const mode = isDisabled ? 'none' : host.text('NetworkMode');
  const kind = mode === 'host' || mode === 'none' ? mode : 'own';
  const requested = isDisabled ? [] : networksOf(config, host, mode);
  const networks = requested.filter(({ target }) => !isPredefined(target));
  const bridge = defaultBridgeOf(kind === 'own' ? requested : []);
  const hostIp = bridge.isOnBridge ? defaults.hostIp : '';
  const published = portsOf(host, hostIp);
  const others = exposedPortsToPublish(config, host, exposed, published);
  const ports = [...published, ...others.map((port) => (hostIp ? { ...port, hostIp } : port))];
  if (defaults.isBridgeIsolating && bridge.defaultEndpoint?.links !== undefined) {
    const reason = 'this node has "icc": false: put both containers on a network of their own';
    throw new ShoalError(
      'failed_precondition',
      `links on the network bridge cannot work: ${reason}`,
    );
  }
  if (kind !== 'own' && (requested[0]?.links ?? requested[0]?.hardware) !== undefined) {
    const message = `a container on network ${mode} cannot have links or a MAC address`;
    throw new ShoalError('invalid_argument', message);
  }
  if (kind !== 'own' && networks.length > 0) {
    const message = `a container on network ${mode} cannot join other networks: ${networks[0]?.target}`;
    throw new ShoalError('invalid_argument', message);
  }
  return {
    kind,
    networks,
    ...bridge,
    ports: kind === 'own' ? ports : [],
    hostname: lineOf(config, 'Hostname'),
    domainname: lineOf(config, 'Domainname'),
    hosts: host
      .texts('ExtraHosts')
      .map((entry, index) => hostEntry(entry, `${host.path('ExtraHosts')}[${index}]`)),
    dns: {
      nameservers: host.texts('Dns'),
      search: linesOf(host, 'DnsSearch'),
      options: linesOf(host, 'DnsOptions'),
    },
  };
}
