/** Watches how many tasks of some services have a process at the same time. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { AppsLab } from '../lab.ts';

const periodMs = 200;

export class Census {
  /** By service: the highest number so far. */
  readonly most: Record<string, number> = {};
  #isStopped = false;
  readonly #done: Promise<void>;

  constructor(lab: AppsLab, services: readonly string[]) {
    this.#done = this.#run(lab, services);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }

  async #run(lab: AppsLab, services: readonly string[]): Promise<void> {
    while (!this.#isStopped) {
      for (const service of services) {
        const states = (await lab.tasks('m1', service)).map(({ Status }) => Status.State);
        const { length } = states.filter((state) => state === 'starting' || state === 'running');
        this.most[service] = Math.max(this.most[service] ?? 0, length);
      }
      await sleep(periodMs);
    }
  }
}
