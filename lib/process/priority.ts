/**
 * Gives the daemon and its servers the CPU before its other programs. Builders, git, tar, containerd
 * and its shims share the daemon's cgroup, so the weight of that cgroup does not hold them back.
 */
import { readdirSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { mustRun } from './run.ts';
import { smallJob } from './start.ts';

/** A thread with this nice value weighs as much as 28 ordinary ones. keepalived takes -20 itself. */
export const raisedNice = -15;

function threadsOf(pid: number): number[] {
  return readdirSync(`/proc/${pid}/task`).map(Number);
}

/**
 * Raises the priority of the present threads of this process. Its children, and so the containers, do
 * not inherit it. Keeps a nice value that the administrator has set. Throws without CAP_SYS_NICE.
 */
export async function raiseOwnPriority(): Promise<void> {
  // After a restart in the same process, only the main thread is raised.
  if (![0, raisedNice].includes(getPriority())) return;
  const threads = threadsOf(process.pid);
  const policy = ['--all-tasks', '--reset-on-fork', '--other'];
  await mustRun(['chrt', ...policy, '--pid', '0', String(process.pid)], smallJob);
  for (const thread of threads) setPriority(thread, raisedNice);
}

/** Gives the priority of this process to a child that has just started, and to its later children. */
export function sharePriority(pid: number | undefined): void {
  if (pid === undefined || getPriority() !== raisedNice) return;
  try {
    for (const thread of threadsOf(pid)) setPriority(thread, raisedNice);
  } catch {
    // The child has ended, which its starter reports.
  }
}
