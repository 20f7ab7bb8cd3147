/** Applies the managers' verdicts on revisions, so that a rollback restores one that has worked. Pure. */
import type { RevisionJson } from '#services/shared/api-types/history';

export function hasWorked({ Outcome = 'worked' }: RevisionJson): boolean {
  return Outcome === 'worked';
}

/** Whether a rollback may restore it unasked. A rollout or a release that is under way just goes on. */
export function mayReturn(revision: RevisionJson): boolean {
  return hasWorked(revision) || revision.Outcome === 'open';
}

/** The newest revision before this one that has worked. Undefined if none is kept. */
export function stableBefore<T extends RevisionJson>(
  all: readonly T[],
  { Revision }: T,
): T | undefined {
  return all.findLast((one) => one.Revision < Revision && hasWorked(one));
}

/** Says why the service gets `stable`, or stays as it is. */
export function stableNote(
  { name, revisions }: { readonly name: string; readonly revisions: readonly RevisionJson[] },
  stable: RevisionJson | undefined,
  { Revision, Outcome }: RevisionJson,
): string {
  // Scaling and new labels let a release go on.
  const isReleased = revisions.some((one) => one.Release?.State === 'holding');
  if (stable && (Outcome === 'aborted' || (Outcome === 'open' && isReleased))) {
    return (
      `service ${name} keeps the stable version, revision ${stable.Revision}: the release of ` +
      `revision ${Revision} never completed. Deploy its files to start it again`
    );
  }
  const why = `revision ${Revision} ${Outcome === 'failed' ? 'has failed' : 'was never fully rolled out'}`;
  return stable
    ? `service ${name} gets revision ${stable.Revision}, the last one that has worked: ${why}`
    : `service ${name} stays as it is: ${why}, and no earlier one has worked`;
}
