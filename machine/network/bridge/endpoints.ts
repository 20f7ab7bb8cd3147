/** Gives containers their addresses on a bridge network, and lists their names. Pure. */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import {
  formatIp,
  type IpBlock,
  ipBlockHas,
  ipBlockSize,
  parseIp,
  parseIpBlock,
} from '#lib/ip/ip-block';
import { hardwareAddress } from '#model/network/network';
import { EndpointState, NetworkTable, TableEndpoint } from '#proto/gen/shoal';
import { freeInterface } from '../attachment/interfaces.ts';
import { requestedDevice } from './options.ts';
import type { BridgeEndpoint, BridgeNetwork, BridgePool, EndpointRequest } from './types.ts';

/** A Linux bridge has 1,023 ports, and the node takes one. */
const endpointsMax = 1_022;

export function requireBlock(subnet: string): IpBlock {
  return must(parseIpBlock(subnet), 'subnets were validated');
}

export function endpointOn(network: BridgeNetwork, id: string): BridgeEndpoint | undefined {
  return network.endpoints.find(({ containerId }) => containerId === id);
}

/** Adds the prefix lengths to addresses that are in the order of the pools. */
export function withPrefixes({ pools }: BridgeNetwork, addresses: readonly string[]): string[] {
  return pools.map(({ subnet }, index) => `${addresses[index]}/${requireBlock(subnet).prefix}`);
}

/** Whether the address is in the subnet, and is neither its first nor its broadcast address. */
function isHostOf({ subnet }: BridgePool, address: string): boolean {
  const [block, ip] = [requireBlock(subnet), parseIp(address)];
  if (ip === undefined || !ipBlockHas(block, ip) || ip.value === block.first) return false;
  return ip.family === 6 || ip.value !== block.first + ipBlockSize(block) - 1n;
}

/** Throws `invalid_argument` for a fixed address that does not belong to the network. */
export function checkAddresses({ name, pools }: BridgeNetwork, addresses: readonly string[]): void {
  const wrong = addresses.find((address) => !pools.some((pool) => isHostOf(pool, address)));
  if (wrong === undefined) return;
  const subnets = pools.map(({ subnet }) => subnet).join(' or ');
  const message = `invalid address ${wrong} for network ${name}: choose a host in ${subnets}`;
  throw new ShoalError('invalid_argument', message);
}

/**
 * The container's endpoint. An existing one keeps its addresses and its interface. `devices` are the
 * container's interfaces on other networks.
 */
export function assignEndpoint(
  network: BridgeNetwork,
  request: EndpointRequest,
  devices: readonly string[],
): BridgeEndpoint {
  const known = endpointOn(network, request.containerId);
  if (known !== undefined) {
    const { addresses, hardware, device } = known;
    return { ...request, addresses, hardware, device };
  }
  if (network.endpoints.length >= endpointsMax) {
    const message = `network ${network.name} has ${endpointsMax} containers: use another network`;
    throw new ShoalError('resource_exhausted', message);
  }
  checkAddresses(network, request.addresses);
  const addresses = network.pools.map((pool) => assignAddress(network, pool, request.addresses));
  const hardware = request.hardware ?? hardwareAddress(addresses[0] ?? '');
  const twin = network.endpoints.find((other) => other.hardware === hardware);
  if (twin !== undefined) throw inUse(network, hardware, `container ${twin.containerName}`);
  return { ...request, addresses, hardware, device: assignDevice(request, devices) };
}

/** The fixed address or, as in Docker, the lowest free one. */
function assignAddress(network: BridgeNetwork, pool: BridgePool, fixed: readonly string[]): string {
  const owners = new Map([[pool.gateway, 'the gateway']]);
  for (const [name, address] of Object.entries(pool.reserved)) owners.set(address, `host ${name}`);
  for (const { addresses, containerName } of network.endpoints) {
    for (const address of addresses) owners.set(address, `container ${containerName}`);
  }
  const wanted = fixed.find((address) => isHostOf(pool, address));
  if (wanted !== undefined) {
    const owner = owners.get(wanted);
    if (owner !== undefined) throw inUse(network, wanted, owner);
    return wanted;
  }
  const range = requireBlock(pool.range || pool.subnet);
  for (let value = range.first; value < range.first + ipBlockSize(range); value++) {
    const address = formatIp({ family: range.family, value });
    if (!owners.has(address) && isHostOf(pool, address)) return address;
  }
  throw new ShoalError(
    'resource_exhausted',
    `network ${network.name} has no free address in ${pool.range || pool.subnet}: stop ` +
      'containers, or create it with a larger subnet',
  );
}

function inUse({ name }: BridgeNetwork, address: string, owner: string): ShoalError {
  const message = `Address already in use: ${owner} has ${address} on network ${name}`;
  return new ShoalError('permission_denied', message);
}

function assignDevice(request: EndpointRequest, taken: readonly string[]): string {
  const device = requestedDevice(request) ?? freeInterface(taken);
  if (!taken.includes(device)) return device;
  const message = `container ${request.containerName} has an interface ${device} already`;
  throw new ShoalError('already_exists', `${message}: choose another name`);
}

type NamedEndpoint = Pick<
  BridgeEndpoint,
  'containerId' | 'containerName' | 'aliases' | 'addresses'
>;

interface NamedNetwork extends Pick<BridgeNetwork, 'id' | 'name' | 'isInternal' | 'pools'> {
  readonly endpoints: readonly NamedEndpoint[];
}

const tables = new WeakMap<NamedNetwork, NetworkTable>();

/** The network as the resolver reads it. Cached, because the resolver indexes each table once. */
export function tableOf(network: NamedNetwork): NetworkTable {
  const table =
    tables.get(network) ??
    NetworkTable.create({
      networkId: network.id,
      name: network.name,
      internal: network.isInternal,
      subnets: network.pools.map(({ subnet }) => subnet),
      endpoints: network.endpoints.map(({ containerId, containerName, aliases, addresses }) =>
        TableEndpoint.create({
          taskId: containerId,
          state: EndpointState.ENDPOINT_READY,
          addresses: [...addresses],
          names: [containerName, ...aliases].map((name) => name.toLowerCase()),
        }),
      ),
    });
  tables.set(network, table);
  return table;
}
