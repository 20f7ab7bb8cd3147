/**
 * Decides the next step of a task from its desired state, its reported state and its container.
 * Pure and total. SPEC.md in this directory has the decision table and the invariants; the test
 * checks the code against both.
 */

import { isTerminal } from '#model/base/task-state';
import type { Reason } from '#model/reasons/sentences';
import { TaskState } from '#proto/gen/swarm';

/** What the runtime knows about the task's container. */
export type ContainerView =
  /** Not inspected since the last operation that may have changed it. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'absent' }
  /** Created and never started. */
  | { readonly kind: 'created'; readonly imageDigest?: string }
  | { readonly kind: 'running'; readonly pid: number }
  | ExitedView
  /** Was started, and its end was missed, for example because the machine restarted. */
  | { readonly kind: 'lost' };

export interface ExitedView {
  readonly kind: 'exited';
  readonly code: number;
  readonly oomKilled: boolean;
  /** The container was killed because its shim had died. */
  readonly isShimLost?: boolean;
  /** The code is 0, and may stand for any other. */
  readonly isCodeUnknown?: boolean;
  /** On the wall clock. */
  readonly exitedAtMs?: number;
}

export type HealthView = 'unchecked' | 'starting' | 'healthy';

/** A failure that no retry can fix, such as an unhealthy container. */
export interface TaskFailure {
  readonly reason: Reason;
  /** The container ran at the time, so the failure is reported only once it is known to have ended. */
  readonly wasRunning?: boolean;
}

export interface TaskView {
  readonly desired: TaskState;
  readonly observed: TaskState;
  /** The task is no longer assigned to this node: remove everything that belongs to it. */
  readonly isRemoved: boolean;
  readonly container: ContainerView;
  readonly health: HealthView;
  readonly failure: TaskFailure | undefined;
  /** Monotonic time before which a failed operation is not retried. */
  readonly retryAtMs: number | undefined;
  /**
   * Monotonic time from which a `lost` container is started again. Undefined if it must not be,
   * because managers are there to replace a task that has run, or its restart policy is `none`.
   */
  readonly restartAtMs: number | undefined;
  /**
   * Monotonic time from which a `created` container is started. After its own start, the agent waits
   * for the managers, because they may have retired the task meanwhile.
   */
  readonly startAtMs: number;
  /** Whether the task holds addresses or host ports. */
  readonly holdsNetwork: boolean;
  /** Whether the step `remove` has succeeded. A task may have files and volumes without a container. */
  readonly isCleared: boolean;
}

export interface Report {
  readonly kind: 'report';
  readonly state: TaskState;
  /** Undefined keeps the message of the state in which the task failed, as in Swarm. */
  readonly message: string | undefined;
  readonly reason?: Reason;
}

export type Step =
  | Report
  /** Ask the runtime about the container. */
  | { readonly kind: 'inspect' }
  /** Get image, volumes and network, and create the container. */
  | { readonly kind: 'prepare' }
  | { readonly kind: 'start' }
  /** Wait until the container ends, or until its health or the assignment changes. */
  | { readonly kind: 'watch' }
  /** Stop the container within its grace period. */
  | { readonly kind: 'shutdown' }
  /** Release the addresses and host ports of an ended task. */
  | { readonly kind: 'release' }
  /** Remove the container and all that belongs to it. */
  | { readonly kind: 'remove' }
  /** Nothing is left of the task: delete it from the node's records. */
  | { readonly kind: 'forget' }
  | { readonly kind: 'wait'; readonly untilMs: number }
  /** Nothing to do until the assignment changes. */
  | { readonly kind: 'rest' };

export type StepKind = Step['kind'];

export function nextStep(view: TaskView, nowMs: number): Step {
  if (view.retryAtMs !== undefined && nowMs < view.retryAtMs) {
    return { kind: 'wait', untilMs: view.retryAtMs };
  }
  if (view.isRemoved) return haltStep(view) ?? removalStep(view);
  if (isTerminal(view.observed)) return haltStep(view) ?? terminalStep(view);
  if (view.desired >= TaskState.SHUTDOWN) {
    return haltStep(view) ?? report(TaskState.SHUTDOWN, 'shutdown');
  }
  if (view.failure !== undefined) return failureStep(view, view.failure);
  return progressStep(view, nowMs);
}

/** Undefined once the container is known not to run. */
function haltStep(view: TaskView): Step | undefined {
  switch (view.container.kind) {
    case 'unknown':
      return { kind: 'inspect' };
    case 'running':
      return { kind: 'shutdown' };
    case 'absent':
    case 'created':
    case 'exited':
    case 'lost':
      return undefined;
  }
}

function removalStep(view: TaskView): Step {
  if (view.container.kind !== 'absent') return { kind: 'remove' };
  return view.holdsNetwork || !view.isCleared ? { kind: 'remove' } : { kind: 'forget' };
}

/** The container of an ended task is kept for its logs, but does not run or hold an address. */
function terminalStep(view: TaskView): Step {
  return view.holdsNetwork ? { kind: 'release' } : { kind: 'rest' };
}

function failureStep(view: TaskView, failure: TaskFailure): Step {
  if (view.container.kind === 'running') return { kind: 'shutdown' };
  if (view.container.kind === 'unknown' && failure.wasRunning === true) return { kind: 'inspect' };
  return failed(view, failure.reason);
}

function progressStep(view: TaskView, nowMs: number): Step {
  if (view.observed < TaskState.ACCEPTED) return report(TaskState.ACCEPTED, 'accepted');
  if (view.observed < TaskState.PREPARING) return report(TaskState.PREPARING, 'preparing');
  if (view.container.kind === 'unknown') return { kind: 'inspect' };
  if (view.observed < TaskState.READY) {
    return view.container.kind === 'absent'
      ? { kind: 'prepare' }
      : report(TaskState.READY, 'prepared');
  }
  if (view.observed < TaskState.STARTING) {
    return view.desired <= TaskState.READY
      ? { kind: 'rest' }
      : report(TaskState.STARTING, 'starting');
  }
  return runningStep(view, nowMs);
}

/** From STARTING on, there is one container. It is started again only if its end was missed. */
function runningStep(view: TaskView, nowMs: number): Step {
  const container = view.container;
  switch (container.kind) {
    case 'unknown':
      return { kind: 'inspect' };
    case 'created':
      return view.observed < TaskState.RUNNING
        ? startStep(view.startAtMs, nowMs)
        : failed(view, { code: 'end-unknown' });
    case 'absent':
      return failed(view, { code: 'container-removed' });
    case 'lost':
      return lostStep(view, nowMs);
    case 'exited':
      return container.code === 0
        ? report(
            TaskState.COMPLETE,
            container.isCodeUnknown ? 'finished with an unknown exit code' : 'finished',
          )
        : failed(view, exitReason(container));
    case 'running':
      return view.observed < TaskState.RUNNING && view.health !== 'starting'
        ? report(TaskState.RUNNING, 'started')
        : { kind: 'watch' };
  }
}

/** Starts the container again in place if no manager can replace the task, or if it never ran. */
function lostStep(view: TaskView, nowMs: number): Step {
  const { restartAtMs } = view;
  if (restartAtMs === undefined) return failed(view, { code: 'machine-stopped' });
  return startStep(restartAtMs, nowMs);
}

function startStep(atMs: number, nowMs: number): Step {
  return nowMs < atMs ? { kind: 'wait', untilMs: atMs } : { kind: 'start' };
}

function exitReason({ code, oomKilled, isShimLost }: ExitedView): Reason {
  const detail = String(code);
  if (oomKilled) return { code: 'out-of-memory', detail };
  return { code: isShimLost === true ? 'shim-died' : 'exited', detail };
}

function report(state: TaskState, message: string): Report {
  return { kind: 'report', state, message };
}

/** A task that fails before STARTING is REJECTED, later it is FAILED. */
function failed(view: TaskView, reason: Reason): Report {
  const state = view.observed < TaskState.STARTING ? TaskState.REJECTED : TaskState.FAILED;
  return { kind: 'report', state, message: undefined, reason };
}
