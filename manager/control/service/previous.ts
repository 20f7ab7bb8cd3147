/** Chooses the previous spec, which every rollback restores. It is always one that has worked. */
import { isSameButReplicas, isScaling } from '#manager/state/history/specs';
import { hasWorked, needSameTasks, rollbackSpecOf } from '#model/updates/outcome';
import {
  type Service,
  type ServiceRevision,
  ServiceRevisionOutcome,
  type ServiceSpec,
} from '#proto/gen/swarm';

export type Previous = Pick<Service, 'previousSpec' | 'previousSpecVersion'>;

export const noPrevious: Previous = { previousSpec: undefined, previousSpecVersion: undefined };

/** The newest spec of the stored `service` that has worked. `revisions` have their outcomes. */
export function lastWorking(service: Service, revisions: readonly ServiceRevision[]): Previous {
  const { spec, specVersion, previousSpecVersion } = service;
  if (revisions.slice(-1).every(hasWorked)) {
    return { previousSpec: spec, previousSpecVersion: specVersion };
  }
  const previousSpec = rollbackSpecOf(service, revisions);
  // The service may have been scaled or labelled shortly before its tasks failed.
  const hasFailed = revisions.at(-1)?.outcome === ServiceRevisionOutcome.FAILED;
  if (!previousSpec || (hasFailed && needSameTasks({ spec: previousSpec }, service)))
    return noPrevious;
  return { previousSpec, previousSpecVersion };
}

/** What a rollback restores once the stored `service` has `spec`. */
export function previousOf(
  service: Service,
  spec: ServiceSpec,
  revisions: readonly ServiceRevision[],
): Previous {
  const previous = lastWorking(service, revisions);
  if (previous.previousSpec === service.spec) return previous;
  if (isSameButReplicas(previous.previousSpec, spec)) return noPrevious;
  if (isScaling(service.spec, spec)) return scaledLike(spec, previous);
  // While a spec waits for a job, the earlier one runs with its replicas.
  return service.earlierRevision ? scaledLike(service.spec, previous) : previous;
}

/** Going back from a bad update must not undo scaling, which may have met a higher load. */
export function scaledLike(spec: ServiceSpec | undefined, previous: Previous): Previous {
  const { previousSpec: old, previousSpecVersion } = previous;
  const previousSpec = old?.replicated ? { ...old, replicated: spec?.replicated } : old;
  return { previousSpec, previousSpecVersion };
}
