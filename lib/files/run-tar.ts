/** Runs tar(1), and collects what it says about single files. */
import { once } from 'node:events';
import type { FileHandle } from 'node:fs/promises';
import type { Readable, Writable } from 'node:stream';
import { ShoalError } from '../errors.ts';
import { smallJob, startProgram } from '../process/start.ts';
import { ignoreRejection } from '../signal.ts';

/** The rest is cut off. */
const notesMax = 10;
const noteLengthMax = 200;
/** tar(1) exits with 1 if a file changed while it was read. */
const changedFiles = 1;

export interface TarProcess {
  /** The first lines of its standard error. */
  readonly notes: string[];
  /** The exit code; undefined if it was killed. Rejects if it cannot be run. */
  readonly ended: Promise<number | undefined>;
  readonly stdin: Writable;
  readonly stdout: Readable;
  kill(): void;
}

/**
 * Gives a file, or a directory whose paths begin with a dot, another name in the archive.
 * Targets of symbolic links stay.
 */
export function renameOption(isDirectory: boolean, name: string): string {
  const old = isDirectory ? '^\\.' : '.*';
  return `--transform=s,${old},${name.replaceAll(/[\\&,]/g, '\\$&')},S`;
}

/** The name of a directory that `runTar` passes on, for the arguments. */
export const givenDirectory = '/proc/self/fd/3';

/** With `userNamespace`, it runs as the root of the namespace at that path, and sees its ids. */
export function runTar(
  args: readonly string[],
  signal: AbortSignal,
  directory?: FileHandle,
  userNamespace?: string,
): TarProcess {
  const tar = ['tar', ...args] as const;
  const child = startProgram(
    userNamespace ? ['nsenter', `--user=${userNamespace}`, '--', ...tar] : tar,
    {
      ...{ ...smallJob, signal, isEnglish: true },
      stdio: ['pipe', 'pipe', 'pipe', directory?.fd ?? 'ignore'],
    },
  );
  const notes: string[] = [];
  let rest = '';
  child.stderr.setEncoding('utf8');
  child.stderr.on('data', (text: string) => {
    if (notes.length >= notesMax) return;
    const lines = (rest + text).split('\n');
    rest = (lines.pop() ?? '').slice(0, noteLengthMax);
    for (const line of lines.slice(0, notesMax - notes.length)) {
      notes.push(line.replace(/^tar: /, '').slice(0, noteLengthMax));
    }
  });
  // Callers await it only after the data.
  const ended = ignoreRejection(child.ended.then(({ code }) => code));
  return { notes, ended, stdin: child.stdin, stdout: child.stdout, kill: child.kill };
}

/** Writes an archive to tar(1), which may give up before its end. Returns the exit code. */
export async function feedTar(
  tar: TarProcess,
  archive: AsyncIterable<Uint8Array>,
): Promise<number | undefined> {
  let hasExited = false;
  // tar(1) closes its input early if it gives up; its exit code tells.
  tar.stdin.on('error', () => {
    hasExited = true;
  });
  tar.stdout.resume();
  for await (const chunk of archive) {
    if (hasExited) break;
    if (tar.stdin.write(chunk)) continue;
    const drained = once(tar.stdin, 'drain').catch(() => undefined);
    await Promise.race([drained, tar.ended]);
  }
  tar.stdin.end();
  return tar.ended;
}

/** Yields the archive that tar(1) writes. `what` names its content in the error: data_loss. */
export async function* drainTar(
  tar: TarProcess,
  what: string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of tar.stdout) yield chunk as Uint8Array;
    const code = await tar.ended;
    signal.throwIfAborted();
    if (code === 0 || code === changedFiles) return;
    throw new ShoalError('data_loss', `${what} cannot be read completely: ${tar.notes.join('; ')}`);
  } finally {
    tar.kill();
    // Its own failure was thrown above.
    await tar.ended.catch(() => undefined);
  }
}
