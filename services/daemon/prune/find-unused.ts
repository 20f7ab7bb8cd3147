/** Finds out which images of this node no service names. */
import { ShoalError } from '#lib/errors';
import type { ImageNames } from '#proto/gen/shoal';
import type { LocalNodeState } from '#services/daemon/api/backend';
import type { ManagerImages } from '#services/daemon/node/manager-images';

export interface Membership {
  readonly node: { readonly images: Pick<ManagerImages, 'findUnused'> } | undefined;
  membership(): { readonly state: LocalNodeState };
}

/** Returns their ids. Throws unless the leader answers or the node is in no swarm. */
export async function findUnused(
  swarm: Membership,
  images: readonly ImageNames[],
  signal: AbortSignal,
  keptDeployments = 0,
): Promise<readonly string[]> {
  if (swarm.node !== undefined)
    return swarm.node.images.findUnused(images, signal, keptDeployments);
  const { state } = swarm.membership();
  // A machine that has left may have the last copy of a built image, and may join again.
  if (state === 'inactive') return keptDeployments > 0 ? [] : images.map(({ id }) => id);
  const message = `it is not known which images the services need: the swarm's state is "${state}"`;
  throw new ShoalError('unavailable', message);
}
