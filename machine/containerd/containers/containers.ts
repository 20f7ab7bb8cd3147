/**
 * The containers of a node, managed through containerd. All state is in containerd, so that after a
 * crash the next process sees the same containers in the same state.
 */

import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { within } from '#lib/clock';
import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { abortable } from '#lib/signal';
import { hasReadableLog, noLogDriver, unreadableLogText } from '#model/logging/log-driver';
import { shownAttributes } from '#model/logging/log-origin';
import { type LogOwner, ownerOf } from '#model/logging/log-owner';
import { Status } from '#proto/gen/containerd/task-types';
import type { Mount } from '#proto/gen/containerd/types';
import { callOptions } from '../../containerd-client/connection.ts';
import { ignoreFailure } from '../../containerd-client/errors.ts';
import { commitContainer } from '../../images/commit.ts';
import type { CommitRequest } from '../../images/types.ts';
import { rawPaths } from '../../logs/container-log.ts';
import { SharedMemory } from '../../oci/shared-memory.ts';
import { cdiDirectories } from '../../runtime/access.ts';
import type {
  ContainerProcess,
  ProcessRequest,
  ProcessStreams,
  TerminalSize,
} from '../../runtime/process.ts';
import type {
  AttachOptions,
  ContainerCgroup,
  ContainerInfo,
  ContainerRequest,
  ContainerRoot,
  Containers,
  ExecResult,
  ExitStatus,
  FileChange,
  LogLine,
  LogQuery,
  ResourceRequest,
} from '../../runtime/types.ts';
import { ContainerRoots } from '../files/container-roots.ts';
import { ExecProcesses } from '../processes/exec-processes.ts';
import { attach } from '../processes/main-process.ts';
import { type OutputFiles, StalledOutput } from '../shims/stalled-output.ts';
import { IdReservations } from '../userns/reservations.ts';
import { mountOf } from './cgroup.ts';
import { connectToPort } from './connect.ts';
import { Creator } from './creator.ts';
import type { ContainersDeps, ContainersOptions } from './deps.ts';
import { ExecRunner } from './exec.ts';
import { ExitWatcher } from './exit-watcher.ts';
import { containerInfo } from './info.ts';
import { InitLayer } from './init-layer.ts';
import { type ContainerRecord, nameLabel } from './record.ts';
import { type ObservedContainer, RecordStore } from './record-store.ts';
import { Starter } from './starter.ts';
import { Stopper } from './stopper.ts';
import { storeRunSpec } from './store-run-spec.ts';
import { updateContainer } from './updater.ts';

/**
 * Limit of concurrent starts, and also of concurrent removals. Measured: two starts per processor
 * keep a machine busy, four are not faster.
 */
const startsMax = 8;
/** Limit of concurrent exec commands, such as health checks. */
const execsMax = 8;
/** The daemon's start waits this long for work that needs shims, so one that hangs cannot stop it. */
const shimWaitMsMax = 2_000;

export class ContainerdContainers implements Containers {
  readonly #deps: ContainersDeps;
  readonly #records: RecordStore;
  readonly #exits: ExitWatcher;
  readonly #creation: Creator;
  readonly #initLayer = new InitLayer();
  readonly #start: Starter;
  readonly #ending: Stopper;
  readonly #exec: ExecRunner;
  readonly #processes: ExecProcesses;
  readonly #roots: ContainerRoots;
  readonly #sharedMemory: SharedMemory;
  readonly #ids: IdReservations;
  readonly #snapshotter: string;
  /** A starting container keeps a processor busy: more at once would only delay each of them. */
  readonly #starts: Limiter;
  readonly #removals: Limiter;
  readonly #execs: Limiter;
  /** Caches the root mounts of containers between `create` and `start`. */
  readonly #mounts = new Map<string, readonly Mount[]>();

  /** `signal` ends all waits and log copies. Containers keep running. */
  constructor(options: ContainersOptions, deps: ContainersDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#starts = new Limiter(startsMax, deps.clock);
    this.#removals = new Limiter(startsMax, deps.clock);
    this.#execs = new Limiter(execsMax, deps.clock);
    this.#snapshotter = options.snapshotter;
    this.#records = new RecordStore(deps.connection);
    this.#ids = new IdReservations(this.#records);
    const sharedMemory = new SharedMemory(join(options.execRoot, 'shared-memory'));
    this.#sharedMemory = sharedMemory;
    const handleExit = (id: string, exit: ExitStatus): void => {
      sharedMemory.release(id).catch((error: unknown) => {
        deps.logger.warn('cannot release shared memory', { id, reason: explain(error) });
      });
      deps.emit({ kind: 'exit', id, exit });
    };
    this.#exits = new ExitWatcher(deps, this.#records, handleExit, signal);
    this.#creation = new Creator(options, deps, this.#records);
    const runDeps = {
      ...deps,
      records: this.#records,
      cdiDirectories,
      sharedMemory,
      inspect: (id: string) => this.inspect(id),
    };
    this.#start = new Starter(
      { ...deps, storeRunSpec: (request) => storeRunSpec(request, runDeps) },
      this.#records,
      this.#exits,
    );
    this.#ending = new Stopper(options, deps, this.#records, this.#exits);
    // In memory, so that health checks work on a full disk.
    this.#exec = new ExecRunner(join(options.execRoot, 'exec-output'), runDeps);
    this.#processes = new ExecProcesses(join(options.execRoot, 'process-pipes'), runDeps, signal);
    this.#roots = new ContainerRoots({
      ...deps,
      ...options,
      mountPoint: join(options.execRoot, 'container-files'),
      rootMounts: async (id) => {
        const mounts = await this.#creation.mounts(id);
        // The files of a container must stay readable on a full disk.
        return this.#initLayer.addTo(mounts).catch(() => mounts);
      },
    });
    const stalled = new StalledOutput({ ...deps, running: () => this.#outputFiles() });
    deps.logs.onFailure = () => stalled.wake();
    stalled.start(signal);
  }

  reserveIds(id: string): Promise<number> {
    return this.#ids.reserve(id);
  }

  async usernsObstacle(image: string): Promise<string> {
    const { store, owners } = this.#deps;
    const info = await store.find(image);
    if (info === undefined) return '';
    const { chainId } = await store.details(info.targetDigest);
    return (await unlessMissing(owners.obstacle(chainId))) ?? '';
  }

  async create(request: ContainerRequest): Promise<void> {
    this.#mounts.set(request.id, await this.#creation.create(request));
  }

  async start(id: string): Promise<{ pid: number }> {
    await this.#roots.whenClosed(id);
    return this.#starts.run(async () => {
      const mounts = async (): Promise<readonly Mount[]> =>
        this.#initLayer.addTo(this.#mounts.get(id) ?? (await this.#creation.mounts(id)));
      const { pid } = await this.#start.start(id, mounts);
      this.#mounts.delete(id);
      return { pid };
    });
  }

  wait(id: string, signal: AbortSignal): Promise<ExitStatus> {
    return this.#exits.wait(id, signal);
  }

  stop(id: string, graceMs: number, how?: 'kill'): Promise<ExitStatus> {
    return this.#ending.stop(id, graceMs, how);
  }

  kill(id: string, signal: string): Promise<void> {
    return this.#ending.kill(id, signal);
  }

  async remove(id: string, keptLogMs = 0): Promise<void> {
    await this.#removals.run(() => this.#ending.remove(id, keptLogMs));
    await this.#sharedMemory.release(id);
    await this.#deps.mappedMounts.release(id);
    this.#ids.release(id);
    this.#mounts.delete(id);
  }

  async inspect(id: string): Promise<ContainerInfo | undefined> {
    const starting = this.#exits.starting();
    const observed = await this.#records.observe(id);
    return observed && this.#infoOf(observed, starting);
  }

  async list(): Promise<readonly ContainerInfo[]> {
    const starting = this.#exits.starting();
    return (await this.#records.observeAll()).map((observed) => this.#infoOf(observed, starting));
  }

  /** A container that waits for its task has not ended. `starting` is from before the observation. */
  #infoOf({ record, task }: ObservedContainer, starting: ReadonlySet<string>): ContainerInfo {
    const { id } = record.request;
    const isStarting = task === undefined && (starting.has(id) || this.#exits.starting().has(id));
    return containerInfo(record, isStarting ? { status: Status.CREATED, pid: 0 } : task);
  }

  damagedUsers(volume: string): readonly string[] {
    return this.#records.damagedUsers(volume);
  }

  writtenBytes(id: string, signal: AbortSignal): Promise<number> {
    return this.#deps.store.snapshotBytes(id, { signal });
  }

  async *logs(
    id: string,
    query: LogQuery,
    signal: AbortSignal,
  ): AsyncGenerator<readonly LogLine[]> {
    const { logs, removedLogs } = this.#deps;
    // Taken before the record, so that it cannot belong to a later run.
    const settled = this.#exits.settled(id);
    const record = await this.#records.find(id);
    if (record === undefined) {
      if (!removedLogs.has(id)) throw new ShoalError('not_found', `No such container: ${id}`);
      yield* logs.read(id, query, signal);
      return;
    }
    const { name, log } = record.request;
    if (log?.driver === noLogDriver) {
      const message = `container ${name} keeps no log: its log driver is "${noLogDriver}"`;
      throw new ShoalError('unimplemented', message);
    }
    if (!hasReadableLog(log?.driver, log?.options)) {
      throw new ShoalError('unimplemented', unreadableLogText);
    }
    // The exit is reported before the last lines are in the log.
    if (record.exit !== undefined && !query.follow) await abortable(settled, signal);
    yield* logs.read(id, query, signal);
  }

  /** The owners of the logs of existing containers, by container id. */
  async logOwners(): Promise<ReadonlyMap<string, LogOwner | undefined>> {
    const records = await this.#records.all();
    return new Map(records.map(({ request }) => [request.id, ownerOf(request)]));
  }

  async logAttributes(id: string): Promise<Readonly<Record<string, string>>> {
    const { options } = (await this.#records.find(id))?.request.log ?? {};
    const origin = options === undefined ? undefined : await this.#deps.originOf(id);
    return options === undefined || origin === undefined ? {} : shownAttributes(options, origin);
  }

  exec(id: string, command: readonly string[], timeoutMs: number): Promise<ExecResult> {
    return this.#execs.run(() => this.#exec.exec(id, command, timeoutMs));
  }

  startProcess(id: string, request: ProcessRequest): Promise<ContainerProcess> {
    return this.#processes.start(id, request);
  }

  attach(id: string, options: AttachOptions = {}): Promise<ProcessStreams> {
    const closeInput = (of: string): Promise<void> => this.#closeInput(of);
    return attach(id, options, { records: this.#records, logs: this.#deps.logs, closeInput });
  }

  async connect(id: string, port: number, signal: AbortSignal): Promise<Duplex> {
    const container = await this.inspect(id);
    if (container === undefined) throw new ShoalError('not_found', `No such container: ${id}`);
    return connectToPort(container, port, signal);
  }

  async resize(id: string, { columns, rows }: TerminalSize): Promise<void> {
    const request = { containerId: id, execId: '', width: columns, height: rows };
    await this.#act(id, this.#deps.connection.clients.tasks.resizePty(request, callOptions));
  }

  async pause(id: string): Promise<void> {
    const pausing = this.#deps.connection.clients.tasks.pause({ containerId: id }, callOptions);
    await this.#act(id, this.#records.changing(id, pausing));
  }

  async resume(id: string): Promise<void> {
    await this.#act(
      id,
      this.#deps.connection.clients.tasks.resume({ containerId: id }, callOptions),
    );
  }

  async processIds(id: string): Promise<readonly number[]> {
    const listing = this.#deps.connection.clients.tasks.listPids({ containerId: id }, callOptions);
    return (await this.#act(id, listing)).processes.map(({ pid }) => pid);
  }

  /** Does nothing if the container has ended. */
  async #closeInput(id: string): Promise<void> {
    const request = { containerId: id, execId: '', stdin: true };
    await ignoreFailure(this.#deps.connection.clients.tasks.closeIO(request, callOptions));
  }

  async #act<T>(id: string, call: Promise<T>): Promise<T> {
    try {
      return await call;
    } catch (error) {
      if (!isShoalError(error) || error.code === 'unavailable') throw error;
      const { request } = await this.#records.get(id);
      const reason = error.code === 'not_found' ? 'it is not running' : error.message;
      throw new ShoalError('failed_precondition', `container ${request.name}: ${reason}`, {
        cause: error,
      });
    }
  }

  async rename(id: string, name: string): Promise<void> {
    await this.#records.get(id);
    await this.#records.mark(id, nameLabel, name);
  }

  update(id: string, resources: ResourceRequest): Promise<void> {
    return updateContainer(id, resources, this.#deps, this.#records);
  }

  async cgroup(id: string): Promise<ContainerCgroup> {
    const { cgroupsPath } = await this.#records.get(id);
    const { cgroups } = this.#deps;
    const directoryOf = (controller: string): string | undefined => {
      const mount = mountOf(cgroups, controller);
      return mount && join(mount, cgroupsPath);
    };
    return { version: cgroups.version, directoryOf };
  }

  openRoot(id: string, scope: 'all' | 'own' = 'all'): Promise<ContainerRoot> {
    return this.#roots.open(id, scope);
  }

  changes(id: string, signal: AbortSignal): Promise<readonly FileChange[]> {
    return this.#roots.changes(id, signal);
  }

  async commit(id: string, request: CommitRequest, signal: AbortSignal): Promise<string> {
    const { imageId = '' } = await this.#records.get(id);
    const mounts = await this.#creation.mounts(id);
    const deps = { ...this.#deps, snapshotter: this.#snapshotter };
    return commitContainer(deps, { id, imageId, mounts }, request, signal);
  }

  /** Takes over the processes that an earlier run of this program started in containers. */
  async adoptProcesses(): Promise<void> {
    await within(this.#deps.clock, shimWaitMsMax, this.#processes.adopt());
  }

  /** Called when containerd reports that a record was deleted. */
  recordDeletion(id: string): void {
    this.#records.invalidate(id);
  }

  /** Called for OOM events from containerd. */
  recordOom(id: string): void {
    this.#exits.recordOom(id);
  }

  /**
   * Follows the exits and logs of all running containers that containerd has. Call this after the
   * start of this process and after a broken connection. Logs continue where they stopped.
   */
  async reconcile(): Promise<void> {
    const records = await this.#records.load();
    const tasks = await within(this.#deps.clock, shimWaitMsMax, this.#settleExited(records));
    const known = new Set(records.map((record) => record.request.id));
    for (const error of this.#records.damaged) this.#deps.logger.error(explain(error));
    for (const { request, startedAt, exit } of records) {
      if (startedAt === undefined) continue;
      const { id, log } = request;
      if (exit === undefined) {
        const isCutOff = tasks?.has(id) === false;
        await this.#ofOneLog(id, this.#deps.logs.follow(id, log, ownerOf(request), isCutOff));
        this.#exits.follow(id);
      }
      // Also that of an ended container, whose last lines may still wait.
      await this.#ofOneLog(id, this.#deps.forwarders.follow(id, log));
    }
    this.#deps.shims.release();
    for (const id of await this.#deps.logs.list()) {
      if (!known.has(id)) await this.#ofOneLog(id, this.#removeStrayLog(id));
    }
  }

  /** Only logs a failure of the files: a damaged log must not affect other containers. */
  async #ofOneLog(id: string, work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      if (isShoalError(error, 'unavailable') || isShoalError(error, 'deadline_exceeded'))
        throw error;
      const fields = { folder: this.#deps.logs.folder(id), reason: explain(error) };
      this.#deps.logger.error('the log of a container cannot be used', fields);
    }
  }

  /**
   * Deletes the tasks whose exits were recorded before a crash of this process. Never rejects: the
   * container's removal or next start tries again. Returns containerd's tasks, if it has listed them.
   */
  async #settleExited(records: readonly ContainerRecord[]) {
    const report = (error: unknown): undefined => {
      this.#deps.logger.warn('cannot delete the task of an ended container', {
        reason: explain(error),
      });
    };
    const tasks = await this.#records.tasks().catch(report);
    const settle = async (id: string): Promise<void> => {
      // The container may have started again while containerd made the list.
      const record = await this.#records.find(id);
      if (record?.startedAt === undefined || record.exit === undefined) return;
      await this.#exits.settled(id);
      await this.#ofOneLog(
        id,
        this.#deps.logs.follow(id, record.request.log, ownerOf(record.request)),
      );
      await this.#exits.settle(id);
    };
    const ids = records.flatMap(({ request: { id }, exit }) => (exit && tasks?.has(id) ? id : []));
    await Promise.all(ids.map((id) => settle(id).catch(report)));
    return tasks;
  }

  async #removeStrayLog(id: string): Promise<void> {
    const { logs, removedLogs } = this.#deps;
    if ((await this.#records.find(id)) !== undefined || (await removedLogs.adopt(id))) return;
    await logs.remove(id);
  }

  /** The running containers whose shims write their output to files. */
  async #outputFiles(): Promise<readonly OutputFiles[]> {
    const { logs } = this.#deps;
    return (await this.list()).flatMap(({ id, pid, request }) => {
      const hasFiles = request.log?.driver !== noLogDriver && !logs.isPiped(id);
      return pid !== 0 && hasFiles
        ? [{ pid, hasTerminal: request.tty, ...rawPaths(logs.folder(id)) }]
        : [];
    });
  }
}
