/** Finds the number that `service history` has for the spec of a task. */
import { listRevisions } from '#manager/state/history/revisions';
import type { ReadTx } from '#manager/state/store/types';
import { isCanary, isDiscarded, openRelease } from '#model/release/release';
import { type Service, ServiceRevisionCause, type Task } from '#proto/gen/swarm';

interface Numbered {
  readonly number: number;
  readonly specVersion: number;
}

interface Numbers {
  /** Highest `specVersion` first, then lowest number. */
  readonly revisions: readonly Numbered[];
  /** Stands for the revisions that the history has dropped. */
  readonly dropped: number;
}

/** A revision is stored in the transaction that changes its service. */
const known = new WeakMap<Service, Numbers>();

/**
 * A revision that only scales does not count, so tasks that are alike have the same number, and
 * autoscaling does not split the figures of a route. During a release, each side has the number that
 * the release names, as `$canary` and `$stable` of its query do.
 */
export function revisionOfTask(view: ReadTx, service: Service, task: Task): number {
  const release = openRelease(service);
  if (release !== undefined && !isDiscarded(service, task)) {
    const ofSide = isCanary(service, task) ? release.revision : release.stableRevision;
    if (ofSide !== 0) return ofSide;
  }
  const { revisions, dropped } = known.get(service) ?? numbersOf(view, service);
  const version = task.specVersion?.index ?? 0;
  return revisions.find(({ specVersion }) => specVersion <= version)?.number ?? dropped;
}

function numbersOf(view: ReadTx, service: Service): Numbers {
  const all = listRevisions(view, service);
  const revisions = all
    .filter(({ cause }) => cause !== ServiceRevisionCause.SCALE)
    .map(({ number, specVersion }): Numbered => ({ number, specVersion }))
    .sort((a, b) => b.specVersion - a.specVersion || a.number - b.number);
  const numbers = { revisions, dropped: Math.max(1, (all[0]?.number ?? 0) - 1) };
  known.set(service, numbers);
  return numbers;
}
