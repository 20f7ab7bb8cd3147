/**
 * Judges the rollbacks and the scaling of one service. Each version that users deploy has a number of
 * its own in the environment, so the judge needs nothing of the managers' history.
 */
import {
  ReleaseStatusState,
  type Service,
  type Task,
  type TaskSpec,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import { nodeChangesSince } from './members.ts';
import { nameOf } from './services.ts';
import { isPaused } from './settled.ts';
import { isRunning, isWanted, labelOf, type TaskChange, taskLog } from './task-log.ts';

const { PAUSED, ROLLBACK_STARTED } = UpdateStatusUpdateState;
/** The effects of a fault, such as a lost task, show within this time. */
const aftermathMs = 20_000;

export function versionOf(spec: TaskSpec | undefined): number {
  return Number(spec?.container?.env[0]?.replace('VERSION=', ''));
}

/** Whether its containers crash or cannot start. */
export function isBad(spec: TaskSpec | undefined): boolean {
  return /-(crash|broken):/.test(spec?.container?.image ?? '');
}

/** Whether only the service's users have acted on it for a while. */
export function isUndisturbed(cluster: SimCluster): boolean {
  const sinceMs = cluster.nowMs - aftermathMs;
  return cluster.faultsSince(sinceMs).length + nodeChangesSince(cluster, sinceMs).length === 0;
}

const replicasOf = ({ spec }: Service): number => spec?.replicated?.replicas ?? 0;
const isRollback = ({ updateStatus }: Service): boolean => updateStatus?.state === ROLLBACK_STARTED;
const serves = (task: Task): boolean => isWanted(task) && isRunning(task) && !isBad(task.spec);

export class RollbackJudge {
  readonly #cluster: SimCluster;
  /** The versions with a bad image, or whose release was aborted. */
  readonly #rejected = new Set<number>();
  /** The versions that a user has asked for by the number of a revision. */
  readonly named = new Set<number>();
  /** The version of the last spec that has had a single replica. */
  #singleVersion: number | undefined;

  constructor(cluster: SimCluster, name: string) {
    this.#cluster = cluster;
    taskLog(cluster).onCommit((changes, view, commit) => {
      const [service] = view.service.where('name', name);
      if (service === undefined) return;
      let before = service;
      for (const { table, kind, object, previous } of commit.changes) {
        if (table === 'service' && kind === 'update' && object.id === service.id && previous) {
          before = previous;
        }
      }
      if (before !== service) this.#judgeChange(before, service);
      if (replicasOf(service) === 1) this.#singleVersion = service.specVersion?.index;
      this.#judgeStops(before, service, changes);
    });
  }

  #judgeChange(before: Service, after: Service): void {
    const cluster = this.#cluster;
    const [from, to] = [versionOf(before.spec?.task), versionOf(after.spec?.task)];
    // Users never deploy an old version as an update.
    if (to !== from && isRollback(after)) {
      if (isPaused(before)) cluster.count('rollbacks of a paused update');
      if (this.#rejected.has(to) && !this.named.has(to)) {
        const facts = `${nameOf(after)} went from version ${from} to ${to}`;
        cluster.fail('no rollback deploys a failed version unasked', facts);
      }
    }
    const isScaled = to === from && !isRollback(after) && replicasOf(before) !== replicasOf(after);
    if (isScaled && isPaused(before)) {
      cluster.count('paused updates that were scaled');
      const facts = `${nameOf(after)}: ${after.updateStatus?.message}`;
      if (!isPaused(after)) cluster.fail('scaling leaves an update paused', facts);
    }
    const hasRolledBack = isRollback(after) && after.updateStatus?.reason?.failedTaskId;
    const hasFailed = to === from ? after.updateStatus?.state === PAUSED : hasRolledBack;
    const isAborted = [before, after].map((it) => it.release?.state === ReleaseStatusState.ABORTED);
    if (isAborted[1] && !isAborted[0]) this.#rejected.add(from);
    // A fault may keep the managers from seeing that a task has crashed.
    const isKnown = hasFailed || (to !== from && isUndisturbed(cluster));
    if (isKnown && isBad(before.spec?.task)) this.#rejected.add(from);
  }

  #judgeStops(before: Service, after: Service, changes: readonly TaskChange[]): void {
    const cluster = this.#cluster;
    const isRepair = isRollback(after) || (isPaused(before) && isPaused(after));
    const stopped = changes.find(
      ({ before: task, record }) =>
        record.task.serviceId === after.id && task && serves(task) && !isWanted(record.task),
    )?.record.task;
    if (!isRepair || stopped === undefined || !isRunning(stopped)) return;
    cluster.count('serving tasks stopped by a rollback or by scaling');
    if (cluster.view.task.where('service', after.id).some(serves)) return;
    const wanted = versionOf(after.spec?.task);
    if (!isUndisturbed(cluster) || (this.named.has(wanted) && isBad(after.spec?.task))) return;
    // The only replica has to stop before another version starts, also if the service is scaled up
    // after its turn has come. Its requests wait meanwhile.
    const wasSingle = this.#singleVersion === after.specVersion?.index;
    const isStopFirst = after.spec?.rollback?.order === UpdateConfigUpdateOrder.STOP_FIRST;
    const mustStop = isStopFirst && wasSingle && versionOf(stopped.spec) !== wanted;
    if (isRollback(after) && mustStop) return;
    const facts = `${labelOf(stopped)} was retired, in "${after.updateStatus?.message}"`;
    cluster.fail('no rollback, and no scaling of a paused update, stops the last good task', facts);
  }
}
