/**
 * The commands that users run in containers with `docker exec`. As in Docker, a command is first
 * described and then started, and its exit code can be read for a while after its end.
 */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { copyBytes } from '#lib/memory/heap';
import type { Random } from '#lib/random';
import type { ContainerProcess, ProcessRequest, TerminalSize } from '../runtime/process.ts';
import type { Runtime } from '../runtime/types.ts';
import { type ExecOrigin, type ExecPlace, type Requester, recordExec } from './exec-record.ts';
import { exitCodeOfFailure } from './exit-codes.ts';

/** As in Docker. Clients ask for the exit code right after the end. */
const keptMs = 5 * 60_000;
const execsMax = 4_096;
/** What the requests of all execs take in memory. One may have megabytes. */
export const execsBytesMax = 32 * 1024 * 1024;

export interface ExecRequest extends ProcessRequest {
  /** Empty for the default. */
  readonly detachKeys: string;
}

export interface Exec {
  readonly id: string;
  readonly containerId: string;
  readonly request: ExecRequest;
  readonly state: 'created' | 'running' | 'ended';
  /** Zero before the start. */
  readonly pid: number;
  /** Undefined until the command has ended. */
  readonly exitCode: number | undefined;
  /** Whether the container is one of another node; `containerId` is then the id of its task. */
  readonly isElsewhere: boolean;
}

type StartProcess = (request: ProcessRequest, origin: ExecOrigin) => Promise<ContainerProcess>;

interface Entry extends Exec {
  readonly place: ExecPlace;
  /** Replaces the start in a container of this node. */
  readonly startElsewhere: StartProcess | undefined;
  readonly process?: ContainerProcess;
  /** When the command was described, started or ended, whatever came last. */
  readonly changedMs: number;
}

export interface ExecsDeps {
  readonly runtime: Pick<Runtime, 'containers'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export class Execs {
  readonly #deps: ExecsDeps;
  readonly #entries = new Map<string, Entry>();

  constructor(deps: ExecsDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the id of the new exec. The caller has checked that the container runs.
   * `startElsewhere` starts the command in a container of another node.
   */
  create(place: ExecPlace, request: ExecRequest, startElsewhere?: StartProcess): string {
    this.#forgetOld();
    if (this.#entries.size >= execsMax) {
      const message = `${execsMax} commands run in the containers of this node: end some first`;
      throw new ShoalError('resource_exhausted', message);
    }
    this.#makeRoom(copyBytes(request));
    const id = Buffer.from(this.#deps.random.bytes(32)).toString('hex');
    this.#set({
      id,
      place,
      containerId: place.containerId ?? place.taskId ?? '',
      request,
      state: 'created',
      pid: 0,
      exitCode: undefined,
      isElsewhere: startElsewhere !== undefined,
      startElsewhere,
    });
    return id;
  }

  /** Errors: not_found with Docker's text. */
  get(id: string): Exec {
    return this.#get(id);
  }

  /** The ids of the commands that run in the container. */
  runningIn(containerId: string): readonly string[] {
    return [...this.#entries.values()]
      .filter((entry) => entry.containerId === containerId && entry.state === 'running')
      .map(({ id }) => id);
  }

  /**
   * Starts the command and records who did so. `changes` replace parts of the request. A failed
   * start gives the exit code that shells have for it. The command counts as running at once, so
   * that a later start cannot overtake this one while `requester` is not known yet.
   */
  async start(
    id: string,
    requester: Requester | Promise<Requester>,
    changes: Partial<ProcessRequest> = {},
  ): Promise<ContainerProcess> {
    this.requireStartable(id);
    const entry = this.#get(id);
    this.#set({ ...entry, state: 'running' });
    try {
      const request = { ...entry.request, ...changes };
      const origin = { execId: id, requester: await requester };
      const process = await recordExec(entry.place, origin, request, this.#deps, () =>
        entry.startElsewhere === undefined
          ? this.#deps.runtime.containers.startProcess(entry.containerId, request)
          : entry.startElsewhere(request, origin),
      );
      this.#set({ ...entry, state: 'running', pid: process.pid, process });
      // `exit` never rejects.
      void process.exit.then((exitCode) => this.#end(id, exitCode));
      return process;
    } catch (error) {
      this.#end(id, exitCodeOfFailure(isShoalError(error) ? error.message : '', 126));
      throw error;
    }
  }

  /** Errors: not_found; already_exists if the command was started before. */
  requireStartable(id: string): void {
    const { state } = this.#get(id);
    if (state === 'created') return;
    const reason = state === 'running' ? 'is already running' : 'has already run';
    throw new ShoalError('already_exists', `Error: Exec command ${id} ${reason}`);
  }

  async resize(id: string, size: TerminalSize): Promise<void> {
    const { process } = this.#get(id);
    if (process === undefined) {
      throw new ShoalError('failed_precondition', `exec ${id} is not running: start it first`);
    }
    await process.resize(size);
  }

  #get(id: string): Entry {
    const entry = this.#entries.get(id);
    if (entry !== undefined) return entry;
    throw new ShoalError('not_found', `No such exec instance: ${id}`);
  }

  #set(entry: Omit<Entry, 'changedMs'>): void {
    this.#entries.set(entry.id, { ...entry, changedMs: this.#deps.clock.monotonic() });
  }

  #end(id: string, exitCode: number): void {
    const { process: _process, ...entry } = this.#get(id);
    this.#set({ ...entry, state: 'ended', exitCode });
  }

  /** Forgets the oldest commands that have ended, as far as a new request needs their memory. */
  #makeRoom(neededBytes: number): void {
    const entries = [...this.#entries.values()];
    let bytes = entries.reduce((sum, { request }) => sum + copyBytes(request), neededBytes);
    for (const { id, state, request } of entries) {
      if (bytes <= execsBytesMax || state !== 'ended') continue;
      this.#entries.delete(id);
      bytes -= copyBytes(request);
    }
    if (bytes <= execsBytesMax) return;
    const problem = `the commands on this node have more than ${execsBytesMax} bytes together`;
    throw new ShoalError('resource_exhausted', `${problem}: end some first, or send less`);
  }

  #forgetOld(): void {
    const beforeMs = this.#deps.clock.monotonic() - keptMs;
    for (const { id, state, changedMs } of this.#entries.values()) {
      if (state !== 'running' && changedMs < beforeMs) this.#entries.delete(id);
    }
  }
}
