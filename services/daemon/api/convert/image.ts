/** Images of this node as the API shows them: one entry per image id, with all its names. */

import { ShoalError, unlessInvalid } from '#lib/errors';
import type { DamagedImage, ImageInfo } from '#machine/images/types';
import {
  familiarImageText,
  type ImageReference,
  imageReferenceText,
  parseImageReference,
} from '#model/base/image-reference';
import { parseRfc3339 } from '#model/base/time';

/** Undefined if the text is not an image name, such as an id. */
export function imageReferenceOf(name: string): ImageReference | undefined {
  return unlessInvalid(() => parseImageReference(name));
}

/** The short form of an image name. Other texts stay as they are. */
export function shortImageName(name: string): string {
  const reference = imageReferenceOf(name);
  return reference === undefined ? name : familiarImageText(reference);
}

/**
 * The full name under which the runtime keeps the image. `tag` is a tag or digest, and replaces that
 * of `name`. Throws `invalid_argument`.
 */
export function fullImageName(name: string, tag: string): string {
  const reference = parseImageReference(name);
  if (tag === '') return imageReferenceText(reference);
  const part = tag.includes(':') ? { digest: tag } : { tag };
  const joined = parseImageReference(familiarImageText({ ...reference, ...part }));
  if (joined.tag !== tag && joined.digest !== tag) {
    throw new ShoalError('invalid_argument', `invalid tag format: ${JSON.stringify(tag)}`);
  }
  return imageReferenceText(joined);
}

/** The full name for a new tag. Throws `invalid_argument`, also for a digest. */
export function newTagName(repository: string, tag: string): string {
  const name = fullImageName(repository, tag);
  const refuse = (why: string): never => {
    throw new ShoalError(
      'invalid_argument',
      `cannot name an image ${shortImageName(name)}: ${why}`,
    );
  };
  if (name.includes('@')) refuse('give a tag, not a digest');
  if (shortImageName(name).startsWith('sha256:')) refuse('the name looks like an image id');
  return name;
}

/** An image with every name that it has on this node. */
export interface NamedImage {
  readonly info: ImageInfo;
  readonly tags: readonly string[];
  readonly digests: readonly string[];
  /** The image that this one was made from, if it is on this node. */
  readonly parent?: NamedImage | undefined;
}

function tagOf(info: ImageInfo): string | undefined {
  // An image without a name is kept under its id, which looks like a name with a tag.
  if (info.name === info.configDigest) return undefined;
  const reference = imageReferenceOf(info.name);
  if (reference?.tag === undefined) return undefined;
  return familiarImageText({ ...reference, digest: undefined });
}

function digestOf(info: ImageInfo): string | undefined {
  const reference = imageReferenceOf(info.name);
  // A copy from another node has a digest only in its name.
  const digest = info.digest || reference?.digest;
  if (reference === undefined || digest === undefined) return undefined;
  return familiarImageText({ ...reference, tag: undefined, digest });
}

function distinct(values: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(values.filter((value) => value !== undefined))];
}

/** Groups images by id, in the order in which the ids first appear. */
export function groupImages(images: readonly ImageInfo[]): readonly NamedImage[] {
  const groups = Map.groupBy(images, ({ configDigest }) => configDigest);
  // An id is a hash over the parent's id, so parents form no cycle.
  const named = (id: string): NamedImage | undefined => {
    const group = groups.get(id) ?? [];
    const [info] = group;
    if (info === undefined) return undefined;
    const parent = named(info.config.parent);
    return {
      info,
      tags: distinct(group.map(tagOf)),
      digests: distinct(group.map(digestOf)),
      parent,
    };
  };
  return [...groups.keys()].flatMap((id) => named(id) ?? []);
}

export function imageSummaryJson({ info, tags, digests, parent }: NamedImage) {
  return {
    Id: info.configDigest,
    ParentId: parent?.info.configDigest ?? '',
    RepoTags: tags,
    RepoDigests: digests,
    Created: parseRfc3339(info.createdAt)?.seconds ?? 0,
    Size: info.sizeBytes,
    SharedSize: -1,
    Labels: info.labels,
    Containers: -1,
  };
}

export function damageText({ name, reason }: DamagedImage): string {
  return `image ${shortImageName(name)} is damaged (${reason}): pull or load it again, or remove it`;
}
