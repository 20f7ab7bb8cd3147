/** Finds the endpoints of an earlier run by the sandbox's routes and the node's published ports. */
import { isIPv4 } from 'node:net';
import { findInterface, firstInterface, prefixLengthIn } from '../attachment/interfaces.ts';
import { everyIpv4, everyIpv6, mergeFamilies } from '../host-addresses.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { NamespaceName, Snapshot } from '../kernel/objects.ts';
import {
  addressPair,
  containerNamespace,
  gatewayAddress,
  hostTable,
  sandboxName,
  sandboxTable,
  shortIdOfLink,
} from '../names.ts';
import { elementsOf, type NftTable, parseTable } from '../sandbox/nft-table.ts';
import { type ObservedState, observeSandbox } from '../sandbox/observe.ts';
import type { Endpoint, PublishedPort } from '../types.ts';
import { ownership } from './desired.ts';
import type { GatewayOptions } from './gateway.ts';

/** The container ids of the endpoints are short ids. */
export async function findEndpoints(
  { hasIpv6, namespacePrefix }: GatewayOptions,
  kernel: Kernel,
): Promise<Endpoint[]> {
  const sandbox = sandboxName(namespacePrefix);
  const read = async (namespace: NamespaceName, family: string, name: string) =>
    parseTable(await kernel.listTable(namespace, { family, name }));
  const [observed, members, ...tables] = await Promise.all([
    observeSandbox(kernel, sandbox, ownership),
    read(sandbox, 'ip', sandboxTable),
    ...(hasIpv6 ? ['ip', 'ip6'] : ['ip']).map((each) => read(undefined, each, hostTable)),
  ]);
  const [ports, ports6] = [portsIn(tables[0], everyIpv4), portsIn(tables[1], everyIpv6)];
  const isIn = (set: string, address: string): boolean =>
    members?.maps.get(set)?.elements.has(address) === true;
  const insides = new Map<string, Snapshot | undefined>();
  for (const id of [...(observed?.links.keys() ?? [])].flatMap((link) => shortIdOfLink(link) ?? []))
    insides.set(id, await kernel.read(containerNamespace(namespacePrefix, id)));
  return [...findAddresses(observed, insides)].map(([destination, id]): Endpoint => {
    const inside = insides.get(id);
    const pair = addressPair(destination, hasIpv6);
    const own = [
      ...ports.filter(({ address }) => address === pair.v4),
      ...ports6.filter(({ address }) => address === pair.v6),
    ].map(({ port }) => port);
    return {
      containerId: id,
      address: pair,
      device: findInterface(inside, id, [destination]) ?? gatewayDeviceOf(inside),
      prefixLength: prefixLengthIn(inside, destination) ?? 32,
      ports: mergeFamilies(own, hasIpv6),
      isInternal: isIn('closed', destination),
      isBridged: isIn('bridged', destination),
      pid: undefined,
    };
  });
}

/**
 * Returns the short id of each container by its address. If a route was deleted, the container's own
 * interface has the address: without it, a running container would count as a new one.
 */
function findAddresses(
  sandbox: ObservedState | undefined,
  insides: ReadonlyMap<string, Snapshot | undefined>,
): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const [destination, { device }] of sandbox?.routes ?? []) {
    const id = shortIdOfLink(device ?? '');
    if (id !== undefined && isIPv4(destination)) found.set(destination, id);
  }
  const routed = new Set(found.values());
  for (const [id, inside] of insides) {
    if (routed.has(id)) continue;
    const address = (inside?.addresses ?? [])
      .filter(({ device }) => device === gatewayDeviceOf(inside))
      .map((one) => one.address.split('/')[0] ?? '')
      .find((one) => isIPv4(one));
    if (address !== undefined && !found.has(address)) found.set(address, id);
  }
  return found;
}

/** Only the gateway network has a route to the next hop itself. */
function gatewayDeviceOf(inside: Snapshot | undefined): string {
  const route = inside?.routes.find(({ destination }) => destination === gatewayAddress);
  return route?.device ?? firstInterface;
}

/** The node's table maps a port, or an address of the node and a port, to an address and a port. */
function portsIn(
  table: NftTable | undefined,
  wholeFamily: string,
): { address: unknown; port: PublishedPort }[] {
  return (['tcp', 'udp', 'sctp'] as const).flatMap((protocol) =>
    ['ports', 'bound']
      .flatMap((kind) => elementsOf(table?.maps.get(`${protocol}_${kind}`)))
      .flatMap(({ key, value }) => {
        const [host, published] = [key.at(-2), key.at(-1)];
        const [address, target] = value === undefined || 'goto' in value ? [] : value;
        if (published?.type !== 'port' || target?.type !== 'port') return [];
        const port = { protocol, publishedPort: published.value, targetPort: target.value };
        const hostIp = host?.type === 'address' ? host.value : wholeFamily;
        return [{ address: address?.value, port: { ...port, hostIp } }];
      }),
  );
}
