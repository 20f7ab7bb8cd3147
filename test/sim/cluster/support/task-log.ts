/**
 * The simulator's own history of every task: what the store said, and what its container really
 * did. Unlike the store, it deletes nothing, and its times are on the simulator's clock.
 */
import type { ExitStatus, RuntimeEvent } from '#machine/runtime/types';
import type { Commit, ReadTx } from '#manager/state/store/types';
import { observedState, taskStateText } from '#model/base/task-state';
import {
  type Node,
  NodeSpecAvailability,
  NodeStatusState,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import { taskIdOf } from './services.ts';

export interface TaskRecord {
  /** As it was stored last. */
  task: Task;
  isStored: boolean;
  /** All tasks that the slot ever had, oldest first. */
  readonly slot: readonly TaskRecord[];
  readonly createdMs: number;
  /** When the store first allowed it to start, and first called it running. */
  releasedMs?: number;
  runningMs?: number;
  /** The first start of its container, and the latest exit. */
  startedMs?: number;
  exit?: ExitStatus & { readonly atMs: number };
  /** Whether its container runs now. */
  runs: boolean;
}

/** What one commit did to a task that it did not delete. */
export interface TaskChange {
  readonly record: TaskRecord;
  /** Undefined for a new task. */
  readonly before: Task | undefined;
}

type Listener = (changes: readonly TaskChange[], view: ReadTx, commit: Commit) => void;

const ownEnds: readonly TaskState[] = [TaskState.COMPLETE, TaskState.FAILED, TaskState.REJECTED];

export const isWanted = ({ desiredState }: Task): boolean => desiredState <= TaskState.COMPLETE;
export const isRunning = (task: Task): boolean => observedState(task) === TaskState.RUNNING;
export const hasEnded = (task: Task): boolean => observedState(task) > TaskState.RUNNING;
export const endedByItself = (task: Task): boolean => ownEnds.includes(observedState(task));

/** The revision of a task or service. */
export function revisionOf({ specVersion }: Pick<Task, 'specVersion'>): number {
  return specVersion?.index ?? 0;
}

/** Whether one restart policy counts both tasks: they have the same revision and run of a job. */
export function isSameRun(one: Task, other: Task): boolean {
  const isSameIteration = one.jobIteration?.index === other.jobIteration?.index;
  return isSameIteration && revisionOf(one) === revisionOf(other);
}

/** For stories, such as `web1.2.k3f9`. */
export function labelOf({ serviceAnnotations, slot, id }: Task): string {
  return `${serviceAnnotations?.name ?? 'attachment'}.${slot}.${id.slice(0, 4)}`;
}

export function describe(task: Task): string {
  const states = `${taskStateText(observedState(task))}, wanted ${taskStateText(task.desiredState)}`;
  return `${labelOf(task)} (${states}${task.status?.err ? `: ${task.status.err}` : ''})`;
}

export function secondsOf(ms: number): string {
  return `${(ms / 1_000).toFixed(2)} s`;
}

/** Whether the node is down or removed. */
function isAway(node: Node | undefined): boolean {
  return node === undefined || node.status?.state === NodeStatusState.DOWN;
}

function isOpen(node: Node | undefined): boolean {
  return !isAway(node) && node?.spec?.availability === NodeSpecAvailability.ACTIVE;
}

export class TaskLog {
  readonly #cluster: SimCluster;
  readonly #records = new Map<string, TaskRecord>();
  readonly #slots = new Map<string, Map<string, TaskRecord[]>>();
  readonly #listeners: Listener[] = [];
  /** By node id: when the node was last seen down, and down, drained or paused. */
  readonly #downMs = new Map<string, number>();
  readonly #closedMs = new Map<string, number>();
  #leader = { term: 0, sinceMs: 0 };

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('commit', (commit, view) => this.#follow(commit, view));
    cluster.on('container', (_, event, request) => this.#observe(taskIdOf(request), event));
  }

  get(taskId: string): TaskRecord | undefined {
    return this.#records.get(taskId);
  }

  slotsOf(serviceId: string): (readonly TaskRecord[])[] {
    return [...(this.#slots.get(serviceId)?.values() ?? [])];
  }

  /** Calls `listener` after each commit, once the records are up to date. */
  onCommit(listener: Listener): void {
    this.#listeners.push(listener);
  }

  /** A new leader has another clock, so it may end a delay early. */
  hasOneLeaderSince(sinceMs: number): boolean {
    return this.#leader.sinceMs < sinceMs;
  }

  /** Whether one leader could work without any fault since `sinceMs`. */
  hasSteadyLeaderSince(sinceMs: number): boolean {
    const cluster = this.#cluster;
    const isQuiet = cluster.faultsSince(sinceMs).length === 0 && cluster.leader !== undefined;
    return isQuiet && this.#term === this.#leader.term && this.hasOneLeaderSince(sinceMs);
  }

  /** Whether the task's node was down or removed at some time since `sinceMs`. */
  wasLost({ nodeId }: Task, sinceMs: number): boolean {
    const node = this.#cluster.view.node.get(nodeId);
    return isAway(node) || (this.#downMs.get(nodeId) ?? -1) >= sinceMs;
  }

  /** Whether the task's node was down, drained, paused or removed at some time since `sinceMs`. */
  wasClosed({ nodeId }: Task, sinceMs: number): boolean {
    if (nodeId === '') return false;
    return (
      !isOpen(this.#cluster.view.node.get(nodeId)) || (this.#closedMs.get(nodeId) ?? -1) >= sinceMs
    );
  }

  get #term(): number {
    return this.#cluster.leader?.daemon?.manager?.raft.status().term ?? 0;
  }

  #follow(commit: Commit, view: ReadTx): void {
    const { nowMs } = this.#cluster;
    const term = this.#term;
    if (term !== this.#leader.term) this.#leader = { term, sinceMs: nowMs };
    const changes: TaskChange[] = [];
    for (const { table, kind, object, previous } of commit.changes) {
      if (table === 'node' && !isOpen(previous)) this.#closedMs.set(object.id, nowMs);
      if (table === 'node' && isAway(previous)) this.#downMs.set(object.id, nowMs);
      if (table !== 'task') continue;
      const known = this.#records.get(object.id);
      const record = known ?? this.#add(object);
      record.isStored = kind !== 'remove';
      if (!record.isStored) continue;
      changes.push({ record, before: known?.task });
      record.task = object;
      if (isWanted(object) && object.desiredState > TaskState.READY) record.releasedMs ??= nowMs;
      if (isRunning(object)) record.runningMs ??= nowMs;
    }
    for (const listener of this.#listeners) listener(changes, view, commit);
  }

  #add(task: Task): TaskRecord {
    const slots = this.#slots.get(task.serviceId) ?? new Map<string, TaskRecord[]>();
    // The tasks of global services have their node from the beginning.
    const key = task.serviceId === '' ? task.id : String(task.slot || task.nodeId);
    const slot = slots.get(key) ?? [];
    this.#slots.set(task.serviceId, slots.set(key, slot));
    const record = { task, slot, isStored: true, createdMs: this.#cluster.nowMs, runs: false };
    slot.push(record);
    this.#records.set(task.id, record);
    return record;
  }

  #observe(taskId: string, event: RuntimeEvent): void {
    const record = this.#records.get(taskId);
    if (record === undefined) return;
    record.runs = event.kind === 'start';
    if (event.kind === 'start') record.startedMs ??= this.#cluster.nowMs;
    if (event.kind === 'exit') record.exit = { ...event.exit, atMs: this.#cluster.nowMs };
  }
}

const logs = new WeakMap<SimCluster, TaskLog>();

/** Call it in a feature's `start`, so that the log misses nothing. */
export function taskLog(cluster: SimCluster): TaskLog {
  const log = logs.get(cluster) ?? new TaskLog(cluster);
  logs.set(cluster, log);
  return log;
}
