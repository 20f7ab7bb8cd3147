/** Samples what the running tasks of this node use, for the stream `stats`. */

import type { AssignedTask } from '#agent/worker/worker';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { usageRate } from '#machine/containers/stats/usage-rate';
import type { ContainerUsage } from '#machine/containers/usage';
import { TaskState } from '#proto/gen/swarm';
import type { StatsSample } from '#services/daemon/api/archive/types';
import { usageJson } from '#services/daemon/api/tasks/usage-json';
import type { Message } from './broker.ts';
import { archivedTask, taskSubject } from './messages.ts';

export interface SamplerOptions {
  readonly hostname: string;
  readonly intervalMs: number;
}

export interface SamplerDeps {
  readonly log: Logger;
  /** Yields a sample at once and after each period; undefined while the container does not run. */
  watchUsage(
    containerId: string,
    periodMs: number,
    signal: AbortSignal,
  ): AsyncIterable<ContainerUsage | undefined>;
  send(message: Message): void;
}

export class Sampler {
  readonly #options: SamplerOptions;
  readonly #deps: SamplerDeps;
  /** By task id. */
  readonly #watches = new Map<string, AbortController>();

  constructor(options: SamplerOptions, deps: SamplerDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** `tasks` are all tasks of this node. An empty list stops the sampling. */
  reconcile(tasks: readonly AssignedTask[]): void {
    const ended = new Map(this.#watches);
    for (const assigned of tasks) {
      const { task, status } = assigned;
      if (status.state !== TaskState.RUNNING || task.spec?.container === undefined) continue;
      if (ended.delete(task.id)) continue;
      const watch = new AbortController();
      this.#watches.set(task.id, watch);
      void this.#sample(assigned, watch.signal);
    }
    for (const [id, watch] of ended) {
      watch.abort();
      this.#watches.delete(id);
    }
  }

  async #sample({ task, containerId }: AssignedTask, signal: AbortSignal): Promise<void> {
    const { log, watchUsage, send } = this.#deps;
    const Task = archivedTask(task, this.#options.hostname);
    const subject = taskSubject(Task);
    let before: ContainerUsage | undefined;
    try {
      for await (const usage of watchUsage(containerId, this.#options.intervalMs, signal)) {
        if (usage !== undefined && before !== undefined) {
          const Time = new Date(usage.readAtMs).toISOString();
          const Usage = usageJson(usageRate(task.id, usage, before));
          const sample: StatsSample = { Time, Task, Usage };
          send({ subject, id: `${task.id}@${Time}`, body: JSON.stringify(sample) });
        }
        before = usage;
      }
    } catch (error) {
      if (signal.aborted) return;
      log.debug('cannot sample a task', { task: task.id, reason: explain(error) });
      // The next round starts again.
      this.#watches.delete(task.id);
    }
  }
}
