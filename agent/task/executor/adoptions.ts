/** Takes over the networks of containers that kept running while the agent was away. */
import { type Clock, pause } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { ContainerNetworks } from '#machine/network/container-networks';
import { containerIdOf } from '#model/base/container-ids';
import { taskName } from '#model/base/task-name';
import type { Task } from '#proto/gen/swarm';
import { hostPortRequests } from './ports.ts';
import { networkingOf } from './task-networking.ts';

/** Short, because a container gets no traffic from the mesh until its network is taken over. */
const retryMs = 2_000;

export interface AdoptionsDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly network: Pick<ContainerNetworks, 'attach' | 'publish' | 'started' | 'find'>;
}

export class Adoptions {
  readonly #deps: AdoptionsDeps;
  /** The pids of running containers whose network could not be taken over, by container id. */
  readonly #failed = new Map<string, number>();

  constructor(deps: AdoptionsDeps) {
    this.#deps = deps;
  }

  hasFailed(containerId: string): boolean {
    return this.#failed.has(containerId);
  }

  forget(containerId: string): void {
    this.#failed.delete(containerId);
  }

  async adopt(task: Task, pid: number): Promise<void> {
    const id = containerIdOf(task.id);
    const { network, log } = this.#deps;
    if (network.find(id) !== undefined && !this.#failed.has(id)) return;
    try {
      await network.attach(id, networkingOf(task));
      await network.publish(id, taskName(task), hostPortRequests(task));
      network.started(id, pid);
      if (this.#failed.delete(id)) log.info('network was taken over', { task: task.id });
    } catch (error) {
      // The container runs anyway, and `keepAdopting` tries again. Only the first failure is logged.
      if (this.#failed.has(id)) return;
      this.#failed.set(id, pid);
      log.warn('network of a running container could not be taken over', {
        task: task.id,
        err: explain(error),
      });
    }
  }

  /** Repeats a failed `adopt` until it succeeds or the signal aborts. Never rejects. */
  async keepAdopting(task: Task, signal: AbortSignal): Promise<void> {
    const id = containerIdOf(task.id);
    for (let pid = this.#failed.get(id); pid !== undefined; pid = this.#failed.get(id)) {
      await pause(this.#deps.clock, retryMs, signal);
      if (signal.aborted) return;
      await this.adopt(task, pid);
    }
  }
}
