/** A container's attachment to the gateway network, together with its other networks. */
import type { Attachment } from '../gateway/node-network.ts';
import type { ContainerNetworking } from './container-networking.ts';

export interface TaskAttachment extends Attachment {
  readonly networking: ContainerNetworking;
  /** Whether connections to its gateway address reach a server that listens only on its hostname. */
  readonly servesHostname?: boolean;
}

/** The address that /etc/hosts gives the hostname of a task. */
export function hostnameAddressOf({ networking, address }: TaskAttachment): string {
  return networking.networks[0]?.addresses[0] ?? address.v4;
}

/** A server must listen on one of these, or on all addresses, for routes and published ports. */
export function servedAddressesOf(attachment: TaskAttachment): string[] {
  const { address, servesHostname } = attachment;
  return servesHostname === true ? [address.v4, hostnameAddressOf(attachment)] : [address.v4];
}

/** For a container that is not on the gateway network. */
export function bareAttachment(
  containerId: string,
  kind: 'host' | 'none',
  netnsPath: string,
): Attachment {
  const v4 = kind === 'none' ? '127.0.0.1' : '';
  return { containerId, netnsPath, address: { v4 }, device: '', ports: [] };
}
