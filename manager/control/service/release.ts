/**
 * What a new spec means for the service's release: it starts one, lets the open one go on, replaces its
 * canary or ends it. `manager/tasks/orchestrator/release/` then moves the tasks.
 */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import {
  abortedRelease,
  completedRelease,
  currentStep,
  isServing,
} from '#manager/model/release-transitions';
import type { ReadTx } from '#manager/state/store/types';
import { obstacleOf } from '#manager/tasks/orchestrator/release/obstacles';
import { provenTasks } from '#manager/tasks/orchestrator/update/outcome';
import { timestampOfMs } from '#model/base/time';
import { canaryCount, openRelease, releasePolicyOf } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import { makesSameContainer } from '#model/updates/container-identity';
import {
  ReleaseStatus,
  ReleaseStatusState,
  type Service,
  type ServiceRevision,
  type ServiceSpec,
  TaskSpec,
  UpdateStatus,
  UpdateStatusUpdateState,
  type Version,
} from '#proto/gen/swarm';
import { lastWorking, noPrevious, type Previous, scaledLike } from './previous.ts';

const { HOLDING, PROMOTED } = ReleaseStatusState;
const noSpec = TaskSpec.create();

export interface ReleaseScope {
  readonly view: ReadTx;
  readonly random: Random;
  readonly nowMs: number;
  /** A rollback never goes in steps. */
  readonly isRollback: boolean;
  /** The history of the stored service, with outcomes. */
  readonly revisions: readonly ServiceRevision[];
}

/** `before` is the stored service, and `after` what an ordinary update would make of it. */
export function withRelease(scope: ReleaseScope, before: Service, after: Service): Service {
  const open = openRelease(before);
  const isLike = (spec: ServiceSpec | undefined): boolean =>
    hasSameContainer(scope.view, spec?.task, after.spec?.task);
  if (open !== undefined && isLike(before.previousSpec)) {
    const how = scope.isRollback ? 'a rollback' : 'an update to the stable spec';
    return { ...after, ...noPrevious, release: abortedRelease(before, open, `aborted by ${how}`) };
  }
  if (open !== undefined && isLike(before.spec)) return continued(before, after, open);
  if (!scope.isRollback && releasePolicyOf(after.spec) !== undefined) {
    const stable = stableOf(scope, before);
    if (stable !== undefined && !isLike(stable.previousSpec) && !isLike(before.spec)) {
      return started(scope, before, { ...after, ...stable });
    }
  }
  return open === undefined ? after : overtaken(before, after, open);
}

export function hasSameContainer(view: ReadTx, left = noSpec, right = noSpec): boolean {
  return makesSameContainer(left, right, view.cluster.all()[0]?.spec?.taskDefaults?.logDriver);
}

/**
 * The spec that a release keeps serving: the last one that has worked, or else the current one if some
 * of its tasks have lasted. Undefined if there is none, or no task runs: then there is nothing to protect.
 */
export function stableOf(
  { view, revisions, nowMs }: ReleaseScope,
  service: Service,
): Previous | undefined {
  const { spec, specVersion, previousSpec, previousSpecVersion } = service;
  const current = { previousSpec: spec, previousSpecVersion: specVersion };
  const open = openRelease(service);
  if (open) return open.state === HOLDING ? { previousSpec, previousSpecVersion } : current;
  if (!view.task.where('service', service.id).some(isServing)) return undefined;
  // A spec that waits for a job has not run yet.
  const { spec: ran, specVersion: ranVersion } = service.earlierRevision ?? {};
  if (ran !== undefined) return { previousSpec: ran, previousSpecVersion: ranVersion };
  const working = lastWorking(service, revisions);
  if (working.previousSpec !== undefined) return working;
  return provenTasks(view, service, nowMs).length > 0 ? current : undefined;
}

function started(scope: ReleaseScope, before: Service, after: Service): Service {
  const { view, random, nowMs, revisions } = scope;
  refuseUnfitStable(after);
  refuseWithoutRoom(view, after);
  const open = openRelease(before);
  const stableIndex = after.previousSpecVersion?.index ?? 0;
  const release = ReleaseStatus.create({
    revision: must(revisions.at(-1), 'the current spec is a revision').number + 1,
    canarySpecVersion: after.specVersion,
    stableSpecVersion: newestStableVersion(view, before, after),
    stableRevision:
      open?.state === HOLDING
        ? open.stableRevision
        : (revisions.findLast(({ specVersion }) => specVersion <= stableIndex)?.number ?? 0),
    oldestSpecVersion: open && oldestVersionAfter(open),
    stepVersion: before.meta?.version,
    isSideBySide: true,
    message: 'waiting for the canary to start',
    // Testers keep their header while they try one canary after another.
    previewToken: open?.previewToken ?? newId(random),
  });
  const updateStatus = UpdateStatus.create({
    state: UpdateStatusUpdateState.UPDATING,
    startedAt: timestampOfMs(nowMs),
    message: 'update in progress',
  });
  return { ...after, release, updateStatus };
}

/**
 * Tasks with a later version stop at once. If an unfinished update has made most of those that serve,
 * they stay beside the stable ones.
 */
function newestStableVersion(view: ReadTx, before: Service, after: Service): Version | undefined {
  const open = openRelease(before);
  if (open) return open.state === HOLDING ? open.stableSpecVersion : after.previousSpecVersion;
  const serving = view.task.where('service', before.id).filter(isServing);
  const stableIndex = after.previousSpecVersion?.index ?? 0;
  const later = serving.filter(({ specVersion }) => (specVersion?.index ?? 0) > stableIndex);
  return later.length * 2 > serving.length ? before.specVersion : after.previousSpecVersion;
}

/** The old tasks that a promoted blue-green release keeps must not serve again. */
function oldestVersionAfter(open: ReleaseStatus): ReleaseStatus['oldestSpecVersion'] {
  if (!open.isSideBySide) return undefined;
  return open.state === PROMOTED ? open.canarySpecVersion : open.oldestSpecVersion;
}

/** The canary stays the same. */
function continued(before: Service, after: Service, open: ReleaseStatus): Service {
  const { previousSpec, previousSpecVersion, updateStatus } = before;
  const isScaled = after.spec?.replicated?.replicas !== before.spec?.replicated?.replicas;
  return {
    ...after,
    ...(isScaled ? scaledLike(after.spec, before) : { previousSpec, previousSpecVersion }),
    updateStatus,
    release: withNewSteps(open, before.spec, after.spec),
  };
}

/** With other steps, the release goes on at the first one that has at least the current share. */
function withNewSteps(
  open: ReleaseStatus,
  before: ServiceSpec | undefined,
  after: ServiceSpec | undefined,
): ReleaseStatus {
  const [old, policy] = [releasePolicyOf(before), releasePolicyOf(after)];
  if (open.state !== HOLDING || old === undefined || policy === undefined) return open;
  const { percent } = currentStep(open, old);
  const found = policy.steps.findIndex((each) => each.percent >= percent);
  const step = found < 0 ? policy.steps.length - 1 : found;
  if (policy.steps[step]?.percent !== percent) {
    return { ...open, step, stepStartedAt: undefined, verdict: undefined };
  }
  return step === open.step ? open : { ...open, step, verdict: undefined };
}

/** An ordinary update or a rollback to a third spec ends the release. */
function overtaken(before: Service, after: Service, open: ReleaseStatus): Service {
  if (open.state === PROMOTED) {
    const oldestSpecVersion = oldestVersionAfter(open);
    return { ...after, release: { ...completedRelease(open), oldestSpecVersion } };
  }
  const { previousSpec, previousSpecVersion } = before;
  const release = abortedRelease(before, open, 'aborted by an update without steps');
  return { ...after, previousSpec, previousSpecVersion, release };
}

function refusal({ spec }: Service, reason: string): ShoalError {
  const what = `service ${spec?.annotations?.name} cannot start a release`;
  return new ShoalError('failed_precondition', `${what}: ${reason}`);
}

function refuseUnfitStable(service: Service): void {
  const obstacle = obstacleOf(service.previousSpec);
  if (obstacle === undefined) return;
  const advice = 'make this update without a release (--release none)';
  throw refusal(service, `with the spec that runs now, ${obstacle.reason}; ${advice}`);
}

/** Refuses only what is certain to fail. Constraints may leave even fewer nodes. */
function refuseWithoutRoom(view: ReadTx, service: Service): void {
  const max = service.spec?.task?.placement?.maxReplicas ?? 0;
  const stableMax = service.previousSpec?.task?.placement?.maxReplicas ?? 0;
  const last = releasePolicyOf(service.spec)?.steps.at(-1);
  // Stable tasks without that limit may share a node, which leaves the others to the canary.
  if (max === 0 || stableMax === 0 || stableMax > max || last === undefined) return;
  const replicas = desiredReplicas(service);
  const needed = replicas + canaryCount(last, replicas);
  const room = max * view.node.size;
  if (needed <= room) return;
  throw refusal(
    service,
    `its last step runs ${needed} tasks, and with at most ${max} on each node the swarm has room ` +
      `for ${room}; add nodes, or use --release none`,
  );
}
