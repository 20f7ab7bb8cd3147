/** Finds a local image by name, digest, id or id prefix. */

import { ShoalError } from '#lib/errors';
import { fullName, isTagged, repositoryOf } from '#machine/images/match';
import { platformOf } from '#machine/images/registry-client/manifest';
import { isImageFor, parsePlatform, platformText } from '#machine/images/registry-client/platform';
import type { DamagedImage, ImageInfo } from '#machine/images/types';
import { imageReferenceText } from '#model/base/image-reference';
import type { Backend } from '../../backend.ts';
import { damageText, groupImages, imageReferenceOf, type NamedImage } from '../../convert/image.ts';
import type { ApiRequest } from '../../http/request.ts';

/**
 * Undefined if the image is not on this node. Names come first: `cafe` may be a name and an id
 * prefix.
 */
export async function findImage(backend: Backend, name: string): Promise<ImageInfo | undefined> {
  const { images } = backend.runtime;
  const reference = imageReferenceOf(name);
  const byName =
    reference === undefined ? undefined : await images.find(imageReferenceText(reference));
  return byName ?? (await images.find(name));
}

/** Damage is known once the image was listed or looked up. */
export function findDamaged({ runtime }: Backend, name: string): DamagedImage | undefined {
  const names = [name, fullName(name)];
  return runtime.images.damaged().find((image) => names.includes(image.name));
}

/** Throws `not_found`. */
export async function requireImage(backend: Backend, name: string): Promise<ImageInfo> {
  const info = await findImage(backend, name);
  if (info !== undefined) return info;
  const damaged = findDamaged(backend, name);
  const reason = damaged === undefined ? '' : `: ${damageText(damaged)}`;
  throw new ShoalError('not_found', `No such image: ${name}${reason}`);
}

/**
 * Throws `not_found` if the local image is for another platform. Docker's client then pulls the
 * right image and tries again.
 */
export async function checkPlatform(
  backend: Backend,
  name: string,
  platform: string,
): Promise<void> {
  if (platform !== '') requirePlatform(await requireImage(backend, name), name, [platform]);
}

/** Throws `not_found` unless the image is for one of the platforms, or there are none. */
export function requirePlatform(
  { config }: ImageInfo,
  name: string,
  platforms: readonly string[],
): void {
  const wanted = platforms.map(parsePlatform);
  if (wanted.length === 0 || wanted.some((one) => isImageFor(config.platform, one))) return;
  const [found, names] = [platformText(config.platform), wanted.map(platformText).join(' or ')];
  throw new ShoalError(
    'not_found',
    `image ${name} was found, but it is for ${found}, not for ${names}`,
  );
}

/** The image with all its names. */
export async function withNames(backend: Backend, info: ImageInfo): Promise<NamedImage> {
  const all = await backend.runtime.images.list();
  const group = groupImages(all).find((image) => image.info.configDigest === info.configDigest);
  return group ?? { info, tags: [], digests: [] };
}

/** All tags of a repository on this node. Empty unless `name` is a bare repository. */
export async function tagsOfRepository(
  backend: Backend,
  name: string,
): Promise<readonly ImageInfo[]> {
  const reference = imageReferenceOf(name);
  if (reference === undefined || (reference.tag ?? reference.digest) !== undefined) return [];
  const all = await backend.runtime.images.list();
  return all.filter((image) => isTagged(image) && repositoryOf(image.name) === repositoryOf(name));
}

/** More than there are; a load searches its archive once for each. */
const platformsMax = 32;

function platformOfJson(text: string): string {
  try {
    return platformText(platformOf(JSON.parse(text || '{}')));
  } catch (cause) {
    const want = 'want JSON such as {"os":"linux","architecture":"arm64"}';
    throw new ShoalError('invalid_argument', `invalid platform: ${want}`, { cause });
  }
}

/** The platforms in a parameter that may be repeated. Each is sent as JSON. */
export function platformParams(request: ApiRequest, name = 'platform'): readonly string[] {
  const platforms = new Set(request.texts(name).map(platformOfJson).filter(Boolean));
  if (platforms.size <= platformsMax) return [...platforms];
  const message = `the request names ${platforms.size} platforms, ${platformsMax} are allowed`;
  throw new ShoalError('invalid_argument', message);
}

/** The image that the request names. Throws `not_found`, also if it is for another platform. */
export async function requestedImage(
  backend: Backend,
  request: ApiRequest,
  platformsName = 'platform',
): Promise<ImageInfo> {
  const name = request.param('name');
  const image = await requireImage(backend, name);
  requirePlatform(image, name, platformParams(request, platformsName));
  return image;
}
