/** The part of a container's status that the runtime does not know: health, addresses, ports. */

import type { HealthReport } from '../../runtime/health-report.ts';
import { hostAddress } from '../names.ts';
import type { PublishedPort } from '../types.ts';
import type { ContainerNetwork } from './container-networking.ts';
import type { TaskAttachment } from './task-attachment.ts';

export interface ContainerStatus {
  /** Undefined if the container has no health check. */
  readonly health: HealthReport | undefined;
  /** Undefined if the container is not attached to a network. */
  readonly network:
    | {
        /** `host`: the node's own network. `none`: only a loopback device. */
        readonly kind: 'own' | 'host' | 'none';
        /** On the gateway network; empty if the container is not on it. */
        readonly address: string;
        /** The address at which the container reaches the node. */
        readonly gateway: string;
        /** Absent if the node has no IPv6. */
        readonly address6?: string;
        /** Overlay and macvlan networks, in the order of the spec. */
        readonly overlays: readonly ContainerNetwork[];
        readonly ports: readonly PublishedPort[];
      }
    | undefined;
}

export function networkStatus({ networking, address, ports }: TaskAttachment) {
  const { kind, networks } = networking;
  const gateway =
    kind === 'own' ? { address: address.v4, gateway: hostAddress } : { address: '', gateway: '' };
  const ipv6 = kind === 'own' && address.v6 !== undefined ? { address6: address.v6 } : {};
  return { kind, ...gateway, ...ipv6, overlays: networks, ports };
}
