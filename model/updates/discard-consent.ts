/**
 * A user's consent that updates of a service discard the files in one of its anonymous volumes. It
 * covers neither the removal of the service nor a drain. Pure.
 */
import { unlessInvalid } from '#lib/errors';
import {
  type AcceptedDiscard,
  AcceptedDiscards,
  type DiscardedVolume,
  type Service,
  type ServiceSpec,
} from '#proto/gen/swarm';
import { parseImageReference } from '../base/image-reference.ts';
import { type ResourceLookup, StoredKind } from '../stored/stored-kind.ts';
import { mountAt } from '../volumes/anonymous.ts';
import { normalPath } from '../volumes/normal-path.ts';
import { containerDigest } from './container-identity.ts';

/** The key is the id of the service. It is not in the spec, where it would be a change. */
export const acceptedDiscards = new StoredKind('shoal.accepted-discards', AcceptedDiscards);

/** Empty for an image that is named by its id. */
function repositoryOf(spec: ServiceSpec | undefined): string {
  const image = unlessInvalid(() => parseImageReference(spec?.task?.container?.image ?? ''));
  return image ? `${image.domain}/${image.path}` : '';
}

function digestOf(spec: ServiceSpec | undefined): string {
  return spec?.task ? containerDigest(spec.task) : '';
}

/** The terms of a consent to the service's last change, whose rollback restores `previousSpec`. */
export function termsOf(
  { spec, specVersion }: Service,
  previousSpec: ServiceSpec,
): Pick<AcceptedDiscard, 'repository' | 'formerContainer' | 'firstVersion'> {
  const former = digestOf(previousSpec);
  const formerContainer = former === digestOf(spec) ? '' : former;
  const firstVersion = specVersion?.index ?? 0;
  return { repository: repositoryOf(previousSpec), formerContainer, firstVersion };
}

/**
 * The stored consents as the service's spec leaves them. A rollback of its change removes a consent.
 * A mount or another image repository ends it, and it then covers only the earlier tasks.
 */
export function consentsOf(view: ResourceLookup, service: Service): AcceptedDiscard[] {
  const { id, spec, specVersion } = service;
  return (acceptedDiscards.get(view, id)?.consents ?? []).flatMap((consent) => {
    if (consent.formerContainer === digestOf(spec)) return [];
    const applies =
      !mountAt(spec?.task, consent.path)?.source && consent.repository === repositoryOf(spec);
    return applies || consent.endVersion > 0
      ? consent
      : { ...consent, endVersion: specVersion?.index ?? 0 };
  });
}

export function standingConsents(view: ResourceLookup, service: Service): AcceptedDiscard[] {
  return consentsOf(view, service).filter(({ endVersion }) => endVersion === 0);
}

/** Whether a user has agreed to lose a task's files. No consent covers a task that had ended before. */
export function isAccepted(
  view: ResourceLookup,
  service: Service,
  { path, specVersion, taskId }: Pick<DiscardedVolume, 'path' | 'specVersion' | 'taskId'>,
): boolean {
  return consentsOf(view, service).some(
    (one) =>
      one.path === normalPath(path) &&
      (specVersion >= one.firstVersion || one.taskIds.includes(taskId)) &&
      specVersion < (one.endVersion || Number.POSITIVE_INFINITY),
  );
}
