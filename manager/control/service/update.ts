/**
 * Updates a service to a new spec, or rolls it back to the previous one. Each change gets a new
 * revision, keeps the last spec that has worked for a rollback and ends an update that is still
 * running. It is one transaction of `manager/state/store/store.ts`. Its commit wakes
 * `manager/tasks/orchestrator/service-loop.ts`, which changes the tasks. `release.ts` and `scaling.ts`
 * have the exceptions.
 */

import { ShoalError } from '#lib/errors';
import { listRevisions, recordChange } from '#manager/state/history/revisions';
import { isSameSpec } from '#manager/state/history/specs';
import { scaledVersionOf } from '#manager/state/history/storage';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { withUnaskedLosses } from '#manager/tasks/orchestrator/unasked-losses';
import { judgedRevisions } from '#manager/tasks/orchestrator/update/outcome';
import { wayBackOf } from '#manager/tasks/orchestrator/update/way-back';
import { timestampOfMs } from '#model/base/time';
import { validateServiceSpec } from '#model/checks/service';
import { loginOf, withLogin } from '#model/images/login';
import { withAutoscaling } from '#model/scaling/replicas';
import { updatedJobStatus } from '#model/schedule/status';
import { isJob } from '#model/service/iteration';
import { requireRollbackSpec } from '#model/updates/outcome';
import {
  ContainerSpecPullOptions,
  type Meta,
  type Service,
  ServiceRevisionCause,
  type ServiceSpec,
  type UpdateServiceRequest,
  UpdateServiceRequestRegistryAuthFrom,
  UpdateServiceRequestRollback,
  type UpdateServiceResponse,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { redactService } from '../redact.ts';
import { isCurrent, requireId, requireStored, requireVersion } from '../request.ts';
import { refuseInDocker } from '../takeover/refusals.ts';
import type { ControlDeps } from '../types.ts';
import { admit, type Cause, isAbort } from './admission.ts';
import { earlierRevisionOf } from './earlier-revision.ts';
import { withFollowedImage } from './followed-image.ts';
import { readyForMode, refuseModeChange } from './mode.ts';
import { previousOf } from './previous.ts';
import { promoted, takePromotion } from './promotion.ts';
import { type ReleaseScope, withRelease } from './release.ts';
import { isRepetition, withRepetitionNoted } from './repetition.ts';
import { refuseClosedPorts } from './route-listeners.ts';
import { scaledDuringUpdate } from './scaling.ts';
import { withSignedImages } from './signatures.ts';
import { recordApprovals } from './volume-approvals.ts';
import { awaitVolumeReports } from './volume-options.ts';

/** Rejects with `aborted` ("update out of sequence") if the caller has read an older spec. */
export async function updateService(
  deps: ControlDeps,
  request: UpdateServiceRequest,
): Promise<UpdateServiceResponse> {
  const service = await (request.rollback === UpdateServiceRequestRollback.PREVIOUS
    ? rollBack(deps, request)
    : deps.store.update(await prepareUpdate(deps, request)));
  return { service: redactService(service) };
}

/** Makes the checks that ask nodes, and returns the function that replaces the spec. */
export async function prepareUpdate(
  deps: ControlDeps,
  request: UpdateServiceRequest,
): Promise<(tx: WriteTx) => Service> {
  const id = requireId('service', request.serviceId);
  const meta = requireVersion('service', request.serviceVersion);
  const { spec: sent, restoredRevision: restored, volumeRights: rights } = request;
  const { view } = deps.store;
  const stored = view.service.get(id);
  const revisions = stored && restored !== 0 ? listRevisions(view, stored) : [];
  const target = revisions.find(({ number }) => number === restored);
  validateServiceSpec(sent, stored?.spec, target?.spec);
  const { spec: asked, revision } = takePromotion(sent);
  await awaitVolumeReports(deps, asked, stored?.spec);
  const causeFor = (service: Service | undefined): Cause => {
    if (restored === 0) return 'update';
    return isSameSpec(service?.previousSpec, asked) ? 'rollback' : 'restore';
  };
  const aborts = isAbort(causeFor(stored), stored);
  if (!aborts) await refuseClosedPorts(deps, stored, asked);
  const spec = aborts ? asked : await withSignedImages(deps, asked, stored, restored === 0);
  return (tx) => {
    const service = requireStored(tx, 'service', id);
    refuseInDocker(service, 'change');
    refuseIdentityChange(service, spec);
    refuseModeChange(service.spec, spec);
    const change = { view: tx, deps, spec, stored: service, rights };
    const attached = admit({ cause: causeFor(service), ...change });
    recordApprovals(tx, id, {
      before: service.spec?.task,
      after: spec.task,
      rights,
      isRollback: restored !== 0,
    });
    const followed = restored === 0 ? withFollowedImage(attached, service) : attached;
    const next = withAuth(followed, service, request.registryAuthFrom);
    const seen = versionToUpdate(tx, service, meta);
    const scope = scopeOf(deps, tx, service, restored !== 0);
    const { nowMs } = scope;
    const mayScale = restored === 0 && revision === undefined && !request.isFromFile;
    const scaled = mayScale ? scaledDuringUpdate(service, next) : undefined;
    const isSame =
      revision === undefined
        ? restored === 0 && isRepetition(tx, service, next)
        : isSameSpec(service.spec, withAutoscaling(next, service).spec);
    const changed =
      scaled ?? (isSame ? repeated(service, next, nowMs) : withNewSpec(scope, service, next));
    const updated =
      revision === undefined
        ? withRepetitionNoted(service, changed)
        : promoted(tx, changed, { revision, seen: meta, nowMs });
    if (updated === service && isCurrent(service, seen)) return service;
    const noted = withUnaskedLosses(tx, service, updated, { ...request, nowMs });
    const after = tx.update('service', { ...withLogin(noted, loginOf(spec.task)), meta: seen });
    const cause = restored === 0 ? ServiceRevisionCause.UPDATE : ServiceRevisionCause.ROLLBACK;
    // The update goes on after scaling, so it is too early for a verdict.
    const outcome = scaled ? undefined : scope.revisions.at(-1)?.outcome;
    recordChange(tx, { before: service, after, cause, restored, mark: request.mark, outcome });
    return after;
  };
}

async function rollBack(deps: ControlDeps, request: UpdateServiceRequest): Promise<Service> {
  const { serviceId, serviceVersion, volumeRights: rights } = request;
  const id = requireId('service', serviceId);
  const meta = requireVersion('service', serviceVersion);
  const stored = deps.store.view.service.get(id);
  const checked = isAbort('rollback', stored) ? undefined : stored?.previousSpec;
  if (checked) await refuseClosedPorts(deps, stored, checked);
  const signed = checked && (await withSignedImages(deps, checked, stored));
  return deps.store.update((tx) => {
    const service = requireStored(tx, 'service', id);
    refuseInDocker(service, 'change');
    const scope = scopeOf(deps, tx, service, true);
    const { nowMs, revisions } = scope;
    const previousSpec = requireRollbackSpec(service, revisions);
    const target = signed && previousSpec === checked ? signed : previousSpec;
    const change = { view: tx, deps, spec: target, stored: service, rights };
    const spec = admit({ cause: 'rollback', ...change });
    recordApprovals(tx, id, {
      before: service.spec?.task,
      after: previousSpec.task,
      rights,
      isRollback: true,
    });
    const seen = versionToUpdate(tx, service, meta);
    const updated = withNewSpec(scope, service, spec);
    const noted = withUnaskedLosses(tx, service, updated, { ...request, nowMs });
    const after = tx.update('service', { ...noted, meta: seen });
    const outcome = revisions.at(-1)?.outcome;
    recordChange(tx, { before: service, after, cause: ServiceRevisionCause.ROLLBACK, outcome });
    return after;
  });
}

function scopeOf(
  { random, clock }: ControlDeps,
  view: ReadTx,
  service: Service,
  isRollback: boolean,
): ReleaseScope {
  const nowMs = clock.now();
  return { view, random, nowMs, isRollback, revisions: judgedRevisions(view, service, nowMs) };
}

/**
 * The service after an update that repeats its spec. It keeps the previous spec for a rollback
 * and the run of a job. A paused update or rollback goes on, and one that is under way is not
 * disturbed. The status of a finished one is dropped, because Docker's clients would take it for the
 * result of this request.
 */
function repeated(service: Service, spec: ServiceSpec, nowMs: number): Service {
  const { UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED } = UpdateStatusUpdateState;
  const state = service.updateStatus?.state;
  const isUnderWay = state === UPDATING || state === ROLLBACK_STARTED;
  const kept = isUnderWay ? service.updateStatus : undefined;
  const credentialsOf = (one: ServiceSpec | undefined): string =>
    one?.task?.container?.pullOptions?.registryAuth ?? '';
  const hasNewCredentials = credentialsOf(spec) !== credentialsOf(service.spec);
  if (state !== PAUSED && state !== ROLLBACK_PAUSED && !hasNewCredentials) {
    return kept === service.updateStatus ? service : { ...service, updateStatus: undefined };
  }
  // With a new version, the failures of the earlier attempt do not count.
  return {
    ...service,
    ...withAutoscaling(spec, service),
    specVersion: service.meta?.version,
    updateStatus: state === ROLLBACK_PAUSED ? rollbackStarted(spec, nowMs) : kept,
  };
}

function rollbackStarted(spec: ServiceSpec, nowMs: number): UpdateStatus | undefined {
  // A job starts a new iteration instead of replacing its tasks step by step.
  if (isJob(spec)) return undefined;
  return UpdateStatus.create({
    state: UpdateStatusUpdateState.ROLLBACK_STARTED,
    startedAt: timestampOfMs(nowMs),
    message: 'manually requested rollback',
  });
}

/**
 * The version to base the update on. The cluster itself writes addresses and update progress to the
 * service, which must not make a user's update fail. A caller has seen the current spec if its
 * version is above `specVersion`, the version of the object that the spec replaced. Scaling during an
 * update keeps `specVersion`, so the caller must have seen that change, too.
 */
function versionToUpdate(view: ReadTx, service: Service, meta: Meta): Meta {
  const seen = meta.version?.index ?? 0;
  const revision = Math.max(service.specVersion?.index ?? 0, scaledVersionOf(view, service.id) - 1);
  const newest = service.meta?.version?.index ?? 0;
  return seen > revision && seen < newest ? { ...meta, version: service.meta?.version } : meta;
}

/** Replaces the spec. Its revision is the object's version before the change, hence unique. */
function withNewSpec(scope: ReleaseScope, stored: Service, spec: ServiceSpec): Service {
  const { view, nowMs, isRollback } = scope;
  const service = readyForMode(view, stored, spec);
  const previous = previousOf(service, spec, scope.revisions);
  return withRelease(scope, service, {
    ...service,
    ...withAutoscaling(spec, service),
    specVersion: service.meta?.version,
    ...previous,
    wayBack: wayBackOf(view, service, spec, previous.previousSpec),
    earlierRevision: earlierRevisionOf(scope, service, spec),
    jobStatus: updatedJobStatus(service, spec, nowMs, isRollback),
    updateStatus: isRollback ? rollbackStarted(spec, nowMs) : undefined,
  });
}

function refuseIdentityChange(service: Service, spec: ServiceSpec): void {
  if (service.pendingDelete) {
    const message = `service ${service.id} is being removed and can't be updated`;
    throw new ShoalError('failed_precondition', message);
  }
  const oldName = service.spec?.annotations?.name ?? '';
  const newName = spec.annotations?.name ?? '';
  if (oldName.toLowerCase() !== newName.toLowerCase()) {
    const reason = `'${oldName}' stays '${oldName}': create '${newName}' and remove the old one`;
    throw new ShoalError('unimplemented', `renaming services is not supported (${reason})`);
  }
}

/** Keeps the stored registry credentials if the new spec has none. */
function withAuth(
  spec: ServiceSpec,
  service: Service,
  from: UpdateServiceRequestRegistryAuthFrom,
): ServiceSpec {
  const container = spec.task?.container;
  if (spec.task === undefined || container === undefined) return spec;
  if ((container.pullOptions?.registryAuth ?? '') !== '') return spec;
  const source =
    from === UpdateServiceRequestRegistryAuthFrom.PREVIOUS_SPEC
      ? service.previousSpec
      : service.spec;
  const registryAuth = source?.task?.container?.pullOptions?.registryAuth ?? '';
  if (registryAuth === '') return spec;
  const pullOptions = ContainerSpecPullOptions.create({ registryAuth });
  return { ...spec, task: { ...spec.task, container: { ...container, pullOptions } } };
}
