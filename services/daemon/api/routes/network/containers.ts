/** The containers of this node on a network, as `docker network inspect` shows them. */

import { ipBlockHas, parseIp, parseIpBlock } from '#lib/ip/ip-block';
import { withPrefixes } from '#machine/network/bridge/endpoints';
import type { BridgeNetwork } from '#machine/network/bridge/types';
import { taskIdLabel } from '#model/base/task-name';
import { hardwareAddress } from '#model/network/network';
import type { Network } from '#proto/gen/swarm';
import type { AgentStatus, Backend } from '../../backend.ts';
import { endpointId, isOnNodeNetwork, localNetworkOf } from '../../convert/container-network.ts';
import type { LocalNetworkJson } from './local.ts';

type NetworkStatus = NonNullable<AgentStatus['network']>;

/** Adds the prefix length of the subnet, as Docker does. */
function withPrefixLength(address: string, subnets: readonly string[]): string {
  const ip = parseIp(address);
  if (ip === undefined) return '';
  const blocks = subnets.map(parseIpBlock);
  const subnet = blocks.find((block) => block !== undefined && ipBlockHas(block, ip));
  return `${address}/${subnet?.prefix ?? (ip.family === 4 ? 32 : 128)}`;
}

/** Containers by id. `addressesOf` returns undefined for containers on other networks. */
async function containersWhere(
  backend: Backend,
  subnets: readonly string[],
  addressesOf: (network: NetworkStatus, agentStatus: AgentStatus) => readonly string[] | undefined,
) {
  const containers = await backend.containers.list();
  const entries = containers.flatMap(({ id, name, labels }) => {
    const agentStatus = backend.agentStatus(id);
    const addresses = agentStatus?.network && addressesOf(agentStatus.network, agentStatus);
    if (addresses === undefined) return [];
    const v4 = addresses.find((address) => !address.includes(':')) ?? '';
    const v6 = addresses.find((address) => address.includes(':')) ?? '';
    const chosen =
      v4 === agentStatus.network?.address
        ? agentStatus.standalone?.place.defaultEndpoint
        : undefined;
    const json = {
      Name: name,
      EndpointID: labels[taskIdLabel] ?? '',
      MacAddress: v4 === '' ? '' : (chosen?.hardware ?? hardwareAddress(v4)),
      IPv4Address: withPrefixLength(v4, subnets),
      IPv6Address: withPrefixLength(v6, subnets),
    };
    return [[id, json] as const];
  });
  return Object.fromEntries(entries);
}

export function containersOnNetwork(backend: Backend, { id, ipam }: Network) {
  const subnets = (ipam?.configs ?? []).map(({ subnet }) => subnet);
  return containersWhere(
    backend,
    subnets,
    ({ overlays }) => overlays.find(({ networkId }) => networkId === id)?.addresses,
  );
}

/** The containers on one of the node's predefined networks. */
export function containersOnLocalNetwork(backend: Backend, { Name, IPAM }: LocalNetworkJson) {
  const subnets = IPAM.Config.map(({ Subnet }) => Subnet);
  return containersWhere(backend, subnets, ({ kind, address }, agentStatus) => {
    if (!isOnNodeNetwork(agentStatus) || localNetworkOf(kind) !== Name) return undefined;
    return address === '' ? [] : [address];
  });
}

export function containersOnBridge({ bridges }: Backend, network: BridgeNetwork) {
  const entries = bridges.activeEndpoints(network).map((endpoint) => {
    const { containerId, containerName: Name, hardware: MacAddress } = endpoint;
    const [IPv4Address, IPv6Address = ''] = withPrefixes(network, endpoint.addresses);
    const EndpointID = endpointId(network.id, containerId);
    return [containerId, { Name, EndpointID, MacAddress, IPv4Address, IPv6Address }] as const;
  });
  return Object.fromEntries(entries);
}
