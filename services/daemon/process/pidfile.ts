/**
 * The PID file prevents a second daemon. A file left by a crash is detected, because its id belongs
 * to no process or to another program.
 */
import { readFile, rm } from 'node:fs/promises';
import { writeDurable } from '#lib/disk/durable';
import { systemDisk } from '#lib/disk/system-disk';
import { ShoalError, unlessMissing } from '#lib/errors';

const readableByAll = 0o644;

/**
 * Whether `pid` is another running shoald. Ids are reused, and an old file may survive a reboot. It
 * can then name a thread or the parent of this daemon, whose command lines look like a daemon's.
 */
async function isDaemon(pid: number): Promise<boolean> {
  const read = async (name: string): Promise<string> =>
    (await unlessMissing(readFile(`/proc/${pid}/${name}`, 'utf8'), 'ESRCH')) ?? '';
  if (pid === process.ppid || !(await read('status')).includes(`\nTgid:\t${pid}\n`)) return false;
  return /shoald|services\/daemon\/main/.test(await read('cmdline'));
}

/** Writes the id of this process. Throws `failed_precondition` if another daemon is running. */
export async function claimPidfile(path: string, pid: number): Promise<void> {
  const content = await systemDisk.read(path);
  const other = Number(content?.toString().trim() ?? '0');
  if (Number.isInteger(other) && other > 1 && other !== pid && (await isDaemon(other))) {
    const message = `shoald is already running with pid ${other} (${path}): stop it first`;
    throw new ShoalError('failed_precondition', message);
  }
  await writeDurable(systemDisk, path, `${pid}\n`, readableByAll);
}

export async function releasePidfile(path: string): Promise<void> {
  await rm(path, { force: true });
}
