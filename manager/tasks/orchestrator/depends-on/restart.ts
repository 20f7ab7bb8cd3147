/**
 * Restarts the tasks of a service after the update of another one, if its dependency asks for that.
 * A task is restarted if it has run since before the end of that update, so nothing needs to be
 * stored.
 */

import { msOfTimestamp } from '#model/base/time';
import { runsReady } from '#model/probes/ready';
import { dependenciesOf } from '#model/service/depends-on';
import { type Task, UpdateStatusUpdateState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { replaceTasks } from '../restart/restart.ts';
import { activeTasks, type SlotKey } from '../slot.ts';
import { createdAtMs } from '../task.ts';
import { updateConfig } from '../update/config.ts';
import { isPaused, isUnderWay } from '../update/status.ts';
import { mustStay, spareReplicas } from '../update/unready.ts';

/** How soon to look whether the restarted tasks run and the next ones can follow. */
const lookAgainMs = 1_000;

/** Restarts as many tasks at a time as an update of the service replaces. */
export function restartAfterUpdates(draft: Draft, keys: readonly SlotKey[]): void {
  const { service, info } = draft;
  if (isUnderWay(service) || isPaused(service)) return;
  const ends = updateEnds(draft);
  if (ends.length === 0) return;
  const active = keys.flatMap((key) =>
    activeTasks(draft.slotAt(key)).map((task) => ({ key, task })),
  );
  const outdated = active.filter(({ task }) =>
    ends.some((end) => runsSinceBefore(draft, task, end)),
  );
  if (outdated.length === 0) return;
  draft.wakeAt(info.nowMs + lookAgainMs);
  const starting = active.filter(
    ({ task }) => !runsReady(task) && ends.every((end) => wasCreatedAfter(draft, task, end)),
  );
  const { parallelism } = updateConfig(service);
  const tasksMax = parallelism === 0 ? outdated.length : parallelism - starting.length;
  const replicas = outdated.filter(({ task }) => task.id !== service.primary?.taskId);
  const due = replicas.length + starting.length > 0 ? replicas : outdated;
  const hasSpare = spareReplicas(draft) > 0;
  const allowed = due.filter(({ key }) => hasSpare || !mustStay(draft, draft.slotAt(key)));
  for (const { key, task } of allowed.slice(0, Math.max(0, tasksMax))) {
    replaceTasks(draft, key, [task]);
  }
}

/** The end of an update, on the leader's clock and as a version of the store. */
interface UpdateEnd {
  readonly atMs: number;
  /** 0 if it is not known, as after a takeover. */
  readonly version: number;
}

/** The ends of the updates that this service must follow. */
function updateEnds({ service, info }: Draft): UpdateEnd[] {
  const { COMPLETED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;
  return dependenciesOf(service.spec)
    .filter(({ restarts }) => restarts)
    .map((dependency) => info.others.named(dependency.service)?.updateStatus)
    .filter((status) => status !== undefined)
    .filter(({ state }) => state === COMPLETED || state === ROLLBACK_COMPLETED)
    .map((status) => ({
      atMs: msOfTimestamp(status.completedAt),
      version: status.completedVersion,
    }));
}

/** Versions decide where they can, because two times may come from different clocks. */
function wasCreatedAfter({ info }: Draft, task: Task, end: UpdateEnd): boolean {
  const version = task.meta?.createdVersion ?? 0;
  if (version > 0 && end.version > 0) return version >= end.version;
  return createdAtMs(task, info.nowMs) >= end.atMs;
}

function runsSinceBefore(draft: Draft, task: Task, end: UpdateEnd): boolean {
  const { runTimes } = draft.info;
  const sinceMs = runTimes.runningSinceMs(task) ?? runTimes.unreadySinceMs(task);
  if (sinceMs === undefined || wasCreatedAfter(draft, task, end)) return false;
  const isUnchangedSince = (task.meta?.version?.index ?? 0) < end.version;
  return isUnchangedSince || sinceMs < end.atMs;
}
