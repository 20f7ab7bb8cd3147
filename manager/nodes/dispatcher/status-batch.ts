/**
 * Batches the status reports of all agents into few transactions: reports that arrive during two
 * writes go into the next one. Of several reports about one task only the last is written.
 */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { visible } from '#lib/text/visible';
import type { ReadTx, Store, WriteTx } from '#manager/state/store/types';
import { isTerminal } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { type Task, TaskStatus, type UpdateTaskStatusRequest } from '#proto/gen/swarm';
import { reportUpdatesMax, statusesPerTransactionMax } from './limits.ts';

/** Status updates that may wait. Beyond this, agents are asked to report again later. */
const waitingMax = 100_000;
/** With a second write, a report need not wait for the commit of the one before it. */
const writesMax = 2;

export interface StatusBatchDeps {
  readonly store: Store;
  readonly clock: Clock;
  /** The id of this manager's node, stored with each status. */
  readonly appliedBy: string;
}

interface Report {
  readonly statuses: ReadonlyMap<string, TaskStatus>;
  readonly done: PromiseWithResolvers<void>;
}

/** The statuses of a node's report, by task. Throws if it is too long or names a foreign task. */
export function statusesOf(
  { updates }: UpdateTaskStatusRequest,
  nodeId: string,
  view: ReadTx,
): ReadonlyMap<string, TaskStatus> {
  if (updates.length > reportUpdatesMax) {
    const message = `${updates.length} statuses in one report: at most ${reportUpdatesMax}`;
    throw new ShoalError('invalid_argument', message);
  }
  const statuses = new Map(
    updates.flatMap(({ taskId, status }) =>
      status === undefined ? [] : [[taskId, escaped(status)] as const],
    ),
  );
  for (const taskId of statuses.keys()) {
    const task = view.task.get(taskId);
    if (task === undefined || task.nodeId === nodeId) continue;
    throw new ShoalError('permission_denied', `task ${taskId} is not assigned to node ${nodeId}`);
  }
  return statuses;
}

/** The texts may quote a container, and Docker's client prints them as they are. */
function escaped(status: TaskStatus): TaskStatus {
  return { ...status, message: visible(status.message), err: visible(status.err) };
}

/** Whether the report changes the task. States only move forward; other fields may change alone. */
export function changesTask(task: Task, status: TaskStatus): boolean {
  const known = task.status;
  if (known === undefined) return true;
  // The first end is final. A node that has lost its record of a task reports the end again and
  // knows less about it. A later write would also cancel the successor's restart delay.
  if (isTerminal(known.state)) return false;
  if (status.state !== known.state) return status.state > known.state;
  return (
    status.message !== known.message ||
    status.err !== known.err ||
    JSON.stringify(status.ranFor) !== JSON.stringify(known.ranFor) ||
    JSON.stringify(status.container) !== JSON.stringify(known.container) ||
    JSON.stringify(status.portStatus) !== JSON.stringify(known.portStatus)
  );
}

export class StatusBatch {
  readonly #deps: StatusBatchDeps;
  #waiting: Report[] = [];
  #count = 0;
  #writes = 0;
  /** By task: the latest status that is being written. A repeated write must not undo a later one. */
  readonly #latest = new Map<string, TaskStatus>();

  constructor(deps: StatusBatchDeps) {
    this.#deps = deps;
  }

  /** Resolves once the status updates are committed. */
  report(statuses: ReadonlyMap<string, TaskStatus>): Promise<void> {
    if (this.#count + statuses.size > waitingMax) {
      const message = `${this.#count} task statuses wait to be written: report again later`;
      return Promise.reject(new ShoalError('resource_exhausted', message));
    }
    const done = Promise.withResolvers<void>();
    this.#waiting.push({ statuses, done });
    this.#count += statuses.size;
    if (this.#writes < writesMax) void this.#flush();
    return done.promise;
  }

  /** Never rejects: each report gets the result of its own write. */
  async #flush(): Promise<void> {
    this.#writes++;
    // Collect the reports of this turn of the event loop first.
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      const reports = this.#takeReports();
      const merged = new Map(reports.flatMap(({ statuses }) => [...statuses]));
      for (const [taskId, status] of merged) this.#latest.set(taskId, status);
      try {
        await this.#write([...merged]);
        for (const { done } of reports) done.resolve();
      } catch (error) {
        for (const { done } of reports) done.reject(error);
      }
      for (const [taskId, status] of merged) {
        if (this.#latest.get(taskId) === status) this.#latest.delete(taskId);
      }
    }
    this.#writes--;
  }

  #takeReports(): Report[] {
    const reports = this.#waiting;
    this.#waiting = [];
    this.#count = 0;
    return reports;
  }

  async #write(statuses: readonly [string, TaskStatus][]): Promise<void> {
    const writes: Promise<void>[] = [];
    for (let at = 0; at < statuses.length; at += statusesPerTransactionMax) {
      const part = statuses.slice(at, at + statusesPerTransactionMax);
      writes.push(this.#writePart(part));
    }
    await Promise.all(writes);
  }

  /** Halves the batch if long task specs make it too large for a log entry. */
  async #writePart(part: readonly [string, TaskStatus][]): Promise<void> {
    try {
      await this.#deps.store.update((tx) => this.#apply(tx, part));
    } catch (error) {
      if (part.length < 2 || !isShoalError(error, 'resource_exhausted')) throw error;
      const middle = Math.ceil(part.length / 2);
      const halves = [part.slice(0, middle), part.slice(middle)];
      await Promise.all(halves.map((half) => this.#writePart(half)));
    }
  }

  #apply(tx: WriteTx, statuses: readonly [string, TaskStatus][]): void {
    const appliedAt = timestampOfMs(this.#deps.clock.now());
    for (const [taskId, status] of statuses) {
      if (this.#latest.get(taskId) !== status) continue;
      const task = tx.task.get(taskId);
      if (task === undefined || !changesTask(task, status)) continue;
      // `create` gives all statuses one hidden class; a frozen spread would get its own.
      const applied = TaskStatus.create({ ...status, appliedBy: this.#deps.appliedBy, appliedAt });
      tx.update('task', { ...task, status: applied });
    }
  }
}
