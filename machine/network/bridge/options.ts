/**
 * Reads the driver options of bridge networks and their endpoints. As in Docker, options that the
 * driver does not define are only stored.
 */
import { isIPv4 } from 'node:net';
import { ShoalError } from '#lib/errors';
import { invalid } from '#model/base/validate';
import { validateMtu } from '#model/checks/mtu';
import { mtuOption } from '#model/network/network';
import { shortId } from '../names.ts';
import type { BridgeNetwork, InterfaceSettings } from './types.ts';

const prefix = 'com.docker.network.';
export const nameOption = `${prefix}bridge.name`;
export const iccOption = `${prefix}bridge.enable_icc`;
export const hostIpOption = `${prefix}bridge.host_binding_ipv4`;
const deviceOption = `${prefix}endpoint.ifname`;
const sysctlsOption = `${prefix}endpoint.sysctls`;

const ethernetMtuBytes = 1_500;
const truePattern = /^(1|t|true)$/i;
const falsePattern = /^(0|f|false)$/i;
const devicePattern = /^[a-z0-9][\w-]{0,14}$/i;
const sysctlPattern = /^(net\.(?:ipv4|ipv6|mpls)\.\w+)\.IFNAME\.(\w+)=([\w:-]+)$/i;

/** Options of Docker that can have only their default here. */
const fixedOptions: ReadonlyMap<string, RegExp> = new Map([
  [`${prefix}bridge.enable_ip_masquerade`, truePattern],
  [`${prefix}bridge.default_bridge`, falsePattern],
  [`${prefix}bridge.inhibit_ipv4`, falsePattern],
  [`${prefix}bridge.gateway_mode_ipv4`, /^nat$/],
  [`${prefix}bridge.gateway_mode_ipv6`, /^nat$/],
  [`${prefix}bridge.trusted_host_interfaces`, /^$/],
  [`${prefix}container_iface_prefix`, /^eth$/],
  [`${prefix}host_ipv4`, /^$/],
  [`${prefix}host_ipv6`, /^$/],
]);

export interface BridgeSettings {
  /** The node's interface on the network. */
  readonly nodeDevice: string;
  readonly mtuBytes: number;
  /** Whether containers are kept from reaching each other. */
  readonly isIsolating: boolean;
  /** The node's address for published ports that name none; undefined for all addresses. */
  readonly hostIp: string | undefined;
}

export function settingsOf({ id, options }: BridgeNetwork): BridgeSettings {
  return {
    nodeDevice: options[nameOption] ?? `br-${shortId(id)}`,
    mtuBytes: Number(options[mtuOption] ?? ethernetMtuBytes),
    isIsolating: falsePattern.test(options[iccOption] ?? ''),
    hostIp: options[hostIpOption] === '0.0.0.0' ? undefined : options[hostIpOption],
  };
}

export function validateOptions(options: BridgeNetwork['options'], hasIpv6: boolean): void {
  for (const [name, value] of Object.entries(options)) {
    const path = `Options["${name}"]`;
    if (name === mtuOption) validateMtu(path, value, hasIpv6);
    if (name === nameOption) validateDevice(path, value);
    if (name === iccOption && !truePattern.test(value) && !falsePattern.test(value)) {
      throw invalid(path, `"${value}": want true or false`);
    }
    if (name === hostIpOption && !isIPv4(value)) {
      throw invalid(path, `"${value}" is not an IPv4 address`);
    }
    if (fixedOptions.get(name)?.test(value) === false) {
      const reason = 'all containers of a node share one masqueraded way out: leave the option out';
      throw new ShoalError('unimplemented', `${path}: "${value}" is not available: ${reason}`);
    }
  }
}

function validateDevice(path: string, name: string): void {
  if (devicePattern.test(name)) return;
  throw invalid(path, `"${name}" is not an interface name: use up to 15 letters, digits, - and _`);
}

/** The interface name that the user asked for, if any. Throws `invalid_argument`. */
export function requestedDevice({ driverOptions }: InterfaceSettings): string | undefined {
  const name = driverOptions?.[deviceOption];
  if (name === undefined) return undefined;
  const path = `DriverOpts["${deviceOption}"]`;
  validateDevice(path, name);
  if (name !== 'lo') return name;
  throw invalid(path, `every container has an interface ${name} already: choose another name`);
}

/** The kernel settings that the user asked for. Throws `invalid_argument`. */
export function requestedSysctls(
  { driverOptions }: InterfaceSettings,
  device: string,
): Record<string, string> {
  const entries = (driverOptions?.[sysctlsOption]?.split(',') ?? []).map((entry) => {
    const [, group, name, value] = sysctlPattern.exec(entry) ?? [];
    if (value !== undefined) return [`${group}.${device}.${name}`, value] as const;
    const reason = `"${entry}": want a setting such as net.ipv4.conf.IFNAME.log_martians=1`;
    throw invalid(`DriverOpts["${sysctlsOption}"]`, reason);
  });
  return Object.fromEntries(entries);
}
