/** Runs one process of restic, which ends with its caller, with the daemon, or when it stalls. */
import { readFile } from 'node:fs/promises';
import type { Readable, Writable } from 'node:stream';
import { type Clock, pause, within } from '../clock.ts';
import { inShell, sh } from '../process/script.ts';
import { type Child, killGroup, startProgram } from '../process/start.ts';
import { abortable } from '../signal.ts';
import { type Activity, StallWatch } from './stall.ts';

const tickMs = 1_000;
/** If the daemon hangs for this long, its cluster may take restic's lock for dead. */
export const heartbeatSecondsMax = 20;
/** After SIGINT, restic removes its lock, unless the storage does not answer. */
const interruptSeconds = 5;
/** The end tells the reason of a failure. */
const errorLinesMax = 40;
/** The report of a file that cannot be read has its path three times, with escapes. */
const lineCharsMax = 128 * 1024;
/** Workloads come first, but a busy node must still finish its backups. The disk follows this. */
const lowPriority: readonly string[] = ['nice', '-n', '10'];
/** The unit of the times in /proc. */
const clockTickMs = 10;

/**
 * Becomes the program, beside a watcher that interrupts it once the heartbeats on descriptor 3
 * stop. The watcher is in the program's process group, which keeps that id from being reused.
 */
const supervisor = sh`(
  while read -r -t ${heartbeatSecondsMax} -u 3; do :; done
  kill -INT $$; sleep ${interruptSeconds}; kill -KILL 0
) </dev/null &>/dev/null &
exec "$@" 3<&-`;

export interface ChildOptions {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly cwd?: string | undefined;
  /** The descriptor of a file for the standard input. */
  readonly input?: number | undefined;
  readonly isUrgent?: boolean | undefined;
  readonly patienceMs: number;
  /** The process is ended when it prints more. */
  readonly outputBytesMax: number;
  /** Gets the standard output at its own pace, and is not ended. */
  readonly output?: Writable | undefined;
  /** Gets the standard output, which is then not collected. */
  readonly onLine?: ((line: string) => void) | undefined;
  /** Sees the same lines, and returns true to end the process, whose errors are read to their end. */
  readonly isEnough?: ((line: string) => boolean) | undefined;
  /** Sees each line of the standard error, and returns true to end the process. */
  readonly isFatal?: ((line: string) => boolean) | undefined;
  readonly onWritten?: ((bytes: number) => void) | undefined;
}

export interface Exit {
  /** Undefined if a signal has ended the process. */
  readonly code: number | undefined;
  /** Why it was interrupted, if it was. */
  readonly stop: 'stalled' | 'fatal' | 'too much output' | undefined;
  readonly output: Buffer;
  readonly errorLines: readonly string[];
}

function eachLine(stream: Readable, onLine: (line: string) => void): void {
  let rest = '';
  stream.setEncoding('utf8');
  stream.on('data', (text: string) => {
    const lines = (rest + text).split('\n').map((line) => line.slice(0, lineCharsMax));
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  });
  stream.on('end', () => rest !== '' && onLine(rest));
}

/** Returns undefined if the process has ended, or if the kernel does not count. */
async function activityOf(pid: number): Promise<(Activity & { written: number }) | undefined> {
  const read = (name: string): Promise<string> =>
    readFile(`/proc/${pid}/${name}`, 'latin1').catch(() => '');
  const [io, stat] = await Promise.all([read('io'), read('stat')]);
  if (io === '' || stat === '') return undefined;
  const count = (name: string): number => Number(io.match(`${name}: (\\d+)`)?.[1] ?? 0);
  const [user, system] = stat
    .slice(stat.lastIndexOf(') ') + 2)
    .split(' ')
    .slice(11, 13);
  return {
    bytes: count('rchar') + count('wchar') + count('read_bytes'),
    written: count('wchar'),
    processorMs: (Number(user) + Number(system)) * clockTickMs,
  };
}

class Supervised {
  readonly #options: ChildOptions;
  readonly #clock: Clock;
  readonly #child: Child;
  readonly #watch: StallWatch;
  readonly #stopped = Promise.withResolvers<void>();
  readonly #output: Buffer[] = [];
  readonly #errorLines: string[] = [];
  #messageBytes = 0;
  #outputBytes = 0;
  #stop: Exit['stop'];

  constructor(options: ChildOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
    this.#watch = new StallWatch(options.patienceMs, clock.monotonic());
    const command = [...(options.isUrgent === true ? [] : lowPriority), ...options.command];
    // bash reads the user's files if its input is a socket.
    const shell = inShell(['bash', '--norc'], supervisor);
    this.#child = startProgram([...shell, 'restic', ...command], {
      // The watcher ends it, so that it gets SIGINT first.
      lifetime: 'own session',
      memory: 'ordinary',
      cwd: options.cwd,
      env: options.environment,
      stdio: [options.input ?? 'ignore', 'pipe', 'pipe', 'pipe'],
    });
  }

  async run(signal: AbortSignal): Promise<Exit> {
    const child = this.#child.process;
    const pid = await this.#child.started();
    const closed = this.#child.ended;
    // This ends the watcher, and an ssh that restic has left behind.
    child.once('exit', () => killGroup(pid));
    this.#listen();
    const ticks = new AbortController();
    const ticking = this.#tick(pid, ticks.signal);
    await abortable(Promise.race([closed, this.#stopped.promise]), signal).catch(() => undefined);
    ticks.abort();
    // A process that hangs in the kernel survives both signals, and must not hold the caller.
    for (const name of ['SIGINT', 'SIGKILL'] as const) {
      child.kill(name);
      if (await within(this.#clock, interruptSeconds * 1000, closed)) break;
    }
    this.#child.abandon();
    await ticking;
    signal.throwIfAborted();
    return {
      code: child.exitCode ?? undefined,
      stop: this.#stop,
      output: Buffer.concat(this.#output),
      errorLines: this.#errorLines,
    };
  }

  #interrupt(reason: Exit['stop']): void {
    this.#stop ??= reason;
    this.#stopped.resolve();
  }

  #listen(): void {
    const { output, onLine, isEnough, isFatal, outputBytesMax } = this.#options;
    const { stdout, stderr } = this.#child;
    if (output !== undefined) {
      stdout.pipe(output, { end: false });
    } else if (onLine === undefined) {
      stdout.on('data', (chunk: Buffer) => {
        this.#outputBytes += chunk.length;
        if (this.#outputBytes > outputBytesMax) this.#interrupt('too much output');
        else this.#output.push(chunk);
      });
    } else {
      eachLine(stdout, (line) => {
        this.#messageBytes += Buffer.byteLength(line) + 1;
        onLine(line);
        if (isEnough?.(line)) this.#stopped.resolve();
      });
    }
    eachLine(stderr, (line) => {
      this.#messageBytes += Buffer.byteLength(line) + 1;
      // What follows an interruption is only its effect.
      if (this.#stop !== undefined) return;
      if (this.#errorLines.push(line) > errorLinesMax) this.#errorLines.shift();
      if (isFatal?.(line)) this.#interrupt('fatal');
      else if (this.#watch.keepsFailing(line, this.#clock.monotonic())) this.#interrupt('stalled');
    });
  }

  async #tick(pid: number, signal: AbortSignal): Promise<void> {
    const heartbeats = this.#child.extra;
    for (;;) {
      await pause(this.#clock, tickMs, signal);
      if (signal.aborted) return;
      heartbeats.write('\n');
      const activity = await activityOf(pid);
      if (activity === undefined || signal.aborted) continue;
      this.#options.onWritten?.(activity.written);
      const own = { ...activity, bytes: activity.bytes - this.#messageBytes };
      if (this.#watch.isIdle(own, this.#clock.monotonic())) this.#interrupt('stalled');
    }
  }
}

/** Rejects only if the program cannot be started, or with the signal's reason once it has ended. */
export async function runChild(
  options: ChildOptions,
  clock: Clock,
  signal: AbortSignal,
): Promise<Exit> {
  signal.throwIfAborted();
  return new Supervised(options, clock).run(signal);
}
