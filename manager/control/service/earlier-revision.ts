/**
 * Keeps the revision that ran before, if a new spec may have to wait for a job such as a migration.
 * `manager/tasks/orchestrator/depends-on/earlier.ts` runs it, and drops it when the jobs have completed.
 */
import type { ReadTx } from '#manager/state/store/types';
import { refusalOf } from '#model/base/validate';
import { attachmentsOf } from '#model/network/network';
import { dependenciesOf } from '#model/service/depends-on';
import { isJob } from '#model/service/iteration';
import type { EarlierRevision, Service, ServiceSpec } from '#proto/gen/swarm';
import { refusePortConflicts } from './ports.ts';
import { refuseMissingData } from './references.ts';
import { hasSameContainer, type ReleaseScope, stableOf } from './release.ts';

/** The earlier revision of the stored `service` once it has `spec`. */
export function earlierRevisionOf(
  scope: ReleaseScope,
  service: Service,
  spec: ServiceSpec,
): EarlierRevision | undefined {
  const { view, isRollback, revisions } = scope;
  const needsJob = dependenciesOf(spec).some(({ condition }) => condition === 'completed');
  if (!needsJob || isJob(spec) || isJob(service.spec)) return undefined;
  const isLike = (other: ServiceSpec | undefined): boolean =>
    other !== undefined && hasSameContainer(view, other.task, spec.task);
  if (isLike(service.spec)) return service.earlierRevision;
  // A rollback does not wait, unless its revision has never run.
  if (isRollback && revisions.some((one) => !one.hasWaited && isLike(one.spec))) return undefined;
  const ran = service.earlierRevision ?? lastRun(scope, service);
  if (isLike(ran.spec)) return undefined;
  const index = ran.specVersion?.index ?? 0;
  const number = revisions.findLast(({ specVersion }) => specVersion <= index)?.number ?? 0;
  return { ...ran, number };
}

function lastRun(scope: ReleaseScope, service: Service): Omit<EarlierRevision, 'number'> {
  const { previousSpec, previousSpecVersion } = stableOf(scope, service) ?? {};
  return previousSpec !== undefined && isComplete(scope.view, service.id, previousSpec)
    ? { spec: previousSpec, specVersion: previousSpecVersion }
    : { spec: service.spec, specVersion: service.specVersion };
}

/** Nothing has protected the networks, ports, secrets and configs of a previous spec. */
function isComplete(view: ReadTx, serviceId: string, spec: ServiceSpec): boolean {
  const [refusal] = refusalOf(() => {
    refuseMissingData(view, spec);
    refusePortConflicts(view, serviceId, spec);
  });
  if (refusal !== undefined) return false;
  const networks = attachmentsOf(spec.task, spec).map(({ target }) => view.network.get(target));
  return networks.every((network) => network?.pendingDelete === false);
}
