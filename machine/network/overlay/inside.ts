/**
 * Plans the container's end of an overlay network: its addresses and the routes to the network's
 * subnets. The default route stays on the gateway network.
 */
import { isIPv6 } from 'node:net';
import type { Operation } from '../kernel/operations.ts';
import { gatewayAddress, gatewayAddress6 } from '../names.ts';
import type { NetworkStep } from '../types.ts';
import type { OverlayEndpoint } from './desired.ts';

/** All operations can be repeated. */
export function planContainerSide(
  endpoint: OverlayEndpoint,
  subnets: readonly string[],
): NetworkStep[] {
  const { device, addresses, namespace } = endpoint;
  const operations: Operation[] = [{ kind: 'set-link', name: device, isUp: true }];
  for (const each of addresses) {
    const address = `${each}/${isIPv6(each) ? 128 : 32}`;
    operations.push({ kind: 'replace-address', device, address });
  }
  for (const destination of subnets) {
    const source = addresses.find((address) => isIPv6(address) === destination.includes(':'));
    if (source === undefined) continue;
    const via = isIPv6(source) ? gatewayAddress6 : gatewayAddress;
    operations.push({ kind: 'replace-route', destination, via, device, isOnlink: true, source });
  }
  return [{ namespace, operations }];
}
