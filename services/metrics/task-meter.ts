/** Reads the usage of the tasks of this node. It asks containerd only about new containers. */

import type { AssignedTask } from '#agent/worker/worker';
import { isShoalError } from '#lib/errors';
import { slices } from '#lib/slices';
import { readUsage, type UsageSource } from '#machine/containers/stats/read-usage';
import { findSource, type UsageDeps } from '#machine/containers/stats/watch-usage';
import type { ContainerUsage } from '#machine/containers/usage';
import { TaskState } from '#proto/gen/swarm';
import type { MeasuredTask } from './families/tasks.ts';

/** A task takes a dozen synchronous reads of kernel files. */
const tasksPerTurn = 5;

/** A task is STARTING until its health check passes. */
function hasProcess({ task, status: { state } }: AssignedTask): boolean {
  const isStarted = state === TaskState.STARTING || state === TaskState.RUNNING;
  return isStarted && task.spec?.container !== undefined;
}

export class TaskMeter {
  readonly #deps: UsageDeps;
  /** By container id. */
  readonly #sources = new Map<string, UsageSource>();

  constructor(deps: UsageDeps) {
    this.#deps = deps;
  }

  async read(assigned: readonly AssignedTask[]): Promise<readonly MeasuredTask[]> {
    const tasks = assigned.filter(hasProcess);
    const ids = new Set(tasks.map(({ containerId }) => containerId));
    for (const id of this.#sources.keys()) if (!ids.has(id)) this.#sources.delete(id);
    const measured: MeasuredTask[] = [];
    for await (const part of slices(tasks, tasksPerTurn)) {
      for (const { task, containerId } of part) {
        const usage = this.#readKnown(containerId) ?? (await this.#readNew(containerId));
        if (usage !== undefined) measured.push({ task, usage });
      }
    }
    return measured;
  }

  #readKnown(id: string): ContainerUsage | undefined {
    const source = this.#sources.get(id);
    return source && readUsage(source, this.#deps.clock.now(), this.#deps.readKernelFile);
  }

  async #readNew(id: string): Promise<ContainerUsage | undefined> {
    this.#sources.delete(id);
    try {
      const source = await findSource(this.#deps, id);
      if (typeof source === 'object') this.#sources.set(id, source);
    } catch (error) {
      // The container may end between two calls to the runtime.
      const hasEnded =
        isShoalError(error, 'not_found') || isShoalError(error, 'failed_precondition');
      if (!hasEnded) throw error;
    }
    return this.#readKnown(id);
  }
}
