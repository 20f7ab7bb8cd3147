/** Converts the settings of a container on one network. */

import { formatIp, type IpFamily, parseIp } from '#lib/ip/ip-block';
import type { EndpointSettings, Link, WantedNetwork } from '#machine/containers/standalone/types';
import { requestedDevice, requestedSysctls } from '#machine/network/bridge/options';
import { invalidJson } from '../codec.ts';
import { Reader } from '../reader.ts';
import { textMap } from '../values.ts';

/** The lowest bit of the first byte marks multicast addresses. */
const unicastMacPattern = /^[0-9a-f][02468ace](:[0-9a-f]{2}){5}$/;
/** MAC addresses that this node derives from an IP address. */
const derivedMacPrefix = '02:67:';
/** `NAME`, `NAME:ALIAS`, or `/NAME:/CONTAINER/ALIAS` as inspect shows it. */
const linkPattern = /^\/?([\w.-]+)(?::(?:\/[\w.-]+\/)?([\w.-]+))?$/;

export type RequestedEndpoint = Omit<WantedNetwork, 'target'>;

export function endpointOf(raw: unknown, path: string): RequestedEndpoint {
  const body = new Reader(raw, path);
  const ipam = body.object('IPAMConfig');
  const driverOptions = body.get('DriverOpts', textMap, {});
  // Refuse malformed options now instead of at the container's start.
  requestedSysctls({ driverOptions }, requestedDevice({ driverOptions }) ?? '');
  const priority = body.raw('GwPriority') ?? 0;
  if (typeof priority !== 'number') throw invalidJson(body.path('GwPriority'), 'want a number');
  return {
    aliases: body.texts('Aliases'),
    addresses: [...addressOf(ipam, 4), ...addressOf(ipam, 6)],
    ...hardwareOf(body),
    ...linksOf(body),
    ...linkLocalOf(ipam),
    ...(textMap.isEmpty(driverOptions) ? {} : { driverOptions }),
    ...(priority === 0 ? {} : { priority }),
  };
}

/** Throws for settings that the predefined networks do not have, in Docker's words. */
export function checkPredefinedEndpoint(endpoint: RequestedEndpoint, path: string): void {
  const only = 'is supported only on user defined networks: use "docker network create"';
  if (endpoint.aliases.length > 0) throw invalidJson(path, `network-scoped alias ${only}`);
  if (endpoint.addresses.length > 0) throw invalidJson(path, `user specified IP address ${only}`);
  if (requestedDevice(endpoint) !== undefined) throw invalidJson(path, `interface name ${only}`);
}

function addressOf(ipam: Reader, family: IpFamily): string[] {
  const name = `IPv${family}Address`;
  const address = ipam.text(name);
  if (address === '') return [];
  const ip = parseIp(address.replace(/\/\d+$/, ''));
  if (ip?.family === family) return [formatIp(ip)];
  throw invalidJson(ipam.path(name), `"${address}" is not an IPv${family} address`);
}

function linkLocalOf(ipam: Reader): Pick<EndpointSettings, 'linkLocalAddresses'> {
  const linkLocalAddresses = ipam.texts('LinkLocalIPs');
  const wrong = linkLocalAddresses.find(
    (address) => parseIp(address) === undefined || !/^(169\.254\.|fe80:)/i.test(address),
  );
  if (wrong === undefined) return linkLocalAddresses.length === 0 ? {} : { linkLocalAddresses };
  throw invalidJson(ipam.path('LinkLocalIPs'), `"${wrong}" is not a link-local address`);
}

export function hardwareOf(body: Reader): Pick<EndpointSettings, 'hardware'> {
  const sent = body.text('MacAddress');
  const hardware = sent.toLowerCase().replaceAll('-', ':');
  // Clients copy derived addresses from the output of inspect. That is not a request.
  if (hardware === '' || hardware.startsWith(derivedMacPrefix)) return {};
  if (unicastMacPattern.test(hardware) && /[^0:]/.test(hardware)) return { hardware };
  const want = 'want a unicast MAC address such as 02:42:ac:11:00:02';
  throw invalidJson(body.path('MacAddress'), `"${sent}": ${want}`);
}

export function linksOf(body: Reader): Pick<EndpointSettings, 'links'> {
  const links = body.texts('Links').map((link): Link => {
    const [, name, alias] = linkPattern.exec(link) ?? [];
    if (name !== undefined) return { name, alias: alias ?? name };
    throw invalidJson(body.path('Links'), `"${link}": want CONTAINER or CONTAINER:ALIAS`);
  });
  return links.length === 0 ? {} : { links };
}
