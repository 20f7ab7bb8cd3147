/**
 * Carries out the steps of one-off tasks. The container starts when its user has attached, so that
 * no output is lost, and ends when that user is gone, whatever happens to the managers.
 */
import { within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { abortable, firstOf } from '#lib/signal';
import type { ContainerRequest } from '#machine/runtime/types';
import { containerIdOf } from '#model/base/container-ids';
import { oneOffOf } from '#model/service/one-off';
import type { Task } from '#proto/gen/swarm';
import { isTemporary } from '../temporary.ts';
import type { StartObserver, WatchOutcome } from '../types.ts';
import { besideTarget } from './debug-request.ts';
import { ContainerExecutor, type ExecutorDeps } from './executor.ts';
import type { OneOffUsers } from './one-off-users.ts';

/** The client attaches as soon as the container exists; through ssh, that takes a new login. */
export const attachWithinMs = 60_000;

export interface OneOffExecutorDeps extends ExecutorDeps {
  readonly users: OneOffUsers;
}

export class OneOffExecutor extends ContainerExecutor {
  readonly #deps: OneOffExecutorDeps;

  constructor(deps: OneOffExecutorDeps) {
    super(deps);
    this.#deps = deps;
  }

  protected override async complete(task: Task, base: ContainerRequest): Promise<ContainerRequest> {
    const { targetTaskId = '', columns = 0, rows = 0 } = oneOffOf(task) ?? {};
    const hasSize = base.tty && columns > 0 && rows > 0;
    const request = hasSize ? { ...base, terminalSize: { columns, rows } } : base;
    if (targetTaskId === '') return request;
    const target = await this.#deps.runtime.containers.inspect(containerIdOf(targetTaskId));
    const status = target?.pid ? this.#deps.readKernelFile(`/proc/${target.pid}/status`) : '';
    return besideTarget(request, target, status);
  }

  override async start(task: Task, signal: AbortSignal): Promise<{ pid: number }> {
    const { clock, users } = this.#deps;
    try {
      const joined = abortable(users.whenJoined(task.id), signal).then(() => true);
      if ((await within(clock, attachWithinMs, joined)) === undefined) {
        throw new ShoalError('failed_precondition', 'its user has not attached to it');
      }
      const { pid } = await super.start(task, signal);
      users.start(task.id).resolve(pid);
      return { pid };
    } catch (error) {
      if (!signal.aborted && !isTemporary(error)) users.start(task.id).reject(error);
      throw error;
    }
  }

  override async watch(
    task: Task,
    starting: StartObserver | undefined,
    signal: AbortSignal,
  ): Promise<WatchOutcome> {
    const { targetTaskId = '' } = oneOffOf(task) ?? {};
    const ending = (detail: string) => (): WatchOutcome => ({ kind: 'unhealthy', detail });
    return firstOf(signal, (both) => {
      const outcomes = [
        super.watch(task, starting, both),
        abortable(this.#deps.users.whenLeft(task.id), both).then(ending('its user is gone')),
      ];
      if (targetTaskId !== '') {
        // The kernel ends the container with its target, unless that is in the node's pid namespace.
        const exit = this.#deps.runtime.containers.wait(containerIdOf(targetTaskId), both);
        const ended = ending('the task that it debugs has ended');
        outcomes.push(
          exit.then(ended, (error) => (both.aborted ? Promise.reject(error) : ended())),
        );
      }
      return outcomes;
    });
  }

  /** Waits until the user has the last output and the exit code. */
  override async remove(task: Task): Promise<void> {
    const { users } = this.#deps;
    users.start(task.id).reject(new ShoalError('aborted', 'the task was ended before its start'));
    await users.whenLeft(task.id);
    await super.remove(task);
    users.forget(task.id);
  }
}
