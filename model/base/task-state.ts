/**
 * Task states: their order, their meaning, and their names in the API. The observed state of a task
 * only moves forward, in the order of the `TaskState` numbers.
 */
import { type Task, TaskState } from '#proto/gen/swarm';

/** The task has ended and will never run again. */
export function isTerminal(observed: TaskState): boolean {
  return observed > TaskState.RUNNING;
}

/** The task should run, so it counts for its slot and for its node's resources. */
export function isActive(desired: TaskState): boolean {
  return desired <= TaskState.COMPLETE;
}

/** The last reported state. */
export function observedState(task: Task): TaskState {
  return task.status?.state ?? TaskState.NEW;
}

/** The task should run, and has not ended. */
export function isWanted(task: Task): boolean {
  return isActive(task.desiredState) && !isTerminal(observedState(task));
}

export function isRunning(task: Task): boolean {
  return observedState(task) === TaskState.RUNNING;
}

export function hasFailed(task: Task): boolean {
  const state = observedState(task);
  return state === TaskState.FAILED || state === TaskState.REJECTED;
}

const texts: Readonly<Record<TaskState, string>> = {
  [TaskState.NEW]: 'new',
  [TaskState.PENDING]: 'pending',
  [TaskState.ASSIGNED]: 'assigned',
  [TaskState.ACCEPTED]: 'accepted',
  [TaskState.PREPARING]: 'preparing',
  [TaskState.READY]: 'ready',
  [TaskState.STARTING]: 'starting',
  [TaskState.RUNNING]: 'running',
  [TaskState.COMPLETE]: 'complete',
  [TaskState.SHUTDOWN]: 'shutdown',
  [TaskState.FAILED]: 'failed',
  [TaskState.REJECTED]: 'rejected',
  [TaskState.REMOVE]: 'remove',
  [TaskState.ORPHANED]: 'orphaned',
};

/** All states, in order. */
export const taskStates = Object.values(TaskState).sort((a, b) => a - b);

/** The name in the API, such as `running`; `unknown` for an unknown number. */
export function taskStateText(state: TaskState): string {
  return texts[state] ?? 'unknown';
}

/** The state with this API name, ignoring case; undefined if there is none. */
export function parseTaskState(text: string): TaskState | undefined {
  const wanted = text.toLowerCase();
  return taskStates.find((state) => texts[state] === wanted);
}
