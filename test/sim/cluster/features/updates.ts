/** Updates and rollbacks keep to their settings, for the services of all features. */
import { isDeepStrictEqual } from 'node:util';
import { observedState } from '#model/base/task-state';
import { refusalOf } from '#model/node/conditions';
import { restartPolicyOf } from '#model/service/defaults';
import { dependenciesOf } from '#model/service/depends-on';
import {
  type EffectiveUpdateConfig,
  isFailureActionOpen,
  rollbackConfigOf,
  updateConfigOf,
} from '#model/updates/defaults';
import {
  RestartPolicyRestartCondition,
  type Service,
  type Task,
  TaskState,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { objectionTo, unmetConstraint } from '../support/placement.ts';
import { nameOf, taskIdOf } from '../support/services.ts';
import { hasFailedAttempt, hasSpecOf, isPaused, isUpdating } from '../support/settled.ts';
import {
  describe,
  endedByItself,
  hasEnded,
  isRunning,
  isWanted,
  labelOf,
  revisionOf,
  secondsOf,
  type TaskChange,
  type TaskLog,
  type TaskRecord,
  taskLog,
} from '../support/task-log.ts';

const { COMPLETED, ROLLBACK_COMPLETED, ROLLBACK_STARTED, ROLLBACK_PAUSED } =
  UpdateStatusUpdateState;
const { CONTINUE, ROLLBACK } = UpdateConfigFailureAction;
/** Clocks count whole milliseconds. */
const slackMs = 5;

function isRollback({ updateStatus }: Service): boolean {
  return updateStatus?.state === ROLLBACK_STARTED;
}

/** A release overrides the settings of an update. `releases.ts` judges such a service. */
function hasReleases({ release }: Service): boolean {
  return release !== undefined;
}

function configOf(service: Service): EffectiveUpdateConfig {
  const rollsBack = isRollback(service) || service.updateStatus?.state === ROLLBACK_PAUSED;
  return rollsBack ? rollbackConfigOf(service.spec) : updateConfigOf(service.spec);
}

/** Whether the container has failed by itself within the monitor period, whatever the store says. */
function failedEarly({ task, startedMs, exit }: TaskRecord, monitorMs: number): boolean {
  if (observedState(task) === TaskState.REJECTED) return startedMs === undefined;
  if (startedMs === undefined || exit === undefined || exit.isUnknown === true) return false;
  const mayExit = restartPolicyOf(task.spec).condition !== RestartPolicyRestartCondition.ANY;
  const wasStopped = !isWanted(task) && observedState(task) !== TaskState.FAILED;
  return !wasStopped && !(exit.code === 0 && mayExit) && exit.atMs - startedMs < monitorMs;
}

/**
 * Whether the task's node cannot know how long it ran: its wall clock was set meanwhile, and a later
 * daemon has only that clock's times of the start and the exit.
 */
function isUnmeasured(cluster: SimCluster, { task, startedMs, exit }: TaskRecord): boolean {
  const host = cluster.hostOf(task.nodeId);
  if (host === undefined || startedMs === undefined || exit === undefined) return false;
  if (host.daemonStartedMs < startedMs) return false;
  return cluster
    .faultsSince(startedMs, host)
    .flatMap(({ kind, fromMs, untilMs }) => (kind === 'clock' ? [fromMs, untilMs] : []))
    .some((setMs) => setMs >= startedMs && setMs <= exit.atMs);
}

class UpdateJudge {
  readonly #cluster: SimCluster;
  readonly #log: TaskLog;
  /** The new tasks for which an update has taken a running one away, or will once they run. */
  readonly #attempts = new WeakSet<TaskRecord>();
  /** The ids of the tasks whose containers were created, which takes their images. */
  readonly #created = new Set<string>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#log = taskLog(cluster);
    cluster.on('container', (_host, _event, request) => this.#created.add(taskIdOf(request)));
  }

  /** `before` is the service before the commit. */
  judgeTask(service: Service, before: Service, change: TaskChange, all: readonly TaskChange[]) {
    const { record } = change;
    const config = configOf(isUpdating(service) ? service : before);
    const wasWanted = (it: TaskRecord): boolean =>
      isWanted(all.find((other) => other.record === it)?.before ?? it.task);
    const others = record.slot.filter((it) => it !== record && it.isStored && wasWanted(it));
    if (change.before !== undefined) {
      const isRetired = isWanted(change.before) && record.task.desiredState === TaskState.SHUTDOWN;
      if (!isRetired || !this.#serves(service, record)) return;
      const updated = isUpdating(service) ? service : before;
      // Outside an update, such a task may be restarted after the update of another service.
      if (!isUpdating(updated) && dependenciesOf(service.spec).some((it) => it.restarts)) return;
      if (config.order === UpdateConfigUpdateOrder.START_FIRST) this.#checkOrder(updated, record);
      else if (isRunning(change.before)) this.#checkPreparation(updated, record.task, others);
      return;
    }
    const isMove = record.task.slot !== 0 && record.task.nodeId !== '';
    if (isMove || others.length !== 1 || !others.every((it) => this.#serves(service, it))) return;
    this.#checkPace(service, record, config);
    this.#attempts.add(record);
  }

  judgeStatus(service: Service, before: Service): void {
    const state = service.updateStatus?.state;
    if (state === undefined || state === before.updateStatus?.state) return;
    this.#cluster.tell(`  ${nameOf(service)}: ${service.updateStatus?.message}`);
    if (!isUpdating(before)) return;
    if (state === COMPLETED || state === ROLLBACK_COMPLETED) this.#checkCompletion(before);
    // The rollback of a user names no failed task.
    else if (isPaused(service) || service.updateStatus?.reason?.failedTaskId) {
      this.#checkFailure(service, before);
    }
  }

  /** Whether the task runs where it may stay, and only an update can have a reason to retire it. */
  #serves(service: Service, { task }: TaskRecord): boolean {
    const node = this.#cluster.view.node.get(task.nodeId);
    if (!isRunning(task) || this.#log.wasClosed(task, this.#cluster.nowMs)) return false;
    // An evicted task leaves as from a drained node. `no-harm.ts` judges the reason.
    if (task.eviction !== '') return false;
    if (task.slot === 0 && node && unmetConstraint(service.spec?.task, node)) return false;
    return revisionOf(task) !== revisionOf(service);
  }

  #attemptsOf(service: Service): TaskRecord[] {
    const isCurrent = ({ task }: TaskRecord): boolean =>
      revisionOf(task) === revisionOf(service) && task.desiredState < TaskState.REMOVE;
    const records = this.#log.slotsOf(service.id).flat();
    return records.filter((record) => this.#attempts.has(record) && isCurrent(record));
  }

  /** Whether the user has named no order, and the slot's new task fits on no node that is open. */
  #mustMakeRoom(service: Service, { slot }: TaskRecord): boolean {
    const { view } = this.#cluster;
    const named = isRollback(service) ? service.spec?.rollback : service.spec?.update;
    const next = slot.find(({ task }) => isWanted(task));
    if (named?.isOrderOpen === false || next === undefined || isPaused(service)) return false;
    const { task, createdMs } = next;
    return view.node
      .all()
      .filter(({ id }) => task.slot !== 0 || id === task.nodeId)
      .filter(({ id }) => !this.#log.wasClosed({ ...task, nodeId: id }, createdMs))
      .every(
        (node) => refusalOf(node) !== undefined || objectionTo(view, task, node) !== undefined,
      );
  }

  #checkOrder(service: Service, record: TaskRecord): void {
    const { task, slot } = record;
    this.#cluster.count('tasks replaced start-first');
    if (slot.some((other) => isWanted(other.task) && isRunning(other.task))) return;
    if (this.#mustMakeRoom(service, record)) {
      this.#cluster.count('old tasks stopped to make room');
      return;
    }
    const facts = `${labelOf(task)} was retired, and no other task of its slot runs`;
    this.#cluster.fail('start-first keeps the old task until the new one runs', facts);
  }

  #checkPreparation(service: Service, task: Task, mates: readonly TaskRecord[]): void {
    const cluster = this.#cluster;
    // Moves of volumes and restarts after another service are no updates.
    if (task.stoppedFor !== '' || (hasSpecOf(service, task) && !isUpdating(service))) return;
    const others = mates.map((it) => it.task);
    const lacksAddress = ({ status }: Task): boolean => /no free address/.test(status?.err ?? '');
    // The scheduler has marked the new task, and the update of another slot holds one, too.
    const swapsRoom = ({ id, status }: Task): boolean =>
      status?.reason?.oldTask === 'in-the-way' &&
      cluster.view.task
        .all()
        .some((it) => it.id !== id && it.replacement && isWanted(it) && !isRunning(it));
    if (
      others.some((next) => this.#created.has(next.id) || lacksAddress(next) || swapsRoom(next))
    ) {
      cluster.count('tasks replaced stop-first');
      return;
    }
    const next = others.map(describe).join(', ') || 'no replacement';
    const facts = `${labelOf(task)} was retired with ${next}`;
    cluster.fail('stop-first keeps the old task until the new one has its image', facts);
  }

  /** Whether the attempt has no node, and something other than the update has ended the old task. */
  #hasLostPlace({ task, slot, createdMs }: TaskRecord): boolean {
    if (observedState(task) >= TaskState.ASSIGNED) return false;
    const old = slot.findLast(({ runningMs }) => runningMs !== undefined)?.task;
    if (old === undefined || isWanted(old)) return false;
    return endedByItself(old) || this.#log.wasClosed(old, createdMs);
  }

  #checkPace(service: Service, next: TaskRecord, config: EffectiveUpdateConfig): void {
    const cluster = this.#cluster;
    const rule = 'an update takes no more tasks than its settings allow';
    if (isPaused(service)) cluster.fail(rule, `the paused update created ${labelOf(next.task)}`);
    const isBusy = (record: TaskRecord): boolean => {
      const { task, startedMs = 0, createdMs } = record;
      if (!isWanted(task) || hasEnded(task) || this.#log.wasClosed(task, createdMs)) return false;
      if (!isRunning(task)) return !this.#hasLostPlace(record);
      const isSettling = startedMs + config.delayMs > cluster.nowMs + slackMs;
      return isSettling && this.#log.hasOneLeaderSince(startedMs);
    };
    const busy = this.#attemptsOf(service).filter(isBusy);
    if (config.parallelism === 0 || busy.length < config.parallelism) return;
    const settings = `parallelism ${config.parallelism} and delay ${secondsOf(config.delayMs)}`;
    const others = busy.map(({ task }) => describe(task)).join(', ');
    cluster.fail(rule, `with ${settings}, ${labelOf(next.task)} was created beside ${others}`);
  }

  #checkCompletion(service: Service): void {
    const cluster = this.#cluster;
    const { failureAction, maxFailureRatio, monitorMs } = configOf(service);
    cluster.count(isRollback(service) ? 'completed rollbacks' : 'completed updates');
    const slots = this.#log.slotsOf(service.id).filter((slot) => slot.some((it) => it.isStored));
    for (const { task, slot } of slots.flat()) {
      if (!isWanted(task) || hasSpecOf(service, task) || hasFailedAttempt(service, slot)) continue;
      // A paused node keeps the task of a global service.
      if (task.slot === 0 && this.#log.wasClosed(task, cluster.nowMs)) continue;
      cluster.fail('a completed update runs the new spec', `${describe(task)} has an old one`);
    }
    for (const { task, createdMs, startedMs = 0 } of this.#attemptsOf(service)) {
      const isWatched = isWanted(task) && isRunning(task) && !this.#log.wasClosed(task, createdMs);
      const ranMs = cluster.nowMs - startedMs;
      if (!isWatched || ranMs + slackMs >= monitorMs) continue;
      if (!this.#log.hasOneLeaderSince(startedMs)) continue;
      const facts = `${labelOf(task)} has run for ${secondsOf(ranMs)} of ${secondsOf(monitorMs)}`;
      cluster.fail('an update completes only after its monitor period', facts);
    }
    const failed = this.#attemptsOf(service).filter(
      (it) =>
        failedEarly(it, monitorMs) &&
        !isUnmeasured(cluster, it) &&
        !this.#log.wasClosed(it.task, it.createdMs),
    );
    if (failed.length > 0) cluster.count('updates completed with tolerated failures');
    if (failureAction === CONTINUE || failed.length <= slots.length * maxFailureRatio) return;
    const facts = `${failed.map(({ task }) => describe(task)).join(', ')} failed`;
    cluster.fail('a failed update does not complete', `${facts} within ${secondsOf(monitorMs)}`);
  }

  #checkFailure(service: Service, before: Service): void {
    const cluster = this.#cluster;
    const { failureAction } = configOf(before);
    const facts = `${nameOf(service)}: ${service.updateStatus?.message}`;
    cluster.count(isPaused(service) ? 'paused updates' : 'automatic rollbacks');
    const { previousSpec } = before;
    const isOwnChoice = isFailureActionOpen(before.spec) && isRollback(service);
    if (isOwnChoice) this.#checkWayBack(before, facts);
    const rollsBack =
      (failureAction === ROLLBACK || isOwnChoice) && !isRollback(before) && previousSpec;
    const isRight = rollsBack
      ? isRollback(service) && isDeepStrictEqual(service.spec?.task, previousSpec.task)
      : isPaused(service) && failureAction !== CONTINUE;
    if (!isRight) cluster.fail('a failed update does what its failure action says', facts);
    if (this.#log.slotsOf(service.id).some((slot) => hasFailedAttempt(before, slot))) return;
    cluster.fail('an update fails only if a new task has failed', facts);
  }

  #checkWayBack(before: Service, facts: string): void {
    const cluster = this.#cluster;
    cluster.count('rollbacks without a failure action');
    const records = this.#log.slotsOf(before.id).flat();
    const isLater = ({ task }: TaskRecord): boolean =>
      revisionOf(task) > (before.previousSpecVersion?.index ?? 0);
    const hasData = ({ task }: TaskRecord): boolean =>
      task.spec?.container?.mounts.some(({ source }) => source !== '') === true;
    if (records.some((it) => isLater(it) && hasData(it) && it.runningMs !== undefined)) {
      cluster.fail('no update goes back unasked onto data that may have changed', facts);
    }
    if (records.some((it) => !isLater(it) && isWanted(it.task) && this.#serves(before, it))) {
      cluster.fail('an update goes back unasked only if no task is left', facts);
    }
  }
}

function start(cluster: SimCluster): Behaviour {
  const judge = new UpdateJudge(cluster);
  taskLog(cluster).onCommit((changes, view, commit) => {
    const earlier = new Map<string, Service>();
    for (const { table, kind, object, previous } of commit.changes) {
      if (table === 'service' && kind === 'update' && previous) earlier.set(object.id, previous);
    }
    for (const change of changes) {
      const { serviceId, jobIteration } = change.record.task;
      const service = view.service.get(serviceId);
      if (service === undefined || jobIteration !== undefined || hasReleases(service)) continue;
      judge.judgeTask(service, earlier.get(serviceId) ?? service, change, changes);
    }
    for (const [id, before] of earlier) {
      const service = view.service.get(id);
      if (service !== undefined && !hasReleases(service)) judge.judgeStatus(service, before);
    }
  });
  return {};
}

export const feature: Feature = {
  drivenBy: ['services'],
  mustBeSeen: [
    'automatic rollbacks',
    'completed rollbacks',
    'completed updates',
    'paused updates',
    'tasks replaced start-first',
    'tasks replaced stop-first',
    'updates completed with tolerated failures',
  ],
  start,
};
