/**
 * Chooses running tasks by what users write: `web`, `web.2`, the full name of a task, or the id of a
 * task. A task of a global service has the id or name of its node in place of the slot.
 */
import { ShoalError } from '#lib/errors';
import { observedState, taskStateText } from '#model/base/task-state';
import { type Node, type Task, TaskState } from '#proto/gen/swarm';

export interface PlacedTask {
  readonly task: Task;
  /** Such as `web.2`. */
  readonly name: string;
  readonly nodeName: string;
}

function place(task: Task, nodes: ReadonlyMap<string, Node>): PlacedTask {
  const nodeName = nodes.get(task.nodeId)?.description?.hostname || task.nodeId;
  const service = task.serviceAnnotations?.name || task.serviceId;
  return { task, nodeName, name: `${service}.${task.slot === 0 ? nodeName : task.slot}` };
}

/** `selector` is the part after the service's name: nothing, a slot or node, or also a task id. */
function isSelected({ task, nodeName }: PlacedTask, selector: string): boolean {
  if (selector === '') return true;
  const places = task.slot === 0 ? [task.nodeId, nodeName] : [String(task.slot)];
  return places.some((each) => selector === each || selector === `${each}.${task.id}`);
}

/** The desired state of a job's task is COMPLETE. */
function inState(state: TaskState, tasks: readonly PlacedTask[]): PlacedTask[] {
  const desired: readonly TaskState[] = [TaskState.RUNNING, TaskState.COMPLETE];
  return tasks.filter(
    ({ task }) => desired.includes(task.desiredState) && observedState(task) === state,
  );
}

/** All tasks that have a container, in a fixed order: those that run, and those that are starting. */
export function placeActive(
  tasks: readonly Task[],
  nodes: ReadonlyMap<string, Node>,
): PlacedTask[] {
  const placed = tasks.map((task) => place(task, nodes));
  return [TaskState.RUNNING, TaskState.STARTING]
    .flatMap((state) => inState(state, placed))
    .sort((a, b) => (a.task.id < b.task.id ? -1 : 1));
}

/** The version tells which task changed last, whatever the clocks of their nodes say. */
function versionOf({ task }: PlacedTask): number {
  return task.meta?.version?.index ?? 0;
}

function compare(a: PlacedTask, b: PlacedTask): number {
  return a.task.slot - b.task.slot || a.nodeName.localeCompare(b.nodeName);
}

/** Why none of the tasks runs, by the example of the last one that changed. */
function noneRuns(wanted: string, tasks: readonly PlacedTask[]): ShoalError {
  const [last] = [...tasks].sort((a, b) => versionOf(b) - versionOf(a));
  if (last === undefined) {
    const message = `${wanted} has no tasks: see "service ps" for those of its service`;
    return new ShoalError('not_found', message);
  }
  const { status, nodeId } = last.task;
  const reason = status?.err || status?.message || 'no reason is known';
  const where = nodeId === '' ? '' : ` on node ${last.nodeName}`;
  const state = taskStateText(observedState(last.task));
  return new ShoalError(
    'failed_precondition',
    `${wanted} has no running task: the last one, ${last.name}${where}, is ${state}: ${reason}`,
  );
}

/**
 * The running tasks by slot; at least one. If none runs, it returns those that are starting, so that
 * users can see why a container does not become healthy. Errors: not_found, failed_precondition.
 */
export function chooseRunning(
  wanted: string,
  selector: string,
  tasks: readonly Task[],
  nodes: ReadonlyMap<string, Node>,
): readonly [PlacedTask, ...PlacedTask[]] {
  const selected = tasks
    .map((task) => place(task, nodes))
    .filter((task) => isSelected(task, selector));
  const running = inState(TaskState.RUNNING, selected);
  const chosen = running.length > 0 ? running : inState(TaskState.STARTING, selected);
  const [first, ...others] = chosen.sort(compare);
  if (first === undefined) throw noneRuns(wanted, selected);
  return [first, ...others];
}
