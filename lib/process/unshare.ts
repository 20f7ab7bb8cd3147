/**
 * Makes namespaces with unshare(1), because a process with threads cannot make all kinds itself. A
 * reused shell starts it, because a fork of the daemon blocks its event loop for over 10 ms.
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

/** Reads a line of options, and prints a pid or an error. The next line ends that process. */
const script = sh`while read -r options; do
  unshare $options -- sh -c 'echo $$; read -r end' 2>&1
done`;

class Unsharer {
  readonly #child = startProgram(inShell(['sh'], script), {
    ...smallJob,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  readonly #reader = createInterface({ input: this.#child.stdout });
  readonly #lines = this.#reader[Symbol.asyncIterator]();
  #timer: NodeJS.Timeout | undefined;

  /** An idle shell does not keep this process alive. During a use, its timer does. */
  constructor() {
    const { process, stdin, stdout, ended } = this.#child;
    for (const handle of [process, stdin as Socket, stdout as Socket]) handle.unref?.();
    const end = (): void => this.#end();
    void ended.then(end, end);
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
    // The reader does not notice that its stream was destroyed.
    this.#reader.close();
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
