/**
 * Records when tasks started to run, and for how long. A status has only the time of its present
 * state, so the leader notes the start when it happens. After a change of the leader some of these
 * times are unknown, which `failure.ts` allows for. A task with a ready check counts as running
 * only while it is ready.
 */

import type { Timeline } from '#manager/model/timeline';
import type { Commit, ReadTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { msOfDuration, msOfTimestamp } from '#model/base/time';
import { hasReadyCheck, isUnready, runsReady } from '#model/probes/ready';
import { type Task, TaskState, type TaskStatus } from '#proto/gen/swarm';
import { hasEnded, reportedAtMs } from '../task.ts';

export class RunTimes {
  readonly #timeline: Timeline;
  /** The first status RUNNING of each task, by id. Removed together with the task. */
  readonly #starts = new Map<string, TaskStatus | 'never'>();
  /** The status with which each unready task became so, by id. */
  readonly #unready = new Map<string, TaskStatus>();

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  /** Forgets what was noted before. */
  load(view: ReadTx): void {
    this.#starts.clear();
    this.#unready.clear();
    for (const task of view.task.where('state', String(TaskState.RUNNING))) this.#noteStart(task);
  }

  follow(commit: Commit): void {
    for (const change of commit.changes) {
      if (change.table !== 'task') continue;
      const { kind, object: task, previous } = change;
      if (kind === 'remove' || !isUnready(task)) this.#unready.delete(task.id);
      if (kind === 'remove') this.#starts.delete(task.id);
      else if (observedState(task) === TaskState.RUNNING) this.#noteStart(task);
      else if (hasEnded(task) && previous !== undefined && !hasEnded(previous)) {
        if (!this.#starts.has(task.id)) this.#starts.set(task.id, 'never');
      }
    }
  }

  /** Undefined unless the task is running. */
  runningSinceMs(task: Task): number | undefined {
    if (!runsReady(task)) return undefined;
    const start = this.#starts.get(task.id);
    if (typeof start === 'object') return this.#startMs(start);
    return reportedAtMs(task) - (measuredMs(task.status) ?? 0);
  }

  /** Undefined unless the task is unready. A new leader counts from the last report. */
  unreadySinceMs(task: Task): number | undefined {
    if (!isUnready(task)) return undefined;
    const first = this.#unready.get(task.id);
    return first === undefined ? reportedAtMs(task) : this.#startMs(first);
  }

  /**
   * How long an ended task ran on its node; its reports may have been late. Returns 0 if it never
   * ran, and undefined if neither its node nor this leader knows.
   */
  ranMs(task: Task): number | undefined {
    const start = this.#starts.get(task.id);
    if (start !== undefined && hasReadyCheck(task.spec)) {
      return start === 'never' ? 0 : Math.max(0, reportedAtMs(task) - this.#startMs(start));
    }
    const measured = measuredMs(task.status);
    if (measured !== undefined || start === undefined) return measured;
    if (start === 'never') return 0;
    // Docker Engines only date their reports, and their clock may have been set back.
    const onNodeMs = msOfTimestamp(task.status?.timestamp) - msOfTimestamp(start.timestamp);
    return onNodeMs >= 0 ? onNodeMs : Math.max(0, reportedAtMs(task) - this.#startMs(start));
  }

  #noteStart(task: Task): void {
    const { id, spec, status } = task;
    const firsts = isUnready(task) ? this.#unready : this.#starts;
    if (status === undefined || firsts.has(id)) return;
    // The node's measurement includes the time in which the task was not ready.
    firsts.set(id, hasReadyCheck(spec) ? { ...status, ranFor: undefined } : status);
  }

  #startMs(start: TaskStatus): number {
    return this.#timeline.msOf(start.appliedAt ?? start.timestamp) - (measuredMs(start) ?? 0);
  }
}

/** How long the task had been running at this report; undefined if its node does not measure it. */
export function measuredMs(status: TaskStatus | undefined): number | undefined {
  return status?.ranFor && msOfDuration(status.ranFor);
}
