/**
 * Starts a container: creates its task and starts the process. A container starts only once unless
 * its request is restartable or its exit is unknown. The start is recorded while the task is being
 * created, so that after a power failure the container counts as one that ran.
 */

import { hasCode, isShoalError, ShoalError } from '#lib/errors';
import { createFifos } from '#lib/linux/files';
import { readKernelFile } from '#lib/linux/kernel-files';
import { noLogDriver } from '#model/logging/log-driver';
import { ownerOf } from '#model/logging/log-owner';
import { TaskError } from '#model/reasons/task';
import { idCount } from '#model/userns/ids';
import { Status } from '#proto/gen/containerd/task-types';
import type { Mount } from '#proto/gen/containerd/types';
import { runtimeReason } from '../../containerd-client/errors.ts';
import { stdinPath } from '../../logs/container-log.ts';
import { needsRunSpec } from '../../oci/run-spec.ts';
import { isFifo } from '../../pipes/fifo.ts';
import type { ContainerRequest } from '../../runtime/types.ts';
import type { MapLayers } from '../userns/mapped-mounts.ts';
import type { ContainersDeps } from './deps.ts';
import type { ExitWatcher } from './exit-watcher.ts';
import { type ContainerRecord, exitLabel, startedLabel } from './record.ts';
import type { RecordStore } from './record-store.ts';
import { requireOwnSubpaths, subpathMountsOf } from './subpath-check.ts';

/** runc takes 60 ms, but on a node that starts hundreds of containers it waits for a processor. */
const startDeadlineMs = 120_000;

/** Returns whether the call may have succeeded despite the error: then nothing must be undone. */
function isUncertain(error: unknown): boolean {
  return !isShoalError(error) || hasCode(error, 'unavailable', 'deadline_exceeded', 'cancelled');
}

/** The kernel says only "invalid argument" about a value for one of these cgroup files. */
const cgroupAdvice: Readonly<Record<string, string>> = {
  'cpu.rt_runtime_us': 'give --cgroup-parent a cgroup that has this much real-time budget left',
  'cpuset.cpus': 'give --cpuset-cpus processors that this node has (see lscpu)',
  'cpuset.mems': 'give --cpuset-mems NUMA nodes that this node has (see lscpu)',
};

function explainFailure(record: ContainerRecord, error: unknown): unknown {
  if (!isShoalError(error) || isUncertain(error)) return error;
  const message = runtimeReason(error);
  const advice = cgroupAdvice[/\/(cpu(?:set)?\.\w+): /.exec(message)?.[1] ?? ''];
  const isCommand = /executable file not found|exec: "|exec format error/.test(message);
  return new TaskError(
    isCommand ? 'bad-command' : 'not-started',
    'failed_precondition',
    `container ${record.request.name} cannot be started: ${message}${advice ? `: ${advice}` : ''}`,
    { cause: error },
  );
}

/** Creates a pipe for standard input. It stays open without input, as the shim opens both ends. */
async function createStdin(path: string): Promise<string> {
  if (!(await isFifo(path))) await createFifos([path]);
  return path;
}

/**
 * Whether the output goes through pipes, so that attached clients get it as it comes and the
 * process waits for them. Otherwise it goes to files, so that the process never waits, not even
 * while this daemon is down.
 */
function usesPipes({ tty, openStdin, isRestartable }: ContainerRequest, hasClients: boolean) {
  // The shim writes a terminal's output to the start of a file, over that of earlier runs.
  return hasClients || (tty && (openStdin || isRestartable === true));
}

/** Throws unless the process is in the user namespace that its container has asked for. */
function requireOwnIds({ name, firstId }: ContainerRequest, pid: number): void {
  if (firstId === undefined) return;
  const map = readKernelFile(`/proc/${pid}/uid_map`).trim().split(/\s+/).join();
  if (map === `0,${firstId},${idCount}`) return;
  throw new ShoalError('failed_precondition', `${name} did not get its own user namespace`);
}

export interface StarterDeps extends ContainersDeps {
  storeRunSpec(request: ContainerRequest): Promise<void>;
}

export class Starter {
  readonly #deps: StarterDeps;
  readonly #records: RecordStore;
  readonly #exits: ExitWatcher;

  constructor(deps: StarterDeps, records: RecordStore, exits: ExitWatcher) {
    this.#deps = deps;
    this.#records = records;
    this.#exits = exits;
  }

  /** Does nothing if the container runs. Errors: failed_precondition with the runtime's message. */
  async start(id: string, mounts: () => Promise<readonly Mount[]>): Promise<{ pid: number }> {
    const { attachments } = this.#deps.logs;
    try {
      const started = await this.#start(id, mounts);
      attachments.started(id);
      return started;
    } catch (error) {
      attachments.ended(id);
      throw error;
    }
  }

  async #start(id: string, mounts: () => Promise<readonly Mount[]>): Promise<{ pid: number }> {
    const record = await this.#records.get(id);
    const wasLost = record.exit?.isUnknown === true || record.exit?.isShimLost === true;
    const isRepeatable = record.request.isRestartable === true || wasLost;
    if (record.exit !== undefined && isRepeatable) {
      await this.#prepare(record);
      await this.#recreateTask(record, mounts);
    } else if (record.exit !== undefined || record.startedAt !== undefined) {
      const running = await this.#findStarted(record);
      if (running !== undefined) return running;
    } else {
      await this.#prepare(record);
      // There may have been runs before a failed start: continue their log.
      if (record.request.isRestartable === true) await this.#deps.logs.reopen(id);
      await this.#createMarkedTask(record, mounts);
    }
    // Wait before the process starts, so that its exit cannot be missed.
    this.#exits.follow(id);
    try {
      await this.#checkCreated(record);
      const { tasks } = this.#deps.connection.clients;
      // containerd reads the task again before it answers. A short process may have ended by then.
      const start = this.#exits.keepingTask(id, () =>
        tasks.start({ containerId: id, execId: '' }, { deadlineMs: startDeadlineMs }),
      );
      const started = await this.#records.starting(id, start);
      this.#deps.emit({ kind: 'start', id });
      return started;
    } catch (error) {
      // Delete the task; callers that wait for the container get the exit code of a killed one.
      if (!isUncertain(error)) await this.#exits.deleteTask(id);
      throw explainFailure(record, error);
    }
  }

  /** Checks what the runtime has made, before the container's own program runs. */
  async #checkCreated(record: ContainerRecord): Promise<void> {
    const { request } = record;
    const mounts = subpathMountsOf(record);
    if (mounts.length === 0 && request.firstId === undefined) return;
    const task = await this.#records.task(request.id);
    if (task === undefined) return;
    requireOwnIds(request, task.pid);
    await requireOwnSubpaths(`/proc/${task.pid}/root`, mounts);
  }

  /** A failure here leaves the state of the container as it is. */
  async #prepare({ request, exit }: ContainerRecord): Promise<void> {
    await this.#deps.forwarders.requireSocket(request.log);
    if (exit === undefined && !needsRunSpec(request)) return;
    // The end of the previous run releases its shared memory.
    if (exit !== undefined) await this.#exits.settled(request.id);
    await this.#deps.storeRunSpec(request);
  }

  /** Meanwhile there is a start mark but no task, which must not count as a lost container. */
  async #createMarkedTask(
    record: ContainerRecord,
    mounts: () => Promise<readonly Mount[]>,
  ): Promise<void> {
    const { id } = record.request;
    this.#exits.beginStart(id);
    let created: PromiseSettledResult<unknown>;
    try {
      created = await this.#createTask(record, await mounts());
      if (created.status === 'rejected' && !isUncertain(created.reason)) {
        await this.#clearStart(record);
      }
    } finally {
      this.#exits.endStart(id);
    }
    if (created.status === 'fulfilled') return;
    // The task may exist nevertheless: then its exit must be recorded. Without the mark, nothing is
    // followed, because the task's absence would be taken for the end of the next attempt.
    if (isUncertain(created.reason)) this.#exits.follow(id);
    throw explainFailure(record, created.reason);
  }

  /** Keeps the files and the log of the previous run and deletes everything else. */
  async #recreateTask(
    record: ContainerRecord,
    mounts: () => Promise<readonly Mount[]>,
  ): Promise<void> {
    const { id } = record.request;
    await this.#exits.settled(id);
    await this.#exits.deleteTask(id);
    await this.#deps.logs.reopen(id);
    this.#exits.beginStart(id);
    try {
      await this.#records.mark(id, exitLabel, '');
    } catch (error) {
      this.#exits.endStart(id);
      throw error;
    }
    await this.#createMarkedTask(record, mounts);
  }

  /** Returns undefined if the task was created but not started, because this process crashed. */
  async #findStarted(record: ContainerRecord): Promise<{ pid: number } | undefined> {
    const { id, name } = record.request;
    const task = record.exit === undefined ? await this.#records.task(id) : undefined;
    if (task?.status === Status.CREATED) return undefined;
    if (task !== undefined && task.status !== Status.STOPPED) return { pid: task.pid };
    throw new ShoalError(
      'failed_precondition',
      `container ${name} has already run: create a new one instead of starting it again`,
    );
  }

  /** Returns how the creation has ended. Rejects if the start could not be marked. */
  async #createTask(
    record: ContainerRecord,
    rootfs: readonly Mount[],
  ): Promise<PromiseSettledResult<unknown>> {
    const { connection, imageMounts, mappedMounts, logs, forwarders, clock, shimGroups } =
      this.#deps;
    const { id, tty, openStdin, log } = record.request;
    const files = await logs.create(id);
    let paths = log?.driver === noLogDriver ? { stdout: '/dev/null', stderr: '/dev/null' } : files;
    if (usesPipes(record.request, logs.attachments.begin(id))) {
      paths = await logs.createPipes(id, tty);
    }
    const stdin = openStdin ? await createStdin(stdinPath(logs.folder(id))) : '';
    const startedAt = new Date(clock.now()).toISOString();
    const request = {
      containerId: id,
      stdin,
      stdout: paths.stdout,
      stderr: tty ? '' : paths.stderr,
      terminal: tty,
      checkpoint: undefined,
      options: undefined,
      taskApiAddress: '',
      taskApiVersion: 0,
    };
    const create = (mapLayers: MapLayers) =>
      shimGroups.create(record, (runtimePath) =>
        connection.clients.tasks.create(
          { ...request, rootfs: mapLayers(rootfs), runtimePath },
          { deadlineMs: startDeadlineMs },
        ),
      );
    const mapping = {
      request: record.request,
      root: rootfs,
      netnsPath: await this.#netnsOf(record),
    };
    const creating = mappedMounts.whileMapped(mapping, (mapLayers) =>
      imageMounts.whileMounted(record.images ?? [], mapLayers, () => create(mapLayers)),
    );
    const marking = this.#records.mark(id, startedLabel, startedAt);
    const following = logs
      .follow(id, log, ownerOf(record.request))
      .then(() => forwarders.follow(id, log));
    const [created, marked] = await Promise.allSettled([creating, marking, following]);
    if (marked.status === 'rejected') throw marked.reason;
    return created;
  }

  /** The network namespace of this run, which may be that of another container. */
  async #netnsOf({ request }: ContainerRecord): Promise<string | undefined> {
    if (request.firstId === undefined) return undefined;
    const { namespaces = [] } = (await this.#records.observe(request.id))?.spec().linux ?? {};
    return namespaces.find(({ type }) => type === 'network')?.path;
  }

  /** Clears the start mark after a failed start, so that the container can be started again. */
  async #clearStart(record: ContainerRecord): Promise<void> {
    const { id } = record.request;
    this.#deps.logs.createFailed(id);
    await this.#exits.settle(id);
    await this.#records.mark(id, startedLabel, '');
  }
}
