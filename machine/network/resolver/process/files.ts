/** The files by which daemons and the resolver's process find each other, in one folder of /run. */
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { poll } from '#lib/poll';
import { isAlive, readIdentity } from '#lib/process-identity';

/** A killed process ends within milliseconds, unless the machine is overloaded. */
const endWait = { limitMs: 5_000, pauseMs: 10 };

export interface ResolverFiles {
  readonly folder: string;
  readonly socket: string;
  /** The identity of the process that listens on `socket`. */
  readonly process: string;
}

export function resolverFiles(execRoot: string): ResolverFiles {
  const folder = join(execRoot, 'resolver');
  return {
    folder,
    socket: join(folder, 'control.sock'),
    process: join(folder, 'process.json'),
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
