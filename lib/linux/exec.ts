/** Replaces the program of this process, and passes descriptors on, which `process.execve` cannot. */
import { call } from './native.ts';

const command = { setFlags: 2, duplicateClosedOnExec: 1030 } as const;
const standardFds = [0, 1, 2];
/** Copies lie above the numbers that `replaceProgram` assigns. */
const copyFdMin = 256;

/** Returns a second descriptor, which stays open when its original is closed. */
export function keepOpen(fd: number): number {
  return call('keep a socket open', 'fcntl', fd, command.duplicateClosedOnExec, copyFdMin);
}

export interface Program {
  readonly path: string;
  /** The first one is the program's name. */
  readonly args: readonly string[];
  /** As `NAME=value`. */
  readonly environment: readonly string[];
  /** Results of `keepOpen`, which the program gets as descriptors 3, 4 and so on. */
  readonly fds: readonly number[];
}

/** The process keeps its id and its children. After a `SystemError` it must exit. */
export function replaceProgram({ path, args, environment, fds }: Program): void {
  const purpose = `run ${path}`;
  // Node.js marks all inherited descriptors to be closed.
  for (const fd of standardFds) call(purpose, 'fcntl', fd, command.setFlags, 0);
  for (const [index, fd] of fds.entries()) call(purpose, 'dup2', fd, standardFds.length + index);
  call(purpose, 'execve', path, [...args, null], [...environment, null]);
}
