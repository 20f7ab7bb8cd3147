/**
 * Adds to an image's tag the digest that it stands for now, so that every node runs the same image.
 * As with docker, the client does this, because it knows which command named the image.
 */

import { ShoalError } from '#lib/errors';
import { stackLabel } from '#proto/model/access/roles';
import { settings } from '#proto/model/settings/table';
import type { DistributionJson } from '#services/api-types/node';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { ApiError, hasStatus } from '#services/client/api';
import { distributionPath, withPinnedImage, withTag } from '#services/service-spec/pinned-image';
import type { DeployContext } from '../context.ts';

/** The daemon's answers, so that a command asks once and uses one digest for an image throughout. */
export type KnownImages = Map<string, Promise<DistributionJson>>;

export interface PinOptions {
  /** They may hold a login for the registry. */
  readonly headers: Readonly<Record<string, string>>;
  /** Without a login in `headers`, the daemon uses that of this service. */
  readonly serviceId?: string | undefined;
  /** The digest that the service keeps if the tag cannot be resolved. */
  readonly keptDigest?: string | undefined;
  /** Warns instead of failing if the image cannot be had. */
  readonly mayBeMissing?: boolean;
  /** The flag with which the command does not ask. */
  readonly skipFlag: string;
  readonly known?: KnownImages;
}

/** The daemon is sure that the image cannot be had. Older ones never say so. */
const provenStatus = 422;
/** An id also reads as a name, which no registry or node has. */
const idPattern = /^(?:sha256:)?[0-9a-f]{4,64}$/;

/** Whether the command can succeed for a new service whose image does not exist yet. */
export function needsNoImageYet(spec: ServiceSpecJson, isDetached = false): boolean {
  const isScheduled = spec.Labels?.[settings.schedule.name] !== undefined;
  return isDetached || isScheduled || spec.Mode?.Replicated?.Replicas === 0;
}

async function lookUp(
  context: DeployContext,
  image: string,
  stack: string | undefined,
  { headers, serviceId, keptDigest, known = new Map() }: PinOptions,
): Promise<DistributionJson> {
  const query = { check: true, service: serviceId, stack, keeps: keptDigest };
  const ask = (key: string): Promise<DistributionJson> => {
    const found =
      known.get(key) ??
      context.client().get<DistributionJson>(distributionPath(image), query, headers);
    known.set(key, found);
    return found;
  };
  const ownKey = JSON.stringify([image, query]);
  if (!known.has(image)) known.set(image, ask(ownKey));
  try {
    return await ask(image);
  } catch (error) {
    // These answers depend on the service that has asked.
    if (!hasStatus(error, 401, 404, provenStatus)) throw error;
    return ask(ownKey);
  }
}

/**
 * Throws if neither the registry nor a node supplies the image. Returns `spec` unchanged, with a
 * warning, if that is not certain.
 */
export async function pinImage(
  context: DeployContext,
  spec: ServiceSpecJson,
  options: PinOptions,
): Promise<ServiceSpecJson> {
  const { Image } = spec.TaskTemplate.ContainerSpec;
  if (Image.includes('@')) return spec;
  const image = withTag(Image);
  const { keptDigest, mayBeMissing, skipFlag } = options;
  try {
    const found = await lookUp(context, image, spec.Labels?.[stackLabel], options);
    if (found.Warning !== undefined) context.note(`${found.Warning}\n`);
    return withPinnedImage(spec, found);
  } catch (cause) {
    if (!(cause instanceof ApiError)) throw cause;
    if (cause.status === provenStatus && mayBeMissing !== true && !idPattern.test(Image)) {
      const message = `${cause.message}. To skip this check, use ${skipFlag}`;
      const details = { field: 'TaskTemplate.ContainerSpec.Image' };
      throw new ShoalError('not_found', message, { cause, details });
    }
    const result =
      keptDigest === undefined
        ? 'keeps the tag, so its nodes may run different images under that name'
        : `keeps ${keptDigest}, although the tag may have moved`;
    context.note(
      `image ${image} could not be accessed on a registry to record its digest ` +
        `(${cause.message}). The service ${result}.\n`,
    );
    return spec;
  }
}
