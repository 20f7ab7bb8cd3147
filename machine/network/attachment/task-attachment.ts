/** A container's attachment to the gateway network, together with its other networks. */
import type { Attachment } from '../gateway/node-network.ts';
import type { ContainerNetworking } from './container-networking.ts';

export interface TaskAttachment extends Attachment {
  readonly networking: ContainerNetworking;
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
