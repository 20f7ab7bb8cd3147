/** Follows the replicas that leave a drained node, until their replacements run. */

import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type {
  DrainJson,
  LeavingTaskJson,
  ReplicaJson,
} from '#services/shared/api-types/volume-operations';
import { filtersParameter, path, unlessRefused } from '#services/shared/client/api';
import type { WorkflowContext } from '#services/workflows/context/context';
import { hasFailed } from '#services/workflows/deploy/wait/convergence';
import { stalledMsMax } from '#services/workflows/deploy/wait/wait';
import type { Follower } from '#services/workflows/volume-operations/follow';
import type { Step } from '#services/workflows/volume-operations/text';

/** Room that stopping tasks give back may still end a lack of it. */
const stuckMsMin = 2_000;

export class LeavingTasks {
  readonly #context: WorkflowContext;
  /** All that were seen on the node, by name. */
  readonly #seen = new Map<string, LeavingTaskJson>();
  readonly #problemSinceMs = new Map<string, number>();
  readonly #stopDueMs = new Map<string, number>();
  /** The problems of those that are not waited for any longer. */
  readonly #givenUp = new Map<string, string>();
  #present: readonly LeavingTaskJson[] = [];

  constructor(context: WorkflowContext) {
    this.#context = context;
  }

  follow({ Leaving = [] }: DrainJson): void {
    const nowMs = this.#context.nowMs();
    this.#present = Leaving;
    for (const task of Leaving) {
      const { Name, Problem, Stuck, Stopping } = task;
      // A replacement that keeps failing has no problem while it starts again, so that stays noted.
      if (Stopping || (this.#seen.get(Name)?.Stuck && !Stuck)) {
        this.#problemSinceMs.delete(Name);
        this.#givenUp.delete(Name);
      }
      this.#seen.set(Name, task);
      if (Stopping) this.#followStop(task, nowMs);
      if (Problem === undefined) continue;
      const sinceMs = this.#problemSinceMs.get(Name) ?? nowMs;
      this.#problemSinceMs.set(Name, sinceMs);
      const patienceMs = task.Folder ? 0 : Stuck ? stuckMsMin : stalledMsMax;
      if (nowMs - sinceMs >= patienceMs) this.#givenUp.set(Name, Problem);
    }
  }

  #followStop({ Name, StopMilliseconds = 0 }: LeavingTaskJson, nowMs: number): void {
    const dueMs = this.#stopDueMs.get(Name) ?? nowMs + StopMilliseconds + stalledMsMax;
    this.#stopDueMs.set(Name, dueMs);
    if (nowMs >= dueMs) this.#givenUp.set(Name, 'its container does not stop');
  }

  /** Whether a task is still on the node, and may yet leave. */
  get isUnderWay(): boolean {
    return this.#present.some(({ Name }) => !this.#givenUp.has(Name));
  }

  /** Whether there are tasks left, and all of them have data in a folder of the node. */
  get areAllTied(): boolean {
    return this.#present.length > 0 && this.#present.every(({ Folder }) => Folder !== undefined);
  }

  get steps(): readonly Step[] {
    return this.#present.map(({ Name, Stopping, Folder, Problem }) => {
      const wait = Folder ? `stops last, because its data is in folder ${Folder}` : Problem;
      const text = Stopping ? 'stopping' : (wait ?? 'waits for its replacement');
      return { key: Name, text: `task ${Name}: ${text}` };
    });
  }

  /** An error for each task that cannot leave. */
  staying(hostname: string): Error[] {
    return this.#present.flatMap(({ Name }) => {
      const problem = this.#givenUp.get(Name);
      return problem ? [new Error(`task ${Name} keeps running on ${hostname}: ${problem}`)] : [];
    });
  }

  /** Waits until those that have left run elsewhere. Returns an error for each that does not. */
  async awaitReplacements(follower: Follower, nodeId: string): Promise<readonly Error[]> {
    const left = [...this.#seen.values()].filter(
      ({ Name, Folder }) => !(Folder || this.#stays(Name)),
    );
    const byService = Map.groupBy(left, ({ ServiceID }) => ServiceID);
    const subject = (name: string): string => `task ${name} has left, but its replacement`;
    return follower.awaitReplicas(subject, async () => {
      const replicas: ReplicaJson[] = [];
      for (const [serviceId, own] of byService) {
        const tasks = await tasksOf(follower, serviceId);
        const readyMs = tasks.some(({ Unready }) => Unready)
          ? await readyTimeoutOf(follower, serviceId)
          : 0;
        replicas.push(...own.flatMap((task) => replacementsOf(task, tasks, nodeId, readyMs)));
      }
      return replicas;
    });
  }

  #stays(name: string): boolean {
    return this.#givenUp.has(name) && this.#present.some(({ Name }) => Name === name);
  }
}

/** None if the service has been removed. */
async function tasksOf(follower: Follower, serviceId: string): Promise<TaskJson[]> {
  const filters = filtersParameter([`service=${serviceId}`]);
  return (await unlessRefused(follower.read<TaskJson[]>('/tasks', { filters }), 404)) ?? [];
}

async function readyTimeoutOf(follower: Follower, serviceId: string): Promise<number> {
  const service = await unlessRefused(
    follower.read<ServiceJson>(path`/services/${serviceId}`),
    404,
  );
  return readStored(service?.Spec.Labels, settings.readyTimeout);
}

/** None if the replica was scaled away. During a release it has a task on each side. */
function replacementsOf(
  { Name, Slot }: LeavingTaskJson,
  tasks: readonly TaskJson[],
  nodeId: string,
  readyMs: number,
): ReplicaJson[] {
  const all = tasks
    .filter((task) => task.Slot === Slot && task.DesiredState !== 'remove')
    .sort((a, b) => Date.parse(a.CreatedAt) - Date.parse(b.CreatedAt));
  const own = all.filter(({ NodeID }) => NodeID !== nodeId);
  const wanted = own.filter(({ DesiredState }) => DesiredState !== 'shutdown');
  const failed = all.slice(-2).findLast((task) => task.NodeID !== nodeId && hasFailed(task));
  return (wanted.length > 0 ? wanted : own.slice(-1).filter(hasFailed)).map(
    ({ ID, Status, Unready }) => {
      if (Unready)
        return {
          Name,
          TaskID: ID,
          State: 'starting',
          Problem: Status.Err ?? '',
          ReadyTimeoutMs: readyMs,
        };
      const Problem = Status.State === 'running' ? '' : Status.Err || failed?.Status.Err;
      return { Name, TaskID: ID, State: Status.State, ...(Problem ? { Problem } : {}) };
    },
  );
}
