/** How git is started, and how its errors are quoted. */
import type { Command } from '#lib/process/programs';
import { gitLimits } from './limits.ts';

export function gitCommand(...args: readonly string[]): Command {
  return ['prlimit', `--data=${gitLimits.processMiB * 2 ** 20}`, '--core=0', 'git', ...args];
}

/** Joins the lines before the first empty one, after which git only gives general advice. */
export function complaintOf(stderr: string): string {
  const [first = ''] = stderr.trim().split('\n\n');
  return first.replace(/^fatal: |@{3,}/gm, '').replace(/\s+/g, ' ');
}
