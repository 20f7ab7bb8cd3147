/**
 * Finds local images by a user's reference: a short or full name with a tag or digest, an image id
 * or a prefix of one.
 */
import { unlessInvalid } from '#lib/errors';
import {
  type ImageReference,
  parseReference,
  referenceName,
  repositoryName,
} from './registry-client/reference.ts';
import type { ImageInfo } from './types.ts';

/**
 * A prefix of an id has at least four digits. As in Docker, an image of that name takes precedence.
 */
const idPrefixPattern = /^(?:sha256:)?([0-9a-f]{4,64})$/;

function tryParse(reference: string): ImageReference | undefined {
  return unlessInvalid(() => parseReference(reference));
}

/** Returns the name of the image's record, or undefined if `reference` is not a valid name. */
export function fullName(reference: string): string | undefined {
  const parsed = tryParse(reference);
  return parsed === undefined ? undefined : referenceName(parsed);
}

/** Returns the name without tag and digest. */
export function repositoryOf(name: string): string {
  const parsed = tryParse(name);
  return parsed === undefined ? '' : repositoryName(parsed);
}

/** Services are also pinned to the digest of an imported image, which only its record has. */
function digestOf(image: ImageInfo): string {
  return image.targetDigest ?? image.digest;
}

function matchByName<T extends ImageInfo>(wanted: ImageReference, images: readonly T[]): T[] {
  const exact = images.filter((image) => image.name === referenceName(wanted));
  if (exact.length > 0 || wanted.digest === '') return exact;
  // A digest identifies the image, even if it was pulled under another name. Prefer the same name.
  const same = images.filter((image) => digestOf(image) === wanted.digest);
  const repository = repositoryName(wanted);
  return same.sort(
    (a, b) =>
      Number(repositoryOf(b.name) === repository) - Number(repositoryOf(a.name) === repository),
  );
}

function matchById<T extends ImageInfo>(reference: string, images: readonly T[]): T[] {
  const prefix = idPrefixPattern.exec(reference)?.[1];
  if (prefix === undefined) return [];
  const start = `sha256:${prefix}`;
  return images.filter(
    (image) => image.configDigest.startsWith(start) || digestOf(image).startsWith(start),
  );
}

/** Returns the best match first, and none for an id prefix that several images share. */
export function matchImages<T extends ImageInfo>(
  reference: string,
  images: readonly T[],
): readonly T[] {
  const wanted = tryParse(reference);
  const named = wanted === undefined ? [] : matchByName(wanted, images);
  if (named.length > 0) return named;
  const byId = matchById(reference, images);
  return new Set(byId.map((image) => image.configDigest)).size > 1 ? [] : byId;
}

/** Whether `reference`, which found `image`, is an id and not a name. */
export function isIdOf(image: ImageInfo, reference: string): boolean {
  return fullName(reference) !== image.name && idPrefixPattern.test(reference);
}

/** False for a record that is named by a digest or by the image's id. */
export function isTagged({
  name,
  configDigest,
}: Pick<ImageInfo, 'name' | 'configDigest'>): boolean {
  return name !== configDigest && !name.includes('@');
}
