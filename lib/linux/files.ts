/** Operations on pipes and descriptors that Node.js lacks. */
import { closeSync, constants, openSync } from 'node:fs';
import { constants as os } from 'node:os';
import { ShoalError } from '../errors.ts';
import { type Call, call, checked, SystemError, tryCall, tryFileCall } from './native.ts';
import { type Thread, tryCallsOn } from './threads.ts';

const setSignal = 10;
const setLease = 1024;
const readLease = 0;
const setPipeSize = 1031;
/** LOCK_EX and LOCK_NB. */
const lockWithoutWaiting = 2 | 4;
/** FALLOC_FL_KEEP_SIZE and FALLOC_FL_PUNCH_HOLE. */
const punchMode = 1 | 2;
/** glibc has functions for these only since 2.36. */
const systemCall = { pidfdOpen: 434, pidfdGetfd: 438 } as const;

/**
 * Creates named pipes that only this user can open. Use the `main` thread only for a directory in
 * memory. Errors: failed_precondition.
 */
export async function createFifos(
  paths: readonly string[],
  thread: Thread = 'quick',
): Promise<void> {
  const result = await tryCallsOn(thread, ...paths.map((path): Call => ['mkfifo', path, 0o600]));
  if (result >= 0) return;
  const { message } = new SystemError(`create the pipes ${paths.join(', ')}`, -result);
  throw new ShoalError('failed_precondition', message);
}

/** Sets how much a named pipe holds, for as long as any process has it open. */
export async function resizeFifo(path: string, bytes: number): Promise<void> {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    call(`resize the pipe ${path}`, 'fcntl', fd, setPipeSize, bytes);
  } finally {
    closeSync(fd);
  }
}

/** Frees a part of a file that is open for writing. It then reads as zeros. Errors: `SystemError`. */
export async function punchHole(fd: number, start: number, end: number): Promise<void> {
  checked('punch a hole', await tryFileCall('fallocate', fd, punchMode, start, end - start));
}

/** Locks a file until the descriptor is closed. Returns false if another process has the lock. */
export function tryLock(fd: number): boolean {
  const result = tryCall('flock', fd, lockWithoutWaiting);
  return result !== -os.errno.EAGAIN && checked('lock a file', result) === 0;
}

/**
 * Whether any process has this regular file open or mapped for writing: the kernel then refuses a
 * read lease. Also true if it grants no leases on the file.
 */
export function mayBeOpenForWriting(path: string): boolean {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    // A writer that arrives before the close would send SIGIO, which ends a process. SIGURG does not.
    call(`choose the signal for ${path}`, 'fcntl', fd, setSignal, os.signals.SIGURG);
    return tryCall('fcntl', fd, setLease, readLease) < 0;
  } finally {
    closeSync(fd);
  }
}

/** Duplicates a descriptor of another process, for a file that cannot be opened again. */
export function borrowDescriptor(pid: number, fd: number): number {
  const purpose = `borrow descriptor ${fd} of process ${pid}`;
  const owner = call(purpose, 'syscall', systemCall.pidfdOpen, pid, 0, 0);
  try {
    return call(purpose, 'syscall', systemCall.pidfdGetfd, owner, fd, 0);
  } finally {
    closeSync(owner);
  }
}
