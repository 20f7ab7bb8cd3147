/**
 * Adds to an image's tag the digest that it stands for now, so that every node runs the same image.
 * As with docker, the client does this, because it knows which command named the image.
 */

import type { DistributionJson } from '#services/api-types/node';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { distributionPath, withPinnedImage, withTag } from '#services/service-spec/pinned-image';
import { ApiError } from '../../client.ts';
import type { Context } from '../../context.ts';

/** The registries' answers by image, so that a command asks once and uses one digest throughout. */
export type KnownImages = Map<string, Promise<DistributionJson>>;

/**
 * Returns `spec` unchanged, with a warning, if the registry does not answer. `headers` may hold
 * credentials for it.
 */
export async function pinImage(
  context: Context,
  spec: ServiceSpecJson,
  headers: Readonly<Record<string, string>> = {},
  known: KnownImages = new Map(),
): Promise<ServiceSpecJson> {
  const { Image } = spec.TaskTemplate.ContainerSpec;
  if (Image.includes('@')) return spec;
  const image = withTag(Image);
  try {
    const found =
      known.get(image) ??
      context.client().get<DistributionJson>(distributionPath(image), undefined, headers);
    known.set(image, found);
    return withPinnedImage(spec, await found);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    context.note(
      `image ${image} could not be accessed on a registry to record its digest ` +
        `(${error.message}). The service keeps the tag, so its nodes may run different images ` +
        'under that name.\n',
    );
    return spec;
  }
}
