/**
 * Lets a build ask `shoal build` for a stream. The question is a line of the build's output, with a
 * ticket. The client answers with a request of its own, which names that ticket.
 */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import { abortable } from '#lib/signal';

export interface Question {
  readonly Kind: 'context' | 'ssh';
  /** Of the context or the agent. */
  readonly Name: string;
  readonly Ticket: string;
}

/** The client may have to log in with ssh, or to list a large directory first. */
export const answerWaitMs = 300_000;

/** The open questions of one kind, of all builds. */
export class Callbacks<T> {
  readonly #kind: Question['Kind'];
  readonly #deps: { readonly clock: Clock; readonly random: Random };
  readonly #waiting = new Map<string, (answer: T) => void>();

  constructor(kind: Question['Kind'], deps: { readonly clock: Clock; readonly random: Random }) {
    this.#kind = kind;
    this.#deps = deps;
  }

  /** Errors: deadline_exceeded. */
  async ask(name: string, send: (question: Question) => void, signal: AbortSignal): Promise<T> {
    const ticket = newId(this.#deps.random);
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    this.#waiting.set(ticket, resolve);
    const timer = this.#deps.clock.schedule(answerWaitMs, () => {
      const message = `the client did not send the ${this.#kind} ${name} in ${answerWaitMs / 1000} s`;
      reject(new ShoalError('deadline_exceeded', message));
    });
    try {
      send({ Kind: this.#kind, Name: name, Ticket: ticket });
      return await abortable(promise, signal);
    } finally {
      timer.cancel();
      this.#waiting.delete(ticket);
    }
  }

  /** Errors: not_found. */
  answer(ticket: string, answer: T): void {
    const resolve = this.#waiting.get(ticket);
    if (resolve === undefined) throw new ShoalError('not_found', 'no build waits for this ticket');
    this.#waiting.delete(ticket);
    resolve(answer);
  }
}
