/** The desired gateway network of a node with one container. */
import type { DesiredGateway, Endpoint } from '../../types.ts';

export const settings = { namespacePrefix: 'shoal-', mtuBytes: 1500 };
export const endpoint: Endpoint = {
  containerId: '0123456789abcdef'.repeat(4),
  address: { v4: '10.240.4.7' },
  ports: [
    { protocol: 'tcp', publishedPort: 8080, targetPort: 80 },
    { protocol: 'udp', publishedPort: 5353, targetPort: 53 },
  ],
  device: 'eth0',
  prefixLength: 23,
  isInternal: false,
  isBridged: false,
  pid: undefined,
};
export const desired: DesiredGateway = {
  block: '10.240.4.0/23',
  endpoints: [endpoint],
  hasIpv6: false,
  mesh: undefined,
};
export const twin = 'fd73:686f:616c::af0:407';
export const both: Endpoint = { ...endpoint, address: { v4: '10.240.4.7', v6: twin } };
export const desired6: DesiredGateway = { ...desired, endpoints: [both], hasIpv6: true };
