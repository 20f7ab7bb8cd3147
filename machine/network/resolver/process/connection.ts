/** The daemon's connection to the resolver's process. */
import { connect, type Socket } from 'node:net';
import type { Clock } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { DirectoryUpdate } from '../directory/directory.ts';
import type { ResolverCounters } from '../types.ts';
import {
  awaitAnswer,
  type Hello,
  type ResolverProgram,
  readMessages,
  type ToDaemon,
  writeMessage,
} from './messages.ts';

/** An answer takes less than a millisecond. Clients of a process this slow have given up. */
const answerSecondsMax = 10;

export interface ConnectionDeps {
  readonly clock: Clock;
  readonly log: Logger;
  onClose(): void;
}

/**
 * One request at a time. Requests throw `unavailable` when the connection has ended, and
 * `deadline_exceeded` when the process hangs.
 */
export class ResolverConnection {
  readonly #socket: Socket;
  readonly #deps: ConnectionDeps;
  #answer: PromiseWithResolvers<ToDaemon> | undefined;
  #endReason = 'it has ended';

  constructor(path: string, deps: ConnectionDeps) {
    this.#deps = deps;
    this.#socket = connect(path);
    this.#socket.on('error', (error) => {
      this.#endReason = explain(error);
    });
    this.#socket.on('close', () => {
      this.#answer?.reject(this.#ended());
      // `hello` reports a connection that was never made.
      if (this.#socket.bytesRead > 0) deps.onClose();
    });
    readMessages<ToDaemon>(this.#socket, (message) => {
      if (message.kind === 'log') deps.log[message.level](message.message, message.fields);
      else this.#answer?.resolve(message);
    });
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** Call this first. */
  hello(): Promise<Hello> {
    return this.#nextAnswer<Hello>();
  }

  /** Resolves when the process answers with the new names. */
  async update(update: DirectoryUpdate): Promise<ResolverCounters> {
    writeMessage(this.#socket, { kind: 'update', update });
    return (await this.#nextAnswer<ToDaemon & { kind: 'updated' }>()).counters;
  }

  /** Asks the process to hand over to another program. If it does, the connection ends. */
  replace(program: ResolverProgram): void {
    writeMessage(this.#socket, { kind: 'replace', program });
  }

  close(): void {
    this.#socket.destroy();
  }

  async #nextAnswer<T extends ToDaemon>(): Promise<T> {
    if (!this.isOpen) throw this.#ended();
    this.#answer = Promise.withResolvers();
    try {
      return (await awaitAnswer(this.#deps.clock, answerSecondsMax, this.#answer.promise)) as T;
    } finally {
      this.#answer = undefined;
    }
  }

  #ended(): ShoalError {
    const message = `the resolver's process cannot be reached: ${this.#endReason}`;
    return new ShoalError('unavailable', message);
  }
}
