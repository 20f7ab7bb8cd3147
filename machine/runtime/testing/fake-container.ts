/** A container of the fake runtime: its state, its scripted program and its log. */
import type { Duplex } from 'node:stream';
import { type Clock, type Timer, within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { ignoreRejection, Wakeup } from '#lib/signal';
import { sigkill, signalNumber } from '#model/kernel/signals';
import { Attachments } from '../../pipes/attachments.ts';
import { refusedError, requireConnectable } from '../connection.ts';
import type { ProcessStreams, TerminalSize } from '../process.ts';
import type {
  ContainerInfo,
  ContainerRequest,
  ContainerState,
  ExecResult,
  ExitStatus,
  LogLine,
  LogQuery,
  ResourceRequest,
} from '../types.ts';
import { connectionPair } from './fake-connection.ts';
import { FakeInput, type FakeProcess } from './fake-process.ts';

/** The behaviour of a container's program. By default it runs until a signal ends it. */
export interface FakeProgram {
  /** The start fails with this message, as for a command that does not exist. */
  readonly startError?: string;
  /** The program exits after this time. */
  readonly exitAfterMs?: number;
  /** The exit code, also after the stop signal. */
  readonly code?: number;
  readonly oomKilled?: boolean;
  /** Only SIGKILL ends it. */
  readonly ignoresStopSignal?: boolean;
  readonly lines?: readonly { readonly stream: 'stdout' | 'stderr'; readonly text: string }[];
  readonly exec?: (command: readonly string[]) => ExecResult & { readonly afterMs?: number };
  /** Plays a process that is started in the container. What it throws refuses the start. */
  readonly process?: (process: FakeProcess) => void;
  /** The ports on which it listens. Each function gets the program's end of a connection. */
  readonly ports?: Readonly<Record<number, (connection: Duplex) => void>>;
}

const signalCodeBase = 128;
/** Above the largest process id of Linux, so that it never belongs to a real process. */
const pidBase = 2 ** 22 + 1;

/** Signals that end the fake programs. */
const endingSignals = new Set(
  ['HUP', 'INT', 'QUIT', 'KILL', 'TERM', 'USR1', 'USR2'].map(signalNumber),
);

export class FakeContainerState {
  readonly request: ContainerRequest;
  program: FakeProgram;
  startedAt: string | undefined;
  exit: ExitStatus | undefined;
  readonly #clock: Clock;
  #createdAt: string;
  #pid = pidBase;
  readonly #onExit: (exit: ExitStatus) => void;
  #end = Promise.withResolvers<ExitStatus>();
  readonly #lines: (LogLine & { readonly timeMs: number })[] = [];
  readonly #changed = new Wakeup();
  #timer: Timer | undefined;
  readonly #attachments = new Attachments();
  readonly #connections = new Set<Duplex>();
  /** What attached clients have written to the program. */
  readonly input = new FakeInput();
  readonly sizes: TerminalSize[] = [];
  isPaused = false;
  /** The size of what the program has written to its file system. */
  writtenBytes = 0;
  /** Set by a rename. */
  name: string | undefined;
  resources: ResourceRequest;

  constructor(
    request: ContainerRequest,
    program: FakeProgram,
    clock: Clock,
    onExit: (exit: ExitStatus) => void,
  ) {
    this.request = request;
    this.program = program;
    this.resources = request.resources;
    // The container may be removed while no caller waits.
    ignoreRejection(this.ended);
    this.#clock = clock;
    this.#onExit = onExit;
    this.#createdAt = new Date(clock.now()).toISOString();
  }

  /** Puts a new container into the state that `info` describes, without events. */
  restore({ state, pid, createdAt, startedAt, exit }: ContainerInfo): void {
    this.#createdAt = createdAt;
    this.#pid = pid;
    if (state === 'created') return;
    this.startedAt = startedAt;
    this.isPaused = state === 'paused';
    if (state === 'exited')
      this.exit = exit ?? { code: 0, exitedAt: this.#now(), oomKilled: false };
    else this.#attachments.begin('');
  }

  /** Resolves when the current run ends. */
  get ended(): Promise<ExitStatus> {
    return this.#end.promise;
  }

  get state(): ContainerState {
    if (this.exit !== undefined) return 'exited';
    if (this.isPaused) return 'paused';
    return this.startedAt === undefined ? 'created' : 'running';
  }

  start(): { pid: number } {
    if (this.state === 'running') return { pid: this.#pid };
    const { name } = this.request;
    const isRepeatable = this.request.isRestartable === true || this.exit?.isUnknown === true;
    if (this.exit !== undefined && isRepeatable) {
      this.exit = undefined;
      this.#end = Promise.withResolvers();
      ignoreRejection(this.ended);
    }
    if (this.exit !== undefined) {
      throw new ShoalError('failed_precondition', `container ${name} has run already`);
    }
    this.#attachments.begin('');
    const { startError, exitAfterMs, lines = [], code = 0, oomKilled = false } = this.program;
    if (startError !== undefined) {
      this.#attachments.ended('');
      throw new ShoalError(
        'failed_precondition',
        `container ${name} cannot be started: ${startError}`,
      );
    }
    this.startedAt = new Date(this.#clock.now()).toISOString();
    for (const { stream, text } of lines) this.write(stream, text);
    if (exitAfterMs !== undefined) {
      this.#timer = this.#clock.schedule(exitAfterMs, () => this.end(code, oomKilled));
    }
    return { pid: this.#pid };
  }

  /** Writes a line to the log. `text` includes the line feed. */
  write(stream: 'stdout' | 'stderr', text: string): void {
    const timeMs = this.#clock.now();
    const sequence = String(this.#lines.length).padStart(6, '0');
    const timestamp = `${new Date(timeMs).toISOString().slice(0, -1)}${sequence}Z`;
    this.#lines.push({ stream, timestamp, data: Buffer.from(text), timeMs });
    for (const reader of this.#attachments.readers('')) {
      reader.push({ stream, data: Buffer.from(text) });
    }
    this.#changed.signal();
  }

  /** The output from now on, or that of the next run. */
  attach(): ProcessStreams {
    const { tty, openStdin } = this.request;
    const { output } = this.#attachments.add('', this.state === 'running');
    return { hasTerminal: tty, input: openStdin ? this.input : undefined, output };
  }

  /** The connection breaks when the container ends. */
  connect(port: number): Duplex {
    requireConnectable(this.info(), port);
    const accept = this.program.ports?.[port];
    if (accept === undefined) throw refusedError(this.info(), port);
    const [own, client] = connectionPair();
    // Programs of tests need not handle a client that leaves.
    own.on('error', () => {}).on('close', () => this.#connections.delete(own));
    this.#connections.add(own);
    accept(own);
    return client;
  }

  signal(number: number): void {
    if (this.state !== 'running') return;
    const isIgnored = this.program.ignoresStopSignal === true && number !== sigkill;
    if (isIgnored || !endingSignals.has(number)) return;
    const code = number === sigkill ? undefined : this.program.code;
    this.end(code ?? signalCodeBase + number, false);
  }

  end(code: number, oomKilled: boolean): void {
    this.#ended({ code, exitedAt: this.#now(), oomKilled });
  }

  /** The machine loses power: nothing sees the exit of the program. */
  lose(): void {
    this.#ended({ code: 255, isUnknown: true, exitedAt: this.#now(), oomKilled: false });
  }

  #now(): string {
    return new Date(this.#clock.now()).toISOString();
  }

  #ended(exit: ExitStatus): void {
    if (this.state !== 'running' && this.state !== 'paused') return;
    this.#timer?.cancel();
    this.isPaused = false;
    this.exit = exit;
    this.#end.resolve(this.exit);
    for (const connection of this.#connections) connection.destroy();
    this.#attachments.ended('');
    this.#changed.signal();
    this.#onExit(this.exit);
  }

  removed(): void {
    this.#attachments.begin('');
    this.#attachments.ended('');
    this.#end.reject(new ShoalError('not_found', `container ${this.request.id} was removed`));
    this.#changed.signal();
  }

  /** Resolves when the container ends, at the latest after `graceMs`. */
  async within(graceMs: number): Promise<void> {
    await within(this.#clock, graceMs, this.ended);
  }

  info(): ContainerInfo {
    const { startedAt, exit, state, resources, name = this.request.name } = this;
    const request = { ...this.request, name, resources };
    return {
      id: request.id,
      name: request.name,
      labels: request.labels,
      image: request.image,
      state,
      pid: state === 'running' ? this.#pid : 0,
      createdAt: this.#createdAt,
      startedAt,
      exit,
      request,
      commandLine: [...request.command, ...request.args],
    };
  }

  async *logs(query: LogQuery, signal: AbortSignal): AsyncGenerator<readonly LogLine[]> {
    const isWanted = (line: LogLine & { readonly timeMs: number }): boolean =>
      query[line.stream] &&
      line.timeMs >= (query.sinceMs ?? 0) &&
      line.timeMs <= (query.untilMs ?? Number.POSITIVE_INFINITY);
    const present = this.#lines.filter(isWanted);
    const first = query.tail === undefined ? 0 : Math.max(0, present.length - query.tail);
    let seen = this.#lines.length;
    yield present.slice(first);
    while (query.follow && !signal.aborted) {
      const fresh = this.#lines.slice(seen);
      seen += fresh.length;
      yield fresh.filter(isWanted);
      // The program may have written while the reader was busy.
      if (seen < this.#lines.length) continue;
      query.onCaughtUp?.(this.#lines.at(-1)?.timestamp ?? '');
      if (this.state === 'exited') return;
      await this.#changed.wait(signal);
    }
  }
}
