/**
 * What the API reads from the archive: the logs, stats and events that nodes have sent to NATS.
 * `services/daemon/nats/archive.ts` implements it. Reads fail with `unavailable` while NATS is away.
 */

import type { LogSelection } from '#proto/gen/shoal';
import type { ApiEvent } from '../events/event.ts';
import type { LogEntry, LogTask } from '../logs/types.ts';
import type { usageJson } from '../tasks/usage-json.ts';

/** Part of every message about a task, which outlives the task, its service and its node. */
export interface ArchivedTask {
  readonly ID: string;
  readonly Slot: number;
  readonly ServiceID: string;
  readonly Service: string;
  /** Empty outside a stack. */
  readonly Stack: string;
  readonly NodeID: string;
  /** The host name. */
  readonly Node: string;
  /** RFC 3339. */
  readonly CreatedAt: string;
  readonly TTY: boolean;
}

/** Selects tasks by whole ids or names. An absent field matches all. */
export type TaskSelector = Partial<Pick<ArchivedTask, 'ID' | 'ServiceID' | 'Service' | 'NodeID'>>;

/** Milliseconds since 1970, both inclusive. Zero means no limit. */
export interface TimeRange {
  readonly sinceMs: number;
  readonly untilMs: number;
}

export interface LoggedTaskQuery extends TimeRange {
  isWanted(task: Pick<ArchivedTask, 'ID' | 'NodeID' | 'ServiceID' | 'Service'>): boolean;
}

export interface ArchivedLogQuery extends TimeRange, Pick<LogSelection, 'stdout' | 'stderr'> {
  /** Only the last lines; undefined for all. */
  readonly tail: number | undefined;
  /** Only lines that are later than this line time; empty for all. */
  readonly after: string;
}

export interface StatsSample {
  /** RFC 3339. */
  readonly Time: string;
  readonly Task: ArchivedTask;
  /** As in `/shoal/v1/services/{id}/stats`. The processor time is the mean of the interval. */
  readonly Usage: ReturnType<typeof usageJson>;
}

/** The field `NATS` of `/info`. */
export interface ArchiveStatus {
  /** `inactive` outside a swarm. */
  readonly State: 'inactive' | 'connected' | 'disconnected';
  /** Without credentials. */
  readonly Servers: readonly string[];
  /** What is not archived and why, as sentences for the user. */
  readonly Problems: readonly string[];
}

export interface Archive {
  status(): ArchiveStatus;
  /** The tasks that may have lines in the range, in the order of their last messages. */
  loggedTasks(
    selector: TaskSelector,
    query: LoggedTaskQuery,
    signal: AbortSignal,
  ): AsyncIterable<ArchivedTask>;
  /** Yields no batch at all if the archive has no log of the task. */
  log(
    task: LogTask,
    query: ArchivedLogQuery,
    signal: AbortSignal,
  ): AsyncIterable<readonly LogEntry[]>;
  eraseLogs(selector: TaskSelector): Promise<void>;
  stats(selector: TaskSelector, range: TimeRange, signal: AbortSignal): AsyncIterable<StatsSample>;
  /** The audit records, or else the events of the cluster and of all nodes. */
  events(isAudit: boolean, range: TimeRange, signal: AbortSignal): AsyncIterable<ApiEvent>;
  /** Takes an event of this node's containers, images, volumes or networks. Never waits. */
  addLocalEvent(event: ApiEvent): void;
}
