/**
 * One place to ask about a container of this node, no matter whether a task of a service or
 * `docker run` made it.
 */

import { ShoalError } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import { abortable } from '#lib/signal';
import { removedLogMs } from '#model/logging/removed-log';
import type { ProcessStreams } from '../runtime/process.ts';
import type { AttachOptions, ContainerInfo, Containers, Runtime } from '../runtime/types.ts';
import { ContainerFiles, type ContainerFilesDeps } from './container-files.ts';
import { Execs, type ExecsDeps } from './execs.ts';
import { killContainer } from './kill.ts';
import type { Standalone } from './standalone/standalone.ts';
import type { WaitCondition } from './standalone/waits.ts';
import { type UsageDeps, watchUsage } from './stats/watch-usage.ts';
import { listProcesses, type ProcessTable } from './top.ts';
import type { ContainerUsage } from './usage.ts';

/** What only the containers of `docker run` and `docker create` can do. */
export type StandaloneContainers = Pick<
  Standalone,
  | 'create'
  | 'start'
  | 'restart'
  | 'remove'
  | 'update'
  | 'connect'
  | 'disconnect'
  | 'unlink'
  | 'find'
  | 'damageOf'
  | 'onRemoved'
>;

/** The containers of `docker run`, which have a life of their own on this node. */
export type OwnContainers = StandaloneContainers &
  Pick<Standalone, 'attach' | 'rename' | 'wait' | 'kill' | 'stopContainer'>;

export interface NodeContainersDeps extends ExecsDeps, UsageDeps, ContainerFilesDeps {
  readonly runtime: Runtime;
  readonly own: OwnContainers;
  readonly runCommand: RunCommand;
}

export class NodeContainers {
  readonly execs: Execs;
  readonly files: ContainerFiles;
  readonly #deps: NodeContainersDeps;

  constructor(deps: NodeContainersDeps) {
    this.#deps = deps;
    this.execs = new Execs(deps);
    this.files = new ContainerFiles(deps);
  }

  get standalone(): StandaloneContainers {
    return this.#deps.own;
  }

  get #runtime(): Containers {
    return this.#deps.runtime.containers;
  }

  // These calls are the same for both kinds of containers.
  readonly list: Containers['list'] = (...args) => this.#runtime.list(...args);
  readonly inspect: Containers['inspect'] = (...args) => this.#runtime.inspect(...args);
  readonly logs: Containers['logs'] = (...args) => this.#runtime.logs(...args);
  readonly logAttributes: Containers['logAttributes'] = (...args) =>
    this.#runtime.logAttributes(...args);
  readonly writtenBytes: Containers['writtenBytes'] = (...args) =>
    this.#runtime.writtenBytes(...args);
  readonly changes: Containers['changes'] = (...args) => this.#runtime.changes(...args);
  readonly commit: Containers['commit'] = (...args) => this.#runtime.commit(...args);
  readonly resize: Containers['resize'] = (...args) => this.#runtime.resize(...args);
  readonly pause: Containers['pause'] = (...args) => this.#runtime.pause(...args);
  readonly resume: Containers['resume'] = (...args) => this.#runtime.resume(...args);

  /** See `Containers`. */
  damagedUsers(volume: string): readonly string[] {
    return this.#runtime.damagedUsers?.(volume) ?? [];
  }

  /** Whether `docker run` or `docker create` made the container. */
  isStandalone(id: string): boolean {
    return this.#deps.own.find(id) !== undefined;
  }

  /** Whether the process reads the end of its input when the client that attached first leaves. */
  endsInput(id: string): boolean {
    return this.#deps.own.find(id)?.shown?.config.StdinOnce === true;
  }

  /** The streams of the container's main process, or those of its next run. */
  attach(id: string, options: AttachOptions): Promise<ProcessStreams> {
    const { own, runtime } = this.#deps;
    return this.isStandalone(id) ? own.attach(id, options) : runtime.containers.attach(id, options);
  }

  /** Waits for what happens from now on. Resolves to the exit code. */
  async wait(id: string, condition: WaitCondition, signal: AbortSignal): Promise<number> {
    const { own, runtime } = this.#deps;
    if (this.isStandalone(id)) return own.wait(id, condition, signal);
    if (condition === 'removed') return this.#awaitRemoval(id, signal);
    // The container of a task runs only once.
    return (await runtime.containers.wait(id, signal)).code;
  }

  async #awaitRemoval(id: string, signal: AbortSignal): Promise<number> {
    const removed = Promise.withResolvers<number>();
    const unwatch = this.#deps.runtime.watch((event) => {
      if (event.kind === 'remove' && event.id === id) removed.resolve(event.info.exit?.code ?? 0);
    });
    try {
      // It may have gone before the watch began.
      if ((await this.inspect(id)) === undefined) removed.resolve(0);
      return await abortable(removed.promise, signal);
    } finally {
      unwatch();
    }
  }

  /** Removes the container of a task. Its log is kept, and its anonymous volumes stay with the task. */
  removeOfTask(id: string): Promise<void> {
    return this.#runtime.remove(id, removedLogMs);
  }

  kill(id: string, signal: string): Promise<void> {
    const { own } = this.#deps;
    return this.isStandalone(id) ? own.kill(id, signal) : killContainer(this.#deps, id, signal);
  }

  /**
   * Stops the container; the task that it belongs to is replaced under its restart policy. Without
   * `graceMs`, `taskGraceMs` applies to tasks. Returns false if the container did not run.
   */
  async stop(
    { id, state }: Pick<ContainerInfo, 'id' | 'state'>,
    graceMs: number | undefined,
    taskGraceMs: number,
  ): Promise<boolean> {
    const { own, runtime } = this.#deps;
    if (this.isStandalone(id)) return own.stopContainer(id, graceMs);
    if (state !== 'running' && state !== 'paused') return false;
    await runtime.containers.stop(id, graceMs ?? taskGraceMs);
    return true;
  }

  /** `psArgs` are options of ps(1). */
  async processes(id: string, psArgs: string): Promise<ProcessTable> {
    const { runtime, runCommand } = this.#deps;
    return listProcesses(psArgs, await runtime.containers.processIds(id), runCommand);
  }

  /** Samples of what the container uses; see `watchUsage`. */
  watchUsage(id: string, signal: AbortSignal): AsyncIterable<ContainerUsage | undefined> {
    return watchUsage(id, this.#deps, signal);
  }

  async rename(id: string, name: string): Promise<void> {
    if (this.isStandalone(id)) return this.#deps.own.rename(id, name);
    const message = 'containers of services are named after their tasks and cannot be renamed';
    throw new ShoalError('unimplemented', message);
  }
}
