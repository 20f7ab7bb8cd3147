/** Who may say what a tag stands for: its registry first, then managers, then workers. */
import { isShoalError, ShoalError } from '#lib/errors';
import type { ImageLocation } from '#proto/gen/shoal';
import { type Node, NodeRole } from '#proto/gen/swarm';
import { familiarImageText, parseImageReference } from '../base/image-reference.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';

/** The tags of a `fallback` node count only if no `trusted` node has them. */
export type TagTrust = 'trusted' | 'fallback' | 'ignored';

export function tagTrustOf({ role, spec }: Node): TagTrust {
  const byRole = role === NodeRole.MANAGER ? 'trusted' : 'fallback';
  return readStored(spec?.annotations?.labels, settings.imageTags) ?? byRole;
}

/**
 * Whether a worker may stand in for a registry that failed with `error`. It may only if the
 * registry lacks the tag. Docker Hub also denies access to repositories that do not exist.
 */
export function acceptsWorkerTag(reference: string, error: unknown): boolean {
  if (!isShoalError(error)) return false;
  const { code } = error;
  if (code === 'not_found') return true;
  const isDenied = code === 'unauthenticated' || code === 'permission_denied';
  return isDenied && parseImageReference(reference).domain === 'docker.io';
}

export function isUnreachable(error: unknown): error is ShoalError {
  return isShoalError(error, 'unavailable') || isShoalError(error, 'deadline_exceeded');
}

/** Adds to the failure of an unreachable registry how to use the image that a worker has. */
export function withWorkerAdvice(
  cause: ShoalError,
  reference: string,
  { hostname, image }: ImageLocation,
): ShoalError {
  const name = familiarImageText(parseImageReference(reference));
  const message =
    `${cause.message}; worker ${hostname} has ${name}, but a worker's tag does not count while the ` +
    `registry is unreachable: load the image on a manager, deploy ${name}@${image?.digest}, or ` +
    `give ${hostname} the label ${settings.imageTags.name}=trusted`;
  return new ShoalError(cause.code, message, { cause, details: cause.details });
}
