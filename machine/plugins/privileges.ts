/** What a plugin needs of its node: the user must grant it, and the swarm's policy must allow it. */
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import type { Permission } from '#model/settings/table';
import type { PluginConfig } from './config.ts';
import { type Override, settingsOf } from './settings.ts';

export interface Privilege {
  readonly Name: string;
  readonly Description: string;
  readonly Value: readonly string[];
}

type Row = readonly [name: string, description: string, values: readonly string[]];

const ifSet = (value: boolean): string[] => (value ? ['true'] : []);
const ifGiven = (value: string | null): string[] => (value === null ? [] : [value]);

/** Clients show these texts, and scripts send the names back, so both are Docker's. */
export function privilegesOf(config: PluginConfig): Privilege[] {
  const { Network, Linux } = config;
  const network = ['', 'null', 'bridge'].includes(Network.Type) ? [] : [Network.Type];
  const rows: readonly Row[] = [
    ['network', 'permissions to access a network', network],
    ['host ipc namespace', 'allow access to host ipc namespace', ifSet(config.IpcHost)],
    ['host pid namespace', 'allow access to host pid namespace', ifSet(config.PidHost)],
    ...config.Mounts.map(({ Source }): Row => ['mount', 'host path to mount', ifGiven(Source)]),
    ...Linux.Devices.map(({ Path }): Row => ['device', 'host device to access', ifGiven(Path)]),
    ['allow-all-devices', "allow 'rwm' access to all devices", ifSet(Linux.AllowAllDevices)],
    ['capabilities', 'list of additional capabilities required', Linux.Capabilities],
  ];
  return rows
    .filter(([, , values]) => values.length > 0)
    .map(([Name, Description, Value]) => ({ Name, Description, Value }));
}

export type Grant = Pick<Privilege, 'Name' | 'Value'>;

function keysOf(privileges: readonly Grant[]): string {
  const keys = privileges.map(({ Name, Value }) => JSON.stringify([Name, Value.toSorted()]));
  return keys.sort().join();
}

/**
 * Throws `invalid_argument` unless the user has granted exactly what the config asks for. The two
 * differ if a tag has changed since the user was asked.
 */
export function requireGranted(
  subject: string,
  config: PluginConfig,
  granted: readonly Grant[],
): void {
  const needed = privilegesOf(config);
  if (keysOf(needed) === keysOf(granted)) return;
  const list = needed.map(({ Name, Value }) => `${Name} [${Value.join(' ')}]`).join(', ');
  throw new ShoalError(
    'invalid_argument',
    `incorrect privileges: ${subject} asks for ${printable(list || 'none')}: grant exactly these`,
  );
}

/** As for services, the policy does not cover mounts, capabilities or the host's network. */
export function permissionsOf(config: PluginConfig, overrides: readonly Override[]): Permission[] {
  const hasDevices = settingsOf(config, overrides).Devices.some(({ Path }) => Boolean(Path));
  return [
    ...(config.Linux.AllowAllDevices ? (['privileged'] as const) : []),
    ...(hasDevices ? (['devices'] as const) : []),
    ...(config.PidHost || config.IpcHost ? (['host-namespaces'] as const) : []),
  ];
}
