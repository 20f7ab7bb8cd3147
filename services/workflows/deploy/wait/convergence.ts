/**
 * Decides whether a service has converged, by the docker client's rule. A task counts if it runs,
 * is ready and should run; here also if it has completed and is not restarted. Of several tasks in one slot,
 * or on one node of a global service, the one with the earliest desired state counts, then the one
 * with the earliest state; of those that have ended, the newest. Pure.
 */
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';

/** Task states in order. Tasks in other states are being removed and are ignored. */
const ranks: ReadonlyMap<string, number> = new Map(
  [
    'new',
    'allocated',
    'pending',
    'assigned',
    'accepted',
    'preparing',
    'ready',
    'starting',
    'running',
    'complete',
    'shutdown',
    'failed',
    'rejected',
  ].map((state, index) => [state, index]),
);

function rank(state: string): number {
  return ranks.get(state) ?? -1;
}

const runningRank = rank('running');

export function isJob({ Spec: { Mode } }: Pick<ServiceJson, 'Spec'>): boolean {
  return Mode?.ReplicatedJob !== undefined || Mode?.GlobalJob !== undefined;
}

export interface Convergence {
  readonly running: number;
  /** Undefined while a global service has no tasks yet. */
  readonly desired: number | undefined;
  /** The tasks of the replicas that had no place before, and have none now. They need not run. */
  readonly passed: readonly TaskJson[];
  readonly converged: boolean;
}

/** How far the current iteration of a job is. */
export interface JobProgress {
  readonly running: number;
  readonly completed: number;
  /** Undefined while a global job has no tasks yet. */
  readonly total: number | undefined;
  /** Tasks that failed and are not restarted. */
  readonly failed: readonly TaskJson[];
  /** Whether the job has completed or has nothing left to run. */
  readonly isOver: boolean;
}

/** Tasks follow each other by their number, or by their node in a global service or job. */
export function slotOf(service: ServiceJson, task: TaskJson): string | number {
  return isGlobal(service) ? (task.NodeID ?? '') : (task.Slot ?? 0);
}

export function isGlobal({ Spec: { Mode } }: ServiceJson): boolean {
  return (Mode?.Global ?? Mode?.GlobalJob) !== undefined;
}

function slotsOf(service: ServiceJson, tasks: readonly TaskJson[]): [TaskJson, ...TaskJson[]][] {
  const slots = new Map<string | number, [TaskJson, ...TaskJson[]]>();
  for (const task of tasks.filter(({ DesiredState }) => DesiredState !== 'remove')) {
    const key = slotOf(service, task);
    slots.set(key, [task, ...(slots.get(key) ?? [])]);
  }
  const all = [...slots.values()];
  return isGlobal(service) ? all.filter((slot) => !hasLeftNode(slot)) : all;
}

/** Whether the managers took the tasks from a node, which is down, drained or no longer suitable. */
function hasLeftNode(slot: readonly [TaskJson, ...TaskJson[]]): boolean {
  const last = newestOf(slot);
  return !slot.some(isWanted) && !hasFailed(last) && !isCompleted(last);
}

/** Returns the last task of each replica that has ended without success and has no successor. */
export function endedSlots(service: ServiceJson, tasks: readonly TaskJson[]): TaskJson[] {
  return slotsOf(service, tasks)
    .filter((slot) => slot.every((task) => hasEnded(task) && !isWanted(task)))
    .map(newestOf)
    .filter((task) => !(mayComplete(service) && isCompleted(task)));
}

/** `tasks` are those of the current iteration (filter `_up-to-date`). */
export function checkJob(service: ServiceJson, tasks: readonly TaskJson[]): JobProgress {
  const job = service.Spec.Mode?.ReplicatedJob;
  const slots = slotsOf(service, tasks);
  const open = slots.filter((slot) => !slot.some(isCompleted));
  const completed = slots.length - open.length;
  const failed = open.filter((slot) => !slot.some(mayGoOn)).map(newestOf);
  const total = job === undefined ? slots.length || undefined : (job.TotalCompletions ?? 1);
  return {
    running: open.filter((slot) => slot.some(isRunning)).length,
    completed,
    total,
    failed,
    isOver: completed + failed.length === total || job?.MaxConcurrent === 0,
  };
}

function isCompleted({ Status }: TaskJson): boolean {
  return Status.State === 'complete';
}

function isRunning({ Status }: TaskJson): boolean {
  return Status.State === 'running';
}

export function hasFailed({ Status }: TaskJson): boolean {
  return Status.State === 'failed' || Status.State === 'rejected';
}

export function hasEnded({ Status }: TaskJson): boolean {
  return rank(Status.State) > runningRank || Status.State === 'orphaned';
}

/** Whether the task should run, now or after a wait. */
function isWanted({ DesiredState }: TaskJson): boolean {
  return DesiredState !== 'remove' && rank(DesiredState) <= rank('complete');
}

/** Whether the task should run, or was told to stop and has not ended. */
function mayGoOn(task: TaskJson): boolean {
  return isWanted(task) || !hasEnded(task);
}

export function newestOf(tasks: readonly [TaskJson, ...TaskJson[]]): TaskJson {
  return tasks.reduce((newest, task) => (task.CreatedAt > newest.CreatedAt ? task : newest));
}

function isAhead(a: TaskJson, b: TaskJson): boolean {
  const desired = rank(a.DesiredState) - rank(b.DesiredState);
  if (desired !== 0) return desired < 0;
  if (hasEnded(a) && hasEnded(b)) return a.CreatedAt > b.CreatedAt;
  return rank(a.Status.State) < rank(b.Status.State);
}

function newestBy(
  tasks: readonly TaskJson[],
  keyOf: (task: TaskJson) => string | number,
  isEligible: (task: TaskJson) => boolean,
): TaskJson[] {
  const chosen = new Map<string | number, TaskJson>();
  for (const task of tasks) {
    if (rank(task.DesiredState) < 0 || rank(task.Status.State) < 0) continue;
    const before = chosen.get(keyOf(task));
    if (before !== undefined && !isAhead(task, before)) continue;
    if (isEligible(task)) chosen.set(keyOf(task), task);
  }
  return [...chosen.values()];
}

function runs(task: TaskJson): boolean {
  return task.Status.State === 'running' && rank(task.DesiredState) <= runningRank;
}

/** Whether the service needs a primary, and some of these tasks run, but none as the primary. */
export function awaitsPrimary({ PrimaryStatus }: ServiceJson, tasks: readonly TaskJson[]): boolean {
  if (PrimaryStatus === undefined) return false;
  const running = tasks.filter(runs);
  return running.length > 0 && running.every(({ ID }) => ID !== PrimaryStatus.TaskID);
}

/** Whether a task that exits with code 0 has done its work. */
export function mayComplete({ Spec }: ServiceJson): boolean {
  const { Condition = 'any' } = Spec.TaskTemplate.RestartPolicy ?? {};
  return Condition === 'none' || Condition === 'on-failure';
}

/** `tasks` are those of the current spec (filter `_up-to-date`). */
export function checkConvergence(
  service: ServiceJson,
  tasks: readonly TaskJson[],
  downNodes: ReadonlySet<string>,
): Convergence {
  const isUp = ({ NodeID = '' }: TaskJson): boolean => NodeID === '' || !downNodes.has(NodeID);
  const counts = (task: TaskJson): boolean =>
    (runs(task) && !task.Unready) || (mayComplete(service) && isCompleted(task));
  const { Replicated, Global } = service.Spec.Mode ?? {};
  if (Global !== undefined) {
    const perNode = newestBy(
      slotsOf(service, tasks).flat(),
      ({ NodeID = '' }) => NodeID,
      () => true,
    );
    const running = perNode.filter((task) => counts(task) && isUp(task)).length;
    const passed = perNode.filter(hadNoPlace);
    if (perNode.length === 0) return { running, desired: undefined, passed, converged: false };
    // Nodes that the update has not reached yet have no task of the current spec.
    const converged = running + passed.length === perNode.length && !isUpdating(service);
    return { running, desired: perNode.length, passed, converged };
  }
  const desired = Replicated?.Replicas ?? 1;
  const perSlot = newestBy(tasks, ({ Slot = 0 }) => Slot, isUp);
  const running = perSlot.filter(counts).length;
  const passed = perSlot.filter(hadNoPlace);
  return { running, desired, passed, converged: running + passed.length === desired };
}

export function hadNoPlace({ HadNoPlace }: TaskJson): boolean {
  return HadNoPlace === true;
}

/** False for an update that stays open only because none of its replicas has a place. */
export function isUpdating({ UpdateStatus }: ServiceJson): boolean {
  const isOpen = ['updating', 'rollback_started'].includes(UpdateStatus?.State ?? '');
  return isOpen && UpdateStatus?.Reason?.WaitCode !== 'place-awaited';
}

export type Rollout =
  /** No final state yet: keep waiting. */
  | { readonly kind: 'open' }
  /** The rollout has succeeded. */
  | { readonly kind: 'completed' }
  /** The service is being rolled back, or was. */
  | { readonly kind: 'rolled back'; readonly message: string }
  | { readonly kind: 'failed'; readonly message: string };

/** Tells a waiting command how the last update stands. */
export function rolloutOf({ UpdateStatus }: ServiceJson): Rollout {
  const message = UpdateStatus?.Message ?? '';
  switch (UpdateStatus?.State) {
    case 'completed':
      return { kind: 'completed' };
    case 'paused':
      return { kind: 'failed', message: `service update paused: ${message}` };
    case 'rollback_paused':
      return { kind: 'failed', message: `service rollback paused: ${message}` };
    case 'rollback_started':
    case 'rollback_completed':
      return { kind: 'rolled back', message };
    default:
      return { kind: 'open' };
  }
}
