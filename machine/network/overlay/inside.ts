/**
 * Plans the container's end of an overlay network: its addresses and the routes to the network's
 * subnets. The default route stays on the gateway network.
 */
import { isIPv6 } from 'node:net';
import { gatewayAddress, gatewayAddress6 } from '../names.ts';
import type { NetworkStep } from '../types.ts';
import type { OverlayEndpoint } from './desired.ts';

/** All lines can be repeated. */
export function planContainerSide(
  endpoint: OverlayEndpoint,
  subnets: readonly string[],
): NetworkStep[] {
  const { device, addresses, namespace } = endpoint;
  const lines = [
    `link set ${device} up`,
    ...addresses.map((address) =>
      isIPv6(address)
        ? `address replace ${address}/128 dev ${device} nodad`
        : `address replace ${address}/32 dev ${device}`,
    ),
    ...subnets.flatMap((subnet) => {
      const source = addresses.find((address) => isIPv6(address) === subnet.includes(':'));
      if (source === undefined) return [];
      const via = isIPv6(source) ? gatewayAddress6 : gatewayAddress;
      return [`route replace ${subnet} via ${via} dev ${device} onlink src ${source}`];
    }),
  ];
  return [{ kind: 'ip', namespace, lines }];
}
