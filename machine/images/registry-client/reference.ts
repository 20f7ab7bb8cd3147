/**
 * Image references in full form, for requests to registries and as names of image records. A
 * digest, if given, replaces the tag.
 */
import { ShoalError } from '#lib/errors';
import { familiarImageText, parseImageReference } from '#model/base/image-reference';

export interface ImageReference {
  /** The host and optional port in the name: `docker.io`, `localhost:5000`. */
  readonly domain: string;
  /** The repository's path in the registry: `library/busybox`. */
  readonly path: string;
  /** Empty only for a reference with a digest and without a tag. */
  readonly tag: string;
  /** `sha256:…`, or empty. */
  readonly digest: string;
}

const tagDefault = 'latest';

/**
 * Errors: invalid_argument, also for digests other than sha256, which containerd does not support.
 */
export function parseReference(text: string): ImageReference {
  const { domain, path, tag, digest = '' } = parseImageReference(text);
  if (digest !== '' && !digest.startsWith('sha256:')) {
    throw new ShoalError('invalid_argument', `${JSON.stringify(text)}: the digest must be sha256`);
  }
  return { domain, path, tag: tag ?? (digest === '' ? tagDefault : ''), digest };
}

/** Returns the name without tag and digest: `docker.io/library/busybox`. */
export function repositoryName(reference: ImageReference): string {
  return `${reference.domain}/${reference.path}`;
}

/** Returns the name of the image record. As in Docker, a digest takes precedence over the tag. */
export function referenceName(reference: ImageReference): string {
  const repository = repositoryName(reference);
  return reference.digest === ''
    ? `${repository}:${reference.tag}`
    : `${repository}@${reference.digest}`;
}

/** Returns the short form that `docker images` shows, without `docker.io/library/`. */
export function familiarName(name: string): string {
  return familiarImageText(parseImageReference(name));
}
