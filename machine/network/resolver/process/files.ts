/** The files by which daemons and the resolver's process find each other, in one folder of /run. */
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { poll } from '#lib/poll';
import { identify, isAlive, readIdentity } from '#lib/process-identity';

/** A killed process ends within milliseconds, unless the machine is overloaded. */
const endWait = { limitMs: 5_000, pauseMs: 10 };

export interface ResolverFiles {
  readonly folder: string;
  readonly socket: string;
  /** The identity of the process that listens on `socket`. */
  readonly process: string;
  /** Names the last daemon that was of a version with a resolver's process. */
  readonly daemon: string;
}

interface KnownDaemon {
  readonly pid: number;
  readonly pidfile: string;
}

export function resolverFiles(execRoot: string): ResolverFiles {
  const folder = join(execRoot, 'resolver');
  return {
    folder,
    socket: join(folder, 'control.sock'),
    process: join(folder, 'process.json'),
    daemon: join(folder, 'daemon.json'),
  };
}

/** Only root may enter the folder, because its socket controls the process. */
export async function makeFolder({ folder }: ResolverFiles): Promise<void> {
  await mkdir(join(folder, '..'), { recursive: true, mode: 0o711 });
  await mkdir(folder, { recursive: true, mode: 0o700 });
}

/** Ends the resolver's process, if there is one, and removes its files. */
export async function endResolverProcess(files: ResolverFiles, clock: Clock): Promise<void> {
  const identity = await readIdentity(files.process);
  if (identity === undefined) return;
  if (await isAlive(identity)) process.kill(identity.pid, 'SIGKILL');
  await poll(clock, endWait, async () => !(await isAlive(identity)));
  await rm(files.socket, { force: true });
  await rm(files.process, { force: true });
}

async function readDaemon({ daemon }: ResolverFiles): Promise<KnownDaemon> {
  return JSON.parse(await readFile(daemon, 'utf8')) as KnownDaemon;
}

/** The running process that the PID file names, and whether it has called `recordDaemon`. */
async function findDaemon(files: ResolverFiles): Promise<'none' | 'recorded' | 'older'> {
  try {
    const pid = Number(await readFile((await readDaemon(files)).pidfile, 'utf8'));
    if ((await identify(pid)) === undefined) return 'none';
    // Read the record again: a daemon may have written both files meanwhile.
    return pid === (await readDaemon(files)).pid ? 'recorded' : 'older';
  } catch {
    // A file is missing, or a daemon is writing it.
    return 'none';
  }
}

/**
 * A daemon calls this before it writes its PID file; see `isOlderDaemonRunning`. The record of a
 * running daemon stays, because a second one will not start.
 */
export async function recordDaemon(files: ResolverFiles, daemon: KnownDaemon): Promise<void> {
  if ((await findDaemon(files)) === 'recorded') return;
  await makeFolder(files);
  await writeFile(files.daemon, JSON.stringify(daemon));
}

/**
 * Whether the node went back to version 0.2.0 or older. Such a daemon does not know the resolver's
 * process and needs its port. It writes the PID file without calling `recordDaemon`.
 */
export async function isOlderDaemonRunning(files: ResolverFiles): Promise<boolean> {
  return (await findDaemon(files)) === 'older';
}
