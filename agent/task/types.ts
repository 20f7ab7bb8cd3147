/**
 * The interface between the runner of a task and the executor of its steps. The operations are
 * idempotent: after a crash, an abort or a lost answer, the runner makes the same call again.
 */

import type { ProbeOutcome } from '#machine/containers/prober';
import type { Reason } from '#model/reasons/sentences';
import type { Listeners, PortConfig, Task, TaskState } from '#proto/gen/swarm';
import type { ContainerView } from './next-step.ts';
import type { Survivor } from './surviving-files.ts';

export type WatchOutcome = { readonly kind: 'ended' } | ProbeOutcome;

/** Follows a running container that is not ready yet. */
export interface StartObserver {
  /** The newest assignment. */
  task(): Task;
  /** How long a container without a health check must last after it has begun to listen. */
  readonly probationMs: number;
  /** Gets the reason of a long wait, perhaps repeatedly. */
  onWait(reason: Reason): void;
  /** Gets the result of the first health check that counts as failed. A later one may succeed. */
  onFailedCheck(detail: string): void;
}

/** Holds the result of a task's ready check. */
export interface ReadyObserver {
  isReady(): boolean;
  /** Gets the reason why the task is not ready, or undefined once it is. */
  onChange(reason: Reason | undefined): void;
}

export interface TaskExecutor {
  /** The id that the task's container has or will have. */
  containerId(task: Task): string;
  /** `observed` is the last reported state. `shouldRun` means that the task should run. */
  inspect(
    task: Task,
    observed: TaskState,
    shouldRun: boolean,
    signal: AbortSignal,
  ): Promise<ContainerView>;
  /**
   * Only errors with a temporary code may be retried; see `isTemporary`. `onStatus` gets the
   * progress and the result of a copy of an image from another node.
   */
  prepare(task: Task, signal: AbortSignal, onStatus: (message: string) => void): Promise<void>;
  /** Starts a container that never ran, or one whose end was missed. */
  start(task: Task, signal: AbortSignal): Promise<{ readonly pid: number }>;
  /**
   * Whether RUNNING must wait until the health check has succeeded, or until the task listens for
   * requests. A check of the image is known after the first `inspect` of the container.
   */
  hasStartCheck(task: Task): boolean;
  /**
   * Watches a running container until it ends or becomes unhealthy. With `starting`, also until it is
   * ready, which is the outcome `healthy`. Otherwise, `ready` gets the results of its ready check.
   */
  watch(
    task: Task,
    starting: StartObserver | undefined,
    signal: AbortSignal,
    ready?: ReadyObserver,
  ): Promise<WatchOutcome>;
  /** Whether the container's main process is alive at this moment. Only containers have one. */
  isRunning?(task: Task): Promise<boolean>;
  /**
   * Stops the container within its grace period, and resolves when it has ended. If managers want
   * the stop, first waits until no node sends the task new connections; the signal ends this wait
   * only. Resolves to the reason for the status if the container had to be killed.
   */
  shutdown(task: Task, signal: AbortSignal): Promise<Reason | undefined>;
  holdsNetwork(task: Task): boolean;
  /** The host ports that are open for the task. */
  hostPorts(task: Task): readonly PortConfig[];
  /** Where its container has anonymous volumes. Known after an `inspect` that has found it. */
  anonymousPaths?(task: Task): readonly string[];
  release(task: Task): Promise<void>;
  remove(task: Task): Promise<void>;
}

/** Executes the tasks that have a container, which may outlive what this node knows of its task. */
export interface ContainerTaskExecutor extends TaskExecutor {
  /** Where the running container of the task accepts connections, and from whom it has some now. */
  socketsOf(task: Task, pid: number): Listeners;
  /** Offers the files of a running task to its volume again. */
  restoreFiles?(survivor: Survivor): Promise<void>;
  /** Containers on this node whose label names a task. */
  containersByTask(): Promise<readonly { readonly taskId: string; readonly containerId: string }[]>;
  /** Removes a container whose task is not assigned to this node, and all that belongs to it. */
  removeOrphan(taskId: string, containerId: string): Promise<void>;
}
