/**
 * `/distribution`: resolves the name of an image to a digest. Clients ask before every `service
 * create` and put the digest into the service. The registry is asked first, because the images
 * of the nodes may be old. With `from=nodes`, for images that a stack builds, it is not asked.
 */

import { isShoalError, ShoalError } from '#lib/errors';
import { isIdOf } from '#machine/images/match';
import type { ImageInfo } from '#machine/images/types';
import type { ImageLocation } from '#proto/gen/shoal';
import { imageReferenceText, parseImageReference } from '#proto/model/image-reference';
import { acceptsWorkerTag } from '#proto/model/images/tag-trust';
import { shortImageName } from '../../convert/image.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { registryLookupDeadlineMs } from '../../limits.ts';
import { withDeadline } from '../deadline.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { findImage } from '../image/find-image.ts';
import { registryAuth } from '../registry-auth.ts';

/** Media type of an image for several platforms. */
const indexType = 'application/vnd.oci.image.index.v1+json';

type Platform = Pick<ImageInfo, 'architecture' | 'os'>;

export function descriptorJson(
  mediaType: string,
  digest: string,
  size: number,
  platforms: readonly Platform[],
) {
  return { Descriptor: { mediaType, digest, size }, Platforms: platforms };
}

/**
 * Lists no platforms: the others of the image are unknown here, and listing only one would exclude
 * nodes.
 */
function localJson({ digest }: ImageInfo): Answer {
  return json(descriptorJson(indexType, digest, 0, []));
}

async function resolveDigest(
  { backend, clock }: RouteDeps,
  request: ApiRequest,
  name: string,
  isOptional: boolean,
) {
  const { registries } = backend;
  const auth = registryAuth(request);
  return withDeadline(
    clock,
    registryLookupDeadlineMs,
    `the registry of ${name}`,
    request.signal,
    (signal) => registries.resolve(name, auth, signal, isOptional),
  );
}

const isUnreachable = (error: unknown): error is ShoalError =>
  isShoalError(error, 'unavailable') || isShoalError(error, 'deadline_exceeded');

function unconfirmed(name: string, node: string, digest: string, failure: unknown): string {
  const image = shortImageName(name);
  const what = isUnreachable(failure) ? 'did not answer' : 'did not confirm the tag';
  return (
    `the registry of ${image} ${what}: the service runs the version that ${node} has ` +
    `(${digest}). Update it with --image ${image} when the registry serves it.`
  );
}

/** Undefined also if the leader is too old to know, or does not answer. */
async function locate(
  { backend, log }: RouteDeps,
  { signal }: ApiRequest,
  name: string,
): Promise<ImageLocation | undefined> {
  try {
    return await backend.resolveImage(name, signal);
  } catch (error) {
    if (!isShoalError(error)) throw error;
    log.info('cannot look for an image on other nodes', { image: name, reason: error.message });
    return undefined;
  }
}

/** Answers with an image of the cluster's nodes, after the registry has failed with `failure`. */
async function inspectOnNodes(
  deps: RouteDeps,
  request: ApiRequest,
  name: string,
  failure: unknown,
): Promise<Answer | undefined> {
  const location = await locate(deps, request, name);
  if (location?.image === undefined) return undefined;
  const isTag = !name.includes('@');
  if (isTag && !location.isTrusted && !acceptsWorkerTag(name, failure)) return undefined;
  const { mediaType, digest, size, os, architecture, isImported } = location.image;
  const mayBeOld = isTag && !isImported;
  const doubts = mayBeOld ? [unconfirmed(name, location.hostname, digest, failure)] : [];
  deps.pinWarnings.set(digest, [...location.warnings, ...doubts]);
  return json(descriptorJson(mediaType, digest, size, isImported ? [{ architecture, os }] : []));
}

/** A name stands for the image that the leader chooses, an id for the image of this node. */
async function inspectWithoutRegistry(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const wanted = request.param('name');
  const local = await findImage(deps.backend, wanted);
  const isId = local !== undefined && isIdOf(local, wanted);
  const name = imageReferenceText(parseImageReference(wanted));
  const location = isId ? undefined : await locate(deps, request, name);
  const image =
    location?.image ??
    (local && {
      ...local,
      mediaType: indexType,
      digest: local.targetDigest ?? local.digest,
      size: 0,
      isImported: local.digest === '',
    });
  if (image === undefined) throw new ShoalError('not_found', `no node has the image ${wanted}`);
  const { mediaType, digest, size, os, architecture, isImported } = image;
  deps.pinWarnings.set(digest, location?.warnings ?? []);
  return json(descriptorJson(mediaType, digest, size, isImported ? [{ architecture, os }] : []));
}

async function inspect(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  if (request.text('from') === 'nodes') return inspectWithoutRegistry(deps, request);
  const reference = parseImageReference(request.param('name'));
  const name = imageReferenceText(reference);
  const local = await findImage(deps.backend, name);
  const hasDigest = local !== undefined && local.digest !== '';
  if (hasDigest && reference.digest !== undefined) return localJson(local);
  try {
    const remote = await resolveDigest(deps, request, name, local !== undefined);
    deps.pinWarnings.set(remote.digest, []);
    const platforms = remote.platforms.map(({ architecture, os }) => ({ architecture, os }));
    return json(descriptorJson(remote.mediaType, remote.digest, remote.sizeBytes, platforms));
  } catch (error) {
    const fromNode = await inspectOnNodes(deps, request, name, error);
    if (fromNode !== undefined) return fromNode;
    if (!hasDigest || !isUnreachable(error)) throw error;
    deps.pinWarnings.set(local.digest, [unconfirmed(name, 'this node', local.digest, error)]);
    const fields = { image: name, digest: local.digest, reason: error.message };
    deps.log.warn('registry does not answer: using the digest of the local image', fields);
    return localJson(local);
  }
}

export const distributionRoutes: Routes = [
  route('GET', '/distribution/{name*}/json', inspect, { role: 'operator' }),
];
