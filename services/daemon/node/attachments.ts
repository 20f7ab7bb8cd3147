/**
 * Asks the leader to attach a container of this node to a network, or to detach it. The first call
 * may go to any manager: a follower answers with the leader's address.
 */
import { ShoalError } from '#lib/errors';
import { callLeader, hadNoEffect } from '#lib/rpc/leader-client';
import type { CallOptions, Client } from '#lib/rpc/types';
import {
  AttachNetworkRequest,
  DetachNetworkRequest,
  NetworkAttachmentConfig,
  type ResourceAllocatorService,
} from '#proto/gen/swarm';
import type { AttachmentRequest, NetworkAttachments } from '#services/daemon/api/backend';

type AllocatorClient = Client<typeof ResourceAllocatorService>;

/** The leader waits up to 20 s for this node to apply the attachment; this leaves 5 s on top. */
const callDeadlineMs = 25_000;

export interface AttachmentsDeps {
  /** `host:port` of the managers, the likely leader first. */
  readonly addresses: () => readonly string[];
  readonly connect: (address: string) => AllocatorClient;
}

async function askLeader<T>(
  { addresses, connect }: AttachmentsDeps,
  call: (client: AllocatorClient, options: CallOptions) => Promise<T>,
): Promise<T> {
  let last = new ShoalError('unavailable', 'no manager is known to this node: try again later');
  const found = await callLeader(
    addresses(),
    (address) => call(connect(address), { deadlineMs: callDeadlineMs }),
    (error) => {
      if (!hadNoEffect(error)) throw error;
      last = error;
    },
  );
  if (found === undefined) throw last;
  return found.answer;
}

export function networkAttachments(deps: AttachmentsDeps): NetworkAttachments {
  return {
    attach: async (requested: AttachmentRequest) => {
      const { containerId, containerName = '', target, aliases, addresses } = requested;
      const config = NetworkAttachmentConfig.create({ target, aliases, addresses });
      const request = AttachNetworkRequest.create({ containerId, containerName, config });
      await askLeader(deps, (client, options) => client.attachNetwork(request, options));
    },
    detach: async (attachmentId) => {
      const request = DetachNetworkRequest.create({ attachmentId });
      await askLeader(deps, (client, options) => client.detachNetwork(request, options));
    },
  };
}
