/**
 * Keeps containers from blocking on their output after a full or read-only disk. A shim stops
 * copying a stream for good at its first failed write, but keeps the pipe open, so the container
 * would hang once the pipe is full. A small shell loop then takes the shim's place.
 */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import { type HeldTerminal, readingTerminal } from '#lib/linux/read-terminal';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';

/** A look costs one system call for each stream. A pipe holds 64 KiB meanwhile. */
const lookPeriodMs = 5_000;

/**
 * Appends standard input to the file `$1`, and discards it for a second after each failure. It
 * outlives the daemon and ends with the container. The lock on the pipe keeps out a second copy.
 */
const copyScript = `flock -n 0 || exit
until { printf '\\n[output was lost: the disk took no writes]\\n' && cat; } >>"$1"; do
  timeout 1 cat >/dev/null && break
done`;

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

  constructor(deps: StalledOutputDeps) {
    this.#deps = deps;
    this.#loop = new ReconcileLoop({ ...deps, log: deps.logger, round: () => this.#round() });
  }

  /** Looks at the containers until the signal aborts. */
  start(signal: AbortSignal): void {
    if (signal.aborted) return;
    signal.addEventListener('abort', () => void this.#loop.stop(), { once: true });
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
    // The container may have replaced its descriptor, so only a pipe of the shim counts.
    const pipe = targetOf(`/proc/${pid}/fd/${descriptor}`);
    const source = links.find((link) => pipe.startsWith('pipe:') && targetOf(link) === pipe);
    const terminal = masterOf(pipe, links);
    const copy = ['sh', '-c', copyScript, 'shoal-output', path];
    if (terminal !== undefined) this.#takeOver(readingTerminal(terminal, path, copy), path);
    else if (source !== undefined) {
      const input = openSync(source, 'r');
      try {
        this.#takeOver(copy, path, input);
      } finally {
        closeSync(input);
      }
    }
    return 'given up';
  }

  #takeOver([program = '', ...args]: readonly string[], path: string, input?: number): void {
    const { logger } = this.#deps;
    const child = spawn(program, args, {
      detached: true,
      stdio: [input ?? 'ignore', 'ignore', 'ignore'],
      cwd: '/',
    });
    const onFailure = (reason: string): void =>
      logger.error('a container may block on its output', { path, reason });
    child.on('error', (error) => {
      onFailure(explain(error));
      // The next look tries again.
      this.#streams.clear();
    });
    child.on('exit', (code) => {
      if (input === undefined && code !== 0) onFailure('its terminal cannot be read');
    });
    child.unref();
    logger.warn('the disk refused output of a container; copying continues', { path });
  }
}

/** The shim's end of the terminal `/dev/pts/N`; undefined for any other file. */
function masterOf(target: string, links: readonly string[]): HeldTerminal | undefined {
  const index = /^\/dev\/pts\/(\d+)$/.exec(target)?.[1];
  if (index === undefined) return undefined;
  for (const link of links.filter((each) => targetOf(each).endsWith('/ptmx'))) {
    const info = readFileSync(link.replace('/fd/', '/fdinfo/'), 'latin1');
    if (/^tty-index:\s*(\d+)/m.exec(info)?.[1] !== index) continue;
    return { pid: Number(basename(dirname(dirname(link)))), fd: Number(basename(link)) };
  }
  return undefined;
}

function hasEnded(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' || code === 'ESRCH';
}

/** Empty if the descriptor is closed. Reading /proc does not block. */
function targetOf(link: string): string {
  try {
    return readlinkSync(link);
  } catch (error) {
    if (hasEnded(error)) return '';
    throw error;
  }
}

/** The descriptors of the shim, which is the parent of the container's main process. */
function linksOfParent(pid: number): readonly string[] {
  const parent = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1];
  const folder = `/proc/${parent}/fd`;
  return readdirSync(folder).map((name) => join(folder, name));
}
