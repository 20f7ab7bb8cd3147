/**
 * Starts processes in running containers, with named pipes for their streams. A process runs on
 * when this process ends; the next one finds its pipes, so that the process never has to wait for a
 * reader that is gone.
 *
 *   <folder>/<container>.<process>/stdin, stdout, stderr
 */

import { mkdirSync, rmSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Backoff } from '#lib/backoff';
import { pause, within } from '#lib/clock';
import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { createFifos, resizeFifo } from '#lib/linux/files';
import { ignoreRejection } from '#lib/signal';
import { sighup } from '#model/kernel/signals';
import { type Process, Status } from '#proto/gen/containerd/task-types';
import { callOptions } from '../../containerd-client/connection.ts';
import { ignoreFailure, runcRefusal } from '../../containerd-client/errors.ts';
import { jsonAny, typeUrls } from '../../containerd-client/values.ts';
import { allCapabilities } from '../../oci/capabilities.ts';
import { renderExecProcess } from '../../oci/exec-process.ts';
import { emptyUserDatabase } from '../../oci/user.ts';
import { BulkPipes } from '../../pipes/bulk-pipes.ts';
import { isFifo, PipeEnds } from '../../pipes/fifo.ts';
import { OutputPump } from '../../pipes/output-pump.ts';
import { OutputQueue } from '../../pipes/output-queue.ts';
import { PipeWriter } from '../../pipes/pipe-writer.ts';
import type {
  ContainerProcess,
  OutputStream,
  ProcessInput,
  ProcessRequest,
  TerminalSize,
} from '../../runtime/process.ts';
import type { ContainersDeps } from '../containers/deps.ts';
import type { RecordStore } from '../containers/record-store.ts';
import { readDatabase } from '../containers/users.ts';
import { passOomScore } from './oom-score.ts';

/** Starting a process in a container takes about 70 ms. */
const startDeadlineMs = 60_000;
/** A restarting containerd answers again after 100 ms to 1 s. */
const retryFirstMs = 50;
const retryMsMax = 2_000;
/** The exit code of a process that ended with its container: 128 + SIGKILL. */
const killedCode = 137;
/** containerd's shim closes the pipes within 2 s, even if a background process holds them. */
const drainMsMax = 5_000;

const nullDevice = '/dev/null';

export interface ExecProcessesDeps
  extends Pick<ContainersDeps, 'info' | 'connection' | 'clock' | 'random' | 'logger' | 'cgroups'> {
  readonly records: RecordStore;
}

interface Ids {
  readonly containerId: string;
  readonly execId: string;
}

interface Pipes {
  readonly stdin: string;
  readonly stdout: string;
  readonly stderr: string;
}

export class ExecProcesses {
  readonly #folder: string;
  readonly #bulkPipes: BulkPipes;
  readonly #deps: ExecProcessesDeps;
  readonly #signal: AbortSignal;

  /** `signal` ends the supervision of the processes; they run on. */
  constructor(folder: string, deps: ExecProcessesDeps, signal: AbortSignal) {
    this.#folder = folder;
    this.#bulkPipes = new BulkPipes({ clock: deps.clock, resizeFifo });
    this.#deps = deps;
    this.#signal = signal;
  }

  /**
   * Errors: not_found; invalid_argument for an unknown user; failed_precondition if the container
   * does not run, or with the runtime's message if the command cannot be started.
   */
  async start(containerId: string, request: ProcessRequest): Promise<ContainerProcess> {
    const spec = await this.#spec(containerId, request);
    const ids = { containerId, execId: Buffer.from(this.#deps.random.bytes(16)).toString('hex') };
    const output = new OutputQueue(() => this.#userLeft(ids));
    let pump: OutputPump | undefined;
    let writer: PipeWriter | undefined;
    try {
      const pipes = await this.#createPipes(ids, request);
      // Output that waits in a large pipe would delay the effect of Ctrl-C.
      const bulkPipes = request.hasTerminal ? undefined : this.#bulkPipes;
      // The shim waits for the reader when it opens the pipes.
      pump = new OutputPump(new PipeEnds(withoutNull(pipes)), {
        readers: () => [output],
        bulkPipes,
      });
      writer = pipes.stdin === '' ? undefined : new PipeWriter(pipes.stdin, bulkPipes);
      const pid = await this.#launch(ids, pipes, request, spec);
      await passOomScore(containerId, pid, this.#deps);
      ignoreRejection(pump.ended.then(() => output.end()));
      const exit = this.#exitOf(ids);
      this.#supervise(ids, exit, pump, writer);
      const { hasTerminal } = request;
      const input = writer && this.#input(ids, writer);
      const hangUp = (): void => {
        writer?.close();
        ignoreRejection(hasTerminal ? this.#hangUp(ids) : this.#closeInput(ids));
      };
      const resize = (size: TerminalSize): Promise<void> => this.#resize(ids, size);
      return { pid, exit, hasTerminal, output, input, resize, hangUp };
    } catch (error) {
      writer?.close();
      pump?.close();
      await this.#remove(ids);
      throw error;
    }
  }

  /**
   * Takes over the processes of an earlier run of this program. Their users are gone, so terminals
   * hang up, the input of other processes ends, and all output is dropped.
   */
  async adopt(): Promise<void> {
    const names = (await unlessMissing(readdir(this.#folder))) ?? [];
    const adoptions = names.map(async (name) => {
      const at = name.lastIndexOf('.');
      const ids = { containerId: name.slice(0, at), execId: name.slice(at + 1) };
      try {
        await this.#adoptOne(ids);
      } catch (error) {
        const fields = { ...ids, reason: explain(error) };
        this.#deps.logger.warn('cannot take over a process in a container', fields);
      }
    });
    await Promise.all(adoptions);
  }

  async #adoptOne(ids: Ids): Promise<void> {
    const process = await this.#find(ids);
    if (process === undefined || process.status === Status.STOPPED) return this.#remove(ids);
    const { stdin, stdout, stderr, terminal } = process;
    const pipes: Record<string, string> = {};
    for (const [stream, path] of Object.entries({ stdout, stderr })) {
      if (path !== '' && (await isFifo(path))) pipes[stream] = path;
    }
    const pump = new OutputPump(new PipeEnds(pipes), { readers: () => [] });
    if (!terminal) {
      if (stdin !== '') await this.#closeInput(ids);
    } else if (pipes.stdout !== undefined && (stdin === '' || (await isFifo(stdin)))) {
      await this.#hangUp(ids);
    }
    this.#supervise(ids, this.#exitOf(ids), pump, undefined);
  }

  async #find({ containerId, execId }: Ids): Promise<Process | undefined> {
    const { tasks } = this.#deps.connection.clients;
    return (await unlessMissing(tasks.get({ containerId, execId }, callOptions)))?.process;
  }

  async #launch(
    ids: Ids,
    pipes: Pipes,
    { hasTerminal }: ProcessRequest,
    spec: string,
  ): Promise<number> {
    const { tasks } = this.#deps.connection.clients;
    const process = jsonAny(typeUrls.process, spec);
    try {
      await tasks.exec({ ...ids, ...pipes, terminal: hasTerminal, spec: process }, callOptions);
      return (await tasks.start(ids, { deadlineMs: startDeadlineMs })).pid;
    } catch (error) {
      throw runcRefusal(error);
    }
  }

  /** Resolves once the process has ended, also across restarts of containerd. Never rejects. */
  async #exitOf(ids: Ids): Promise<number> {
    const { connection, clock, random } = this.#deps;
    const backoff = new Backoff({ firstMs: retryFirstMs, capMs: retryMsMax }, random);
    while (!this.#signal.aborted) {
      try {
        const { exitStatus } = await connection.clients.tasks.wait(ids, { signal: this.#signal });
        return exitStatus;
      } catch (error) {
        if (!isShoalError(error, 'unavailable')) return killedCode;
        await pause(clock, backoff.nextMs(), this.#signal);
      }
    }
    return killedCode;
  }

  /** Removes what is left of the process after its exit. */
  #supervise(
    ids: Ids,
    exit: Promise<number>,
    pump: OutputPump,
    writer: PipeWriter | undefined,
  ): void {
    const run = async (): Promise<void> => {
      await exit;
      writer?.close();
      if (this.#signal.aborted) return pump.close();
      pump.finish();
      await this.#remove(ids);
      await within(this.#deps.clock, drainMsMax, pump.ended);
      pump.close();
    };
    run().catch((error: unknown) => {
      const fields = { ...ids, reason: explain(error) };
      this.#deps.logger.warn('cannot remove an ended process of a container', fields);
    });
  }

  /** The shim copies the rest of the output before this call returns. */
  async #remove(ids: Ids): Promise<void> {
    const { tasks } = this.#deps.connection.clients;
    // The container may have ended, and its processes with it.
    await ignoreFailure(tasks.deleteProcess(ids, callOptions));
    rmSync(this.#folderOf(ids), { recursive: true, force: true });
  }

  #input(ids: Ids, writer: PipeWriter): ProcessInput {
    return {
      write: (data) => writer.write(data),
      end: async () => {
        await writer.flush();
        // Before this writer, the shim closes its own end. So the pipe keeps what was not read yet.
        await this.#closeInput(ids);
        writer.close();
      },
      close: () => writer.close(),
    };
  }

  /** As for a real terminal whose line is lost. Programs that ignore the signal read the end. */
  async #hangUp(ids: Ids): Promise<void> {
    const { tasks } = this.#deps.connection.clients;
    await ignoreFailure(tasks.kill({ ...ids, signal: sighup, all: false }, callOptions));
    await this.#closeInput(ids);
  }

  /** Removes the name of the input pipe. Its absence tells `adopt` that there was no user. */
  #userLeft(ids: Ids): void {
    ignoreRejection(rm(join(this.#folderOf(ids), 'stdin'), { force: true }));
  }

  async #closeInput(ids: Ids): Promise<void> {
    const { tasks } = this.#deps.connection.clients;
    // It fails if the process has ended.
    await ignoreFailure(tasks.closeIO({ ...ids, stdin: true }, callOptions));
  }

  async #resize(ids: Ids, { columns, rows }: TerminalSize): Promise<void> {
    const { tasks } = this.#deps.connection.clients;
    try {
      await tasks.resizePty({ ...ids, width: columns, height: rows }, callOptions);
    } catch (error) {
      throw runcRefusal(error);
    }
  }

  async #spec(containerId: string, request: ProcessRequest): Promise<string> {
    const observed = await this.#deps.records.observe(containerId);
    if (observed === undefined) {
      throw new ShoalError('not_found', `No such container: ${containerId}`);
    }
    const { record, task } = observed;
    if (task?.status === Status.UNKNOWN) {
      const message = `container ${record.request.name} runs, but its containerd shim does not answer`;
      throw new ShoalError('failed_precondition', `${message}: try again later`);
    }
    if (task?.status !== Status.RUNNING) {
      throw new ShoalError('failed_precondition', `Container ${containerId} is not running`);
    }
    // The files of the running container may differ from those of its image.
    const root = `/proc/${task.pid}/root`;
    const users = request.user === '' ? emptyUserDatabase : await readDatabase(root);
    const { groups } = record.request;
    const capabilities = request.isPrivileged ? allCapabilities(this.#deps.info) : [];
    return renderExecProcess(observed.spec(), request, { users, groups, capabilities });
  }

  async #createPipes(ids: Ids, { streams, hasTerminal }: ProcessRequest): Promise<Pipes> {
    const folder = this.#folderOf(ids);
    // The folder is in memory: a trip through the thread pool would take longer than the call.
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const pathOf = (name: string, isUsed: boolean): string => (isUsed ? join(folder, name) : '');
    const pipes = {
      stdin: pathOf('stdin', streams.stdin),
      stdout: pathOf('stdout', streams.stdout),
      stderr: pathOf('stderr', streams.stderr && !hasTerminal),
    };
    const used = Object.values(pipes).filter((path) => path !== '');
    await createFifos(used, 'main');
    // The shim opens the files of all streams or of none, and needs one for every terminal.
    if (used.length === 0 && !hasTerminal) return pipes;
    return {
      stdin: pipes.stdin,
      stdout: pipes.stdout || nullDevice,
      stderr: pipes.stderr || (hasTerminal ? '' : nullDevice),
    };
  }

  #folderOf({ containerId, execId }: Ids): string {
    return join(this.#folder, `${containerId}.${execId}`);
  }
}

/** The output pipes that exist. */
function withoutNull({ stdout, stderr }: Pipes): Partial<Record<OutputStream, string>> {
  const isPipe = (path: string): boolean => path !== '' && path !== nullDevice;
  return { ...(isPipe(stdout) ? { stdout } : {}), ...(isPipe(stderr) ? { stderr } : {}) };
}
