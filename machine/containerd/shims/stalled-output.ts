/**
 * Keeps containers from blocking on their output after a full or read-only disk. A shim stops
 * copying a stream for good at its first failed write, but keeps the pipe open, so the container
 * would hang once the pipe is full. The process `shoal-output` then takes the shim's place.
 */
import { readdirSync } from 'node:fs';
import { Socket } from 'node:net';
import { basename, dirname, join } from 'node:path';
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import { isErrno } from '#lib/linux/native';
import type { Logger } from '#lib/log';
import { programAt } from '#lib/process/programs';
import { type Child, startProgram } from '#lib/process/start';
import { parentOf } from '#lib/process-identity';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { type StalledStream, sourceOf, terminalSource } from '../../logs/copy-output.ts';
import { helperArguments } from '../../runtime/file-program.ts';

/** A look costs one system call for each stream. A pipe holds 64 KiB meanwhile. */
const lookPeriodMs = 5_000;

/** A running container whose shim writes its output to files. */
export interface OutputFiles {
  readonly pid: number;
  /** A terminal has only `stdout`. */
  readonly hasTerminal: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

export interface StalledOutputDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  running(): Promise<readonly OutputFiles[]>;
}

/** The link in /proc by which the shim has the file open, unless it has given up the stream. */
type Stream = { readonly copied: string } | 'given up';

export class StalledOutput {
  readonly #deps: StalledOutputDeps;
  readonly #loop: ReconcileLoop;
  /** By process id and file. */
  #streams = new Map<string, Stream>();
  #copier: Child | undefined;

  constructor(deps: StalledOutputDeps) {
    this.#deps = deps;
    this.#loop = new ReconcileLoop({
      ...deps,
      log: deps.logger,
      timing: 'rough',
      round: () => this.#round(),
    });
  }

  /** Looks at the containers until the signal aborts. */
  start(signal: AbortSignal): void {
    if (signal.aborted) return;
    const stop = (): void => void this.#loop.stop().then(() => this.#releaseCopier());
    signal.addEventListener('abort', stop, { once: true });
    this.#loop.start();
  }

  /** Call this after a failed write to the disk of the logs. */
  wake(): void {
    this.#loop.wake();
  }

  async #round(): Promise<number> {
    const streams = new Map<string, Stream>();
    for (const { pid, hasTerminal, stdout, stderr } of await this.#deps.running()) {
      for (const [index, path] of (hasTerminal ? [stdout] : [stdout, stderr]).entries()) {
        const descriptor = index + 1;
        const key = `${pid} ${path}`;
        try {
          streams.set(key, this.#check(this.#streams.get(key), { pid, descriptor, path }));
        } catch (error) {
          if (hasEnded(error)) continue;
          const reason = explain(error);
          this.#deps.logger.warn('cannot check the output of a container', { path, reason });
        }
      }
    }
    this.#streams = streams;
    if (![...streams.values()].includes('given up')) this.#releaseCopier();
    return this.#deps.clock.now() + lookPeriodMs;
  }

  #check(
    known: Stream | undefined,
    { pid, descriptor, path }: { pid: number; descriptor: number; path: string },
  ): Stream {
    // The kernel shows resolved paths, so only `ID/raw/STREAM` is compared.
    const name = join(basename(dirname(dirname(path))), basename(dirname(path)), basename(path));
    const isFile = (link: string): boolean => targetOf(link).includes(name);
    if (known === 'given up' || (known !== undefined && isFile(known.copied))) return known;
    const links = linksOfParent(pid);
    const copied = links.find(isFile);
    if (copied !== undefined) return { copied };
    // The container may have replaced its descriptor, so only a pipe or terminal of the shim counts.
    const target = targetOf(`/proc/${pid}/fd/${descriptor}`);
    const terminal = /^\/dev\/pts\/(\d+)$/.exec(target)?.[1];
    if (terminal === undefined && !target.startsWith('pipe:')) return 'given up';
    const source = terminal === undefined ? target : terminalSource(terminal);
    const link = links.find((each) => targetOf(each) === source);
    if (link === undefined) return 'given up';
    const [shim, fd] = [basename(dirname(dirname(link))), basename(link)];
    this.#takeOver({ pid: Number(shim), fd: Number(fd), source, path });
    return 'given up';
  }

  #takeOver(stream: StalledStream): void {
    this.#copier ??= this.#startCopier();
    this.#copier.stdin.write(`${JSON.stringify(stream)}\n`);
    const { path } = stream;
    this.#deps.logger.warn('the disk refused output of a container; copying continues', { path });
  }

  /** One process copies all streams, because each process takes about 10 MB. */
  #startCopier(): Child {
    const args = helperArguments('output');
    const child = startProgram([programAt('node', process.execPath), ...args], {
      ...{ lifetime: 'own session', memory: 'protected' },
      stdio: ['pipe', 'pipe', 'ignore'],
      cwd: '/',
    });
    const report = (reason: string): void =>
      this.#deps.logger.error('a container may block on its output', { reason });
    const onEnd = (reason: string): void => {
      if (this.#copier !== child) return;
      this.#copier = undefined;
      report(reason);
      // The next look tries again.
      this.#streams.clear();
    };
    child.ended.then(
      ({ code, signal }) => onEnd(`shoal-output ended with ${signal ?? code}`),
      (error: unknown) => onEnd(explain(error)),
    );
    child.stdout.on('data', (text: Buffer) => report(text.toString().trim()));
    for (const stream of [child.stdin, child.stdout]) if (stream instanceof Socket) stream.unref();
    child.process.unref();
    return child;
  }

  /** The process ends after its last stream. */
  #releaseCopier(): void {
    this.#copier?.stdin.end();
    this.#copier = undefined;
  }
}

function hasEnded(error: unknown): boolean {
  return isErrno(error, 'ENOENT', 'ESRCH');
}

/** Empty if the descriptor is closed. Reading /proc does not block. */
function targetOf(link: string): string {
  try {
    return sourceOf(link);
  } catch (error) {
    if (hasEnded(error)) return '';
    throw error;
  }
}

/** The descriptors of the shim, which is the parent of the container's main process. */
function linksOfParent(pid: number): readonly string[] {
  const folder = `/proc/${parentOf(pid)}/fd`;
  return readdirSync(folder).map((name) => join(folder, name));
}
