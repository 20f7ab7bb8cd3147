/** Makes namespaces with unshare(1), because a process with threads cannot make all kinds itself. */
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { ShoalError } from '../errors.ts';
import { smallJob, startProgram } from './start.ts';

/** `unshare` takes a millisecond, and the work a few more. */
const holderJob = { ...smallJob, deadlineMs: 30_000 };

/**
 * Calls `work` with a process that is in the new namespaces, and ends that afterwards. `options` are
 * for unshare(1). Errors: unavailable, with the first line of the program's message.
 */
export async function withUnshared<T>(
  options: readonly string[],
  work: (pid: number) => Promise<T>,
  cwd?: string,
): Promise<T> {
  const child = startProgram(['unshare', ...options, '--', 'cat'], {
    ...{ ...holderJob, cwd },
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  try {
    const reason = text(child.stderr).catch(() => '');
    const failed = child.ended.then(async () => {
      const [line = ''] = (await reason).trim().split('\n');
      throw new ShoalError('unavailable', line || 'unshare did not answer');
    });
    // Before cat answers, the process may still be in the node's namespaces.
    child.stdin.write('\n');
    await Promise.race([once(child.stdout, 'data'), failed]);
    return await work(await child.started());
  } finally {
    child.stdin.end();
  }
}
