/** Reads the usage of the tasks of this node. It asks containerd only about new containers. */

import type { AssignedTask } from '#agent/worker/worker';
import { unlessCode } from '#lib/errors';
import { slices } from '#lib/slices';
import type { UsageSource } from '#machine/containers/stats/read-usage';
import { findSource, type UsageDeps } from '#machine/containers/stats/watch-usage';
import { type Task, TaskState } from '#proto/gen/swarm';

/** A task takes up to a dozen synchronous reads of kernel files. */
const tasksPerTurn = 5;

/** A task is STARTING until its health check passes. */
function hasProcess({ task, status: { state } }: AssignedTask): boolean {
  const isStarted = state === TaskState.STARTING || state === TaskState.RUNNING;
  return isStarted && task.spec?.container !== undefined;
}

export interface Measured<T> {
  readonly task: Task;
  readonly usage: T;
}

export class TaskMeter<T> {
  readonly #deps: UsageDeps;
  readonly #read: (source: UsageSource) => T | undefined;
  /** By container id. */
  readonly #sources = new Map<string, UsageSource>();

  /** `read` returns undefined if the container has ended. */
  constructor(deps: UsageDeps, read: (source: UsageSource) => T | undefined) {
    this.#read = read;
    this.#deps = deps;
  }

  async read(assigned: readonly AssignedTask[]): Promise<readonly Measured<T>[]> {
    const tasks = assigned.filter(hasProcess);
    const ids = new Set(tasks.map(({ containerId }) => containerId));
    for (const id of this.#sources.keys()) if (!ids.has(id)) this.#sources.delete(id);
    const measured: Measured<T>[] = [];
    for await (const part of slices(tasks, tasksPerTurn)) {
      for (const { task, containerId } of part) {
        const usage = this.#readKnown(containerId) ?? (await this.#readNew(containerId));
        if (usage !== undefined) measured.push({ task, usage });
      }
    }
    return measured;
  }

  #readKnown(id: string): T | undefined {
    const source = this.#sources.get(id);
    return source && this.#read(source);
  }

  async #readNew(id: string): Promise<T | undefined> {
    this.#sources.delete(id);
    // The container may end between two calls to the runtime.
    const source = await unlessCode(findSource(this.#deps, id), 'not_found', 'failed_precondition');
    if (typeof source === 'object') this.#sources.set(id, source);
    return this.#readKnown(id);
  }
}
