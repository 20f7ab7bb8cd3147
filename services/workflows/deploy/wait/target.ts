/** Tells a wait what an update of a service has begun. */
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { isSameService } from '#services/shared/service-spec/compare';
import { continuesRollback } from '../service/send.ts';
import type { Target } from './wait.ts';

/** What to wait for after an update of `service` to `body`. */
export function targetOf(service: ServiceJson, body: ServiceSpecJson): Target {
  const { ID: id, Spec, ReleaseStatus: release } = service;
  const isBeside = release?.State === 'holding' && !isSameService(Spec, body);
  return {
    id,
    name: Spec.Name,
    // Scaling lets a rollback go on.
    isRollback: continuesRollback(service, { ...body, ...(Spec.Mode && { Mode: Spec.Mode }) }),
    ...(isBeside ? { earlierRelease: release.Revision } : {}),
  };
}
