/**
 * Removes directories that a container has written to. It uses rm(1), which descends step by step:
 * Node's own `rm` uses whole paths, and a tree may be deeper than the kernel accepts in one path.
 */
import { spawn } from 'node:child_process';
import { explain, ShoalError } from '../errors.ts';

/** Enough for the first messages, which tell the reason. */
const errorTextLengthMax = 500;

/** Ignores paths that do not exist. Throws `unavailable` if something cannot be removed. */
export async function removeTrees(paths: readonly string[]): Promise<void> {
  try {
    await remove(paths);
  } catch (cause) {
    const message = `${paths.join(', ')} cannot be removed: ${explain(cause)}`;
    throw new ShoalError('unavailable', message, { cause });
  }
}

function remove(paths: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn('rm', ['-rf', '--', ...paths], { stdio: ['ignore', 'ignore', 'pipe'] });
    let errorText = '';
    child.stderr.setEncoding('utf8');
    child.stderr.on('data', (text: string) => {
      if (errorText.length < errorTextLengthMax) errorText += text;
    });
    child.on('error', reject);
    child.on('close', (code) => {
      if (code === 0) resolve();
      else reject(new Error(errorText.slice(0, errorTextLengthMax).trim()));
    });
  });
}
