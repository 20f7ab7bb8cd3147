/**
 * Runs a command inside a running container, e.g. a health check. The output goes to a regular
 * file, which a crash of this process cannot block and which is truncated when it grows too large.
 */

import { watch } from 'node:fs';
import { mkdir, open, rm, stat, truncate } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { within } from '#lib/clock';
import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { signalProcess } from '#lib/process/start';
import { isNestedChild } from '#lib/process-identity';
import { ignoreRejection } from '#lib/signal';
import { sigkill } from '#model/kernel/signals';
import { callOptions } from '../../containerd-client/connection.ts';
import { runtimeReason } from '../../containerd-client/errors.ts';
import { jsonAny, textOf, typeUrls } from '../../containerd-client/values.ts';
import { plainExecContext, plainExecRequest, renderExecProcess } from '../../oci/exec-process.ts';
import type { OciSpec } from '../../oci/oci.ts';
import type { ExecResult } from '../../runtime/types.ts';
import { type OomScoreDeps, passOomScore } from '../processes/oom-score.ts';
import type { ContainersDeps } from './deps.ts';

/** Docker's limit for the output of a health check. */
const outputBytesMax = 4096;
const outputFileBytesMax = 1024 * 1024;
/** Starting a process in a container takes about 70 ms. */
const execStartDeadlineMs = 60_000;
const killWaitMs = 10_000;

async function readStart(path: string): Promise<string> {
  const handle = await open(path, 'r');
  try {
    const buffer = Buffer.alloc(outputBytesMax);
    const { bytesRead } = await handle.read(buffer, 0, outputBytesMax, 0);
    return buffer.toString('utf8', 0, bytesRead);
  } finally {
    await handle.close();
  }
}

export class ExecRunner {
  /** The directory for the output of commands. */
  readonly #folder: string;
  readonly #deps: ContainersDeps & OomScoreDeps;

  constructor(folder: string, deps: ContainersDeps & OomScoreDeps) {
    this.#folder = folder;
    this.#deps = deps;
  }

  /**
   * Errors: not_found; failed_precondition if the container is not running or the command cannot be
   * started or killed; unavailable if the container is paused; unavailable and deadline_exceeded if
   * containerd does not answer.
   */
  async exec(id: string, command: readonly string[], timeoutMs: number): Promise<ExecResult> {
    if (command.length === 0) {
      throw new ShoalError('invalid_argument', `no command to run in container ${id}`);
    }
    const execId = `exec-${Buffer.from(this.#deps.random.bytes(12)).toString('hex')}`;
    const file = join(this.#folder, execId);
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    await (await open(file, 'ax', 0o600)).close();
    const watcher = watch(file, { persistent: false }, () => this.#truncateOutput(file));
    try {
      const code = await this.#run(id, execId, command, file, timeoutMs);
      return { code, output: await readStart(file) };
    } finally {
      watcher.close();
      await rm(file, { force: true });
    }
  }

  async #run(
    id: string,
    execId: string,
    command: readonly string[],
    file: string,
    timeoutMs: number,
  ): Promise<number> {
    const { tasks } = this.#deps.connection.clients;
    const process = await this.#process(id, command);
    // If both streams have the same path, containerd's shim closes it when the first stream ends
    // and loses the rest of the other. With a different spelling the shim opens the file twice.
    const stderr = `${dirname(file)}/./${basename(file)}`;
    const io = { stdin: '', stdout: file, stderr, terminal: false };
    const spec = jsonAny(typeUrls.process, process);
    const ids = { containerId: id, execId };
    await this.#translateErrors(id, tasks.exec({ ...ids, ...io, spec }, callOptions));
    try {
      // If the start fails, no code awaits this promise.
      const ended = ignoreRejection(tasks.wait(ids));
      const starting = tasks.start(ids, { deadlineMs: execStartDeadlineMs });
      const { pid } = await this.#translateErrors(id, starting, true);
      await passOomScore(id, pid, this.#deps);
      return await this.#awaitEnd(id, execId, pid, ended, timeoutMs);
    } finally {
      // The output is complete only after this call, which fails if the container has ended.
      await tasks.deleteProcess(ids, callOptions).catch((error) => {
        this.#deps.logger.debug('exec process is already gone', { id, reason: explain(error) });
      });
    }
  }

  async #awaitEnd(
    id: string,
    execId: string,
    pid: number,
    ended: Promise<{ readonly exitStatus: number }>,
    timeoutMs: number,
  ): Promise<number> {
    const { clock, connection } = this.#deps;
    const inTime = await within(clock, timeoutMs, ended);
    if (inTime !== undefined) return inTime.exitStatus;
    // Kills the command's children, too, or a check that hangs would leave more with each run. A
    // runtime with a sandbox may report the sandbox's own process, which must stay.
    if (isNestedChild(pid)) signalProcess(-pid, 'SIGKILL');
    const kill = { containerId: id, execId, signal: sigkill, all: false };
    await unlessMissing(connection.clients.tasks.kill(kill, callOptions));
    const killed = await within(clock, killWaitMs, ended);
    if (killed !== undefined) return killed.exitStatus;
    throw new ShoalError(
      'failed_precondition',
      `a command in container ${id} does not end after SIGKILL`,
    );
  }

  /**
   * The command runs with the user, environment and capabilities of the container's own process.
   */
  async #process(id: string, command: readonly string[]): Promise<string> {
    const { containers } = this.#deps.connection.clients;
    const found = await unlessMissing(containers.get({ id }, callOptions));
    if (found?.container === undefined) {
      throw new ShoalError('not_found', `No such container: ${id}`);
    }
    const spec = JSON.parse(textOf(found.container.spec)) as OciSpec;
    return renderExecProcess(spec, { ...plainExecRequest, command }, plainExecContext);
  }

  async #translateErrors<T>(id: string, call: Promise<T>, isStart = false): Promise<T> {
    try {
      return await call;
    } catch (error) {
      if (!isShoalError(error)) throw error;
      if (error.code === 'unavailable') throw error;
      // containerd has just answered other calls, so a start that times out is the container's
      // fault.
      if (error.code === 'deadline_exceeded' && !isStart) throw error;
      const message = runtimeReason(error);
      // Callers try again later, so that a paused container does not count as unhealthy.
      const isPaused = /\bpaused\b/.test(message);
      throw new ShoalError(
        isPaused ? 'unavailable' : 'failed_precondition',
        `cannot run a command in container ${id}: ${message}`,
        { cause: error },
      );
    }
  }

  /** The shim opens the file for appending, so truncating it leaves no hole. */
  #truncateOutput(file: string): void {
    const cutting = async (): Promise<void> => {
      const { size } = await stat(file);
      if (size > outputFileBytesMax) await truncate(file, outputBytesMax);
    };
    unlessMissing(cutting()).catch((error: unknown) => {
      this.#deps.logger.warn('cannot truncate exec output', { file, reason: explain(error) });
    });
  }
}
