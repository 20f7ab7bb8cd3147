/**
 * The tasks of this node. Each assigned task is saved on disk and has its own runner. Tasks
 * continue without managers; assignments only add, change and remove them.
 */

import { type Timer, within } from '#lib/clock';
import { explain } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import type { NodeTask } from '#machine/network/table-source';
import { isActive, isTerminal, observedState } from '#model/base/task-state';
import { carriesFiles } from '#model/files/carried';
import { hasSeenLaterState } from '#model/node/later-state';
import { firstTaskIdOf } from '#model/volumes/anonymous';
import type { AssignmentsMessage, Config, Node, Secret, Task, TaskStatus } from '#proto/gen/swarm';
import {
  AssignmentChangeAssignmentAction,
  AssignmentsMessageType,
  createTaskStatus,
  TaskState,
} from '#proto/gen/swarm';
import type { DependencyStore } from '../secrets/dependency-store.ts';
import { survivorsOf } from '../task/surviving-files.ts';
import type { ContainerTaskExecutor, TaskExecutor } from '../task/types.ts';
import type { BootMarker } from './boot-marker.ts';
import { FolderWatch, type FolderWatchDeps, foldersOf } from './folder-watch.ts';
import { InterimStatuses } from './interim-statuses.ts';
import { hasListenersToReport, ListenerWatch } from './listener-watch.ts';
import type { Reporter } from './reporter.ts';
import { Runner, type RunnerDeps } from './runner.ts';
import type { TaskFile } from './task-file.ts';
import type { StoredTask, TaskChange } from './task-record.ts';
import { UnknownTasks } from './unknown-tasks.ts';
import { mayHaveFiles, WrittenFiles, type WrittenFilesDeps } from './written-files.ts';

/**
 * How long saved tasks whose containers must be started wait for a manager after the start of the
 * agent. Then they start without one, unless one has answered since the boot. An attempt at a
 * manager that does not answer takes 5 s.
 */
export const managersWaitMs = 20_000;

/** How soon a failed write of the tasks and their secrets is repeated. */
export const saveRetryMs = 2_000;
/** A disk that hangs must not hold up later assignments, which may stop a task. */
const saveWaitMsMax = 5_000;
/** A volume refuses files while it moves or its disk is full, and both take a while. */
const restoreRetryMs = 10_000;
/** How often a task looks whether an unknown task still has its data. */
const unknownRetryMs = 1_000;

type OwnRunnerDeps =
  'executor' | 'awaitsManagers' | 'restartAtMs' | 'startAtMs' | 'onStatus' | 'onForgotten';

export interface WorkerDeps
  extends Omit<RunnerDeps, OwnRunnerDeps>,
    Pick<FolderWatchDeps, 'disk' | 'describeNode'> {
  readonly containers: ContainerTaskExecutor;
  /** That of `containers`, or one for tasks that only attach a container to a network. */
  executorOf(task: Task): TaskExecutor;
  readonly volumes: Pick<WrittenFilesDeps, 'anonymous'>;
  readonly file: TaskFile;
  readonly marker: BootMarker;
  readonly reporter: Reporter;
  readonly dependencies: DependencyStore;
  /** Whether managers refuse this node, for example because it was removed. */
  readonly isRefused: () => boolean;
  /** This node as the leader has last described it. A clone has none. */
  readonly node?: () => Node | undefined;
  /** Called on a bug: the process must not continue. */
  readonly onBroken: (error: unknown) => void;
}

export type AssignedTask = NodeTask;

export class Worker {
  readonly #deps: WorkerDeps;
  readonly #statuses: InterimStatuses;
  readonly #runners = new Map<string, Runner>();
  readonly #loops = new Set<Promise<void>>();
  readonly #files: ReconcileLoop;
  readonly #written: WrittenFiles;
  readonly #folders: FolderWatch;
  readonly #listeners: ListenerWatch;
  readonly #unknown = new UnknownTasks();
  /** The session has ended while unknown tasks were kept, and no leader has listed its tasks since. */
  #awaitsList = false;
  #isStopped = false;
  /** Whether a manager has sent all tasks of this node. Only then can orphans be recognized. */
  #isComplete = false;
  /** Until when starts wait for a manager; undefined once one has sent all tasks. */
  #managersDueMs: number | undefined;
  /** Set from a failed write until a write succeeds. */
  #saveRetry: Timer | undefined;

  constructor(deps: WorkerDeps) {
    this.#deps = deps;
    this.#statuses = new InterimStatuses(deps);
    this.#files = new ReconcileLoop({
      ...deps,
      round: (signal) => abortable(this.#restoreFiles(), signal),
    });
    const runners = (): Runner[] => [...this.#runners.values()];
    this.#written = new WrittenFiles({ ...deps, anonymous: deps.volumes.anonymous, runners });
    this.#folders = new FolderWatch({ ...deps, runners });
    this.#listeners = new ListenerWatch({ ...deps, runners });
  }

  /** Resumes every saved task without asking a manager. */
  start(): void {
    this.#managersDueMs = this.#deps.clock.monotonic() + managersWaitMs;
    for (const stored of this.#deps.file.tasks.values()) this.#startRunner(stored);
    this.#files.start();
    this.#written.start();
    this.#folders.start();
    this.#listeners.start();
    this.#retryIfOutdated();
  }

  /**
   * Applies one message of the assignments stream. Resolves when it is durable, or the disk refuses
   * it or hangs: a failed write is repeated later, and must not cost the node its session.
   */
  async apply(message: AssignmentsMessage): Promise<void> {
    await this.#deps.marker.set();
    if (this.#isStopped) return;
    const isComplete = message.type === AssignmentsMessageType.COMPLETE;
    // The message wakes every runner: each task is in it, or is removed.
    if (isComplete) this.#managersDueMs = undefined;
    const saved: Promise<void>[] = [];
    if (isComplete) saved.push(...this.#dropUnlisted(message));
    for (const change of message.changes) {
      const assignment = change.assignment;
      if (assignment === undefined) continue;
      const isRemoval = change.action === AssignmentChangeAssignmentAction.REMOVE;
      this.#applyDependency(assignment.secret, assignment.config, isRemoval);
    }
    const hasDependency = message.changes.some(
      ({ assignment }) => (assignment?.secret ?? assignment?.config) !== undefined,
    );
    if (hasDependency) this.retry();
    for (const change of message.changes) {
      const task = change.assignment?.task;
      if (task === undefined) continue;
      const isRemoval = change.action === AssignmentChangeAssignmentAction.REMOVE;
      saved.push(isRemoval ? this.#remove(task.id) : this.#assign(task));
    }
    saved.push(this.#deps.dependencies.save());
    const saving = Promise.all(saved).then(() => this.#retryIfOutdated());
    await within(this.#deps.clock, saveWaitMsMax, saving);
    if (!isComplete) return;
    this.#isComplete = true;
    this.#files.wake();
  }

  /** Whether a manager has sent all tasks of this node. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Whether a container without a task is certainly unwanted. */
  get knowsOrphans(): boolean {
    return this.#isComplete && !this.#keepsUnknown;
  }

  get #keepsUnknown(): boolean {
    return this.#awaitsList || hasSeenLaterState(this.#deps.node?.());
  }

  /** The next leader may have the later state, which lacks the label and knows the kept tasks. */
  sessionEnded(): void {
    this.#awaitsList = this.#keepsUnknown;
  }

  /** Removes the tasks that were kept for an admin's decision, once that is made. */
  dropUnknown(): boolean {
    const ids = this.#keepsUnknown ? [] : this.#unknown.ids;
    for (const taskId of ids) void this.#remove(taskId);
    return ids.length > 0;
  }

  tasks(): readonly AssignedTask[] {
    return [...this.#runners.values()].map(({ task, status }) => ({
      task,
      status,
      containerId: this.#deps.executorOf(task).containerId(task),
    }));
  }

  /** The ids of the tasks whose containers may start without another assignment. */
  startingTasks(): string[] {
    return [...this.#runners].filter(([, runner]) => runner.isStarting).map(([taskId]) => taskId);
  }

  /** The ids of the tasks that ran when they were last seen; none if that may predate the boot. */
  startedTasks(): string[] {
    if (!this.#isComplete && !this.#deps.marker.wasSet) return [];
    return [...this.#runners.values()]
      .filter(({ task, isRemoved }) => !isRemoved && isActive(task.desiredState))
      .filter(({ status }) => status.state === TaskState.RUNNING)
      .map(({ task }) => task.id);
  }

  /** Call when something has arrived or ended that tasks may wait for. */
  retry(): void {
    for (const runner of this.#runners.values()) runner.retry();
  }

  /** Inspects every container again, as after a reconnect of the runtime. */
  recheck(): void {
    for (const runner of this.#runners.values()) runner.recheck();
  }

  /**
   * Removes containers whose task is not assigned to this node. Does nothing before the first
   * complete assignment, because until then the task may only be unknown.
   */
  async removeOrphans(): Promise<void> {
    if (!this.knowsOrphans) return;
    const found = await this.#deps.containers.containersByTask();
    const orphans = found.filter(({ taskId }) => !this.#runners.has(taskId));
    await Promise.all(
      orphans.map(async ({ taskId, containerId }) => {
        this.#deps.log.info('removing a container without an assigned task', {
          taskId,
          containerId,
        });
        await this.#deps.containers.removeOrphan(taskId, containerId).catch((error: unknown) => {
          this.#deps.log.warn('orphan not removed, will be retried', {
            err: explain(error),
            taskId,
          });
        });
      }),
    );
  }

  /** Stops the runners; containers keep running. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#saveRetry?.cancel();
    for (const runner of this.#runners.values()) runner.stop();
    await Promise.all([
      ...this.#loops,
      this.#files.stop(),
      this.#written.stop(),
      this.#folders.stop(),
      this.#listeners.stop(),
    ]);
    this.#statuses.flush();
    await this.#catchUp();
    await this.#deps.file.close();
  }

  /** No task starts after an aborted update, so nothing else would take its files back. */
  async #restoreFiles(): Promise<number> {
    const { containers, clock, log } = this.#deps;
    let dueAtMs = Number.POSITIVE_INFINITY;
    const survivors = this.#isComplete ? survivorsOf([...this.#runners.values()]) : [];
    // All queue at once, so that a task which is assigned later also brings its files later.
    await Promise.all(
      survivors.map((survivor) =>
        containers.restoreFiles?.(survivor).catch((error: unknown) => {
          log.warn('carried files not restored, will be retried', {
            err: explain(error),
            volume: survivor.volume,
          });
          dueAtMs = clock.now() + restoreRetryMs;
        }),
      ),
    );
    return dueAtMs;
  }

  #dropUnlisted(message: AssignmentsMessage): Promise<void>[] {
    const listed = message.changes.map(({ assignment }) => assignment);
    const ids = (values: readonly ({ readonly id: string } | undefined)[]): Set<string> =>
      new Set(values.flatMap((value) => (value === undefined ? [] : [value.id])));
    const tasks = ids(listed.map((assignment) => assignment?.task));
    // Large secrets and configs may follow in later messages: keep those of tasks that may still start.
    const needed = listed.flatMap((assignment) => neededIds(assignment?.task));
    this.#deps.dependencies.retain(
      new Set([...needed, ...ids(listed.map((assignment) => assignment?.secret))]),
      new Set([...needed, ...ids(listed.map((assignment) => assignment?.config))]),
    );
    const unlisted = [...this.#runners.values()].filter(({ task }) => !tasks.has(task.id));
    this.#awaitsList = false;
    if (!this.#keepsUnknown) return unlisted.map(({ task }) => this.#remove(task.id));
    for (const runner of unlisted) this.#unknown.add(runner);
    return [];
  }

  #applyDependency(
    secret: Secret | undefined,
    config: Config | undefined,
    isRemoval: boolean,
  ): void {
    const { dependencies } = this.#deps;
    if (secret !== undefined) {
      if (isRemoval) dependencies.removeSecret(secret.id);
      else dependencies.putSecret(secret);
    }
    if (config !== undefined) {
      if (isRemoval) dependencies.removeConfig(config.id);
      else dependencies.putConfig(config);
    }
  }

  #assign(task: Task): Promise<void> {
    this.#unknown.delete(task.id);
    const runner = this.#runners.get(task.id);
    if (runner === undefined) {
      this.#startRunner({ task, status: undefined, isRemoved: false });
      return this.#save({ kind: 'assign', task });
    }
    runner.update(task);
    if (hasListenersToReport(runner)) this.#listeners.wake();
    return this.#save({ kind: 'assign', task: runner.task });
  }

  async #remove(taskId: string): Promise<void> {
    const runner = this.#runners.get(taskId);
    if (runner === undefined || runner.isRemoved) return;
    runner.remove();
    this.#statuses.forget(taskId);
    await this.#save({ kind: 'removing', taskId });
  }

  #startRunner({ task, status, isRemoved }: StoredTask): void {
    const runner = new Runner(task, latestStatus(task, status), isRemoved, {
      ...this.#deps,
      executor: this.#deps.executorOf(task),
      awaitsManagers: () => this.#managersDueMs !== undefined && !this.#deps.isRefused(),
      restartAtMs: () => (this.#mayBeRetired ? undefined : this.#managersDueMs),
      startAtMs: () => this.#startAtMs(task),
      onStatus: (taskId, changed) => this.#saveStatus(taskId, changed),
      onForgotten: (taskId) => this.#forget(taskId),
    });
    this.#runners.set(task.id, runner);
    if (status !== undefined && !isRemoved) this.#deps.reporter.offer(task.id, status);
    const loop: Promise<void> = runner
      .run()
      .catch(this.#deps.onBroken)
      .finally(() => this.#loops.delete(loop));
    this.#loops.add(loop);
  }

  /**
   * Whether the managers may have given the addresses of the tasks to others: they refuse the node,
   * or have heard from an earlier run of the agent what it may not have saved.
   */
  get #mayBeRetired(): boolean {
    const { isRefused, marker } = this.#deps;
    return isRefused() || (marker.wasSet && this.#managersDueMs !== undefined);
  }

  /** Saved tasks wait for the managers. No task starts while it may be retired. */
  #startAtMs(task: Task): number {
    const { clock, node } = this.#deps;
    if (this.#mayBeRetired) return clock.monotonic() + managersWaitMs;
    if (this.#unknown.blocks(task, node?.())) return clock.monotonic() + unknownRetryMs;
    return this.#managersDueMs ?? 0;
  }

  #saveStatus(taskId: string, status: TaskStatus): void {
    const runner = this.#runners.get(taskId);
    if (runner?.isRemoved === false) this.#statuses.offer(runner.task, status);
    if (status.state >= TaskState.RUNNING && carriesFiles(runner?.task.spec)) this.#files.wake();
    if (runner !== undefined && mayHaveFiles(runner)) this.#written.wake();
    if (isTerminal(status.state)) this.#retryHeirsOf(runner);
    if (runner !== undefined && foldersOf(runner.task).length > 0) this.#folders.wake();
    if (runner !== undefined && hasListenersToReport(runner)) this.#listeners.wake();
    void this.#save({ kind: 'status', taskId, status });
  }

  /** A task that inherits anonymous volumes waits until the former one has stopped. */
  #retryHeirsOf(ended: Runner | undefined): void {
    if (!ended?.status.container?.anonymousPaths.length) return;
    const firstTaskId = firstTaskIdOf(ended.task);
    for (const other of this.#runners.values())
      if (other !== ended && firstTaskIdOf(other.task) === firstTaskId) other.retry();
  }

  #forget(taskId: string): void {
    this.#retryHeirsOf(this.#runners.get(taskId));
    if (carriesFiles(this.#runners.get(taskId)?.task.spec)) this.#files.wake();
    this.#runners.delete(taskId);
    this.#unknown.delete(taskId);
    this.#statuses.forget(taskId);
    void this.#save({ kind: 'forget', taskId });
  }

  /** Never rejects. After a crash, the containers and the managers show what the file does not. */
  async #save(change: TaskChange): Promise<void> {
    if (this.#isStopped) return;
    try {
      await this.#deps.file.append([change]);
    } catch (error) {
      if (this.#saveRetry !== undefined) return;
      this.#deps.log.error('the tasks were not saved; retrying', { err: explain(error) });
      void this.#deps.diskWatch?.check();
      this.#retryLater();
    }
  }

  #retryIfOutdated(): void {
    const { file, dependencies } = this.#deps;
    const isOutdated = file.isOutdated || dependencies.isOutdated;
    if (isOutdated && this.#saveRetry === undefined) this.#retryLater();
  }

  #retryLater(): void {
    if (this.#isStopped) return;
    this.#saveRetry = this.#deps.clock.schedule(saveRetryMs, async () => {
      await this.#catchUp();
      this.#saveRetry = undefined;
      this.#retryIfOutdated();
    });
  }

  async #catchUp(): Promise<void> {
    await this.#deps.dependencies.save();
    await this.#deps.file.catchUp().catch((error: unknown) => {
      this.#deps.log.debug('the tasks were not saved', { err: explain(error) });
    });
  }
}

/**
 * The ids of the secrets and configs that the task refers to; none if it has ended or must stop. The
 * leader does not send those, so it would never remove them either.
 */
function neededIds(task: Task | undefined): readonly string[] {
  if (task === undefined || isTerminal(observedState(task)) || !isActive(task.desiredState))
    return [];
  const { secrets = [], configs = [] } = task.spec?.container ?? {};
  return [
    ...secrets.flatMap(({ secretId }) => [secretId, `${secretId}.${task.id}`]),
    ...configs.map(({ configId }) => configId),
  ];
}

/** The managers or this node's disk may have the newer status: states only move forward. */
function latestStatus(task: Task, stored: TaskStatus | undefined): TaskStatus {
  const known = task.status ?? createTaskStatus();
  return stored !== undefined && stored.state >= known.state ? stored : known;
}
