/** A rollback has no steps, so it must not restore a version that was only a canary. Pure. */
import type { RevisionJson } from '#services/api-types/history';

/** The revision that began the release of this one. Scaling and new labels let a release go on. */
export function releaseStart<T extends RevisionJson>(
  all: readonly T[],
  revision: T,
): T | undefined {
  const { Release, State = 'completed', Restored, Revision, Image } = revision;
  if (Release !== undefined) return revision;
  if (State === 'completed') return undefined;
  const origin = all.findLast(
    (one) => one.Revision < Revision && one.Revision <= (Restored ?? Revision),
  );
  return origin?.Image === Image ? releaseStart(all, origin) : undefined;
}

/** The revision itself or, for a canary, the stable one beside it. Undefined if that is not kept. */
export function stableRevision<T extends RevisionJson>(
  all: readonly T[],
  revision: T,
): T | undefined {
  const start = releaseStart(all, revision);
  if (start?.Release?.State !== 'aborted' && start?.Release?.State !== 'holding') return revision;
  const before = all.findLast((one) => one.Revision < start.Revision && one.State !== 'paused');
  return before && stableRevision(all, before);
}
