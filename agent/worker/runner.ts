/**
 * The loop of one task: ask `nextStep`, carry out the step, repeat. If a new assignment requires
 * another step, the running operation is cancelled, so that an outdated task stops at once.
 */

import { once } from 'node:events';
import { AssertionError } from '#lib/assert';
import { Backoff } from '#lib/backoff';
import { type Clock, pause } from '#lib/clock';
import { explain, messageOf } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { abortable } from '#lib/signal';
import { printable } from '#lib/text/printable';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import { deepEqual } from '#model/base/equal';
import { isActive, isTerminal } from '#model/base/task-state';
import { msOfDuration, timestampOfMs } from '#model/base/time';
import { hasReadyCheck } from '#model/probes/ready';
import type { Reason } from '#model/reasons/sentences';
import { reasonCodeOf, statusFor } from '#model/reasons/task';
import { restartPolicyOf } from '#model/service/defaults';
import type { NodeCondition, Task, TaskStatus } from '#proto/gen/swarm';
import { RestartPolicyRestartCondition, TaskState } from '#proto/gen/swarm';
import type { DependencyStore } from '../secrets/dependency-store.ts';
import type { NodeTables } from '../tables/tables.ts';
import { Monitor } from '../task/monitor.ts';
import type { ContainerView, HealthView, Step, StepKind, TaskFailure } from '../task/next-step.ts';
import { nextStep } from '../task/next-step.ts';
import { isAwaited, isTemporary, patienceMs } from '../task/temporary.ts';
import type { StartObserver, TaskExecutor, WatchOutcome } from '../task/types.ts';
import { containerStatusOf } from './container-status.ts';
import { reportingStalls } from './stalls.ts';

/** The first retry comes quickly, because the usual cause is a daemon that restarts. */
const retryFirstMs = 200;
/** Limits how long it takes to notice that a problem was repaired. */
const retryCapMs = 10_000;

/** How often a task that waits for the disk looks at its state, which is in memory. */
const diskWaitMs = 1_000;

const restartedMessage = 'restarted after a reboot';
const notReadyYet: Reason = { code: 'not-ready', detail: 'its ready check has not passed yet' };

export interface RunnerDeps {
  /** For a container task, `agent/task/executor/executor.ts`. */
  readonly executor: TaskExecutor;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Whether no manager has answered since the start of the agent. */
  awaitsManagers(): boolean;
  /** Monotonic time from which a task that has run may start again. Undefined if it must not. */
  restartAtMs(): number | undefined;
  /** Monotonic time from which a task that has not run yet may start. */
  startAtMs(): number;
  /** The network tables of this node. */
  readonly tables: Pick<NodeTables, 'setHealthy'>;
  readonly dependencies: Pick<DependencyStore, 'maskOf'>;
  readonly diskWatch?: NodeDisk;
  onStatus(taskId: string, status: TaskStatus): void;
  /** The task was removed and nothing is left of it. */
  onForgotten(taskId: string): void;
}

/**
 * A task needs about twenty steps. Steps may be answered from memory, so without a pause an
 * endless loop would block the whole daemon.
 */
const stepsPerPause = 100;

interface Operation {
  readonly kind: StepKind;
  readonly abort: AbortController;
}

type OperationKind = Exclude<StepKind, 'report' | 'forget' | 'wait' | 'rest'>;

export class Runner {
  readonly #deps: RunnerDeps;
  readonly #backoff: Backoff;
  readonly #monitor: Monitor;
  #task: Task;
  #status: TaskStatus;
  #isRemoved: boolean;
  #isCleared = false;
  #container: ContainerView = { kind: 'unknown' };
  #health: HealthView = 'unchecked';
  #failure: TaskFailure | undefined;
  #retryAtMs: number | undefined;
  /** The step that keeps failing, and since when. Other steps in between do not end the series. */
  #failing: { readonly kind: StepKind; readonly sinceMs: number } | undefined;
  /** Whether a container whose end was missed is being started again. */
  #isRestarting = false;
  /** Whether this run of the daemon has started the container. */
  #hasStarted = false;
  /** Where the image came from. It stays in the status, because a copy is often over at once. */
  #imageNote = '';
  /** Says that the container had to be killed. */
  #stopReason: Reason | undefined;
  #operation: Operation | undefined;
  #wake = new AbortController();
  readonly #stopped = new AbortController();

  constructor(task: Task, status: TaskStatus, isRemoved: boolean, deps: RunnerDeps) {
    this.#deps = deps;
    this.#backoff = new Backoff({ firstMs: retryFirstMs, capMs: retryCapMs }, deps.random);
    this.#task = task;
    this.#status = status;
    this.#isRemoved = isRemoved;
    this.#monitor = new Monitor(task, status, {
      ...deps,
      isRunning: async () => (await deps.executor.isRunning?.(task)) ?? true,
      onPassed: (ranFor) => this.#amend({ ranFor }),
    });
    this.#health = this.#currentHealth();
  }

  get task(): Task {
    return this.#task;
  }

  get status(): TaskStatus {
    return this.#status;
  }

  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** Whether the task is on its way to running, for the first time or after a reboot. */
  get isStarting(): boolean {
    const isReleased = this.#shouldRun && this.#task.desiredState > TaskState.READY;
    return isReleased && (this.#status.state < TaskState.RUNNING || this.#isRestarting);
  }

  get #shouldRun(): boolean {
    const { desiredState } = this.#task;
    return !this.#isRemoved && isActive(desiredState) && !isTerminal(this.#status.state);
  }

  get #restartAtMs(): number | undefined {
    const { condition } = restartPolicyOf(this.#task.spec);
    if (condition === RestartPolicyRestartCondition.NONE) return undefined;
    // A start that was cut off says nothing about the task, and must not fail an update.
    const wasCutOff = this.#status.state === TaskState.STARTING;
    return wasCutOff ? this.#deps.startAtMs() : this.#deps.restartAtMs();
  }

  /** Takes a new assignment. The desired state only moves forward; a lower one is ignored. */
  update(task: Task): void {
    const isLower = task.desiredState < this.#task.desiredState;
    this.#task = isLower ? { ...task, desiredState: this.#task.desiredState } : task;
    this.#isRemoved = false;
    this.#isCleared = false;
    this.#replan();
  }

  /** The task is no longer assigned: stop its container and remove all that belongs to it. */
  remove(): void {
    this.#isRemoved = true;
    this.#replan();
  }

  /** Call when the container may have changed without the runner's knowledge. */
  recheck(): void {
    if (this.#operation === undefined) this.#container = { kind: 'unknown' };
    this.#wakeUp();
  }

  noteContainer(fields: Partial<NonNullable<TaskStatus['container']>>): void {
    const { container } = this.#status;
    if (container !== undefined) this.#amend({ container: { ...container, ...fields } });
  }

  /** Call when something has arrived that the task may wait for. */
  retry(): void {
    this.#replan();
  }

  /**
   * Leaves the container as it is. `run` returns once the current operation has ended, but does not
   * wait for a container that is being stopped: the next start of the agent continues with that.
   */
  stop(): void {
    this.#stopped.abort();
    this.#operation?.abort.abort();
    this.#wakeUp();
  }

  /** Resolves when the task is forgotten or the runner stopped. Rejects only because of a bug. */
  async run(): Promise<void> {
    for (let steps = 1; !this.#stopped.signal.aborted; steps++) {
      const isDue = steps === stepsPerPause;
      const untilMs = this.#deps.clock.monotonic() + retryFirstMs;
      const step: Step = isDue ? { kind: 'wait', untilMs } : this.#nextStep();
      if (step.kind === 'forget') {
        this.#deps.tables.setHealthy(this.#task.id, true);
        this.#deps.onForgotten(this.#task.id);
        return;
      }
      if (step.kind === 'wait' || step.kind === 'rest') steps = 0;
      await this.#perform(step);
    }
  }

  #nextStep(): Step {
    const view = {
      desired: this.#task.desiredState,
      observed: this.#status.state,
      isRemoved: this.#isRemoved,
      container: this.#container,
      health: this.#health,
      failure: this.#failure,
      retryAtMs: this.#retryAtMs,
      restartAtMs: this.#restartAtMs,
      startAtMs: this.#deps.startAtMs(),
      holdsNetwork: this.#deps.executor.holdsNetwork(this.#task),
      isCleared: this.#isCleared,
    };
    return nextStep(view, this.#deps.clock.monotonic());
  }

  async #perform(step: Exclude<Step, { kind: 'forget' }>): Promise<void> {
    switch (step.kind) {
      case 'report':
        this.#report(step.state, this.#messageOf(step), step.reason ?? this.#stopReason);
        return;
      case 'wait':
        await this.#pause(step.untilMs - this.#deps.clock.monotonic());
        return;
      case 'rest':
        await this.#pause(undefined);
        return;
      default: {
        const problem = this.#isNewWork(step.kind) ? this.#deps.diskWatch?.problem : undefined;
        if (problem === undefined) await this.#operate(step.kind);
        else this.#waitForDisk(problem);
      }
    }
  }

  /** A container that ran before a reboot is not new work, and tries to start on any disk. */
  #isNewWork(kind: OperationKind): boolean {
    return isSetup(kind) && this.#container.kind !== 'lost';
  }

  /**
   * Waits without a time limit. A failure would count as an attempt of the restart policy or of an
   * update, although the task is not at fault. The leader moves the task if it can run elsewhere.
   */
  #waitForDisk({ summary }: NodeCondition): void {
    this.#failing = undefined;
    this.#retryAtMs = this.#deps.clock.monotonic() + diskWaitMs;
    this.#explainDelay({ code: 'node-unfit', detail: summary });
  }

  /** Users can read the reason in the status while the task waits. Undefined ends the wait. */
  #explainDelay(reason: Reason | undefined): void {
    const { state, message } = this.#status;
    if (this.#status.err !== statusFor(reason).err) this.#report(state, message, reason);
  }

  #messageOf({ state, message }: Extract<Step, { kind: 'report' }>): string {
    if (message === undefined) return this.#status.message;
    return state === TaskState.RUNNING ? `${message}${this.#imageNote}` : message;
  }

  async #operate(kind: OperationKind): Promise<void> {
    const operation = { kind, abort: new AbortController() };
    this.#operation = operation;
    const isNewWork = this.#isNewWork(kind);
    try {
      await this.#execute(kind, operation.abort.signal);
      this.#retryAtMs = undefined;
      if (this.#failing?.kind === kind) {
        this.#failing = undefined;
        this.#backoff.reset();
      }
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      this.#container = { kind: 'unknown' };
      if (operation.abort.signal.aborted) return;
      // The error does not tell: programs word a full or read-only disk in many ways.
      const problem = await this.#deps.diskWatch?.check();
      if (problem !== undefined && kind === 'remove') await this.#deps.diskWatch?.makeRoom();
      if (operation.abort.signal.aborted) return;
      if (problem === undefined || !isSetup(kind)) this.#handleFailure(kind, error);
      // For new work, the next `inspect` decides: the container may have started.
      else if (!isNewWork) this.#waitForDisk(problem);
    } finally {
      this.#operation = undefined;
    }
  }

  async #execute(kind: OperationKind, signal: AbortSignal): Promise<void> {
    const executor = this.#deps.executor;
    const task = this.#task;
    switch (kind) {
      case 'inspect':
        this.#container = this.#judged(
          await executor.inspect(task, this.#status.state, this.#shouldRun, signal),
        );
        this.#health = this.#currentHealth();
        this.#completeRestart();
        this.#refreshContainerStatus();
        break;
      case 'prepare': {
        this.#imageNote = '';
        const preparing = executor.prepare(task, signal, (message) => {
          this.#imageNote = `; ${message}`;
          this.#report(this.#status.state, message);
        });
        await reportingStalls(preparing, this.#deps, (why) => this.#explainDelay(why));
        this.#container = { kind: 'unknown' };
        break;
      }
      case 'start': {
        if (this.#container.kind === 'lost') this.#beginRestart();
        this.#hasStarted = true;
        const { pid } = await executor.start(task, signal);
        this.#container = { kind: 'running', pid };
        this.#explainDelay(undefined);
        this.#completeRestart();
        break;
      }
      case 'watch': {
        const watching = executor.watch(task, this.#startObserver(), signal, {
          isReady: () => this.#status.err === '',
          onChange: (reason) => this.#amend(statusFor(reason)),
        });
        this.#handleWatchOutcome(await this.#monitor.during(watching));
        break;
      }
      case 'shutdown':
        this.#stopReason = await abortable(executor.shutdown(task, signal), this.#stopped.signal);
        this.#container = { kind: 'unknown' };
        break;
      case 'release':
        await executor.release(task);
        break;
      case 'remove':
        await executor.remove(task);
        this.#isCleared = this.#isRemoved;
        this.#container = { kind: 'unknown' };
        break;
    }
  }

  #startObserver(): StartObserver | undefined {
    if (this.#health !== 'starting') return undefined;
    const onFailedCheck = (message: string): void => {
      if (this.#status.state === TaskState.STARTING) this.#report(TaskState.STARTING, message);
    };
    // A container that starts again after a reboot has passed its probation.
    const probation = this.#status.state < TaskState.RUNNING ? this.#task.probation : undefined;
    return {
      task: () => this.#task,
      probationMs: probation ? msOfDuration(probation) : 0,
      onWait: (why) => this.#explainDelay(why),
      onFailedCheck,
    };
  }

  /** A shim dies if the daemon crashes in its start. Such a container counts as lost, once. */
  #judged(container: ContainerView): ContainerView {
    const isShimLost = container.kind === 'exited' && container.isShimLost === true;
    const wasCutOff = !this.#hasStarted && this.#status.state === TaskState.STARTING;
    return isShimLost && wasCutOff && this.#restartAtMs !== undefined
      ? { kind: 'lost' }
      : container;
  }

  /** The task may be RUNNING for the managers, but must become healthy again. */
  #beginRestart(): void {
    this.#isRestarting = true;
    if (hasReadyCheck(this.#task.spec) && this.#status.err === '') this.#explainDelay(notReadyYet);
    const isHealthy = !this.#deps.executor.hasStartCheck(this.#task);
    this.#deps.tables.setHealthy(this.#task.id, isHealthy);
  }

  #completeRestart(): void {
    if (!this.#isRestarting || this.#container.kind !== 'running') return;
    this.#isRestarting = false;
    const { executor, log } = this.#deps;
    log.info('container started again: it ended while this node did not watch it', {
      task: this.#task.id,
    });
    this.#health = executor.hasStartCheck(this.#task) ? 'starting' : 'unchecked';
    const { state } = this.#status;
    if (state === TaskState.RUNNING) this.#report(state, restartedMessage);
  }

  /** A running task reports nothing by itself, so a saved status may lack facts of its container. */
  #refreshContainerStatus(): void {
    const before = this.#status;
    if (before.state !== TaskState.RUNNING || this.#container.kind !== 'running') return;
    const now = containerStatusOf(this.#task, this.#container, before, this.#deps.executor);
    if (!deepEqual(now.container, before.container)) this.#amend(now);
  }

  #handleWatchOutcome(outcome: WatchOutcome): void {
    switch (outcome.kind) {
      case 'ended':
        this.#container = { kind: 'unknown' };
        break;
      case 'healthy':
        this.#health = 'healthy';
        this.#deps.tables.setHealthy(this.#task.id, true);
        // After a reboot, no report of a new state follows that would end the wait.
        if (this.#status.state === TaskState.RUNNING) this.#explainDelay(undefined);
        break;
      case 'unhealthy':
        this.#monitor.noteFailure();
        this.#failure = { reason: { code: 'unhealthy', detail: outcome.detail }, wasRunning: true };
        // The stop takes time, in which nothing may rely on the task.
        if (hasReadyCheck(this.#task.spec)) this.#amend(statusFor(this.#failure.reason));
        break;
    }
  }

  /** Cleanup is retried for ever; preparing and starting are not. */
  #handleFailure(kind: OperationKind, error: unknown): void {
    const now = this.#deps.clock.monotonic();
    const mayGiveUp = isSetup(kind);
    if (this.#failing?.kind !== kind || isAwaited(error)) {
      this.#failing = { kind, sinceMs: now };
    }
    const isOver = !this.#deps.awaitsManagers() && now - this.#failing.sinceMs >= patienceMs(error);
    if (kind === 'start') this.#deps.dependencies.maskOf(this.#task).applyToError(error);
    // The message may quote several lines of a program's output, but a status is a single line.
    const reason = { code: reasonCodeOf(error), detail: printable(messageOf(error)) };
    if (mayGiveUp && (isOver || !isTemporary(error))) {
      this.#deps.log.warn('task failed', { task: this.#task.id, step: kind, err: explain(error) });
      this.#failure = { reason };
      return;
    }
    this.#retryAtMs = now + this.#backoff.nextMs();
    this.#deps.log.warn('task step will be retried', {
      task: this.#task.id,
      step: kind,
      err: explain(error),
    });
    if (mayGiveUp) this.#explainDelay(reason);
  }

  #report(state: TaskState, message: string, reason?: Reason): void {
    const { executor, clock } = this.#deps;
    // Only its ready check clears the error of a task that has started.
    const isUnproven = state === TaskState.RUNNING && hasReadyCheck(this.#task.spec);
    this.#amend({
      ...statusFor(reason ?? (isUnproven ? notReadyYet : undefined)),
      state,
      message: printable(message),
      timestamp: timestampOfMs(clock.now()),
      ranFor: this.#monitor.measure(state, this.#container),
      ...containerStatusOf(this.#task, this.#container, this.#status, executor),
    });
  }

  #amend(fields: Partial<TaskStatus>): void {
    this.#status = { ...this.#status, ...fields };
    this.#deps.onStatus(this.#task.id, this.#status);
  }

  /** The image may have a check of its own, which is known after the first `inspect`. */
  #currentHealth(): HealthView {
    if (this.#health !== 'unchecked') return this.#health;
    if (!this.#deps.executor.hasStartCheck(this.#task)) return 'unchecked';
    return this.#status.state >= TaskState.RUNNING ? 'healthy' : 'starting';
  }

  /** Cancels the current operation if the changed assignment requires another step. */
  #replan(): void {
    this.#retryAtMs = undefined;
    const operation = this.#operation;
    if (operation !== undefined && this.#nextStep().kind !== operation.kind) {
      operation.abort.abort();
    }
    this.#wakeUp();
  }

  #wakeUp(): void {
    this.#wake.abort();
  }

  async #pause(durationMs: number | undefined): Promise<void> {
    const signal = this.#wake.signal;
    if (!signal.aborted) {
      if (durationMs === undefined) await once(signal, 'abort');
      else await pause(this.#deps.clock, durationMs, signal);
    }
    this.#wake = new AbortController();
  }
}

function isSetup(kind: OperationKind): boolean {
  return kind === 'prepare' || kind === 'start';
}
