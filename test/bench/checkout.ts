/** The tree from which the benchmarks run. */
import { join } from 'node:path';
import { run } from '../e2e/support/command.ts';
import type { Build } from '../measure/options.ts';

export const checkout: Build = { title: 'Shoal', root: join(import.meta.dirname, '..', '..') };

/** The output of a git command; undefined if it fails. */
export async function git(...args: readonly string[]): Promise<string | undefined> {
  // Root may run the benchmarks in the checkout of another user.
  const options = ['-c', `safe.directory=${checkout.root}`, '-C', checkout.root];
  const { code, stdout } = await run('env', ['git', ...options, ...args]);
  return code === 0 ? stdout.trim() : undefined;
}
