/**
 * Copies a directory of an image to a new volume. The image is read-only and no container uses the
 * volume yet, so neither changes during the copy.
 */
import { spawn } from 'node:child_process';
import { lstat } from 'node:fs/promises';
import { explain, ShoalError } from '#lib/errors';
import { resolveInside } from './inside.ts';

/** Enough for a database of several gigabytes on a slow disk. */
const copyWaitMsMax = 10 * 60 * 1000;
/** The first lines tell the reason: with a full disk, `cp` prints a line for each file. */
const stderrLengthMax = 500;

/**
 * Copies the directory `path` of the image at `root`, with owners, modes, times, attributes, hard
 * links and devices. Symbolic links are copied as links. Returns false if there is no such
 * directory. Errors: unavailable.
 */
export async function copyOut(
  root: string,
  path: string,
  target: string,
  signal: AbortSignal,
): Promise<boolean> {
  const source = await resolveInside(root, path);
  if (source === undefined || !(await lstat(source)).isDirectory()) return false;
  try {
    // `/.` also copies the owner and mode of the directory itself.
    await copy(
      `${source}/.`,
      target,
      AbortSignal.any([signal, AbortSignal.timeout(copyWaitMsMax)]),
    );
    return true;
  } catch (error) {
    signal.throwIfAborted();
    throw new ShoalError(
      'unavailable',
      `cannot copy the image's content at ${path} to ${target}: ${explain(error)}`,
      { cause: error },
    );
  }
}

/** Settles only once `cp` has exited: until then the image cannot be unmounted. */
function copy(source: string, target: string, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const child = spawn('cp', ['-a', '-x', '--', source, target], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let stderr = '';
    let failure: unknown;
    child.stderr.setEncoding('utf8');
    child.stderr.on('data', (text: string) => {
      if (stderr.length < stderrLengthMax) stderr += text;
    });
    const onAbort = (): void => {
      failure = signal.reason;
      child.kill('SIGKILL');
    };
    signal.addEventListener('abort', onAbort, { once: true });
    child.on('error', (error) => {
      failure = error;
    });
    child.on('close', (code) => {
      signal.removeEventListener('abort', onAbort);
      if (code === 0) resolve();
      else reject(failure ?? new Error(stderr.slice(0, stderrLengthMax).trim()));
    });
  });
}
