/** The predefined networks, which every node has for itself and tools expect to find. */
import { sha256Hex } from '#lib/sha256';
import { builtInDefaults, type NodeDefaults } from '#machine/containers/defaults';
import { hostIpOption, iccOption } from '#machine/network/bridge/options';
import { rfc3339, timestampOfMs } from '#model/base/time';
import { mtuOption } from '#model/network/network';
import type { Backend } from '../../backend.ts';
import { localNetworkJson } from '../../convert/network.ts';

/** From the name of a network to its driver. */
const predefined: Readonly<Record<string, string>> = {
  bridge: 'bridge',
  host: 'host',
  none: 'null',
};

export type LocalNetworkJson = ReturnType<typeof localNetworkJson>;

/**
 * Local ids have 64 hex digits. They are derived from the daemon's id, so they differ between
 * nodes.
 */
export function localNetworks(backend: Backend): readonly LocalNetworkJson[] {
  const { daemonId, startedAtMs } = backend.machine();
  const createdAt = rfc3339(timestampOfMs(startedAtMs));
  return Object.entries(predefined).map(([name, driver]) => {
    const id = sha256Hex(`${daemonId}/${name}`);
    return localNetworkJson({ id, name, driver }, createdAt);
  });
}

export function isPredefinedName(name: string): boolean {
  return Object.hasOwn(predefined, name);
}

/** Converts the id of a predefined network to its name. Returns any other text unchanged. */
export function localNameOf(backend: Backend, wanted: string): string {
  return localNetworks(backend).find(({ Id }) => Id === wanted)?.Name ?? wanted;
}

export function localNetworkIds(backend: Backend): Readonly<Record<string, string>> {
  return Object.fromEntries(localNetworks(backend).map(({ Name, Id }) => [Name, Id]));
}

/** Adds the addresses, which the node chooses when it first needs them. */
export async function withSubnet(
  backend: Backend,
  network: LocalNetworkJson,
): Promise<LocalNetworkJson> {
  const addresses = network.Name === 'bridge' ? await backend.bridge() : undefined;
  if (addresses === undefined) return network;
  const { subnet: Subnet, gateway: Gateway } = addresses;
  const { defaults = builtInDefaults } = backend.machine();
  const { bridge } = defaults.addressing;
  const range = bridge?.subnet === Subnet && bridge.range !== Subnet && { IPRange: bridge.range };
  const IPAM = { ...network.IPAM, Config: [{ Subnet, ...range, Gateway }] };
  return { ...network, IPAM, Options: bridgeOptionsOf(defaults) };
}

/** The operator's settings for the network `bridge`, as the driver options that Docker shows. */
function bridgeOptionsOf({ mtuBytes, hostIp, isBridgeIsolating }: NodeDefaults) {
  return {
    ...(isBridgeIsolating && { [iccOption]: 'false' }),
    ...(hostIp !== '' && { [hostIpOption]: hostIp }),
    ...(mtuBytes !== undefined && { [mtuOption]: String(mtuBytes) }),
  };
}
