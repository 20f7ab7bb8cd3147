/** Sends signals to containers, stops them with a grace period, and removes them. */

import { within } from '#lib/clock';
import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { sigkill, signalNumber } from '#model/kernel/signals';
import { hasReadableLog } from '#model/logging/log-driver';
import { ownerOf } from '#model/logging/log-owner';
import { Status } from '#proto/gen/containerd/task-types';
import { callOptions } from '../../containerd-client/connection.ts';
import type { ExitStatus } from '../../runtime/types.ts';
import { removeStrayBundle } from '../shims/stray-bundles.ts';
import { killCgroup, signalMember } from './cgroup.ts';
import type { ContainersDeps, ContainersOptions } from './deps.ts';
import type { ExitWatcher } from './exit-watcher.ts';
import { containerInfo } from './info.ts';
import type { ContainerRecord } from './record.ts';
import { isDeadShimError, type RecordStore } from './record-store.ts';

/** A process that survives SIGKILL for this long hangs in the kernel, e.g. on a dead NFS server. */
const killWaitMsMax = 20_000;

/** Readers of a removed container's log do not know its settings any more. */
function mayBeRead(record: ContainerRecord | undefined): boolean {
  const { driver, options } = record?.request.log ?? {};
  return hasReadableLog(driver, options);
}

export class Stopper {
  readonly #options: ContainersOptions;
  readonly #deps: ContainersDeps;
  readonly #records: RecordStore;
  readonly #exits: ExitWatcher;

  constructor(
    options: ContainersOptions,
    deps: ContainersDeps,
    records: RecordStore,
    exits: ExitWatcher,
  ) {
    this.#options = options;
    this.#deps = deps;
    this.#records = records;
    this.#exits = exits;
  }

  /** Errors: not_found, failed_precondition if the container is not running. */
  async kill(id: string, signal: string): Promise<void> {
    const number = signalNumber(signal);
    const record = await this.#records.get(id);
    const hasProcess = record.startedAt !== undefined && record.exit === undefined;
    if (hasProcess) this.#deps.emit({ kind: 'kill', id, signal: number });
    if (record.exit === undefined && (await this.#send(id, number, false))) {
      if (number === signalNumber(record.stopSignal)) await this.#thaw(id);
      return;
    }
    throw new ShoalError(
      'failed_precondition',
      `cannot send ${signal} to container ${record.request.name}: it is not running`,
    );
  }

  /** For a container that never started, this returns exit code 0 immediately. */
  async stop(id: string, graceMs: number, how?: 'kill'): Promise<ExitStatus> {
    const { clock } = this.#deps;
    const record = await this.#records.get(id);
    if (record.exit !== undefined) return record.exit;
    if (record.startedAt === undefined) {
      return { code: 0, exitedAt: new Date(clock.now()).toISOString(), oomKilled: false };
    }
    const finished = new AbortController();
    const ended = ignoreRejection(this.#exits.wait(id, finished.signal));
    try {
      if (how === 'kill') {
        await this.#thaw(id);
        return await this.#killAll(id, ended);
      }
      await this.#sendStopSignal(record);
      const exit = (await within(clock, graceMs, ended)) ?? (await this.#killAll(id, ended));
      this.#deps.emit({ kind: 'stop', id });
      return exit;
    } finally {
      finished.abort();
    }
  }

  /** Removes the container and all its data. Can be repeated after an interrupted removal. */
  async remove(id: string, keptLogMs: number): Promise<void> {
    const { connection, imageMounts, logs, removedLogs, forwarders, cgroups, clock } = this.#deps;
    const record = await this.#records.find(id);
    if (record?.startedAt !== undefined && record.exit === undefined) {
      const finished = new AbortController();
      const ended = ignoreRejection(this.#exits.wait(id, finished.signal));
      await this.#killAll(id, ended).finally(() => finished.abort());
    }
    await this.#exits.settled(id);
    // Another client or an interrupted start or removal may have left a task, even one that runs.
    if (record !== undefined) await killCgroup(cgroups, record.cgroupsPath, clock);
    await this.#exits.deleteTask(id);
    if (record !== undefined) await this.#removeBundle(id);
    if (record?.images !== undefined) await imageMounts.remove(record.images);
    const isKept = keptLogMs > 0 && mayBeRead(record);
    await logs.retire(id);
    // A log that stays is sent for as long as it is there.
    if (!isKept) await forwarders.finish(id);
    const { snapshotter } = this.#options;
    await Promise.all([
      unlessMissing(connection.clients.snapshots.remove({ snapshotter, key: id }, callOptions)),
      isKept ? removedLogs.keep(id, keptLogMs, record && ownerOf(record.request)) : logs.remove(id),
    ]);
    // Delete the record last, so that an interrupted removal can be found and repeated.
    await this.#records.delete(id);
    this.#exits.forget(id);
    if (record === undefined) return;
    this.#deps.emit({ kind: 'remove', id, info: containerInfo(record, undefined) });
  }

  /** A failure only leaves some files in memory. */
  async #removeBundle(id: string): Promise<void> {
    const { bundles } = this.#options;
    if (bundles === undefined) return;
    await removeStrayBundle(bundles, id).catch((error: unknown) => {
      this.#deps.logger.warn('cannot remove the bundle of a container', {
        id,
        reason: explain(error),
      });
    });
  }

  /** Sends it directly if possible: containerd would start runc for this one system call. */
  async #sendStopSignal({
    request: { id },
    stopSignal,
    cgroupsPath,
  }: ContainerRecord): Promise<void> {
    const signal = signalNumber(stopSignal);
    const task = (await this.#records.observe(id))?.task;
    this.#deps.emit({ kind: 'kill', id, signal });
    if (task?.status === Status.RUNNING && (await signalMember(cgroupsPath, task.pid, signal)))
      return;
    await this.#send(id, signal, false);
    await this.#thaw(id);
  }

  /** A paused container cannot handle its stop signal. */
  async #thaw(id: string): Promise<void> {
    if ((await this.#records.task(id))?.status !== Status.PAUSED) return;
    const { tasks } = this.#deps.connection.clients;
    await unlessMissing(tasks.resume({ containerId: id }, callOptions));
    this.#deps.emit({ kind: 'unpause', id });
  }

  /** Returns false if the process has already ended. */
  async #send(id: string, signal: number, all: boolean): Promise<boolean> {
    const { tasks } = this.#deps.connection.clients;
    try {
      await tasks.kill({ containerId: id, execId: '', signal, all }, callOptions);
      return true;
    } catch (error) {
      if (isShoalError(error, 'not_found') || isDeadShimError(error)) return false;
      // runc's error texts for a process that has just ended.
      if (isShoalError(error) && /already finished|not running/.test(error.message)) return false;
      throw error;
    }
  }

  async #killAll(id: string, ended: Promise<ExitStatus>): Promise<ExitStatus> {
    // On a busy disk, the record of an exit may take longer than the grace period.
    if (!this.#records.hasEnded(id)) {
      this.#deps.emit({ kind: 'kill', id, signal: sigkill });
      await this.#send(id, sigkill, true);
    }
    const exit = await within(this.#deps.clock, killWaitMsMax, ended);
    if (exit !== undefined) return exit;
    throw new ShoalError(
      'deadline_exceeded',
      `container ${id} did not end within ${killWaitMsMax} ms of SIGKILL: ` +
        'one of its processes hangs in the kernel (a network file system, a broken disk)',
    );
  }
}
