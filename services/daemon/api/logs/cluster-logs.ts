/** The logs of tasks on any nodes, merged in the order of time. Follows a service or stack. */
import { must } from '#lib/assert';
import { isShoalError } from '#lib/errors';
import type { Merge, MergeSource } from '#lib/merge/merge';
import type { Commit } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { isTerminal, observedState } from '#model/base/task-state';
import { lastTimeOf, runAfter } from '#model/logging/line-run';
import { hasReadableLog } from '#model/logging/log-driver';
import { createLogSelection, type LogSelection } from '#proto/gen/shoal';
import { type Task, TaskState } from '#proto/gen/swarm';
import type { ForgottenTasks } from '../archive/forgotten-tasks.ts';
import type { ArchivedTask } from '../archive/types.ts';
import { incompleteNote, namesOf, newEntryMerge, noTask } from './entries.ts';
import { clusterLogLimits, searchLogLimits } from './limits.ts';
import { NodeLogs, type NodeLogsDeps } from './node-logs.ts';
import type { LogEntry, LogTask } from './types.ts';

export interface ClusterLogQuery {
  readonly selection: Partial<LogSelection>;
  /** How many of the existing lines of each task to show; undefined for all. */
  readonly tail: number | undefined;
  /** Leaves out the tasks that have ended before the request. */
  readonly skipsEnded?: boolean;
  /** Whether the logs of earlier tasks are read, too. */
  readonly hasEarlier?: boolean;
  /** The service whose new tasks are followed; undefined if there is none. */
  readonly serviceId: string | undefined;
  /** The stack whose new tasks are followed, also those of new services. */
  readonly stack?: string | undefined;
}

export function keepsLog({ logDriver, spec }: Task): boolean {
  const { name, options } = logDriver ?? spec?.logDriver ?? {};
  return hasReadableLog(name, options);
}

/** Whether the task has, or soon will have, a container that has started. */
function hasStarted(task: Task): boolean {
  const state = observedState(task);
  return task.nodeId !== '' && state >= TaskState.STARTING && state !== TaskState.REJECTED;
}

function logTaskOf({ ID, NodeID, ServiceID }: ArchivedTask): LogTask {
  return { id: ID, nodeId: NodeID, serviceId: ServiceID };
}

export class ClusterLogs {
  readonly query: ClusterLogQuery;
  readonly #deps: NodeLogsDeps;
  readonly #merge: Merge<LogEntry>;
  readonly #nodes = new Map<string, NodeLogs>();
  readonly #known = new Set<string>();
  /** Commits before the first tasks are known. */
  #early: Commit[] | undefined = [];
  #isClosed = false;
  /** The time of the last line of each task that may come from its node and from NATS. */
  readonly #shownUpTo = new Map<string, string>();

  constructor(query: ClusterLogQuery, deps: NodeLogsDeps) {
    this.query = query;
    this.#deps = deps;
    const isLong = query.hasEarlier === true || query.selection.search !== undefined;
    this.#merge = newEntryMerge(deps.clock, isLong ? searchLogLimits : clusterLogLimits);
  }

  /** Call once, with the tasks that exist. More sources can be added until `entries` is called. */
  start(tasks: readonly Task[]): void {
    if (this.query.skipsEnded === true) {
      for (const task of tasks) if (isTerminal(observedState(task))) this.#known.add(task.id);
    }
    for (const task of tasks) this.#add(task, this.query.tail);
    const early = this.#early ?? [];
    this.#early = undefined;
    if ((this.query.serviceId ?? this.query.stack) === undefined) this.#close(false);
    for (const commit of early) this.apply(commit);
  }

  addSource(source: MergeSource<LogEntry>): void {
    this.#merge.add(source);
  }

  /** Adds tasks to read from the archive. `known` is a task to which a note can belong. */
  addForgotten({ tasks, problem, untilMsOf }: ForgottenTasks, known: readonly Task[] = []): void {
    if (this.query.skipsEnded === true) return;
    for (const task of tasks) {
      this.#shownUpTo.set(task.ID, '');
      this.#merge.add(({ signal }) => this.#readForgotten(task, untilMsOf?.(task), signal));
    }
    const [first] = tasks;
    const ofNodes = known.find(hasStarted) ?? (this.query.hasEarlier ? noTask : undefined);
    const subject = first === undefined ? ofNodes : logTaskOf(first);
    if (problem === undefined || subject === undefined) return;
    const note = incompleteNote(subject, problem, this.#deps.clock.now());
    this.#merge.add(async function* () {
      yield [{ ...note, attributes: first === undefined ? {} : namesOf(first) }];
    });
  }

  /** Call with every change of the cluster's state if there is something to follow. */
  apply(commit: Commit): void {
    if (this.#early !== undefined) {
      this.#early.push(commit);
      return;
    }
    const { serviceId } = this.query;
    for (const { table, kind, object } of commit.changes) {
      if (table === 'service' && kind === 'remove' && object.id === serviceId) this.#close(true);
      if (table !== 'task' || !this.#follows(object)) continue;
      // New tasks are shown from their first line.
      if (kind !== 'remove') this.#add(object, undefined);
      else if (this.#known.delete(object.id)) this.#nodes.get(object.nodeId)?.remove(object.id);
    }
  }

  async *entries(signal: AbortSignal): AsyncGenerator<readonly LogEntry[]> {
    for await (const entries of this.#merge.batches(signal)) {
      const shown = entries.flatMap((entry) => this.#unseenPartOf(entry) ?? []);
      if (shown.length > 0) yield shown;
    }
  }

  /** An entry without data only reports the progress of a search. */
  #unseenPartOf(entry: LogEntry): LogEntry | undefined {
    if (entry.data.length === 0) return undefined;
    const upTo = entry.isNote ? undefined : this.#shownUpTo.get(entry.task.id);
    if (upTo === undefined) return entry;
    const rest = runAfter(entry, upTo);
    if (rest !== undefined) this.#shownUpTo.set(entry.task.id, lastTimeOf(rest));
    return rest;
  }

  #follows({ serviceId, serviceAnnotations }: Task): boolean {
    const query = this.query;
    return serviceId === query.serviceId || stackOf(serviceAnnotations) === query.stack;
  }

  #add(task: Task, tail: number | undefined): void {
    const { id, nodeId, serviceId } = task;
    if (this.#isClosed || this.#known.has(id) || !hasStarted(task) || !keepsLog(task)) return;
    this.#known.add(id);
    const known = this.#nodes.get(nodeId);
    const logTask = { id, nodeId, serviceId };
    const node =
      known ?? new NodeLogs(logTask, createLogSelection(this.query.selection), this.#deps);
    node.add(logTask, tail);
    if (known !== undefined) return;
    this.#nodes.set(nodeId, node);
    this.#merge.add((control) => node.read(control));
  }

  async *#readForgotten(
    task: ArchivedTask,
    neededMs: number | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<readonly LogEntry[]> {
    const archive = must(this.#deps.archive, 'the archive has named the task');
    const { selection, tail } = this.query;
    const ends = [selection.untilMs, neededMs].flatMap((ms) =>
      ms && Number.isFinite(ms) ? ms : [],
    );
    const untilMs = ends.length === 0 ? 0 : Math.min(...ends);
    const query = { ...createLogSelection(selection), untilMs, tail, after: '' };
    try {
      yield* archive.log(logTaskOf(task), query, signal);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const note = incompleteNote(logTaskOf(task), error.message, this.#deps.clock.now());
      yield [{ ...note, attributes: namesOf(task) }];
    }
  }

  #close(isUrgent: boolean): void {
    this.#isClosed = true;
    for (const node of this.#nodes.values()) node.close(isUrgent);
    this.#merge.close();
  }
}
