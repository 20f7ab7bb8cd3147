/** Who may say what a tag stands for: its registry first, then managers, then workers. */
import { isShoalError } from '#lib/errors';
import { type Node, NodeRole } from '#proto/gen/swarm';
import { parseImageReference } from '../image-reference.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';

/** The tags of a `fallback` node count only if no `trusted` node has them. */
export type TagTrust = 'trusted' | 'fallback' | 'ignored';

export function tagTrustOf({ role, spec }: Node): TagTrust {
  const byRole = role === NodeRole.MANAGER ? 'trusted' : 'fallback';
  return readStored(spec?.annotations?.labels, settings.imageTags) ?? byRole;
}

/**
 * Whether a worker may stand in for a registry that failed with `error`. It may not if the registry
 * withholds the image. Docker Hub also denies access to repositories that do not exist.
 */
export function acceptsWorkerTag(reference: string, error: unknown): boolean {
  if (!isShoalError(error)) return false;
  const { code } = error;
  if (code === 'not_found' || code === 'unavailable' || code === 'deadline_exceeded') return true;
  const isDenied = code === 'unauthenticated' || code === 'permission_denied';
  return isDenied && parseImageReference(reference).domain === 'docker.io';
}
