/**
 * Runs plugins on containerd, in a namespace of their own, where the code for containers never sees
 * them. Each run gets a new container on the plugin's root directory, so what it writes there stays.
 */
import { connect } from 'node:net';
import { join, posix } from 'node:path';
import { type Clock, sleep, within } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ignoreRejection } from '#lib/signal';
import { sigkill, signalNumber } from '#model/kernel/signals';
import { createContainer } from '#proto/gen/containerd/containers';
import { Options } from '#proto/gen/containerd/runc';
import { type Process, Status } from '#proto/gen/containerd/task-types';
import { CreateTaskRequest } from '#proto/gen/containerd/tasks';
import { createMount } from '#proto/gen/containerd/types';
import { createAny } from '#proto/gen/google';
import type { PluginHost } from '../../containerd/containerd.ts';
import { killCgroup } from '../../containerd/containers/cgroup.ts';
import { runtimeName } from '../../containerd/containers/deps.ts';
import { isDeadShimError } from '../../containerd/containers/record-store.ts';
import { type OutputFiles, StalledOutput } from '../../containerd/shims/stalled-output.ts';
import { type Clients, callOptions } from '../../containerd-client/connection.ts';
import { jsonAny, typeUrls } from '../../containerd-client/values.ts';
import { rawPaths } from '../../logs/container-log.ts';
import { type LogLimits, logLimits } from '../../logs/limits.ts';
import { LogCollector, watchFolder } from '../../logs/log-collector.ts';
import { specJson } from '../../oci/spec.ts';
import type { LogLine, LogQuery } from '../../runtime/types.ts';
import type { PluginRecord, PluginRunner } from '../types.ts';
import type { PluginMounts } from './mounts.ts';
import type { PluginPaths } from './paths.ts';
import { resolveSources, type SourcePaths } from './sources.ts';
import { renderPluginSpec } from './spec.ts';

/** runc waits for a processor while a node starts all its containers after a boot. */
const startOptions = { deadlineMs: 120_000 } as const;
/** A process that survives SIGKILL for this long hangs in the kernel. */
const killWaitMsMax = 20_000;
/** The pause before the next call while containerd restarts. */
const retryMs = 500;
/** `sun_path` has 108 bytes, with the final zero. */
const socketPathBytesMax = 107;
const pluginLogLimits: LogLimits = {
  ...logLimits,
  segmentBytesMax: 5 * 1024 * 1024,
  segmentsMax: 2,
  punchBytesMin: 1024 * 1024,
};

export interface RunnerOptions extends SourcePaths {
  readonly cgroupParent: string;
}

export interface RunnerDeps extends Pick<PluginHost, 'connection' | 'info' | 'cgroups' | 'signal'> {
  readonly paths: PluginPaths;
  readonly mounts: PluginMounts;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly log: Logger;
}

export class ContainerdRunner implements PluginRunner {
  readonly #options: RunnerOptions;
  readonly #deps: RunnerDeps;
  /** Of the plugins that run. */
  readonly #pids = new Map<string, number>();
  #collector: LogCollector | undefined;

  constructor(options: RunnerOptions, deps: RunnerDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  socketOf({ id, config }: PluginRecord): string {
    return join(this.#deps.paths.sockets(id), config.Interface.Socket);
  }

  propagatedOf(id: string): string {
    return this.#deps.paths.propagated(id);
  }

  async ensureStarted(record: PluginRecord): Promise<void> {
    const { id } = record;
    const task = await this.#task(id);
    if (task?.status === Status.RUNNING || task?.status === Status.PAUSED) {
      this.#pids.set(id, task.pid);
      return this.#logs.follow(id);
    }
    await this.#clear(id);
    await this.#prepareDirectories(record);
    await this.#createContainer(record);
    await this.#logs.reopen(id);
    const output = await this.#logs.create(id);
    await this.#logs.follow(id);
    const source = this.#deps.paths.root(record);
    const rootfs = [createMount({ type: 'bind', source, options: ['rbind', 'rw'] })];
    const { tasks } = this.#clients;
    try {
      const request = CreateTaskRequest.create({ containerId: id, rootfs, ...output });
      await tasks.create(request, startOptions);
      const { pid } = await tasks.start({ containerId: id, execId: '' }, startOptions);
      this.#pids.set(id, pid);
    } catch (error) {
      if (!isShoalError(error, 'unknown')) throw error;
      // containerd appends this word to the errors of runc.
      throw new ShoalError('failed_precondition', error.message.replace(/: unknown$/, ''));
    }
  }

  listens(record: PluginRecord): Promise<boolean> {
    return new Promise((resolve) => {
      const socket = connect(this.socketOf(record));
      socket.on('error', () => resolve(false));
      socket.on('connect', () => {
        socket.destroy();
        resolve(true);
      });
    });
  }

  async wait(id: string, signal: AbortSignal): Promise<number | undefined> {
    const code = await this.#awaitExit(id, signal);
    this.#pids.delete(id);
    return code;
  }

  async #awaitExit(id: string, signal: AbortSignal): Promise<number | undefined> {
    for (;;) {
      try {
        const request = { containerId: id, execId: '' };
        return (await this.#clients.tasks.wait(request, { signal })).exitStatus;
      } catch (error) {
        signal.throwIfAborted();
        if (isShoalError(error, 'not_found') || isDeadShimError(error)) return undefined;
      }
      await sleep(this.#deps.clock, retryMs, signal);
    }
  }

  async stop(id: string, graceMs: number): Promise<void> {
    const { disk, paths, mounts } = this.#deps;
    if ((await this.#task(id))?.status === Status.RUNNING) {
      await this.#signalAndWait(id, signalNumber('SIGTERM'), graceMs);
    }
    await this.#clear(id);
    await mounts.detachAll(paths.home(id));
    await disk.removeUntrusted([paths.sockets(id)]);
  }

  logs(id: string, query: LogQuery, signal: AbortSignal): AsyncIterable<readonly LogLine[]> {
    return this.#logs.read(id, query, signal);
  }

  removeLog(id: string): Promise<void> {
    return this.#logs.remove(id);
  }

  get #clients(): Clients {
    return this.#deps.connection().clients;
  }

  /** A node without plugins needs none. */
  get #logs(): LogCollector {
    if (this.#collector !== undefined) return this.#collector;
    const { paths, clock, log, signal } = this.#deps;
    const options = { root: paths.logs, limits: pluginLogLimits };
    this.#collector = new LogCollector(options, { clock, logger: log, watchFolder });
    void this.#collector.run(signal);
    // Otherwise a plugin would block on its output after the disk was full, and its volumes too.
    const running = async (): Promise<OutputFiles[]> =>
      [...this.#pids].map(([id, pid]) => {
        return { pid, hasTerminal: false, ...rawPaths(join(paths.logs, id)) };
      });
    new StalledOutput({ clock, logger: log, running }).start(signal);
    return this.#collector;
  }

  /** Undefined if there is no task. */
  async #task(id: string): Promise<Process | undefined> {
    try {
      const found = await this.#clients.tasks.get({ containerId: id, execId: '' }, callOptions);
      return found.process;
    } catch (error) {
      if (isShoalError(error, 'not_found') || isDeadShimError(error)) return undefined;
      throw error;
    }
  }

  /** Returns whether the process has ended in time. */
  async #signalAndWait(id: string, signal: number, limitMs: number): Promise<boolean> {
    const request = { containerId: id, execId: '', signal, all: signal === sigkill };
    // This fails if the process has just ended. The wait tells.
    await this.#clients.tasks.kill(request, callOptions).catch(() => undefined);
    const done = new AbortController();
    const ended = ignoreRejection(this.wait(id, done.signal).then(() => true));
    const hasEnded = await within(this.#deps.clock, limitMs, ended);
    done.abort();
    return hasEnded === true;
  }

  /** Removes what is left of the last run, but not its mounts. */
  async #clear(id: string): Promise<void> {
    const { cgroups, clock } = this.#deps;
    const { tasks, containers } = this.#clients;
    const status = (await this.#task(id))?.status;
    const isAlive = status !== undefined && status !== Status.STOPPED;
    if (isAlive && !(await this.#signalAndWait(id, sigkill, killWaitMsMax))) {
      const why = 'one of its processes hangs in the kernel (a network file system, a broken disk)';
      const message = `it did not end within ${killWaitMsMax} ms of SIGKILL: ${why}`;
      throw new ShoalError('deadline_exceeded', message);
    }
    this.#pids.delete(id);
    await unlessMissing(tasks.delete({ containerId: id }, callOptions));
    // After the death of a shim, nothing else ends the processes.
    await killCgroup(cgroups, posix.join(this.#options.cgroupParent, id), clock);
    await unlessMissing(containers.delete({ id }, callOptions));
    await this.#logs.finish(id);
  }

  async #prepareDirectories(record: PluginRecord): Promise<void> {
    const { disk, paths, mounts } = this.#deps;
    const socket = this.socketOf(record);
    if (Buffer.byteLength(socket) > socketPathBytesMax) {
      const message = `the path of its socket, ${socket}, is longer than ${socketPathBytesMax} bytes`;
      throw new ShoalError('failed_precondition', `${message}: choose a shorter exec root`);
    }
    await disk.removeUntrusted([paths.sockets(record.id)]);
    await disk.makeDirectory(paths.sockets(record.id), 0o700);
    if (record.config.PropagatedMount === '') return;
    const propagated = paths.propagated(record.id);
    await disk.makeDurableDirectory(propagated, 0o755);
    await mounts.share(propagated);
    await mounts.detachDead(propagated);
  }

  async #createContainer(record: PluginRecord): Promise<void> {
    const { disk, paths, info } = this.#deps;
    const { id } = record;
    const spec = renderPluginSpec({
      ...(await resolveSources(record, this.#options, disk)),
      ...{ record, info, cgroupParent: this.#options.cgroupParent },
      ...{ sockets: paths.sockets(id), propagated: paths.propagated(id) },
    });
    const value = Options.encode(Options.create());
    const container = createContainer({
      id,
      labels: { 'shoal/plugin': record.name },
      runtime: { name: runtimeName, options: createAny({ type_url: typeUrls.runcOptions, value }) },
      spec: jsonAny(typeUrls.spec, specJson(spec)),
    });
    await this.#clients.containers.create({ container }, callOptions);
  }
}
