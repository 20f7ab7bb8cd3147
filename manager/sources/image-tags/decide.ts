/** Decides whether a service moves to the digest of its tag, and what its status says. Pure. */

import { isUpdateOpen } from '#manager/model/open-update';
import { systemActor } from '#model/events/actor';
import { type FollowPolicy, taggedImageOf } from '#model/images/follow';
import { openRelease } from '#model/release/release';
import {
  ServiceRevisionCause as Cause,
  FollowStatus,
  ReleaseStatusState,
  type Service,
  type ServiceRevision,
  type ServiceSpec,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';

const { PAUSED } = UpdateStatusUpdateState;

/** More than a history can tell, so that reading it again changes nothing. */
export const failedDigestsMax = 32;
/** The author of the revisions that follow a tag. */
export const followActor: string = systemActor('follow');

export interface Subject {
  readonly service: Service;
  readonly policy: FollowPolicy;
  /** Oldest first. */
  readonly revisions: readonly ServiceRevision[];
}

/** What a check has found. The digest is absent if the registry did not name one. */
export type News = Partial<Pick<FollowStatus, 'digest' | 'foundAt' | 'retryAt'>> &
  Pick<FollowStatus, 'problem'>;

function isRollback(revision: ServiceRevision | undefined): boolean {
  return revision?.cause === Cause.ROLLBACK || revision?.cause === Cause.AUTO_ROLLBACK;
}

/**
 * A digest has failed if its update paused, or if a user or the cluster rolled it back. It gets a new
 * chance when a user deploys it again. The history is written with each change of the spec, so a
 * leader that dies in between loses nothing.
 */
function failedDigestsOf({ policy, revisions }: Subject, stored: FollowStatus): string[] {
  const digests = revisions.map(({ spec }) => {
    const image = taggedImageOf(spec);
    return image?.name === policy.name ? image.digest : '';
  });
  const failed = new Set(stored.failedDigests);
  for (const [at, digest] of digests.entries()) {
    const isNew = at > 0 && digest !== digests[at - 1];
    if (isNew) failed.delete(digest);
    const hasPaused = isNew && revisions[at]?.rollout?.state === PAUSED;
    const isRolledBack = isRollback(revisions[at + 1]) && digest !== digests[at + 1];
    // An update to the stable image aborts a release, too.
    const isAborted =
      revisions[at]?.release?.state === ReleaseStatusState.ABORTED &&
      digests.slice(at).find((later) => later !== digest) === digests[at - 1];
    if (hasPaused || isRolledBack || (isNew && isAborted)) failed.add(digest);
  }
  // The history does not keep very large specs.
  const undone = isRollback(revisions.at(-1)) ? revisions.at(-2) : undefined;
  const isUnknown = undone?.actor === followActor && undone.spec === undefined;
  if (isUnknown && stored.digest !== policy.digest) failed.add(stored.digest);
  failed.delete('');
  return [...failed].slice(-failedDigestsMax);
}

function failureText(digest: string): string {
  const advice = 'push another image, or deploy it with "service update --force --image"';
  return `the update to ${digest} failed or was rolled back, and is not tried again: ${advice}`;
}

/** The status to store. Without news, it only takes in what has happened to the service. */
export function statusOf(subject: Subject, news?: News): FollowStatus {
  const { service, policy } = subject;
  const stored =
    service.follow?.image === policy.name
      ? service.follow
      : FollowStatus.create({ image: policy.name });
  const failedDigests = failedDigestsOf(subject, stored);
  const digest = news?.digest ?? stored.digest;
  const earlier = stored.problem === failureText(stored.digest) ? '' : stored.problem;
  const failure = failedDigests.includes(digest) ? failureText(digest) : '';
  return FollowStatus.create({
    image: policy.name,
    digest,
    foundAt: digest === stored.digest ? stored.foundAt : news?.foundAt,
    failedDigests,
    problem: (news?.problem ?? earlier) || failure,
    retryAt: news === undefined ? stored.retryAt : news.retryAt,
  });
}

/** An update that a followed digest has paused does not count: the next digest may be its fix. */
export function isBusy(service: Service, revisions: () => readonly ServiceRevision[]): boolean {
  if (service.pendingDelete || service.runsInDocker || openRelease(service) !== undefined)
    return true;
  if (service.updateStatus?.state !== PAUSED) return isUpdateOpen(service);
  return revisions().findLast(({ cause }) => cause !== Cause.SCALE)?.actor !== followActor;
}

/** The spec that runs `digest`; undefined if the service has it, or must not try it again. */
export function specToFollow(subject: Subject, digest: string): ServiceSpec | undefined {
  const { spec } = subject.service;
  const container = spec?.task?.container;
  if (spec?.task === undefined || container === undefined) return undefined;
  if (digest === subject.policy.digest) return undefined;
  if (statusOf(subject).failedDigests.includes(digest)) return undefined;
  // The name stays as the user wrote it, but a digest without a tag could not be followed.
  const [name = ''] = container.image.split('@');
  const tag = subject.policy.name.slice(subject.policy.name.lastIndexOf(':'));
  const image = `${name.slice(name.lastIndexOf('/') + 1).includes(':') ? name : name + tag}@${digest}`;
  // Without a login, the update keeps the stored one, which may be renewed meanwhile.
  const followed = { ...container, image, pullOptions: undefined };
  return { ...spec, task: { ...spec.task, container: followed } };
}
