/** Finds the networks of Docker's containers, and translates those of one node. Pure. */
import type { Fields } from '#lib/objects';
import { nameOption } from '#machine/network/bridge/options';
import { isPredefinedName } from '#services/daemon/api/routes/network/local';
import type { Container, Endpoint, Network } from './docker-json.ts';

export interface Attachment {
  readonly name: string;
  readonly endpoint: Endpoint;
  /** Undefined if it was removed, or is a network of the swarm that this worker does not use now. */
  readonly network: Network | undefined;
}

/** The container's networks. That of `--network` comes first, if the container is still on it. */
export function attachmentsOf(container: Container, networks: readonly Network[]): Attachment[] {
  const all = Object.entries(container.NetworkSettings.Networks ?? {}).map(([key, endpoint]) => {
    const network =
      networks.find(({ Id }) => Id === endpoint.NetworkID) ??
      networks.find(({ Name }) => Name === key) ??
      networks.find(({ Id }) => key.length >= 12 && Id.startsWith(key));
    return { name: network?.Name ?? key, endpoint, network };
  });
  const { NetworkMode } = container.HostConfig;
  const mode = NetworkMode === 'default' ? 'bridge' : NetworkMode;
  const first =
    all.find(({ name }) => name === mode) ??
    all.find(({ network, endpoint }) => (network?.Id ?? endpoint.NetworkID)?.startsWith(mode));
  return first === undefined ? all : [first, ...all.filter((each) => each !== first)];
}

/** Whether a user has created the network on this node alone. */
export function isLocal(network: Network | undefined): network is Network {
  if (network === undefined || network.Scope === 'swarm') return false;
  return !isPredefinedName(network.Name) && network.Name !== 'docker_gwbridge';
}

export function localNetworksOf(
  containers: readonly Container[],
  networks: readonly Network[],
): Network[] {
  const used = containers.flatMap((each) => attachmentsOf(each, networks));
  return [...new Set(used.map(({ network }) => network).filter(isLocal))];
}

export function subnetsOf({ IPAM }: Network): string[] {
  return (IPAM.Config ?? []).flatMap(({ Subnet }) => Subnet || []).sort();
}

/** The body that creates the same network in Shoal. */
export function networkCreationOf(network: Network): Fields {
  const { Name, Driver, EnableIPv6, Internal, Attachable, Labels, IPAM } = network;
  // Docker's bridge keeps its name.
  const { [nameOption]: _device, ...Options } = network.Options ?? {};
  // Older Engines show an IPv6 gateway with its prefix length.
  const Config = IPAM.Config?.map((pool) => ({ ...pool, Gateway: pool.Gateway?.split('/')[0] }));
  const used = Config?.filter(({ Subnet }) => EnableIPv6 === true || !Subnet?.includes(':'));
  const settings = { EnableIPv6, Internal, Attachable, Labels, Options };
  return { Name, Driver, ...settings, IPAM: { ...IPAM, Config: used } };
}
