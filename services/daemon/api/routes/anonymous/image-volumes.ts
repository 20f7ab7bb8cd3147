/** Finds the paths that the image of a service declares with `VOLUME`, without pulling it. */
import { isShoalError } from '#lib/errors';
import { coversStack, stackOf } from '#model/access/roles';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import type { ServiceSpec } from '#proto/gen/swarm';
import type { ApiRequest } from '../../http/request.ts';
import { registryLookupDeadlineMs } from '../../limits.ts';
import { withDeadline } from '../deadline.ts';
import type { RouteDeps } from '../deps.ts';
import { findImage } from '../image/find-image.ts';
import { storedLogin } from '../node/distribution.ts';
import { registryAuth } from '../registry-auth.ts';

type Volumes = readonly string[] | undefined;

function unlessFailed(lookup: Promise<Volumes>): Promise<Volumes> {
  return lookup.catch((error: unknown) => {
    if (isShoalError(error)) return undefined;
    throw error;
  });
}

/**
 * Undefined if no source tells. Only this node is asked for an image without a digest: its user has
 * chosen not to wait for the registry, or has been warned that it does not answer.
 */
export async function imageVolumesOf(
  deps: RouteDeps,
  request: ApiRequest,
  spec: ServiceSpec,
): Promise<Volumes> {
  const { backend, clock, user } = deps;
  const reference = parseImageReference(spec.task?.container?.image ?? '');
  const name = imageReferenceText(reference);
  const local = await unlessFailed(findImage(backend, name).then((image) => image?.volumes));
  if (local !== undefined || reference.digest === undefined) return local;
  const auth = registryAuth(request) ?? storedLogin(deps, request, name);
  const stack = stackOf(spec.annotations);
  const own = user === undefined || coversStack(user, stack) ? stack : undefined;
  const ofRegistry = async (signal: AbortSignal): Promise<Volumes> =>
    backend.registries.volumesOf?.(name, auth, signal, own) ?? [];
  const located = backend.resolveImage(name, request.signal);
  return (
    (await unlessFailed(located.then((location) => location?.image?.volumes))) ??
    unlessFailed(withDeadline(clock, registryLookupDeadlineMs, name, request.signal, ofRegistry))
  );
}
