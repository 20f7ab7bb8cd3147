/** Decides whether a deployment must stop, after a registry has failed to resolve a tag. Pure. */
import { isShoalError } from '#lib/errors';
import type { NodeImage } from '#proto/gen/shoal';

export interface FailedLookup {
  readonly failure: unknown;
  /** Whether the client has sent a login. */
  readonly hasLogin: boolean;
  /** The image of a node that may stand in for the registry's. */
  readonly standIn: NodeImage | undefined;
  /** Whether it is certain that no node has the tag. */
  readonly isAbsent: boolean;
  /** Where the digest is from that the service keeps without an answer; undefined without one. */
  readonly kept: 'registry' | 'nodes' | undefined;
}

/** An unreachable registry proves nothing, and neither does a node that has not answered. */
export function verdictOf(lookup: FailedLookup): 'missing' | 'refused' | undefined {
  const { failure, hasLogin, standIn, isAbsent, kept } = lookup;
  if (isShoalError(failure, 'not_found')) {
    return isAbsent && kept === undefined ? 'missing' : undefined;
  }
  if (!isShoalError(failure, 'unauthenticated')) return undefined;
  // Docker Hub also denies access to names that it does not know, such as those of local builds.
  if (standIn !== undefined) return hasLogin && !standIn.isImported ? 'refused' : undefined;
  return kept === 'registry' || (kept === undefined && isAbsent) ? 'refused' : undefined;
}
