/**
 * Runs programs through one long-lived shell. To start a program, the kernel copies the page tables
 * of the parent process, which would stop this daemon for several milliseconds each time. The shell
 * has few page tables and runs in parallel.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import {
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  mkdtempSync,
  openSync,
  readSync,
  rmdirSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import type { Socket } from 'node:net';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Clock, Timer } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Netlink } from './netlink/netlink.ts';

/** A batch of a thousand commands takes tenths of a second: a slower program hangs. */
const commandDeadlineMs = 20_000;
/** Enough for the routes of 100,000 endpoints in JSON. */
const outputBytesMax = 16 * 1024 * 1024;
/** A file system in memory. */
const memoryDirectory = '/dev/shm';
/** The unit of `ulimit -f`. */
const blockBytes = 512;
/** File sets that are kept for reuse: as many as programs usually run at once. */
const keptFilesMax = 16;
/** Exit codes of a shell: program not found, and the base for programs that a signal ended. */
const notFoundCode = 127;
const signalCodes = 128;
const signalMax = 64;
/** The signal that a program gets when it writes more than `ulimit -f` allows. */
const fileSizeSignal = constants.signals.SIGXFSZ;

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Rejects only when the program cannot be run; its own failures are in the result. */
export interface RunCommand {
  (program: string, args: readonly string[], input: string): Promise<CommandResult>;
  /** A faster way to the network namespace in which the programs run. */
  readonly netlink?: Netlink | undefined;
}

/** The exit code of a program that was killed at its deadline, or for lack of memory. */
export const killedCode = signalCodes + constants.signals.SIGKILL;

/**
 * For programs that read state. Throws `unavailable` if the program was killed: it has found
 * nothing, which is not the same as finding that nothing is there.
 */
export function requireFinished(program: string, result: CommandResult): CommandResult {
  if (result.code !== killedCode) return result;
  throw new ShoalError('unavailable', `${program} timed out: is the machine overloaded?`);
}

/** A running program. */
interface Job {
  /** Undefined until the shell reports it. */
  pid: number | undefined;
  isLate: boolean;
  readonly timer: Timer;
  resolve(code: number): void;
  reject(error: unknown): void;
}

export class CommandShell {
  readonly #clock: Clock;
  readonly #jobs = new Map<number, Job>();
  readonly #files: CommandFiles[] = [];
  #shell: ChildProcess | undefined;
  #lastId = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly run: RunCommand = async (program, args, input) => {
    let files: CommandFiles | undefined;
    let code: number | undefined;
    try {
      files = this.#files.pop() ?? new CommandFiles();
      files.write(input);
      const command = [program, ...args].map(quote).join(' ');
      code = await this.#execute(`${command} ${files.redirections(input !== '')}`);
      return resultOf(program, code, files);
    } catch (cause) {
      if (cause instanceof ShoalError) throw cause;
      throw cannotRun(program, cause);
    } finally {
      // Do not reuse the files of a killed program: one of its children may still write to them.
      const isReusable = code !== undefined && code < signalCodes;
      if (files !== undefined && isReusable && this.#files.length < keptFilesMax)
        this.#files.push(files);
      else files?.close();
    }
  };

  /** Resolves to the exit code of one simple command. */
  #execute(command: string): Promise<number> {
    const shell = this.#shell ?? this.#start();
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      const timer = this.#clock.schedule(commandDeadlineMs, () => this.#kill(id));
      this.#jobs.set(id, { pid: undefined, isLate: false, timer, resolve, reject });
      const report = `echo "started ${id} $!"; wait $!; echo "ended ${id} $?"`;
      // `jobs` reaps the children that have ended; dash would keep them as zombies.
      shell.stdin?.write(`{ ${command} & ${report}; } & jobs >/dev/null\n`);
      this.#updateRefs(shell);
    });
  }

  #start(): ChildProcess {
    // In its own session, the shell gets no signals of the daemon. It ends with its input.
    const shell = spawn('/bin/sh', [], { stdio: ['pipe', 'pipe', 'ignore'], detached: true });
    shell.on('error', (cause) => this.#onEnd(shell, cause));
    shell.on('close', () =>
      this.#onEnd(shell, new Error('the shell that runs programs has ended')),
    );
    this.#shell = shell;
    // When no file descriptor is free, `spawn` creates no streams, although the types say so; only
    // the `error` event comes.
    if ((shell.stdin as unknown) === undefined) return shell;
    shell.stdin.on('error', () => undefined);
    shell.stdin.write(`ulimit -f ${outputBytesMax / blockBytes}\n`);
    let rest = '';
    shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) this.#onLine(line);
      this.#updateRefs(shell);
    });
    return shell;
  }

  /** Lets the shell keep this process alive only while a program runs. */
  #updateRefs(shell: ChildProcess): void {
    const handles = [shell, shell.stdin, shell.stdout] as (ChildProcess | Socket | undefined)[];
    for (const handle of handles) {
      if (this.#jobs.size > 0) handle?.ref();
      else handle?.unref();
    }
  }

  #onLine(line: string): void {
    const [what, id, value] = line.split(' ');
    const job = this.#jobs.get(Number(id));
    if (job === undefined) return;
    if (what === 'started') {
      job.pid = Number(value);
      if (job.isLate) this.#kill(Number(id));
      return;
    }
    this.#jobs.delete(Number(id));
    job.timer.cancel();
    job.resolve(Number(value));
  }

  #kill(id: number): void {
    const job = this.#jobs.get(id);
    if (job === undefined) return;
    job.isLate = true;
    if (job.pid === undefined) return;
    try {
      process.kill(job.pid, 'SIGKILL');
    } catch {
      // The program has ended already; the shell's report is still to be read.
    }
  }

  /** Rejects the running programs. The next program starts a new shell. */
  #onEnd(shell: ChildProcess, cause: Error): void {
    if (this.#shell !== shell) return;
    this.#shell = undefined;
    for (const { timer, reject } of this.#jobs.values()) {
      timer.cancel();
      reject(cause);
    }
    this.#jobs.clear();
  }
}

/**
 * Input, output and errors of one program at a time, in unlinked files that need no cleanup. The
 * shell opens them through this process's descriptors.
 */
class CommandFiles {
  readonly #descriptors: readonly [input: number, output: number, errors: number];

  constructor() {
    const directory = mkdtempSync(
      join(existsSync(memoryDirectory) ? memoryDirectory : tmpdir(), 'shoal-'),
    );
    const opened: number[] = [];
    try {
      const path = join(directory, 'file');
      const open = (): number => {
        const descriptor = openSync(path, 'wx+', 0o600);
        opened.push(descriptor);
        unlinkSync(path);
        return descriptor;
      };
      this.#descriptors = [open(), open(), open()];
    } catch (error) {
      for (const descriptor of opened) closeSync(descriptor);
      throw error;
    } finally {
      rmdirSync(directory);
    }
  }

  write(input: string): void {
    const bytes = Buffer.from(input);
    if (fstatSync(this.#descriptors[0]).size > 0) ftruncateSync(this.#descriptors[0]);
    for (let at = 0; at < bytes.length; ) {
      at += writeSync(this.#descriptors[0], bytes, at, bytes.length - at, at);
    }
  }

  redirections(hasInput: boolean): string {
    const [input, output, errors] = this.#descriptors.map((fd) => `/proc/${process.pid}/fd/${fd}`);
    return `<${hasInput ? input : '/dev/null'} >${output} 2>${errors}`;
  }

  get output(): string {
    return read(this.#descriptors[1]);
  }

  get errors(): string {
    return read(this.#descriptors[2]);
  }

  close(): void {
    for (const descriptor of this.#descriptors) closeSync(descriptor);
  }
}

function read(descriptor: number): string {
  const bytes = Buffer.alloc(fstatSync(descriptor).size);
  let at = 0;
  for (let count = -1; count !== 0 && at < bytes.length; at += count) {
    count = readSync(descriptor, bytes, at, bytes.length - at, at);
  }
  return bytes.toString('utf8', 0, at);
}

function resultOf(program: string, code: number, { output, errors }: CommandFiles): CommandResult {
  if (code === notFoundCode && /^\S+: (\d+: |line \d+: )?.*: not found\n$/.test(errors)) {
    throw cannotRun(program, Object.assign(new Error(errors.trim()), { code: 'ENOENT' }));
  }
  return { code, stdout: output, stderr: errors + describeSignal(program, code - signalCodes) };
}

function describeSignal(program: string, signal: number): string {
  if (signal < 1 || signal > signalMax) return '';
  if (signal !== fileSizeSignal) return `${program} was killed by signal ${signal}\n`;
  return `${program} was killed: it wrote more than ${outputBytesMax} bytes\n`;
}

function quote(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

export function cannotRun(program: string, cause: unknown): ShoalError {
  if ((cause as NodeJS.ErrnoException).code === 'ENOENT') {
    const message = `${program} cannot be run: is it installed?`;
    return new ShoalError('failed_precondition', message, { cause });
  }
  const message = `${program} cannot be run now: ${explain(cause)}`;
  return new ShoalError('unavailable', message, { cause });
}
