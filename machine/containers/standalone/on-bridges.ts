/** What a standalone container's settings mean on the node's bridge networks. Changes nothing. */
import { ShoalError } from '#lib/errors';
import { freeInterface } from '../../network/attachment/interfaces.ts';
import type { Bridges } from '../../network/bridge/bridges.ts';
import { checkAddresses, endpointOn } from '../../network/bridge/endpoints.ts';
import { requestedDevice } from '../../network/bridge/options.ts';
import type { BridgeEndpoint, BridgeNetwork, EndpointRequest } from '../../network/bridge/types.ts';
import { shortId } from '../../network/names.ts';
import type { NetworkSettings, StandaloneRecord, WantedNetwork } from './types.ts';

type FindBridge = Pick<Bridges, 'find'>;

/** A container's bridge network. */
export interface BridgeStatus {
  readonly wanted: WantedNetwork;
  /** Undefined if it was removed while the container was down. */
  readonly network: BridgeNetwork | undefined;
  /** Undefined while the container is down. */
  readonly endpoint: BridgeEndpoint | undefined;
}

/** The network with the highest priority comes first. The hostname has its address. */
export function bridgesOf(record: StandaloneRecord, bridges: FindBridge): BridgeStatus[] {
  return (record.place.bridges ?? [])
    .map((wanted) => {
      const network = bridges.find(wanted.target);
      const endpoint = network && endpointOn(network, record.id);
      return { wanted, network, endpoint: record.phase === 'down' ? undefined : endpoint };
    })
    .sort((a, b) => (b.wanted.priority ?? 0) - (a.wanted.priority ?? 0));
}

/** One entry for each bridge network: its interface, or undefined if it may get any. */
function fixedDevices(record: StandaloneRecord, bridges: FindBridge): (string | undefined)[] {
  return bridgesOf(record, bridges).map(
    ({ wanted, network }) =>
      (network && endpointOn(network, record.id))?.device ?? requestedDevice(wanted),
  );
}

/** The gateway network comes after the container's networks, unless it serves as `bridge`. */
export function gatewayDeviceOf(record: StandaloneRecord, bridges: FindBridge): string {
  const devices = fixedDevices(record, bridges);
  const taken = devices.filter((name) => name !== undefined);
  const others = devices.length - taken.length + record.place.networks.length;
  return freeInterface(taken, record.place.isOnBridge ? 0 : others);
}

/** The names that overlays must leave. After a reboot, the agent connects these at any moment. */
export function bridgeDevicesOf(
  record: StandaloneRecord,
  bridges: FindBridge,
  gatewayDevice: string,
): string[] {
  const devices = fixedDevices(record, bridges);
  const names = devices.filter((name) => name !== undefined);
  while (names.length < devices.length) names.push(freeInterface([gatewayDevice, ...names]));
  return names;
}

/**
 * Moves the networks that are bridge networks of this node from `networks` to `bridges`. Throws
 * `invalid_argument` for an address outside its network.
 */
export function withBridges(place: NetworkSettings, bridges: FindBridge): NetworkSettings {
  const found = new Map(place.bridges?.map((wanted) => [wanted.target, wanted]));
  const networks: WantedNetwork[] = [];
  for (const wanted of place.networks) {
    const network = bridges.find(wanted.target);
    if (network === undefined) networks.push(wanted);
    else {
      checkAddresses(network, wanted.addresses);
      // Clients may name one network twice: by id as the mode, then by name with its settings.
      found.set(network.name, { ...wanted, target: network.name });
    }
  }
  if (networks.length === place.networks.length) return place;
  return { ...place, networks, bridges: [...found.values()] };
}

/** Throws `unimplemented` for settings that networks of the swarm do not have. */
export function refuseBridgeSettings(wanted: WantedNetwork): void {
  const { target, hardware, driverOptions, linkLocalAddresses, priority } = wanted;
  const settings = {
    // Docker derives such addresses, and clients copy them from the output of inspect.
    MacAddress: hardware?.startsWith('02:42:') === true ? undefined : hardware,
    DriverOpts: driverOptions,
    LinkLocalIPs: linkLocalAddresses,
    GwPriority: priority,
  };
  const [name] = Object.entries(settings).find(([, value]) => value !== undefined) ?? [];
  if (name === undefined) return;
  const message = `${name} is only for bridge networks, and this node has none named ${target}`;
  throw new ShoalError('unimplemented', message);
}

export function endpointRequestOf(
  { id, name, place }: StandaloneRecord,
  { target: _target, links: _links, ...settings }: WantedNetwork,
  gatewayAddress: string,
): EndpointRequest {
  const { hostname, domainname } = place;
  const hostnames = domainname ? [hostname, `${hostname}.${domainname}`] : [hostname];
  const aliases = [...new Set([...settings.aliases, shortId(id), ...hostnames])];
  return { ...settings, containerId: id, containerName: name, aliases, gatewayAddress };
}
