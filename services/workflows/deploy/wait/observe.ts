/** Reads what a waiting command needs to know about services. */
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { type Api, path } from '#services/shared/client/api';
import { endedSlots, isJob } from './convergence.ts';
import { updateReasonOf } from './reasons.ts';

export interface Observation {
  readonly service: ServiceJson;
  /** The tasks that count: usually those of the current spec, or of a job's current run. */
  readonly tasks: readonly TaskJson[];
  /** All tasks if a replica seems to have ended, or an update waits or was undone; else `tasks`. */
  readonly allTasks: readonly TaskJson[];
  readonly nodes: readonly NodeJson[];
}

/** Returns what an update waits for before it replaces tasks, as its status says; may be empty. */
export function awaitedByUpdate(service: ServiceJson): string {
  return updateReasonOf(service).Wait ?? '';
}

/** One look at the cluster. It reads the nodes once for all services. */
export class Observer {
  readonly #client: Api;
  #nodes: readonly NodeJson[] | undefined;

  constructor(client: Api) {
    this.#client = client;
  }

  /** With `anySpec`, tasks of earlier specs count, too. */
  async observe(id: string, anySpec = false): Promise<Observation> {
    const service = await this.#client.get<ServiceJson>(path`/services/${id}`);
    // While a release holds, tasks of two specs should run.
    const isHolding = service.ReleaseStatus?.State === 'holding';
    const isFiltered = isJob(service) || !(anySpec || isHolding);
    const tasks = await this.#tasks(service.ID, isFiltered);
    const isStuck = awaitedByUpdate(service) !== '' || endedSlots(service, tasks).length > 0;
    const isRolledBack = service.UpdateStatus?.State === 'rollback_completed';
    const needsAll = isFiltered && !isJob(service) && (isStuck || isRolledBack);
    const allTasks = needsAll ? await this.#tasks(service.ID, false) : tasks;
    this.#nodes ??= await this.#client.get<NodeJson[]>('/nodes');
    return { service, tasks, allTasks, nodes: this.#nodes };
  }

  #tasks(id: string, isUpToDate: boolean): Promise<TaskJson[]> {
    const filters = [`service=${id}`, ...(isUpToDate ? ['_up-to-date=true'] : [])];
    return this.#client.list<TaskJson>('/tasks', filters);
  }
}
