/**
 * Carries out the steps of a one-off task that the leader has started. The leader replaces such a
 * task when it loses the node, so a node that is cut off must not start it, nor let it run for long.
 */
import { sleep } from '#lib/clock';
import { firstOf } from '#lib/signal';
import type { Task } from '#proto/gen/swarm';
import { unattendedMsMax } from '#proto/model/one-off';
import { AwaitedError } from '../temporary.ts';
import type { StartObserver, WatchOutcome } from '../types.ts';
import { ContainerExecutor, type ExecutorDeps } from './executor.ts';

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
    return firstOf(signal, (both) => [
      super.watch(task, starting, both),
      sleep(this.#deps.clock, unattendedMsMax, both).then(() => late),
    ]);
  }
}
