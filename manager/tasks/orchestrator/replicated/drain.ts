/**
 * The drain part of a plan: moves the running tasks of drained nodes. Each gets a successor on another
 * node, and stops when that runs or, if the two must not run together, when it is prepared. As in
 * `moves.ts`, a successor that fails is removed, and counts neither as a restart nor as an attempt of an
 * update.
 *
 * A plain drain gives up waiting after a deadline, or if the task is stuck. A careful one never does.
 */

import { hasFailed, observedState } from '#model/base/task-state';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { hasReadyCheck, readyTimeoutMsOf } from '#model/probes/ready';
import { isSideBySide } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import { updateConfigOf } from '#model/updates/defaults';
import { mayRunTwice } from '#model/updates/order';
import { awaitsSuccessor, isCarefulDrain } from '#model/volumes/drain';
import {
  NodeSpecAvailability,
  NodeStatusState,
  type Task,
  TaskDeparture,
  TaskState,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { drainDeadlineMs, drainPollMs, drainRetryMs, reportWaitMs } from '../limits.ts';
import { firstDesiredState } from '../restart/delay.ts';
import { shouldRestart } from '../restart/policy.ts';
import { replaceTasks, startWhenDue } from '../restart/restart.ts';
import { isStranded } from '../restart/unfit-node.ts';
import { activeTasks, compareAge, type Slot, slotKeyOf, successorOf } from '../slot.ts';
import { hasEnded, mustLeave, reportedAtMs } from '../task.ts';
import { updateConfig } from '../update/config.ts';
import { isDirty } from '../update/dirty.ts';
import { isPaused } from '../update/status.ts';
import { awaitedReplica, mustStay } from '../update/unready.ts';
import { trialOf } from './moves.ts';

type Wait = Pick<TaskDeparture, 'problem' | 'isStuck'>;

const underWay: Wait = { problem: '', isStuck: false };

function stuck(problem: string): Wait {
  return { problem, isStuck: true };
}

/** Call this after `adoptSpec`, and before tasks are restarted. */
export function advanceDrains(draft: Draft): void {
  const { service, info } = draft;
  for (const task of draft.slots().flatMap(activeTasks)) {
    const leaves = awaitsSuccessor(task, service, info.nodeOf(task.nodeId));
    if (!leaves && task.departure === undefined) continue;
    const successor = usableSuccessor(draft, task);
    if (hasEnded(task) || mustLeave(task, service, info.nodeOf)) {
      // Otherwise the task is restarted like any other.
      if (mayTakeOver(draft, task, successor)) draft.handOver(task);
    } else if (leaves) {
      advanceDeparture(draft, task, successor);
    } else {
      draft.setDesired(successor === undefined ? [] : [successor], TaskState.REMOVE);
      draft.depart(task, undefined);
    }
  }
}

function slotOf(draft: Draft, task: Task): Slot {
  return draft.slotAt(slotKeyOf(task, 'by-number'));
}

/** Removes a successor that is outdated, must leave its node, or has failed a while ago. */
function usableSuccessor(draft: Draft, old: Task): Task | undefined {
  const successor = successorOf(slotOf(draft, old), old);
  if (successor === undefined) return undefined;
  const retryAtMs = hasEnded(successor) ? reportedAtMs(successor) + drainRetryMs : Infinity;
  const { service, info } = draft;
  const isMisplaced =
    mustLeave(successor, service, info.nodeOf) ||
    awaitsSuccessor(successor, service, info.nodeOf(successor.nodeId)) ||
    isStranded(draft, successor);
  if (isMisplaced || isDirty(draft, successor) || retryAtMs <= info.nowMs) {
    draft.setDesired([successor], TaskState.REMOVE);
    return undefined;
  }
  draft.wakeAt(retryAtMs);
  return successor;
}

function mayTakeOver(draft: Draft, old: Task, successor: Task | undefined): boolean {
  if (successor === undefined || hasEnded(successor)) return false;
  return shouldRestart(old, slotOf(draft, old), draft.info.nowMs);
}

/** The new task of an update or a rebalancing, which then retires the old one itself. */
function rivalOf(draft: Draft, old: Task): Task | undefined {
  return activeTasks(slotOf(draft, old)).find(({ id }) => id !== old.id);
}

function advanceDeparture(draft: Draft, old: Task, successor: Task | undefined): void {
  const { nodeOf, nowMs, leadsSinceMs } = draft.info;
  const isCareful = isCarefulDrain(nodeOf(old.nodeId));
  const departure = old.departure ?? TaskDeparture.create({ beganAt: timestampOfMs(nowMs) });
  const wait = judge(draft, old, successor, isCareful);
  const readyMs = hasReadyCheck(old.spec) ? readyTimeoutMsOf(draft.service.spec) : 0;
  const limitMs = msOfTimestamp(departure.beganAt) + drainDeadlineMs + readyMs;
  const deadlineMs = isCareful ? Infinity : Math.max(limitMs, leadsSinceMs + reportWaitMs);
  const isHopeless = !isCareful && typeof wait === 'object' && wait.isStuck;
  if (wait === 'ready' || isHopeless || deadlineMs <= nowMs) {
    leave(draft, old, successor);
    return;
  }
  draft.wakeAt(deadlineMs);
  if (wait === 'needs a successor') {
    const first = firstDesiredState(slotOf(draft, old), draft.info, 0);
    const desired = mayOverlap(draft, old) ? first : TaskState.READY;
    draft.addSuccessor(old, { ...departure, ...underWay }, desired);
  } else if (wait.problem !== old.departure?.problem || wait.isStuck !== departure.isStuck) {
    draft.depart(old, { ...departure, ...wait });
  }
}

function leave(draft: Draft, old: Task, successor: Task | undefined): void {
  const slot = slotOf(draft, old);
  const isReplaced = shouldRestart(old, slot, draft.info.nowMs) && !rivalOf(draft, old);
  if (mayTakeOver(draft, old, successor)) draft.handOver(old);
  else if (isReplaced) replaceTasks(draft, slot.key, [old]);
  else draft.setDesired([old], TaskState.SHUTDOWN);
}

function judge(
  draft: Draft,
  old: Task,
  successor: Task | undefined,
  isCareful: boolean,
): Wait | 'ready' | 'needs a successor' {
  const slot = slotOf(draft, old);
  if (isCareful && isPaused(draft.service) && isDirty(draft, old)) {
    return stuck('its replacement would get the spec of an update that has failed');
  }
  const rival = rivalOf(draft, old);
  if (successor === undefined && rival !== undefined) {
    const younger = slot.tasks.filter((task) => compareAge(old, task) < 0);
    const failed = rival.desiredState === TaskState.READY && younger.findLast(hasFailed);
    return troubleOf(draft, failed || rival) ?? underWay;
  }
  if (!shouldRestart(old, slot, draft.info.nowMs)) {
    return stuck('its restart policy allows no replacement');
  }
  if (successor === undefined) return 'needs a successor';
  return troubleOf(draft, successor) ?? judgeSuccessor(draft, old, successor, isCareful);
}

/** Undefined unless the new task has ended or has found no place. */
function troubleOf(draft: Draft, next: Task): Wait | undefined {
  const err = next.status?.err ?? '';
  if (hasEnded(next)) {
    const node = draft.info.nodeOf(next.nodeId)?.description?.hostname || next.nodeId;
    return { problem: `its replacement ended on ${node}${err && `: ${err}`}`, isStuck: false };
  }
  if (observedState(next) >= TaskState.ASSIGNED || err === '') return undefined;
  // A node that has not met the new leader yet, or whose daemon restarts, may take the task soon.
  const { UNKNOWN, DISCONNECTED } = NodeStatusState;
  const mayChange = draft.info
    .nodes()
    .filter(({ spec }) => spec?.availability === NodeSpecAvailability.ACTIVE)
    .filter(({ status }) => status?.isRefused !== true)
    .some(({ status }) => status?.state === UNKNOWN || status?.state === DISCONNECTED);
  if (mayChange) draft.wakeAt(draft.info.nowMs + drainPollMs);
  return { problem: `its replacement cannot be placed: ${err}`, isStuck: !mayChange };
}

function judgeSuccessor(
  draft: Draft,
  old: Task,
  successor: Task,
  isCareful: boolean,
): Wait | 'ready' {
  const { service, info } = draft;
  const stopsFirst = !mayOverlap(draft, old);
  if (!stopsFirst) startWhenDue(draft, slotOf(draft, old), successor);
  const isDue = stopsFirst && observedState(successor) >= TaskState.READY;
  const monitorMs = isCareful ? updateConfigOf(service.spec).monitorMs : 0;
  const trial = isDue ? 'moved' : trialOf(draft, slotOf(draft, old), successor, monitorMs);
  if (trial === 'under way') return underWay;
  if (trial !== 'moved')
    return stuck([trial.failure, successor.status?.err || []].flat().join(': '));
  // The last report of a node without a session may be outdated.
  const isConfirmed = info.nodeOf(successor.nodeId)?.status?.state === NodeStatusState.READY;
  const wait = isConfirmed ? stopsFirst && awaitedTurn(draft, old, isCareful) : underWay;
  if (wait) draft.wakeAt(info.nowMs + drainPollMs);
  return wait || 'ready';
}

/** Whether the task and its replacement may run at the same time. */
function mayOverlap(draft: Draft, old: Task): boolean {
  const { service } = draft;
  if (isSideBySide(service)) return true;
  if (isDirty(draft, old))
    return updateConfig(service).order === UpdateConfigUpdateOrder.START_FIRST;
  return mayRunTwice(service.spec, desiredReplicas(service), service.upstream);
}

/** A careful drain stops no more replicas at a time than an update does. Undefined if one may stop. */
function awaitedTurn(draft: Draft, old: Task, isCareful: boolean): Wait | undefined {
  if (mustStay(draft, slotOf(draft, old))) {
    return { problem: `it waits for ${awaitedReplica(draft)}`, isStuck: false };
  }
  const { parallelism } = updateConfigOf(draft.service.spec);
  if (!isCareful || parallelism === 0) return undefined;
  draft.spanSlots();
  const starting = draft
    .slots()
    .map(activeTasks)
    .filter((tasks) => !tasks.some((task) => observedState(task) === TaskState.RUNNING))
    .flatMap((tasks) => tasks.slice(-1));
  if (starting.length < parallelism) return undefined;
  for (const task of starting) {
    const before = slotOf(draft, task).tasks.at(-2);
    const err = task.status?.err || (before && hasFailed(before) && before.status?.err);
    if (err) return { problem: `it waits until replica ${task.slot} runs: ${err}`, isStuck: false };
  }
  return underWay;
}
