/**
 * Carries out the steps of a one-off task that the leader has started. The leader replaces such a
 * task when it loses the node, so a node that is cut off must not start it, nor let it run for long.
 */
import { sleep } from '#lib/clock';
import { firstOf } from '#lib/signal';
import type { ContainerRequest } from '#machine/runtime/types';
import { unattendedMsMax } from '#model/service/one-off';
import type { Task } from '#proto/gen/swarm';
import { AwaitedError } from '../temporary.ts';
import type { StartObserver, WatchOutcome } from '../types.ts';
import { ContainerExecutor, type ExecutorDeps } from './executor.ts';

/** A daemon that runs ends the task first, and reports why. */
const daemonsTurnMs = 5_000;

export interface UnattendedExecutorDeps extends ExecutorDeps {
  /** Whether the node has a session, and has applied that session's assignments. */
  isCurrent(): boolean;
}

export class UnattendedExecutor extends ContainerExecutor {
  readonly #deps: UnattendedExecutorDeps;

  constructor(deps: UnattendedExecutorDeps) {
    super(deps);
    this.#deps = deps;
  }

  protected override async complete(_: Task, request: ContainerRequest): Promise<ContainerRequest> {
    return { ...request, runMsMax: unattendedMsMax + daemonsTurnMs };
  }

  override async start(task: Task, signal: AbortSignal): Promise<{ pid: number }> {
    if (!this.#deps.isCurrent()) throw new AwaitedError('unavailable', 'waiting for a leader');
    return super.start(task, signal);
  }

  override async watch(
    task: Task,
    starting: StartObserver | undefined,
    signal: AbortSignal,
  ): Promise<WatchOutcome> {
    const late: WatchOutcome = { kind: 'unhealthy', detail: 'it has not ended in time' };
    const leftMs = unattendedMsMax - (await this.#ageMs(task));
    return firstOf(signal, (both) => [
      super.watch(task, starting, both),
      sleep(this.#deps.clock, Math.max(0, leftMs), both).then(() => late),
    ]);
  }

  /** The runtime records the start, so a restart of the daemon does not renew the deadline. */
  async #ageMs(task: Task): Promise<number> {
    const { runtime, clock } = this.#deps;
    const { startedAt } = (await runtime.containers.inspect(this.containerId(task))) ?? {};
    return startedAt === undefined ? 0 : Math.max(0, clock.now() - Date.parse(startedAt));
  }
}
