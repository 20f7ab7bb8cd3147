/** Applies the managers' verdicts on revisions, so that a rollback restores one that has worked. Pure. */
import type { RevisionJson } from '#services/shared/api-types/history';

type Outcome = NonNullable<RevisionJson['Outcome']>;

/** A daemon of version 0.6.0 names no outcomes, so they follow from the rollouts and releases. */
export function withOutcomes<T extends RevisionJson>(revisions: readonly T[]): T[] {
  const all: T[] = [];
  for (const one of revisions) all.push({ ...one, Outcome: one.Outcome ?? outcomeOf(one, all) });
  return all;
}

function outcomeOf(revision: RevisionJson, earlier: readonly RevisionJson[]): Outcome {
  const { Release, State, Restored, Image } = revision;
  if (Release?.State === 'aborted') return 'aborted';
  if (State === 'completed') return 'worked';
  if (State === 'failed' || State === 'paused') return 'failed';
  if (State === 'updating') return 'open';
  const origin = Restored ? earlier.find(({ Revision }) => Revision === Restored) : earlier.at(-1);
  const inherited = origin?.Image === Image ? origin.Outcome : undefined;
  if (State === undefined || Restored || inherited === 'aborted') return inherited ?? 'worked';
  return 'unfinished';
}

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
