/**
 * Calls the C library through koffi. The binary is loaded at the first call, so a program that
 * makes none does not need it. All constants in this folder are the same on x86-64 and arm64.
 */
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';
import { ShoalError } from '../errors.ts';

/**
 * Linux passes the variable arguments of `fcntl`, `ioctl` and `syscall` like fixed ones.
 * The C library has the calls for mounts only from 2.36 on.
 */
export const declarations = {
  bind: 'int bind(int, const void *, unsigned int)',
  close: 'int close(int)',
  connect: 'int connect(int, const void *, unsigned int)',
  dup2: 'int dup2(int, int)',
  execve: 'int execve(const char *, const char **, const char **)',
  fallocate: 'int fallocate(int, int, long, long)',
  fcntl: 'int fcntl(int, int, long)',
  flock: 'int flock(int, int)',
  getsockopt: 'int getsockopt(int, int, int, void *, void *)',
  getxattr: 'long getxattr(const char *, const char *, void *, size_t)',
  ioctl: 'int ioctl(int, unsigned long, void *)',
  malloc_trim: 'int malloc_trim(size_t)',
  mkfifo: 'int mkfifo(const char *, unsigned int)',
  mount: 'int mount(const char *, const char *, const char *, unsigned long, const char *)',
  mountSetattr: 'long syscall(long, int, const char *, unsigned int, const void *, size_t)',
  moveMount: 'long syscall(long, int, const char *, int, const char *, unsigned int)',
  openTree: 'long syscall(long, int, const char *, unsigned int)',
  recv: 'long recv(int, void *, size_t, int)',
  send: 'long send(int, const void *, size_t, int)',
  sendto: 'long sendto(int, const void *, size_t, int, const void *, unsigned int)',
  setns: 'int setns(int, int)',
  setsockopt: 'int setsockopt(int, int, int, const void *, unsigned int)',
  setxattr: 'int setxattr(const char *, const char *, const void *, size_t, int)',
  socket: 'int socket(int, int, int)',
  syscall: 'long syscall(long, long, long, long)',
  umount2: 'int umount2(const char *, int)',
  unshare: 'int unshare(int)',
} as const;

type TextList = readonly [...string[], null];

/** A function with its arguments. A length must never exceed the buffer that it describes. */
export type Call =
  | readonly ['bind' | 'connect', fd: number, address: Uint8Array, length: number]
  | readonly ['close', fd: number]
  | readonly ['dup2', fd: number, target: number]
  | readonly ['execve', path: string, args: TextList, environment: TextList]
  | readonly ['fallocate', fd: number, mode: number, offset: number, length: number]
  | readonly ['fcntl', fd: number, command: number, value: number]
  | readonly ['flock' | 'setns', fd: number, flags: number]
  | readonly ['getsockopt', fd: number, level: number, name: number, Int32Array, Int32Array]
  | readonly ['getxattr', path: string, name: string, value: Uint8Array, size: number]
  | readonly ['ioctl', fd: number, request: number, data: Uint8Array | null]
  | readonly ['malloc_trim', keptBytes: number]
  | readonly ['mkfifo' | 'umount2', path: string, flags: number]
  | readonly ['mount', source: string, target: string, type: string, flags: number, data: string]
  | readonly ['mountSetattr', call: number, fd: number, '', flags: number, BigUint64Array, number]
  | readonly ['moveMount', call: number, fd: number, '', at: number, path: string, flags: number]
  | readonly ['openTree', call: number, at: number, path: string, flags: number]
  | readonly ['recv' | 'send', fd: number, data: Uint8Array, length: number, flags: number]
  | readonly ['sendto', fd: number, Uint8Array, size: number, flags: number, Buffer, number]
  | readonly ['setsockopt', fd: number, level: number, name: number, ArrayBufferView, size: number]
  | readonly ['setxattr', path: string, name: string, Uint8Array, size: number, flags: number]
  | readonly ['socket', family: number, type: number, protocol: number]
  | readonly ['syscall', call: number, number, number, number]
  | readonly ['unshare', flags: number];

export interface NativeFunction {
  (...args: readonly unknown[]): number;
  /** Runs in Node's thread pool. The last argument is the callback. */
  async(...args: readonly unknown[]): void;
}

type PollEvents = Partial<Record<'readable' | 'writable', boolean>>;

export interface PollHandle {
  start(events: PollEvents, callback: (status: number) => void): void;
  close(): void;
  unref(): void;
}

/** The part of koffi's binary that Shoal uses. */
export interface Koffi {
  load(library: string): { func(declaration: string): NativeFunction };
  errno(): number;
  readonly node: {
    poll(fd: number, events: PollEvents, callback: (status: number) => void): PollHandle;
  };
}

export const libraryName = 'libc.so.6';

export interface Native {
  readonly path: string;
  readonly koffi: Koffi;
  readonly functions: Readonly<Record<Call[0], NativeFunction>>;
  readonly describe: (errno: number) => unknown;
}

let loaded: Native | undefined;

/** A program is dist/services/NAME/main.js. Sources and tests use the npm package. */
function binaryPath(): string {
  const { url } = import.meta;
  if (url.endsWith('/main.js'))
    return fileURLToPath(new URL(`../../native/koffi-${process.arch}.node`, url));
  const file = `@koromix/koffi-linux-${process.arch}/linux_${process.arch}/koffi.node`;
  return createRequire(url).resolve(file);
}

/** Errors: failed_precondition if the binary is missing or does not fit this machine. */
export function native(): Native {
  if (loaded !== undefined) return loaded;
  try {
    const path = binaryPath();
    const koffi: Koffi = createRequire(import.meta.url)(path);
    const library = koffi.load(libraryName);
    const entries = Object.entries(declarations).map(([name, text]) => [name, library.func(text)]);
    const describe = library.func('const char *strerror(int)');
    loaded = { path, koffi, functions: Object.fromEntries(entries), describe };
    return loaded;
  } catch (cause) {
    const message =
      'cannot load the module for system calls, which needs Linux with glibc on x86-64 or ' +
      'arm64; on such a machine, install Shoal again';
    throw new ShoalError('failed_precondition', message, { cause });
  }
}

export type ErrnoName = keyof typeof constants.errno;

/** The kernel has refused a call. */
export class SystemError extends Error {
  override readonly name = 'SystemError';
  /** Positive, as in C. */
  readonly errno: number;

  /** `purpose` completes "cannot …". `detail` is the kernel's own explanation. */
  constructor(purpose: string, errno: number, detail = '') {
    super(`cannot ${purpose}: ${native().describe(errno)}${detail && ` (${detail})`}`);
    this.errno = errno;
  }
}

/** Whether a `SystemError` or an error of Node.js has one of these numbers. */
export function isErrno(error: unknown, ...names: readonly ErrnoName[]): boolean {
  if (!(error instanceof Error && 'errno' in error)) return false;
  return names.some((name) => constants.errno[name] === Math.abs(Number(error.errno)));
}

/** Makes a call on this thread, again if a signal interrupts it. Returns its result or -errno. */
export function tryCall(...[name, ...args]: Call): number {
  const { koffi, functions } = native();
  for (;;) {
    const result = functions[name](...args);
    if (result >= 0) return result;
    const errno = koffi.errno();
    // Linux frees the descriptor even if `close` is interrupted.
    if (errno !== constants.errno.EINTR || name === 'close') return -errno;
  }
}

/** Like `tryCall`, in Node's thread pool. Only for a call that takes as long as a write to a file. */
export function tryFileCall(...[name, ...args]: Call): Promise<number> {
  const { koffi, functions } = native();
  return new Promise((resolve, reject) => {
    functions[name].async(...args, (error: unknown, result: number) => {
      if (error) reject(error);
      else resolve(result >= 0 ? result : -koffi.errno());
    });
  });
}

/** Returns the result of a call, or throws the `SystemError` for a negative one. */
export function checked(purpose: string, result: number): number {
  if (result < 0) throw new SystemError(purpose, -result);
  return result;
}

/** Makes a call that does not block. Errors: `SystemError`. */
export function call(purpose: string, ...request: Call): number {
  return checked(purpose, tryCall(...request));
}
