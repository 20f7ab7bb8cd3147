/**
 * Makes namespaces with unshare(1), because a process with threads cannot make all kinds itself. A
 * shell starts it: a fork of the daemon takes over 10 ms, in which that does nothing else.
 */
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { ShoalError } from '../errors.ts';
import { inShell, sh } from './script.ts';
import { smallJob, startProgram } from './start.ts';

/** `unshare` takes a millisecond, and the work a few more. */
const useMsMax = 30_000;
/** A shell stays for the next batch of a rollout. */
const idleMsMax = 15_000;

/** Answers a line of options with a pid or an error. That process ends at the next line. */
const script = sh`while read -r options; do
  unshare $options -- sh -c 'echo $$; read -r end' 2>&1
done`;

class Unsharer {
  readonly #child = startProgram(inShell(['sh'], script), {
    ...smallJob,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  readonly #lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  #timer: NodeJS.Timeout | undefined;

  /** Only the timer of a use keeps this process alive. */
  constructor() {
    const { process, stdin, stdout, ended } = this.#child;
    for (const handle of [process, stdin as Socket, stdout as Socket]) handle.unref?.();
    const forget = (): boolean => idle.delete(this);
    void ended.then(forget, forget);
  }

  async use<T>(options: readonly string[], work: (pid: number) => Promise<T>): Promise<T> {
    idle.delete(this);
    this.#endAfter(useMsMax);
    this.#child.stdin.write(`${options.join(' ')}\n`);
    try {
      const { value: line = 'unshare did not answer' } = await this.#lines.next();
      if (!/^\d+$/.test(line)) throw new ShoalError('unavailable', line);
      const result = await work(Number(line));
      this.#child.stdin.write('\n');
      if (this.#child.stdin.writable) idle.add(this);
      this.#endAfter(idleMsMax).unref();
      return result;
    } catch (error) {
      this.#end();
      throw error;
    }
  }

  #endAfter(delayMs: number): NodeJS.Timeout {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#end(), delayMs);
    return this.#timer;
  }

  #end(): void {
    clearTimeout(this.#timer);
    idle.delete(this);
    this.#child.abandon();
  }
}

const idle = new Set<Unsharer>();

/**
 * Calls `work` with a process that is in the new namespaces, and ends that afterwards. `options` are
 * plain words for unshare(1). Errors: unavailable, with the first line of the program's message.
 */
export async function withUnshared<T>(
  options: readonly string[],
  work: (pid: number) => Promise<T>,
): Promise<T> {
  const [unsharer = new Unsharer()] = idle;
  return unsharer.use(options, work);
}
