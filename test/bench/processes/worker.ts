/**
 * A child process and a typed client for its methods. It runs a bundle with the settings of
 * shoald.
 */
import { type ChildProcess, execFileSync, fork } from 'node:child_process';
import { join } from 'node:path';
import { bundleOf } from './bundle.ts';
import { type Children, killed } from './children.ts';
import type { Call, Methods, Reply } from './methods.ts';

/** Longer than any call takes, even on a busy machine. */
const callMs = 120_000;
const settings = join(import.meta.dirname, '../../../infra/commands/settings.sh');
const printFlags = '. "$0"; echo $NODE_MEMORY_FLAG';
/** The flags of Node.js with which shoald runs. */
export const daemonFlags = String(execFileSync('sh', ['-c', printFlags, settings]))
  .trim()
  .split(' ');
const mallocArenas = '2';

interface Waiting {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
}

export interface WorkerOptions {
  /** The name in error messages. */
  readonly title: string;
  /** The script of the process, which must call `serveMethods`. */
  readonly script: string;
  /** Path of the network namespace; by default that of the suite. */
  readonly netns?: string;
}

export class Worker<O extends Methods<O>> {
  readonly title: string;
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, Waiting>();
  #calls = 0;

  constructor({ title, script, netns }: WorkerOptions, children: Children) {
    this.title = title;
    // `nsenter` replaces itself by the program, so IPC channel and PID belong to the worker.
    const start =
      netns === undefined
        ? { execArgv: daemonFlags }
        : { execPath: 'nsenter', execArgv: [`--net=${netns}`, process.execPath, ...daemonFlags] };
    this.#child = fork(bundleOf(script), {
      ...start,
      env: { ...process.env, MALLOC_ARENA_MAX: mallocArenas },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    children.add(this.#child);
    this.#child.on('message', (answer: Reply) => this.#answered(answer));
    this.#child.on('error', (error) => this.#failAll(error));
    this.#child.on('exit', (code, signal) => {
      this.#failAll(new Error(`${title} has ended: ${signal ?? `exit code ${code}`}`));
    });
  }

  get pid(): number {
    const { pid } = this.#child;
    if (pid === undefined) throw new Error(`${this.title} could not be started`);
    return pid;
  }

  call<K extends keyof O & string>(name: K, ...args: Parameters<O[K]>): Promise<ReturnType<O[K]>> {
    const id = ++this.#calls;
    const what = `${this.title}, ${name}`;
    return new Promise((resolve, reject) => {
      const limit = setTimeout(() => {
        this.#waiting.delete(id);
        reject(new Error(`${what}: no response within ${callMs} ms`));
      }, callMs);
      this.#waiting.set(id, {
        resolve: (result) => {
          clearTimeout(limit);
          resolve(result as ReturnType<O[K]>);
        },
        reject: (error) => {
          clearTimeout(limit);
          reject(new Error(`${what}: ${error.message}`, { cause: error }));
        },
      });
      const call: Call = { id, name, args };
      this.#child.send(call, (error) => {
        if (error !== null) this.#settle(id, { id, error: error.message });
      });
    });
  }

  #answered(answer: Reply): void {
    this.#settle(answer.id, answer);
  }

  #settle(id: number, { result, error }: Reply): void {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (error === undefined) waiting?.resolve(result);
    else waiting?.reject(new Error(error));
  }

  #failAll(error: Error): void {
    for (const waiting of this.#waiting.values()) waiting.reject(error);
    this.#waiting.clear();
  }

  kill(): Promise<void> {
    return killed(this.#child);
  }
}
