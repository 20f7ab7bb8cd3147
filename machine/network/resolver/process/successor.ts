/**
 * Starts a resolver's process and hands a running server over to it: the directory and the two
 * sockets. The sockets stay open throughout, so no query is lost. The daemon does this for the
 * first container, and a resolver's process does it when it is upgraded.
 */
import { type ChildProcess, type SendHandle, spawn } from 'node:child_process';
import { must } from '#lib/assert';
import type { Clock } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import { sharePriority } from '#lib/process/priority';
import { ignoreRejection } from '#lib/signal';
import type { NameServer } from '../directory/name-server.ts';
import { errorLine } from '../sockets/open.ts';
import {
  awaitAnswer,
  type FromSuccessor,
  type ResolverProgram,
  type ToSuccessor,
} from './messages.ts';

/** Each step takes less than 0.1 s on an idle machine. The old server answers meanwhile. */
const stepSecondsMax = 60;

export class Successor {
  readonly #program: ResolverProgram;
  readonly #clock: Clock;
  readonly #child: ChildProcess;
  readonly #answers = {
    loaded: Promise.withResolvers<FromSuccessor>(),
    serving: Promise.withResolvers<FromSuccessor>(),
  };

  /** Resolves when the process is ready for `takeOver`. Throws `unavailable`. */
  static async start(program: ResolverProgram, clock: Clock): Promise<Successor> {
    let successor: Successor;
    try {
      successor = new Successor(program, clock);
    } catch (error) {
      // Without memory, `spawn` throws.
      throw cannotStart(explain(error));
    }
    await successor.#await('loaded');
    return successor;
  }

  private constructor(program: ResolverProgram, clock: Clock) {
    this.#program = program;
    this.#clock = clock;
    const [path, ...args] = program.command;
    // In its own session, the process gets none of the daemon's signals.
    this.#child = spawn(path, args, {
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      cwd: '/',
    });
    sharePriority(this.#child.pid);
    let errors = '';
    const fail = (reason: string): void => {
      for (const answer of Object.values(this.#answers)) answer.reject(cannotStart(reason));
    };
    for (const { promise } of Object.values(this.#answers)) void ignoreRejection(promise);
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      errors += chunk.toString();
    });
    this.#child.on('message', (message: FromSuccessor) => {
      this.#answers[message.kind]?.resolve(message);
    });
    this.#child.on('error', (error) => fail(explain(error)));
    this.#child.on('close', (code, signal) => {
      fail(errorLine(errors) || `it ended with ${signal ?? `exit code ${code}`}`);
    });
  }

  /**
   * Resolves when the process serves. `drained` resolves when `server` has answered its last
   * query. Throws `unavailable`, and `server` then goes on serving.
   */
  async takeOver(
    { directory, resolver }: NameServer,
    namespaceId: number,
  ): Promise<{ readonly drained: Promise<void> }> {
    const { udp, tcp } = must(resolver.sockets, 'a server that hands over listens');
    const { build } = this.#program;
    const { counters } = resolver;
    void this.#send({
      kind: 'state',
      build,
      namespaceId,
      counters,
      directory: directory.snapshot(),
    });
    void this.#send({ kind: 'udp' }, udp);
    void this.#send({ kind: 'tcp' }, tcp);
    await this.#await('serving');
    const released = resolver.release((answer) => this.#send({ kind: 'late answer', answer }));
    return { drained: released.then(() => this.#detach()) };
  }

  /** Ends a process that is not needed after all. */
  cancel(): void {
    this.#child.kill('SIGKILL');
  }

  async #await(kind: FromSuccessor['kind']): Promise<void> {
    try {
      await awaitAnswer(this.#clock, stepSecondsMax, this.#answers[kind].promise);
    } catch (error) {
      this.cancel();
      throw error;
    }
  }

  /** Never rejects: the event `close` reports a process that has ended. */
  #send(message: ToSuccessor, handle?: SendHandle): Promise<void> {
    return new Promise((resolve) => this.#child.send(message, handle, () => resolve()));
  }

  #detach(): void {
    if (this.#child.connected) this.#child.disconnect();
    this.#child.stderr?.destroy();
    this.#child.unref();
  }
}

function cannotStart(reason: string): ShoalError {
  return new ShoalError('unavailable', `the resolver's process cannot be started: ${reason}`);
}
