/** Finds a local image by name, digest, id or id prefix. */
import { isImageFor, parsePlatform, platformText } from '#agent/containerd/registry/platform';
import type { ImageInfo } from '#agent/containerd/types';
import { ShoalError } from '#lib/errors';
import { imageReferenceText } from '#proto/model/image-reference';
import type { Backend } from '../../backend.ts';
import { groupImages, imageReferenceOf, type NamedImage } from '../../convert/image.ts';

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

/** Throws `not_found`. */
export async function requireImage(backend: Backend, name: string): Promise<ImageInfo> {
  const info = await findImage(backend, name);
  if (info === undefined) throw new ShoalError('not_found', `No such image: ${name}`);
  return info;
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
  if (platform === '') return;
  const wanted = parsePlatform(platform);
  const { config } = await requireImage(backend, name);
  if (isImageFor(config.platform, wanted)) return;
  const found = platformText(config.platform);
  const message = `image ${name} was found, but it is for ${found}, not for ${platformText(wanted)}`;
  throw new ShoalError('not_found', message);
}

/** The image with all its names. */
export async function withNames(backend: Backend, info: ImageInfo): Promise<NamedImage> {
  const all = await backend.runtime.images.list();
  const same = all.filter(({ configDigest }) => configDigest === info.configDigest);
  const [group] = groupImages(same.length === 0 ? [info] : same);
  return group ?? { info, tags: [], digests: [] };
}
