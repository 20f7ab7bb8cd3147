/** Starts, restarts and removes the containers of tasks. Each of them runs only once. */
import { ShoalError } from '#lib/errors';
import { poll } from '#lib/poll';
import type { ContainerInfo } from '#machine/runtime/types';
import { isTerminal, isWanted, observedState } from '#model/base/task-state';
import { restartPolicyOf, stopGraceMs } from '#model/service/defaults';
import { RestartPolicyRestartCondition, type Task, TaskState } from '#proto/gen/swarm';
import { taskOf } from '../../access/confine/backend.ts';
import type { Backend } from '../../backend.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';

/** The agent starts a container, or notes its end, within a second unless the node is overloaded. */
const agentWaitMs = 10_000;
const agentPollMs = 20;

type Deps = Pick<RouteDeps, 'backend' | 'clock'>;

function isUp({ state }: ContainerInfo): boolean {
  return state === 'running' || state === 'paused';
}

function newTasksAdvice({ serviceAnnotations, serviceId }: Task): string {
  return `"docker service update --force ${serviceAnnotations?.name ?? serviceId}" starts new tasks`;
}

/** Whether the container only keeps the log and the files of a task that has ended. */
export function isOfEndedTask(backend: Backend, container: ContainerInfo): boolean {
  const task = taskOf(backend, container);
  return task !== undefined && isTerminal(observedState(task)) && !isUp(container);
}

/** Waits for a start that is under way, because the task names its container a moment earlier. */
export async function awaitStart(
  { backend, clock }: Deps,
  { signal }: ApiRequest,
  container: ContainerInfo,
): Promise<void> {
  if (container.state !== 'created') return;
  await poll(clock, { limitMs: agentWaitMs, pauseMs: agentPollMs, signal }, async () => {
    const task = taskOf(backend, container);
    if (task === undefined || !isWanted(task) || task.desiredState <= TaskState.READY) return true;
    return (await backend.containers.inspect(container.id))?.state !== 'created';
  });
}

/** Throws unless the container runs. */
export function requireStarted(container: ContainerInfo, task: Task): void {
  if (isUp(container)) return;
  const what = `container ${container.name} belongs to a task, which starts it once`;
  throw new HttpError(409, `${what}: ${newTasksAdvice(task)}`);
}

/** Stops the container, so that the managers replace its task. Throws if they will not. */
export async function restartTask(
  { backend }: Deps,
  { signal }: ApiRequest,
  { container, task }: { readonly container: ContainerInfo; readonly task: Task },
  graceMs: number | undefined,
): Promise<void> {
  requireStarted(container, task);
  const { NONE, ON_FAILURE } = RestartPolicyRestartCondition;
  const { condition } = restartPolicyOf(task.spec);
  const refuse = (why: string): never => {
    throw new HttpError(409, `container ${container.name} ${why}: ${newTasksAdvice(task)}`);
  };
  if (condition === NONE) refuse('would not be replaced, because its restart condition is none');
  await backend.containers.stop(container, graceMs, stopGraceMs(task.spec));
  if (condition !== ON_FAILURE) return;
  if ((await backend.containers.wait(container.id, 'not-running', signal)) !== 0) return;
  refuse('has exited with 0 and is not replaced, because its restart condition is on-failure');
}

/** With `isForced`, a task that has not ended fails, and its restart policy applies. */
export async function removeTaskContainer(
  { backend, clock }: Deps,
  { signal }: ApiRequest,
  container: ContainerInfo,
  isForced: boolean,
): Promise<void> {
  const refuse = (why: string): never => {
    throw new ShoalError('already_exists', `cannot remove container "/${container.name}": ${why}`);
  };
  if (isUp(container)) {
    if (!isForced)
      refuse('container is running: stop the container before removing or force remove');
    await backend.containers.kill(container.id, 'SIGKILL');
  }
  // The agent needs the container for its exit code. Without that, a job would run again.
  const limitMs = container.state === 'created' ? 0 : agentWaitMs;
  const hasEnded = await poll(clock, { limitMs, pauseMs: agentPollMs, signal }, () => {
    const task = taskOf(backend, container);
    return task === undefined || isTerminal(observedState(task));
  });
  if (!hasEnded && !isForced) refuse('its task may still start it: force remove to end the task');
  await backend.containers.removeOfTask(container.id);
}
