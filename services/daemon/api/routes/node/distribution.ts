/**
 * `/distribution`: resolves the name of an image to a digest. Clients ask before every `service
 * create` and put the digest into the service. The registry is asked first, because the images
 * of the nodes may be old. With `from=nodes`, for images that a stack builds, it is not asked.
 * `shoal` adds `check`, `service`, `stack` and `keeps`: see `pin-image.ts` of the command line.
 */

import { isShoalError, messageOf, ShoalError, unlessInvalid, unlessMissing } from '#lib/errors';
import { isIdOf } from '#machine/images/match';
import { decodeCredentials, type RegistryAuth } from '#machine/images/registry-client/credentials';
import { parseManifest } from '#machine/images/registry-client/manifest';
import type { ImageInfo } from '#machine/images/types';
import { coversStack, stackOf } from '#model/access/roles';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import { isWasm } from '#model/base/platform';
import { loginOf } from '#model/images/login';
import { fullImageName } from '#model/images/remembered-tags';
import { coverOf, imagesOf, isAdmitted, rulesOf } from '#model/images/signatures';
import { acceptsWorkerTag, isUnreachable, withWorkerAdvice } from '#model/images/tag-trust';
import { refusedAs } from '#model/reasons/refusals';
import type { ImageLocation } from '#proto/gen/shoal';
import { shortImageName } from '../../convert/image.ts';
import { type Answer, json } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import { refusalHeader } from '../../http/writer.ts';
import { registryLookupDeadlineMs } from '../../limits.ts';
import { withDeadline } from '../deadline.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { findImage } from '../image/find-image.ts';
import { registryAuth } from '../registry-auth.ts';
import { type FailedLookup, verdictOf } from './image-verdict.ts';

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
 * Lists no platform if the image may have others, because listing only one would exclude nodes.
 * WebAssembly is always listed, because only some nodes run it.
 */
function platformsOf({ architecture, os }: Platform, isOnlyOne: boolean): Platform[] {
  return isOnlyOne || isWasm({ architecture, os }) ? [{ architecture, os }] : [];
}

/** The node keeps the index or manifest that it has pulled, so that tells all platforms. */
async function localJson({ backend }: RouteDeps, image: ImageInfo): Promise<Answer> {
  const bytes = await unlessMissing(backend.runtime.content.readDocument(image.digest));
  const document = bytes && parseManifest(bytes, image.name);
  const platforms =
    document?.kind === 'index'
      ? document.manifests
          .flatMap(({ platform }) => platform ?? [])
          .map(({ architecture, os }) => ({ architecture, os }))
      : platformsOf(image, document !== undefined);
  return json(descriptorJson(indexType, image.digest, 0, platforms));
}

/** The login of the query's `service`, if the user may change that and it is for this registry. */
export function storedLogin(
  { backend, user }: RouteDeps,
  request: ApiRequest,
  name: string,
): RegistryAuth | undefined {
  const id = request.text('service');
  const spec = id === '' ? undefined : backend.swarm.localStore().view.service.get(id)?.spec;
  if (user !== undefined && !coversStack(user, stackOf(spec?.annotations))) return undefined;
  const { image, registryAuth: encoded } = loginOf(spec?.task);
  return unlessInvalid(() =>
    parseImageReference(image).domain === parseImageReference(name).domain
      ? decodeCredentials(encoded, 'the login cannot be read')
      : undefined,
  );
}

async function resolveDigest(
  deps: RouteDeps,
  request: ApiRequest,
  name: string,
  isOptional: boolean,
) {
  const { registries } = deps.backend;
  const auth = registryAuth(request) ?? storedLogin(deps, request, name);
  const { user } = deps;
  const stack = request.text('stack');
  const isOwn = request.flag('check') && (user === undefined || coversStack(user, stack));
  return withDeadline(
    deps.clock,
    registryLookupDeadlineMs,
    `the registry of ${name}`,
    request.signal,
    (signal) => registries.resolve(name, auth, signal, isOptional, isOwn ? stack : undefined),
  );
}

function unconfirmed(name: string, node: string, digest: string, failure: unknown): string {
  const image = shortImageName(name);
  const what = isUnreachable(failure) ? 'did not answer' : 'did not confirm the tag';
  return (
    `the registry of ${image} ${what}: the service runs the version that ${node} has ` +
    `(${digest}). Update it with --image ${image} when the registry serves it.`
  );
}

/** Undefined also if the leader does not answer. */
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

/** Where the digest is from that the service keeps without an answer; undefined without one. */
async function keptOrigin(
  deps: RouteDeps,
  request: ApiRequest,
  name: string,
): Promise<FailedLookup['kept']> {
  const digest = request.text('keeps');
  if (digest === '') return undefined;
  const present = await locate(deps, request, `${name}@${digest}`);
  return present?.image?.isImported === true ? 'nodes' : 'registry';
}

function isDeployed({ backend }: RouteDeps, pinned: string): boolean {
  const services = backend.swarm.localStore().view.service.all();
  return services.some(({ spec }) => imagesOf(spec?.task).map(fullImageName).includes(pinned));
}

/**
 * While the registry is unreachable, a worker may only repeat what a service already runs under the
 * tag. Otherwise this throws: with status 422 if the service would keep an earlier build.
 */
async function checkWorkerTag(
  deps: RouteDeps,
  request: ApiRequest,
  name: string,
  { failure, location }: { readonly failure: ShoalError; readonly location: ImageLocation },
): Promise<void> {
  if (isDeployed(deps, `${name}@${location.image?.digest}`)) return;
  const error = withWorkerAdvice(failure, name, location);
  const mustStop = request.flag('check') && (await keptOrigin(deps, request, name)) === 'nodes';
  throw mustStop ? new HttpError(422, error.message) : error;
}

/** Throws an error with status 422 if the deployment that asks must stop. */
async function checkDeployment(
  deps: RouteDeps,
  request: ApiRequest,
  name: string,
  facts: Pick<FailedLookup, 'failure' | 'standIn' | 'isAbsent'>,
): Promise<void> {
  const hasLogin = registryAuth(request) !== undefined;
  const verdict = verdictOf({ ...facts, hasLogin, kept: await keptOrigin(deps, request, name) });
  if (verdict === undefined) return;
  const image = shortImageName(name);
  const reason = messageOf(facts.failure);
  throw new HttpError(
    422,
    verdict === 'missing'
      ? `neither its registry nor a node has the image ${image} (${reason}): ` +
          'check the name, or push the image first'
      : `the registry does not tell which image ${image} is (${reason}): ` +
          'check the name, log in, and use --with-registry-auth',
    refusalHeader(refusedAs(verdict === 'missing' ? 'no-image' : 'registry-denied')),
  );
}

/**
 * Whether the leader would refuse this digest while it cannot read signatures. A client that gets no
 * digest sends the bare tag, and its service then keeps the digest that was admitted.
 */
function lacksSignature({ backend }: RouteDeps, name: string, digest: string): boolean {
  const image = coverOf(rulesOf(backend.swarm.cluster()), name);
  return image !== undefined && !isAdmitted(backend.swarm.localStore().view, { ...image, digest });
}

/** Answers with an image of the cluster's nodes, after the registry has failed with `failure`. */
async function inspectOnNodes(
  deps: RouteDeps,
  request: ApiRequest,
  name: string,
  failure: unknown,
): Promise<Answer | undefined> {
  const location = await locate(deps, request, name);
  const isTag = !name.includes('@');
  const isOfWorker = isTag && location?.image !== undefined && !location.isTrusted;
  if (isOfWorker && isUnreachable(failure))
    await checkWorkerTag(deps, request, name, { failure, location });
  const counts = !isOfWorker || isUnreachable(failure) || acceptsWorkerTag(name, failure);
  const standIn = counts ? location?.image : undefined;
  if (isTag && request.flag('check') && !isUnreachable(failure)) {
    const isAbsent = location?.isAbsent === true;
    await checkDeployment(deps, request, name, { failure, standIn, isAbsent });
  }
  if (location === undefined || standIn === undefined) return undefined;
  const { mediaType, digest, size, isImported } = standIn;
  if (isTag && lacksSignature(deps, name, digest)) return undefined;
  const mayBeOld = isTag && !isImported;
  const doubts = mayBeOld ? [unconfirmed(name, location.hostname, digest, failure)] : [];
  // A service that keeps its digest may get no update, whose answer would have the warning.
  const Warning = digest === request.text('keeps') ? doubts.pop() : undefined;
  deps.pinWarnings.set(digest, [...location.warnings, ...doubts]);
  const platforms = platformsOf(standIn, isImported);
  return json({ ...descriptorJson(mediaType, digest, size, platforms), Warning });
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
  if (image === undefined) {
    const details = location?.isAbsent ? refusedAs('no-image') : {};
    throw new ShoalError('not_found', `no node has the image ${wanted}`, { details });
  }
  const { mediaType, digest, size, isImported } = image;
  deps.pinWarnings.set(digest, location?.warnings ?? []);
  return json(descriptorJson(mediaType, digest, size, platformsOf(image, isImported)));
}

async function inspect(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  if (request.text('from') === 'nodes') return inspectWithoutRegistry(deps, request);
  const reference = parseImageReference(request.param('name'));
  const name = imageReferenceText(reference);
  const local = await findImage(deps.backend, name);
  const hasDigest = local !== undefined && local.digest !== '';
  if (hasDigest && reference.digest !== undefined) return localJson(deps, local);
  try {
    const remote = await resolveDigest(deps, request, name, local !== undefined);
    deps.pinWarnings.set(remote.digest, remote.warning === undefined ? [] : [remote.warning]);
    const platforms = remote.platforms.map(({ architecture, os }) => ({ architecture, os }));
    return json(descriptorJson(remote.mediaType, remote.digest, remote.sizeBytes, platforms));
  } catch (error) {
    const fromNode = await inspectOnNodes(deps, request, name, error);
    if (fromNode !== undefined) return fromNode;
    if (!hasDigest || !isUnreachable(error) || lacksSignature(deps, name, local.digest))
      throw error;
    deps.pinWarnings.set(local.digest, [unconfirmed(name, 'this node', local.digest, error)]);
    const fields = { image: name, digest: local.digest, reason: error.message };
    deps.log.warn('registry does not answer: using the digest of the local image', fields);
    return localJson(deps, local);
  }
}

export const distributionRoutes: Routes = [
  route('GET', '/distribution/{name*}/json', inspect, { role: 'operator' }),
];
