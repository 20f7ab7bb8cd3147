/**
 * Plans the container's end of an overlay network: its addresses and the routes to the network's
 * subnets. The default route stays on the gateway network.
 */
import { isIPv6 } from 'node:net';
import { prefixLengthIn, prefixLengthOf } from '../attachment/interfaces.ts';
import type { Snapshot } from '../kernel/objects.ts';
import { type Operation, routedSubnet } from '../kernel/operations.ts';
import { gatewayAddress, gatewayAddress6, shortId } from '../names.ts';
import type { NetworkStep } from '../types.ts';
import type { OverlayEndpoint } from './desired.ts';

/** What the container's namespace has lost of its end. */
export function lossesInside(
  endpoint: OverlayEndpoint,
  subnets: readonly string[],
  inside: Snapshot,
): { readonly steps: NetworkStep[]; readonly faults: string[] } {
  const { addresses, routes } = inside;
  const has = (address: string): boolean => addresses.some((each) => each.address === address);
  // A container may disable IPv6 for itself.
  const usable = endpoint.addresses.filter((address) => !isIPv6(address) || has('::1/128'));
  const steps = planContainerSide({ ...endpoint, addresses: usable }, subnets, inside);
  const lost = steps
    .flatMap(({ operations }) => operations)
    .flatMap((step) => {
      if (step.kind === 'replace-address' && !has(step.address)) return `address ${step.address}`;
      if (step.kind !== 'replace-route') return [];
      const isThere = routes.some(({ destination }) => destination === step.destination);
      return isThere ? [] : `route ${step.destination}`;
    });
  const place = `in container ${shortId(endpoint.containerId)}`;
  return { steps, faults: lost.map((what) => `missing ${what} ${place}`) };
}

/** All operations can be repeated. Addresses that are `inside` already keep their prefix length. */
export function planContainerSide(
  endpoint: OverlayEndpoint,
  subnets: readonly string[],
  inside?: Snapshot,
): NetworkStep[] {
  const { device, addresses, namespace } = endpoint;
  const operations: Operation[] = [{ kind: 'set-link', name: device, isUp: true }];
  for (const each of addresses) {
    const address = `${each}/${prefixLengthIn(inside, each) ?? prefixLengthOf(each, subnets)}`;
    operations.push({ kind: 'replace-address', device, address, ...routedSubnet });
  }
  for (const destination of subnets) {
    const source = addresses.find((address) => isIPv6(address) === destination.includes(':'));
    if (source === undefined) continue;
    const via = isIPv6(source) ? gatewayAddress6 : gatewayAddress;
    operations.push({ kind: 'replace-route', destination, via, device, isOnlink: true, source });
  }
  return [{ namespace, operations }];
}
