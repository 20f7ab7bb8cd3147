/**
 * Adds to an image's tag the digest that it stands for now, so that every node runs the same image.
 * As with docker, the client does this, because it knows which command named the image.
 */

import { ShoalError } from '#lib/errors';
import { stackLabel } from '#model/access/roles';
import { isRefusedAs, refusedAs } from '#model/reasons/refusals';
import { timesIn } from '#model/schedule/times';
import type { DistributionJson } from '#services/shared/api-types/node';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { ApiError, hasStatus } from '#services/shared/client/api';
import {
  distributionPath,
  withPinnedImage,
  withTag,
} from '#services/shared/service-spec/pinned-image';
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
  /** A push waits for its image. With `pulls`, an earlier digest of the tag is not enough. */
  readonly push?: { readonly pulls: boolean } | undefined;
  readonly known?: KnownImages;
}

/** The daemon is sure that the image cannot be had. Older ones never say so. */
const provenStatus = 422;
/** An id also reads as a name, which no registry or node has. */
const idPattern = /^(?:sha256:)?[0-9a-f]{4,64}$/;

/** Whether the command can succeed for a new service whose image does not exist yet. */
export function needsNoImageYet(spec: ServiceSpecJson, isDetached = false): boolean {
  const isScheduled = timesIn(spec.Labels) !== undefined;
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

const field = 'TaskTemplate.ContainerSpec.Image';

function awaited(message: string): ShoalError {
  return new ShoalError('not_found', message, { details: { field, ...refusedAs('no-image') } });
}

/** Undefined if the deployment may go on without the digest. */
function refusalOf(
  image: string,
  cause: ApiError,
  { push, skipFlag }: PinOptions,
): ShoalError | undefined {
  const isProven = cause.status === provenStatus;
  const refusal = (message: string): ShoalError =>
    new ShoalError('not_found', message, { cause, details: { field } });
  if (push === undefined) {
    return isProven ? refusal(`${cause.message}. To skip this check, use ${skipFlag}`) : undefined;
  }
  if (isRefusedAs(cause, 'registry-denied')) {
    const advice =
      'check the name, and give "shoal stack follow" a valid login with --registry-secret';
    if (isProven || push.pulls)
      return refusal(`the registry denies access to the image ${image}: ${advice}`);
  }
  if (isProven || cause.status === 404)
    return awaited(`the registry does not have the image ${image}`);
  return push.pulls
    ? awaited(`the image ${image} cannot be looked up: ${cause.message}`)
    : undefined;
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
  const { keptDigest, mayBeMissing, push } = options;
  try {
    const found = await lookUp(context, image, spec.Labels?.[stackLabel], options);
    if (found.Warning !== undefined && push?.pulls)
      throw awaited(`the registry has not confirmed the image ${image}`);
    if (found.Warning !== undefined) context.note(`${found.Warning}\n`);
    return withPinnedImage(spec, found);
  } catch (cause) {
    if (!(cause instanceof ApiError)) throw cause;
    const refusal = refusalOf(image, cause, options);
    if (refusal !== undefined && mayBeMissing !== true && !idPattern.test(Image)) throw refusal;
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
