/**
 * Makes blocking system calls on worker threads. They would stall the event loop, and Node's own
 * thread pool must stay free for the Raft log. A worker takes 10 MB, so it ends when it is idle.
 */
import { constants } from 'node:os';
import type * as workerThreads from 'node:worker_threads';
import { Worker } from 'node:worker_threads';
import { ShoalError } from '../errors.ts';
import { type Call, declarations, type Koffi, libraryName, native, tryCall } from './native.ts';

/**
 * Where a call runs. `main` is for calls that take microseconds. `slow` is for deletions, which
 * wait in the kernel for tens of milliseconds and must not delay the creations on `quick`.
 */
export type Thread = 'main' | 'quick' | 'slow';

/** Starting a worker takes 60 to 100 ms, so it stays for the next batch of a rollout. */
const idleMsMax = 15_000;

interface Setup {
  readonly path: string;
  readonly libraryName: string;
  readonly declarations: typeof declarations;
  readonly interrupted: number;
}

/**
 * The body of a worker. It is passed as source text and must use only its argument, because an
 * upgrade replaces the files of a running daemon. For the same reason it calls `dlopen`, which
 * finds the binary that is already loaded.
 */
function serve({ parentPort, workerData }: typeof workerThreads): void {
  const setup: Setup = workerData;
  const binary = { exports: {} as Koffi };
  process.dlopen(binary, setup.path);
  const library = binary.exports.load(setup.libraryName);
  const functions = new Map(
    Object.entries(setup.declarations).map(([name, text]) => [name, library.func(text)]),
  );
  parentPort?.on('message', (calls: readonly Call[]) => {
    let result = 0;
    for (const [name, ...args] of calls) {
      do {
        result = functions.get(name)?.(...args) ?? -1;
        if (result < 0) result = -binary.exports.errno();
      } while (result === -setup.interrupted && name !== 'close');
      if (result < 0) break;
    }
    parentPort.postMessage(result);
  });
}

class CallThread {
  hasEnded = false;
  readonly #worker: Worker;
  readonly #waiting: PromiseWithResolvers<number>[] = [];
  readonly #idle: NodeJS.Timeout;

  constructor() {
    const interrupted = constants.errno.EINTR;
    const workerData: Setup = { path: native().path, libraryName, declarations, interrupted };
    const source = `(${serve})(require('node:worker_threads'))`;
    try {
      this.#worker = new Worker(source, { eval: true, execArgv: [], env: {}, workerData });
    } catch (cause) {
      throw new ShoalError('unavailable', 'cannot start a thread for system calls', { cause });
    }
    this.#idle = setTimeout(() => this.#endIfIdle(), idleMsMax).unref();
    let cause: unknown;
    this.#worker.on('message', (result: number) => this.#receive(result));
    this.#worker.on('error', (error) => {
      cause = error;
    });
    this.#worker.on('exit', () => {
      this.hasEnded = true;
      const error = new ShoalError('unavailable', 'the thread for system calls ended', { cause });
      for (const answer of this.#waiting.splice(0)) answer.reject(error);
    });
  }

  get isIdle(): boolean {
    return !this.hasEnded && this.#waiting.length === 0;
  }

  run(calls: readonly Call[]): Promise<number> {
    const answer = Promise.withResolvers<number>();
    this.#worker.postMessage(calls);
    this.#waiting.push(answer);
    this.#worker.ref();
    return answer.promise;
  }

  #receive(result: number): void {
    this.#waiting.shift()?.resolve(result);
    if (this.#waiting.length > 0) return;
    this.#worker.unref();
    this.#idle.refresh();
  }

  #endIfIdle(): void {
    if (this.#waiting.length > 0) return;
    this.hasEnded = true;
    void this.#worker.terminate();
  }
}

const running = new Map<Thread, CallThread>();

/**
 * Makes calls in order until one fails. Resolves to the last result or -errno. A buffer that the
 * kernel fills must be shared memory. There is no deadline: a system call cannot be cancelled, and
 * its descriptors must stay open until it returns. Errors: unavailable if the worker fails.
 */
export async function tryCallsOn(thread: Thread, ...calls: readonly Call[]): Promise<number> {
  if (thread === 'main')
    return calls.reduce((result, call) => (result < 0 ? result : tryCall(...call)), 0);
  return workerFor(thread).run(calls);
}

/** Takes over the other worker if it is idle. A second one starts only when both kinds overlap. */
function workerFor(thread: 'quick' | 'slow'): CallThread {
  const own = running.get(thread);
  if (own?.hasEnded === false) return own;
  const other = thread === 'quick' ? 'slow' : 'quick';
  const spare = running.get(other);
  const worker = spare?.isIdle ? spare : new CallThread();
  if (worker === spare) running.delete(other);
  running.set(thread, worker);
  return worker;
}
