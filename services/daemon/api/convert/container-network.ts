/** The networks, addresses and ports of a container, as the API shows them. */
import { definedFields } from '#lib/objects';
import { sha256Hex } from '#lib/sha256';
import type { BridgeStatus } from '#machine/containers/standalone/on-bridges';
import type { StandaloneRecord, WantedNetwork } from '#machine/containers/standalone/types';
import { withPrefixes } from '#machine/network/bridge/endpoints';
import type { ContainerInfo } from '#machine/runtime/types';
import { hardwareAddress } from '#model/network/network';
import type { AgentStatus } from '../backend.ts';

type NetworkStatus = AgentStatus['network'];

/** Published ports are open on every address of the node unless they are bound to one. */
const anyAddress = '0.0.0.0';
const anyAddress6 = '::';
/** Each container has a route for its own address alone, unless it is on a LAN. */
const prefixLength = 32;
const prefixLengthIpv6 = 128;

interface PortJson {
  readonly IP?: string;
  readonly PrivatePort: number;
  readonly PublicPort?: number;
  readonly Type: string;
}

/** The PORTS column of `docker ps`. Ports that are only exposed have no public port. */
export function portsJson(network: NetworkStatus, exposed: readonly string[]): readonly PortJson[] {
  const published = (network?.ports ?? []).flatMap(
    ({ protocol, publishedPort, targetPort, hostIp }) =>
      hostIpsOf(network, hostIp).map((IP) => ({
        IP,
        PrivatePort: targetPort,
        PublicPort: publishedPort,
        Type: protocol,
      })),
  );
  const taken = new Set(published.map(({ PrivatePort, Type }) => `${PrivatePort}/${Type}`));
  const others = exposed.filter((port) => !taken.has(port)).map((port) => port.split('/'));
  return [
    ...published,
    ...others.map(([port, Type = 'tcp']) => ({ PrivatePort: Number(port), Type })),
  ];
}

/** From a container port such as `80/tcp` to the node's addresses and ports that lead to it. */
export function portMapJson(network: NetworkStatus) {
  const map: Record<string, { HostIp: string; HostPort: string }[]> = {};
  for (const { protocol, publishedPort, targetPort, hostIp } of network?.ports ?? []) {
    const key = `${targetPort}/${protocol}`;
    const entries = hostIpsOf(network, hostIp).map((HostIp) => ({
      HostIp,
      HostPort: String(publishedPort),
    }));
    map[key] = [...(map[key] ?? []), ...entries];
  }
  return map;
}

function hostIpsOf(network: NetworkStatus, hostIp: string | undefined): string[] {
  if (hostIp !== undefined) return [hostIp];
  return network?.address6 === undefined ? [anyAddress] : [anyAddress, anyAddress6];
}

interface EndpointInit {
  readonly networkId: string;
  readonly gateways: readonly string[];
  /** With or without prefix length. */
  readonly addresses: readonly string[];
}

const isV6 = (address: string): boolean => address.includes(':');

function endpointJson({ networkId, gateways, addresses }: EndpointInit) {
  const [v4 = '', length4 = prefixLength] =
    addresses.find((address) => !isV6(address))?.split('/') ?? [];
  const [v6 = '', length6 = prefixLengthIpv6] = addresses.find(isV6)?.split('/') ?? [];
  return {
    IPAMConfig: null,
    Links: null,
    Aliases: null,
    NetworkID: networkId,
    EndpointID: '',
    Gateway: gateways.find((gateway) => !isV6(gateway)) ?? '',
    IPAddress: v4,
    IPPrefixLen: v4 === '' ? 0 : Number(length4),
    IPv6Gateway: gateways.find(isV6) ?? '',
    GlobalIPv6Address: v6,
    GlobalIPv6PrefixLen: v6 === '' ? 0 : Number(length6),
    MacAddress: v4 === '' ? '' : hardwareAddress(v4),
    DriverOpts: null,
  };
}

/** Ids of the node's predefined networks, by name. */
export type LocalNetworkIds = Readonly<Record<string, string>>;

/** All networks of a container. If it is not running, these are the networks it will join. */
export function networksJson(agentStatus: AgentStatus, localIds: LocalNetworkIds) {
  const bridges = (agentStatus.bridges ?? []).map(
    (status) => [status.wanted.target, bridgeEndpointJson(status)] as const,
  );
  return { ...otherNetworksJson(agentStatus, localIds), ...Object.fromEntries(bridges) };
}

export function endpointId(networkId: string, containerId: string): string {
  return sha256Hex(`${networkId}/${containerId}`);
}

function bridgeEndpointJson({ wanted, network, endpoint }: BridgeStatus) {
  const networkId = network?.id ?? '';
  const requested = requestedEndpointJson(wanted);
  if (network === undefined || endpoint === undefined) {
    return { ...endpointJson({ networkId, gateways: [], addresses: [] }), ...requested };
  }
  const gateways = network.isInternal ? [] : network.pools.map(({ gateway }) => gateway);
  const addresses = withPrefixes(network, endpoint.addresses);
  return {
    ...endpointJson({ networkId, gateways, addresses }),
    ...requested,
    EndpointID: endpointId(networkId, endpoint.containerId),
    DNSNames: [...new Set([endpoint.containerName, ...endpoint.aliases])],
  };
}

/** The predefined network of a container, and those of the swarm. */
function otherNetworksJson(agentStatus: AgentStatus, localIds: LocalNetworkIds) {
  const { network, standalone } = agentStatus;
  if (network === undefined)
    return standalone === undefined ? {} : plannedNetworksJson(standalone, localIds);
  const { kind, address, address6, gateway, overlays } = network;
  const name = localNetworkOf(kind);
  const addresses = [address, address6 ?? ''].filter((text) => text !== '');
  const nodeEndpoint = {
    ...endpointJson({ networkId: localIds[name] ?? '', gateways: [gateway], addresses }),
    ...requestedEndpointJson(standalone?.place.defaultEndpoint),
  };
  const entries = overlays.map(({ networkId, networkName, addresses: assigned, lan }) => {
    const wanted = standalone?.place.networks.find(
      ({ target }) => target === networkName || networkId.startsWith(target),
    );
    const endpoint = endpointJson({ networkId, gateways: [], addresses: assigned, ...lan });
    return [
      networkName,
      { ...endpoint, ...requestedEndpointJson(wanted), MacAddress: endpoint.MacAddress },
    ] as const;
  });
  return Object.fromEntries([
    ...(isOnNodeNetwork(agentStatus) ? [[name, nodeEndpoint] as const] : []),
    ...entries,
  ]);
}

/** Whether a running container is on one of the node's own networks, alone or besides others. */
export function isOnNodeNetwork({ network, standalone }: AgentStatus): boolean {
  return standalone === undefined ? network?.overlays.length === 0 : isOnLocal(standalone);
}

function isOnLocal({ place }: StandaloneRecord): boolean {
  return place.kind !== 'own' || place.isOnBridge;
}

/** What the user requested for this network, so that clients can send it again. */
function requestedEndpointJson(wanted: Partial<WantedNetwork> = {}) {
  const { aliases = [], addresses = [], linkLocalAddresses, hardware, links, priority } = wanted;
  const ipam = definedFields({
    IPv4Address: addresses.find((address) => !isV6(address)),
    IPv6Address: addresses.find(isV6),
    LinkLocalIPs: linkLocalAddresses,
  });
  return {
    Aliases: aliases.length === 0 ? null : aliases,
    IPAMConfig: Object.keys(ipam).length === 0 ? null : ipam,
    Links: links?.map(({ name, alias }) => `${name}:${alias}`) ?? null,
    DriverOpts: wanted.driverOptions ?? null,
    ...definedFields({ MacAddress: hardware, GwPriority: priority }),
  };
}

/** `HostConfig.Links`: the links on the network `bridge`. */
export function linksJson({ standalone }: AgentStatus): string[] | null {
  const links = standalone?.place.defaultEndpoint?.links ?? [];
  if (links.length === 0) return null;
  return links.map(({ name, alias }) => `/${name}:/${standalone?.name}/${alias}`);
}

/** The networks that a container will join when it starts. */
function plannedNetworksJson(standalone: StandaloneRecord, localIds: LocalNetworkIds) {
  const { place } = standalone;
  const name = localNetworkOf(place.kind);
  const noAddresses = { gateways: [], addresses: [] };
  const nodeEndpoint = {
    ...endpointJson({ networkId: localIds[name] ?? '', ...noAddresses }),
    ...requestedEndpointJson(place.defaultEndpoint),
  };
  const entries = place.networks.map((wanted) => {
    const endpoint = endpointJson({ networkId: '', ...noAddresses });
    return [wanted.target, { ...endpoint, ...requestedEndpointJson(wanted) }] as const;
  });
  return Object.fromEntries([
    ...(isOnLocal(standalone) ? [[name, nodeEndpoint] as const] : []),
    ...entries,
  ]);
}

/** `exposed` are ports such as `80/tcp`. Those that are not published are shown with null. */
export function networkSettingsJson(
  { request }: ContainerInfo,
  agentStatus: AgentStatus,
  localIds: LocalNetworkIds,
  exposed: readonly string[],
) {
  const networks = networksJson(agentStatus, localIds);
  const bridge = networks.bridge as ReturnType<typeof endpointJson> | undefined;
  return {
    Bridge: '',
    SandboxID: '',
    HairpinMode: false,
    LinkLocalIPv6Address: '',
    LinkLocalIPv6PrefixLen: 0,
    Ports: {
      ...Object.fromEntries(exposed.map((port) => [port, null])),
      ...portMapJson(agentStatus.network),
    },
    SandboxKey: request.netnsPath,
    SecondaryIPAddresses: null,
    SecondaryIPv6Addresses: null,
    // These fields describe the node's own network. They date from when a container had only one.
    EndpointID: bridge?.EndpointID ?? '',
    Gateway: bridge?.Gateway ?? '',
    GlobalIPv6Address: bridge?.GlobalIPv6Address ?? '',
    GlobalIPv6PrefixLen: bridge?.GlobalIPv6PrefixLen ?? 0,
    IPAddress: bridge?.IPAddress ?? '',
    IPPrefixLen: bridge?.IPPrefixLen ?? 0,
    IPv6Gateway: bridge?.IPv6Gateway ?? '',
    MacAddress: bridge?.MacAddress ?? '',
    Networks: networks,
  };
}

/** From a container port such as `80/tcp` to the requested addresses and ports of the node. */
export function requestedPortsJson(ports: StandaloneRecord['place']['ports']) {
  const map: Record<string, { HostIp: string; HostPort: string }[]> = {};
  for (const { protocol, publishedPort, targetPort, hostIp = '' } of ports) {
    const key = `${targetPort}/${protocol}`;
    const HostPort = publishedPort === 0 ? '' : String(publishedPort);
    map[key] = [...(map[key] ?? []), { HostIp: hostIp, HostPort }];
  }
  return map;
}

/** The predefined network of a container that is not on an overlay network. */
export function localNetworkOf(kind: NonNullable<NetworkStatus>['kind']): string {
  return kind === 'own' ? 'bridge' : kind;
}

export function networkModeOf({ network, standalone }: AgentStatus): string {
  const requestedMode = standalone?.shown?.hostConfig.NetworkMode;
  if (typeof requestedMode === 'string') return requestedMode;
  if (standalone !== undefined) {
    const { kind, networks } = standalone.place;
    return networks[0]?.target ?? localNetworkOf(kind);
  }
  return network === undefined || network.kind === 'own' ? 'default' : network.kind;
}
