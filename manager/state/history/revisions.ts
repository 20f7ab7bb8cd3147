/**
 * The history of a service. The transaction that changes a spec also records the revision, so
 * the two cannot disagree after a crash. The first revision is the service itself, and is stored only
 * when a change replaces it. A service may have changes without a record, such as those from before a
 * takeover. What it still tells about them is filled in.
 */

import { must } from '#lib/assert';
import { abortedRelease, completedRelease } from '#manager/model/release-transitions';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { openRelease, releasePolicyOf } from '#model/release/release';
import {
  ServiceRevisionCause as Cause,
  type DeploymentMark,
  ServiceRevisionOutcome as Outcome,
  type ReleaseStatus,
  ReleaseStatusState,
  type Service,
  ServiceRevision,
  type ServiceSpec,
  type Version,
} from '#proto/gen/swarm';
import { isSameSpec, isScaling, keptSpec, networkNamesOf } from './specs.ts';
import {
  pruneRevisions,
  putRevision,
  serviceRevisions,
  storedRevision,
  storedRevisions,
} from './storage.ts';

/** Oldest first. The last one is the current spec. */
export function listRevisions(view: ReadTx, service: Service): readonly ServiceRevision[] {
  const revisions = storedRevisions(view, service.id).map((one) => serviceRevisions.of(one));
  revisions.push(...unrecorded(view, service, revisions.at(-1)));
  const current = must(revisions.pop(), 'the current spec is a revision');
  const hasWaited = service.earlierRevision !== undefined;
  revisions.push({ ...current, rollout: service.updateStatus ?? current.rollout, hasWaited });
  const { release } = service;
  return revisions.map((each) =>
    each.number === release?.revision ? withRelease(each, release) : each,
  );
}

export interface SpecChange {
  /** The stored service before and after the change. */
  readonly before: Service;
  readonly after: Service;
  readonly cause: Cause;
  /** The revision that a rollback restores. By default, the newest with the same spec. */
  readonly restored?: number;
  readonly mark?: DeploymentMark | undefined;
  /** That of the replaced spec, which only its tasks may tell. */
  readonly outcome?: Outcome | undefined;
}

/** An update that changes nothing, as each `docker stack deploy` sends them, is left out. */
export function recordChange(tx: WriteTx, change: SpecChange): void {
  const { before, after, cause } = change;
  const last = closeLast(tx, change);
  closeRelease(tx, change);
  if (!isSameSpec(last.spec, after.spec)) {
    putRevision(tx, after.id, {
      ...revisionOf(tx, after),
      number: last.number + 1,
      cause: cause === Cause.UPDATE && isScaling(before.spec, after.spec) ? Cause.SCALE : cause,
      restored: restoredBy(tx, change),
      previousReplicas: before.spec?.replicated,
      mark: change.mark,
    });
  }
  pruneRevisions(tx, after.id);
}

/** Saves how far the rollout of the replaced spec came, and returns its revision. */
function closeLast(tx: WriteTx, change: SpecChange): ServiceRevision {
  const { before, after, cause } = change;
  const resource = storedRevisions(tx, before.id).at(-1);
  const stored = resource && serviceRevisions.of(resource);
  const missing = unrecorded(tx, before, stored);
  for (const revision of missing) putRevision(tx, before.id, revision);
  const last = must(missing.at(-1) ?? stored, 'the replaced spec is a revision');
  const hasFailed = cause === Cause.AUTO_ROLLBACK;
  const rollout = hasFailed ? after.updateStatus : before.updateStatus;
  const hasWaited = before.earlierRevision !== undefined;
  const outcome = isSameSpec(before.spec, after.spec) ? Outcome.UNJUDGED : finalOutcome(change);
  if (rollout !== undefined || hasWaited !== last.hasWaited || outcome !== last.outcome) {
    const ended = rollout && { rollout, hasFailed };
    putRevision(tx, before.id, { ...last, ...ended, hasWaited, outcome });
  }
  return last;
}

/** While a release is open, a later revision may still end it. */
function finalOutcome({ before, outcome = Outcome.UNJUDGED }: SpecChange): Outcome {
  if (openRelease(before)) return Outcome.UNJUDGED;
  return outcome === Outcome.OPEN ? Outcome.UNFINISHED : outcome;
}

/** Whether the steps are turned off before the first began. The service calls that a promotion. */
function isCalledOff({ release, spec }: Service): boolean {
  if (release?.state !== ReleaseStatusState.HOLDING) return false;
  return release.step === 0 && !release.stepStartedAt && releasePolicyOf(spec) === undefined;
}

/** Saves the outcome of a release that is called off, or whose place in the service the next takes. */
function closeRelease(tx: WriteTx, { before, after }: SpecChange): void {
  const { release } = before;
  const next = after.release?.revision;
  if (release === undefined || (next === release.revision && !isCalledOff(after))) return;
  const revision = storedRevision(tx, before.id, release.revision);
  if (revision === undefined) return;
  let last = release;
  if (release.state === ReleaseStatusState.PROMOTED) last = completedRelease(release);
  if (release.state === ReleaseStatusState.HOLDING) {
    const why =
      next === release.revision
        ? `aborted by an update without steps, while ${release.message}`
        : `replaced by the canary of revision ${next}`;
    last = abortedRelease(before, release, why);
  }
  putRevision(tx, before.id, withRelease(revision, last));
}

/** An abort that is saved stays. */
function withRelease(revision: ServiceRevision, release: ReleaseStatus): ServiceRevision {
  if (revision.release?.state === ReleaseStatusState.ABORTED) return revision;
  return { ...revision, release: { ...release, previewToken: '' } };
}

function revisionOf(tx: WriteTx, { spec, specVersion, meta }: Service): ServiceRevision {
  return { ...describe(tx, spec, specVersion), createdAt: meta?.updatedAt, actor: tx.actor };
}

function describe(view: ReadTx, spec?: ServiceSpec, version?: Version): ServiceRevision {
  return ServiceRevision.create({
    spec: keptSpec(spec),
    specVersion: version?.index ?? 0,
    networkNames: networkNamesOf(view, spec),
  });
}

function restoredBy(view: ReadTx, { before, after, cause, restored }: SpecChange): number {
  if (cause === Cause.UPDATE) return 0;
  if (restored !== undefined) return restored;
  const revisions = storedRevisions(view, after.id).map((one) => serviceRevisions.of(one));
  // The spec differs from its revision if the service was scaled during a release or a wait for a job.
  const index = before.previousSpecVersion?.index ?? 0;
  const previous = revisions.findLast(({ specVersion }) => specVersion <= index);
  const stable = openRelease(before)?.stableRevision ?? previous?.number ?? 0;
  return revisions.findLast(({ spec }) => isSameSpec(spec, after.spec))?.number ?? stable;
}

/** The previous and the current spec, as far as they came after the last stored revision. */
function unrecorded(view: ReadTx, service: Service, stored?: ServiceRevision): ServiceRevision[] {
  const revisions: ServiceRevision[] = [];
  const { creator: actor, creationMark: mark, meta } = service;
  const creation = { cause: Cause.CREATE, createdAt: meta?.createdAt, actor, mark };
  const add = (spec: ServiceSpec | undefined, version: Version | undefined): void => {
    const last = revisions.at(-1) ?? stored;
    const index = version?.index ?? 0;
    if (last !== undefined && (index <= last.specVersion || isSameSpec(last.spec, spec))) return;
    revisions.push({
      ...describe(view, spec, version),
      ...(index === 0 ? creation : {}),
      number: (last?.number ?? 0) + 1,
    });
  };
  if (service.previousSpec !== undefined) add(service.previousSpec, service.previousSpecVersion);
  add(service.spec, service.specVersion);
  return revisions;
}
