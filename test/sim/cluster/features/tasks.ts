/** What holds for the tasks of all features: their states, slots and nodes, and their end. */
import { join } from 'node:path';
import { applyChanges, decodeFile, type StoredTask } from '#agent/worker/task-record';
import type { ReadTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import {
  NodeSpecAvailability,
  NodeStatusState,
  type ReleaseStatus,
  ReleaseStatusState,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import { paths } from '../daemon.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { isDrainedCarefully, staysWithVolumes, volumesOf } from '../support/ledger/operations.ts';
import { objectionTo } from '../support/placement.ts';
import { runningContainers, taskIdOf } from '../support/services.ts';
import { whyUnsettled } from '../support/settled.ts';
import {
  describe,
  hasEnded,
  isRunning,
  isWanted,
  labelOf,
  revisionOf,
  type TaskChange,
  type TaskRecord,
  taskLog,
} from '../support/task-log.ts';

/** A replacement waits so long for a container that does not stop. */
const stopWaitMs = 60_000;
/** The leader needs one transaction to retire the older of two running tasks. */
const handOverMsMax = 5_000;

function checkStates(cluster: SimCluster, { record, before }: TaskChange): void {
  const { task, startedMs, runs, exit } = record;
  if (before === undefined) return;
  const fail = (rule: string): void =>
    cluster.fail(rule, `${describe(before)} became ${describe(task)}`);
  const step = observedState(task) - observedState(before);
  if (step < 0 || (step > 0 && hasEnded(before))) fail('observed states only move forward');
  if (task.desiredState < before.desiredState) {
    if (before.isLost) cluster.count('tasks resumed on a node that returned');
    else fail('desired states only move forward');
  }
  if (before.nodeId !== '' && task.nodeId !== before.nodeId) fail('a task stays on its node');
  if (isRunning(task) && task.spec?.container !== undefined && startedMs === undefined) {
    fail('a task is running only after its container has started');
  }
  // Only the leader sets ORPHANED. After an exit, a reboot may start the container again.
  const isReportedEnd = step > 0 && hasEnded(task) && observedState(task) !== TaskState.ORPHANED;
  if (isReportedEnd && runs && exit === undefined) fail('a task ends only after its container');
}

function isAssignment({ record: { task }, before }: TaskChange): boolean {
  const wasPending = before !== undefined && observedState(before) < TaskState.ASSIGNED;
  return wasPending && observedState(task) === TaskState.ASSIGNED && task.serviceId !== '';
}

function checkPlacement(cluster: SimCluster, task: Task, together: Task[], view: ReadTx): void {
  const node = view.node.get(task.nodeId);
  const isOpen =
    node?.status?.state === NodeStatusState.READY &&
    (node.spec?.availability === NodeSpecAvailability.ACTIVE ||
      staysWithVolumes(cluster, task, view));
  const objection = isOpen ? objectionTo(view, task, node, together) : 'it takes no tasks';
  if (objection === undefined) return;
  const facts = `${labelOf(task)} was assigned to ${node?.description?.hostname}, but ${objection}`;
  cluster.fail('placement honours constraints and limits', facts);
}

/** The sides of a release do not wait for each other, and each has a running task in a slot. */
function isOtherSide({ view }: SimCluster, one: Task, other: Task): boolean {
  const release = view.service.get(one.serviceId)?.release;
  return (
    release?.isSideBySide === true && isUnfinished(release) && revisionOf(one) !== revisionOf(other)
  );
}

function isUnfinished({ state }: ReleaseStatus): boolean {
  return state === ReleaseStatusState.HOLDING || state === ReleaseStatusState.PROMOTED;
}

/** A task may start beside a retired one only if nothing can tell when that one stops. */
function checkRelease(cluster: SimCluster, { record, before }: TaskChange): void {
  const { task, slot, createdMs, releasedMs } = record;
  const wasHeld = before === undefined || before.desiredState === TaskState.READY;
  if (!wasHeld || releasedMs === undefined || task.jobIteration !== undefined) return;
  const log = taskLog(cluster);
  const isBlocking = (old: TaskRecord): boolean =>
    old.runs &&
    !isWanted(old.task) &&
    !isOtherSide(cluster, old.task, task) &&
    !log.wasLost(old.task, createdMs);
  // The task may have waited to be committed.
  const hasWaited = releasedMs - createdMs > stopWaitMs / 2;
  const sharesVolume = (it: TaskRecord): boolean =>
    it.task.nodeId === task.nodeId &&
    volumesOf(it.task).some((name) => volumesOf(task).includes(name));
  const old = slot.find((it) => isBlocking(it) && (!hasWaited || sharesVolume(it)));
  if (old === undefined) return;
  const facts = `${labelOf(task)} may start while the container of ${describe(old.task)} runs`;
  cluster.fail('a replacement waits until its predecessor has stopped', facts);
}

/** Returns a check that fails if a slot keeps two running tasks although the leader can act. */
function watchSlots(cluster: SimCluster): () => void {
  const doubled = new Map<readonly TaskRecord[], number>();
  const counted = (slot: readonly TaskRecord[]): TaskRecord[] =>
    slot.filter(({ task, isStored }) => isStored && isWanted(task) && isRunning(task));
  const log = taskLog(cluster);
  log.onCommit((changes) => {
    for (const { slot } of changes.map(({ record }) => record)) {
      if (counted(slot).length < 2) doubled.delete(slot);
      else if (!doubled.has(slot)) doubled.set(slot, cluster.nowMs);
    }
  });
  return () => {
    const sinceMs = cluster.nowMs - handOverMsMax;
    for (const [slot, atMs] of doubled) {
      const tasks = counted(slot).map(({ task }) => task);
      const [one, other] = tasks;
      // A careful drain watches the replacement for the monitor period. Its user waits for the end.
      const isWatched = tasks.some(({ nodeId }) =>
        isDrainedCarefully(cluster.view.node.get(nodeId)),
      );
      if (isWatched || (one && other && tasks.length === 2 && isOtherSide(cluster, one, other))) {
        doubled.set(slot, cluster.nowMs);
        continue;
      }
      if (atMs > sinceMs || tasks.length < 2 || !log.hasSteadyLeaderSince(sinceMs)) continue;
      cluster.fail('a slot has one running task', tasks.map(describe).join(' and '));
    }
  };
}

function unsettled(cluster: SimCluster): string | undefined {
  const { node, service, task } = cluster.view;
  const away = node.all().find(({ status }) => status?.state !== NodeStatusState.READY);
  if (away !== undefined) return `${away.description?.hostname} is not ready`;
  const running = runningContainers(cluster).filter(({ taskId }) => taskId !== '');
  for (const { host, container, taskId } of running) {
    const stored = task.get(taskId);
    const isRight =
      stored !== undefined &&
      isRunning(stored) &&
      isWanted(stored) &&
      stored.nodeId === host.nodeId;
    if (isRight) continue;
    return `${host.name} runs ${container.name}; its task is ${stored ? describe(stored) : 'gone'}`;
  }
  for (const each of task.where('state', String(TaskState.RUNNING))) {
    // The tasks of a removed node are history: nothing reports their end.
    if (each.serviceId === '' || (!isWanted(each) && node.get(each.nodeId) === undefined)) continue;
    if (running.some(({ taskId }) => taskId === each.id)) continue;
    return `${describe(each)} has no running container`;
  }
  for (const each of service.all()) {
    const problem = whyUnsettled(cluster, each, ({ task }) => task.status?.err !== '');
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function leftoverOn(host: SimHost): string | undefined {
  const { name, runtime, disk } = host;
  const container = runtime.containerFacts.find((it) => taskIdOf(it) !== '');
  if (container !== undefined) return `${name} has the container ${container.name}`;
  const files = disk.memory.paths();
  const folder = join(paths.dataRoot, 'containers/');
  const file = files.find((path) => path.startsWith(folder));
  if (file !== undefined) return `${name} has the file ${file}`;
  const taskFile = files.find((path) => path.endsWith('/worker/tasks'));
  if (taskFile === undefined) return undefined;
  const decoded = decodeFile(Buffer.from(disk.memory.contentOf(taskFile)));
  // The agent notices damage at its next start, and sets the file aside.
  if (decoded.kind === 'damaged') return undefined;
  const tasks = new Map<string, StoredTask>();
  applyChanges(tasks, decoded.changes);
  const [saved] = tasks.values();
  return saved && `the task file of ${name} has ${labelOf(saved.task)}`;
}

function start(cluster: SimCluster): Behaviour {
  const log = taskLog(cluster);
  log.onCommit((changes, view) => {
    for (const change of changes) {
      checkStates(cluster, change);
      checkRelease(cluster, change);
    }
    const assigned = changes.filter(isAssignment).map(({ record }) => record.task);
    for (const task of assigned) checkPlacement(cluster, task, assigned, view);
  });
  cluster.on('container', (host, event, request) => {
    const record = log.get(taskIdOf(request));
    if (record === undefined || event.kind === 'create') return;
    const what = event.kind === 'exit' ? `exits with ${event.exit.code}` : 'starts';
    cluster.tell(`  ${labelOf(record.task)} ${what} on ${host.name}`);
    if (event.kind !== 'start' || record.releasedMs !== undefined) return;
    cluster.fail('a prepared task does not start', describe(record.task));
  });
  return {
    check: watchSlots(cluster),
    unsettled: () => unsettled(cluster),
    leftover: () => {
      const [task] = cluster.view.task.all();
      if (task !== undefined) return `${describe(task)} is stored`;
      return cluster.hosts.map(leftoverOn).find((problem) => problem !== undefined);
    },
  };
}

export const feature: Feature = {
  drivenBy: ['no-harm'],
  mustBeSeen: ['tasks resumed on a node that returned'],
  start,
};
