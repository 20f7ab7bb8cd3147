/**
 * Which revisions of a service have worked. Only those may return without being named, whoever asks
 * for the rollback. Pure.
 */
import { ShoalError } from '#lib/errors';
import {
  ServiceRevisionOutcome as Outcome,
  ReleaseStatusState,
  type Service,
  type ServiceRevision,
  type ServiceSpec,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { deepEqual } from '../base/equal.ts';
import { openRelease } from '../release/release.ts';
import { makesSameContainer } from './container-identity.ts';

const { UNJUDGED, WORKED, FAILED, ABORTED, UNFINISHED, OPEN } = Outcome;

/** Completes "revision 3". */
const outcomeTexts: Readonly<Record<Outcome, string>> = {
  [UNJUDGED]: 'may have failed',
  [WORKED]: 'has worked',
  [FAILED]: 'has failed',
  [ABORTED]: 'was aborted',
  [UNFINISHED]: 'was never fully rolled out',
  [OPEN]: 'is not fully rolled out yet',
};

/** Such as `revision 3 has failed`. */
export function outcomeText({ number, outcome }: ServiceRevision): string {
  return `revision ${number} ${outcomeTexts[outcome]}`;
}

export function hasWorked({ outcome }: ServiceRevision): boolean {
  return outcome === WORKED;
}

/**
 * Gives each revision of a history its outcome. The leader stores one when a change replaces a
 * revision. For the others, and those of version 0.6.0, it follows from their rollouts.
 */
export function withOutcomes(history: readonly ServiceRevision[]): ServiceRevision[] {
  const all: ServiceRevision[] = [];
  for (const revision of history) {
    const outcome = outcomeOf(revision, all);
    const isOpen = outcome === UNFINISHED && revision === history.at(-1);
    all.push({ ...revision, outcome: isOpen ? OPEN : outcome });
  }
  // Scaling or a new label does not interrupt a rollout, so its end also decides about its beginning.
  for (const [at, revision] of [...all.entries()].reverse()) {
    const next = all[at + 1];
    const goesOn = revision.outcome === UNFINISHED && next && needSameTasks(revision, next);
    if (goesOn) all[at] = { ...revision, outcome: next.outcome };
  }
  return all;
}

/** `earlier` have their outcomes. */
function outcomeOf(revision: ServiceRevision, earlier: readonly ServiceRevision[]): Outcome {
  const { outcome, release, rollout, hasFailed, hasWaited, restored } = revision;
  if (release?.state === ReleaseStatusState.ABORTED) return ABORTED;
  if (release?.state === ReleaseStatusState.HOLDING) return UNFINISHED;
  if (release !== undefined) return WORKED;
  if (outcome !== UNJUDGED) return outcome;
  if (hasFailed) return FAILED;
  if (hasWaited) return UNFINISHED;
  const last = earlier.at(-1);
  switch (rollout?.state ?? UpdateStatusUpdateState.UNKNOWN) {
    case UpdateStatusUpdateState.COMPLETED:
    case UpdateStatusUpdateState.ROLLBACK_COMPLETED:
      return WORKED;
    case UpdateStatusUpdateState.PAUSED:
    case UpdateStatusUpdateState.ROLLBACK_PAUSED:
      return FAILED;
    case UpdateStatusUpdateState.UPDATING:
      return last && isSameRollout(last, revision) ? last.outcome : UNFINISHED;
    case UpdateStatusUpdateState.ROLLBACK_STARTED:
      if (last && isSameRollout(last, revision)) return last.outcome;
      return earlier.find(({ number }) => number === restored)?.outcome ?? WORKED;
    case UpdateStatusUpdateState.UNKNOWN:
      return last && needSameTasks(last, revision) ? last.outcome : WORKED;
  }
}

function isSameRollout(one: ServiceRevision, other: ServiceRevision): boolean {
  const [left, right] = [one.spec?.task, other.spec?.task];
  // The revision that was rolled back automatically has the status of its rollback.
  if (one.hasFailed || !left || !right || !makesSameContainer(left, right)) return false;
  return deepEqual(one.rollout?.startedAt, other.rollout?.startedAt);
}

type OfSpec = Pick<ServiceRevision, 'spec'>;

/** Whether a change from one spec to the other leaves the tasks as they are. */
export function needSameTasks({ spec: one }: OfSpec, { spec: other }: OfSpec): boolean {
  const partsOf = ({ task, endpoint }: ServiceSpec): unknown => [task, endpoint];
  return one !== undefined && other !== undefined && deepEqual(partsOf(one), partsOf(other));
}

/** The revision of the service's previous spec. Undefined if there is none, or it is not kept. */
export function previousRevisionOf(
  { previousSpec, previousSpecVersion }: Service,
  revisions: readonly ServiceRevision[],
): ServiceRevision | undefined {
  const index = previousSpecVersion?.index ?? 0;
  return previousSpec && revisions.findLast(({ specVersion }) => specVersion <= index);
}

/**
 * The spec that a rollback restores unless the user names a revision. `revisions` have their outcomes.
 * Version 0.6.0 has stored previous specs that had failed.
 */
export function rollbackSpecOf(
  service: Service,
  revisions: readonly ServiceRevision[],
): ServiceSpec | undefined {
  const previous = previousRevisionOf(service, revisions);
  // Nothing may keep a release from being aborted. Its stable tasks run already.
  const isSound = previous === undefined || hasWorked(previous) || openRelease(service);
  return isSound ? service.previousSpec : undefined;
}

/** Like `rollbackSpecOf`, but throws if there is none. */
export function requireRollbackSpec(
  service: Service,
  revisions: readonly ServiceRevision[],
): ServiceSpec {
  const spec = rollbackSpecOf(service, revisions);
  if (spec !== undefined) return spec;
  throw new ShoalError('failed_precondition', whyNoRollback(service, revisions));
}

/** The newest revision that has worked. Undefined if that is the current one. */
export function lastWorkingRevision(
  revisions: readonly ServiceRevision[],
): ServiceRevision | undefined {
  const current = revisions.at(-1);
  if (current === undefined || hasWorked(current)) return undefined;
  return revisions.findLast((one) => hasWorked(one) && one.spec && !needSameTasks(one, current));
}

/** Also says which revisions the user can name. */
function whyNoRollback(service: Service, revisions: readonly ServiceRevision[]): string {
  const name = service.spec?.annotations?.name;
  const what = `service ${name} has no revision to roll back to`;
  const skipped = previousRevisionOf(service, revisions) ?? revisions.at(-2);
  // Docker's text has the id.
  if (!skipped) return `service ${service.id} does not have a previous spec: it was never updated`;
  const good = lastWorkingRevision(revisions);
  const command = (to: number | string): string => `"shoal service rollback --to ${to} ${name}"`;
  const bad = revisions.findLast((one) => one.number <= skipped.number && !hasWorked(one));
  const advice = good
    ? `${command(good.number)} returns to the last one that has worked`
    : `"shoal service history ${name}" lists its revisions, and ${command('REVISION')} deploys one`;
  return `${what}: ${bad ? `${outcomeText(bad)}. ` : ''}${advice}`;
}
