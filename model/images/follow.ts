/** Reads and validates `shoal.image.follow`, with which a service follows the tag of its image. */
import type { FollowStatus, Service, ServiceSpec } from '#proto/gen/swarm';
import { imageReferenceText, parseImageReference } from '../base/image-reference.ts';
import { forStored, forStoredWith, invalidLabel, read } from '../settings/read.ts';
import { settings } from '../settings/table.ts';

export interface TaggedImage {
  /** The full name with the tag and without a digest. */
  readonly name: string;
  /** The registry's host and port. */
  readonly registry: string;
  /** Empty if the image is not pinned. */
  readonly digest: string;
}

export interface FollowPolicy extends TaggedImage {
  readonly periodMs: number;
}

const { imageFollow } = settings;
const idPattern = /^(sha256:)?[0-9a-f]{64}$/;

/** Undefined if the image is named only by its digest or id. A bare name has the tag `latest`. */
function parseTaggedImage(spec: ServiceSpec): TaggedImage | undefined {
  const text = spec.task?.container?.image ?? '';
  if (idPattern.test(text)) return undefined;
  const { digest = '', ...reference } = parseImageReference(text);
  if (digest !== '' && reference.tag === undefined) return undefined;
  const name = imageReferenceText({ ...reference, digest: undefined });
  return { name, registry: reference.domain, digest };
}

export const taggedImageOf: (spec: ServiceSpec | undefined) => TaggedImage | undefined =
  forStored(parseTaggedImage);

/** Undefined if the service does not follow its tag. Throws `invalid_argument` with the label. */
export function parseFollowPolicy(spec: ServiceSpec): FollowPolicy | undefined {
  const periodMs = read(spec.annotations?.labels, imageFollow);
  if (periodMs === undefined) return undefined;
  const image = parseTaggedImage(spec);
  if (image !== undefined) return { ...image, periodMs };
  const reason = `the image ${spec.task?.container?.image} has no tag to follow`;
  throw invalidLabel(imageFollow.name, `${reason}: name it as NAME:TAG, or remove the label`);
}

export const followPolicyOf: (spec: ServiceSpec | undefined) => FollowPolicy | undefined =
  forStoredWith(imageFollow, parseFollowPolicy);

/** Undefined unless the service follows a tag, and the stored status is about that tag. */
export function followStatusOf({
  spec,
  follow,
}: Pick<Service, 'spec' | 'follow'>): FollowStatus | undefined {
  const policy = followPolicyOf(spec);
  return policy !== undefined && follow?.image === policy.name ? follow : undefined;
}
