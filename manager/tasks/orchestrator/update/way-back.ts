/**
 * Decides whether a failed update goes back although its spec names no failure action. It does if the
 * service would be left without a task, unless the previous spec may not understand today's data.
 */
import { versionOf } from '#manager/state/store/store';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { isRunning, observedState } from '#model/base/task-state';
import { isDown } from '#model/node/basics';
import { runsReady } from '#model/probes/ready';
import { isScheduled } from '#model/schedule/status';
import { restartPolicyOf } from '#model/service/defaults';
import { dependenciesOf } from '#model/service/depends-on';
import { isJob } from '#model/service/iteration';
import { isFailureActionOpen } from '#model/updates/defaults';
import { isSharedForWriting } from '#model/updates/order';
import { isLocalData } from '#model/volumes/local-data';
import {
  MountType,
  RestartPolicyRestartCondition,
  type Service,
  type ServiceSpec,
  type Task,
  TaskState,
  WayBack,
} from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { mayComplete } from '../restart/policy.ts';
import { activeTasks } from '../slot.ts';
import { hasEnded } from '../task.ts';
import { hasPassedMonitor } from './monitor.ts';

export type WayBackVerdict = 'go back' | 'stay' | 'migrated' | 'new data';

/** The record for the stored `service` once an update has given it `spec` and `previousSpec`. */
export function wayBackOf(
  view: ReadTx,
  service: Service,
  spec: ServiceSpec,
  previousSpec: ServiceSpec | undefined,
): WayBack | undefined {
  if (previousSpec === undefined || !isFailureActionOpen(spec)) return undefined;
  // The stored spec has not worked, so what its tasks have done to the data still counts.
  if (previousSpec !== service.spec) return service.wayBack;
  const running = view.task.where('service', service.id).filter(isRunning);
  if (running.length === 0) return service.wayBack;
  const sinceVersion = running.reduce((min, task) => Math.min(min, versionOf(task)), Infinity);
  return WayBack.create({ sinceVersion });
}

/** Must come before `judgeWayBack`. The note outlasts the task, its update and the leader. */
export function noteNewData(draft: Draft): void {
  const { wayBack, previousSpec } = draft.service;
  // During a rollback there is no previous spec, and so no later task.
  if (wayBack === undefined || wayBack.hasNewData || previousSpec === undefined) return;
  const hasWritten = (task: Task): boolean =>
    isLater(draft.service, task) && hasData(task) && mayHaveBeenReady(draft, task);
  if (draft.info.tasks.some(hasWritten)) {
    draft.patchService({ wayBack: { ...wayBack, hasNewData: true } });
  }
}

/** Call this when the update has failed. */
export function judgeWayBack(draft: Draft, monitorMs: number): WayBackVerdict {
  const { service, info } = draft;
  const { wayBack } = service;
  if (wayBack === undefined) return 'stay';
  // A new task that has not lasted yet is likely to fail like the other one.
  const serves = (task: Task): boolean =>
    runsReady(task) &&
    !isDown(info.nodeOf(task.nodeId)) &&
    (!isLater(service, task) || hasPassedMonitor(draft, task, monitorMs));
  if (draft.slots().flatMap(activeTasks).some(serves)) return 'stay';
  const migrations = migrationsBeside(draft);
  // Its former run would count as a success, and release the services that wait for the new one.
  if (migrations.some(({ id }) => id === service.id)) return 'stay';
  const tasksOf = ({ id }: Service): readonly Task[] => info.others.tasksOf(id);
  const unscheduled = matesOf(draft).filter((one) => !isScheduled(one));
  const runs = [...migrations.flatMap(tasksOf), ...unscheduled.flatMap(tasksOf).filter(runsOnce)];
  const hasMigrated = runs.some(({ meta }) => (meta?.createdVersion ?? 0) > wayBack.sinceVersion);
  if (hasMigrated) return 'migrated';
  return wayBack.hasNewData ? 'new data' : 'go back';
}

function isLater({ previousSpecVersion }: Service, { specVersion }: Task): boolean {
  return (specVersion?.index ?? 0) > (previousSpecVersion?.index ?? 0);
}

/** The volumes of a file server or a plugin count, too. */
function hasData({ spec }: Task): boolean {
  return (spec?.container?.mounts ?? [])
    .filter(isSharedForWriting)
    .some((mount) => mount.type === MountType.VOLUME || isLocalData(mount));
}

function mayHaveBeenReady({ info }: Draft, task: Task): boolean {
  if (!hasEnded(task)) {
    return runsReady(task) || (task.isLost && observedState(task) >= TaskState.STARTING);
  }
  return observedState(task) !== TaskState.REJECTED && info.runTimes.ranMs(task) !== 0;
}

/** The other services of the stack. */
function matesOf({ service, info }: Draft): Service[] {
  const stack = stackOf(service.spec?.annotations);
  if (stack === '') return [];
  return info.others
    .all()
    .filter((one) => one.id !== service.id && stackOf(one.spec?.annotations) === stack);
}

/** Files for `docker stack` cannot wait for a migration, and only keep it from restarting. */
function runsOnce(task: Task): boolean {
  if (restartPolicyOf(task.spec).condition === RestartPolicyRestartCondition.NONE) return true;
  return mayComplete(task) && observedState(task) === TaskState.COMPLETE;
}

/**
 * The jobs of the service's stack, and whatever it or its stack waits for to complete. A service that
 * does not wait for a migration may still use that database.
 */
function migrationsBeside(draft: Draft): Service[] {
  const { service, info } = draft;
  const awaitedBy = ({ spec }: Service): Service[] =>
    dependenciesOf(spec)
      .filter(({ condition }) => condition === 'completed')
      .flatMap((dependency) => info.others.named(dependency.service) ?? []);
  const mates = [service, ...matesOf(draft)];
  const itself = info.others
    .all()
    .flatMap(awaitedBy)
    .filter(({ id }) => id === service.id);
  return [
    ...mates.filter(({ spec }) => isJob(spec)),
    ...mates.flatMap(awaitedBy),
    ...itself,
  ].filter((one) => !isScheduled(one));
}
