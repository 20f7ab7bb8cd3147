/**
 * Makes the frequent calls of a unary method on one stream, with one response for each request. A
 * call of its own costs the server several times as much as a message.
 */
import { type Clock, within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import type { AnnouncingIterator, CallOptions, Sender } from './types.ts';

type Duplex<Req, Res> = Sender<Req> & { readonly responses: AsyncIterable<Res> };

export interface RepeatedCallOptions<Req, Res> {
  /** Names a request in errors: "a heartbeat". */
  readonly what: string;
  readonly stream: (options: CallOptions) => Duplex<Req, Res>;
  /** The same as the server gives to `answerEach`. */
  readonly callsPerStream?: number;
}

interface OpenStream<Req, Res> {
  readonly abort: AbortController;
  readonly call: Duplex<Req, Res>;
  readonly answers: AsyncIterator<Res>;
  calls: number;
}

export class RepeatedCall<Req, Res> {
  readonly #options: RepeatedCallOptions<Req, Res>;
  readonly #clock: Clock;
  #stream: OpenStream<Req, Res> | undefined;

  constructor(options: RepeatedCallOptions<Req, Res>, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
  }

  /** Behaves as the unary method does. Calls must not overlap. */
  async call(request: Req, options: CallOptions = {}): Promise<Res> {
    try {
      return await this.#exchange(request, options);
    } catch (error) {
      // A late answer must not pass for that of the next request.
      this.close();
      throw error;
    }
  }

  close(): void {
    this.#stream?.abort.abort(new ShoalError('cancelled', 'the stream was closed'));
    this.#stream = undefined;
  }

  async #exchange(request: Req, { signal, deadlineMs }: CallOptions): Promise<Res> {
    signal?.throwIfAborted();
    this.#stream ??= this.#open();
    const stream = this.#stream;
    const sent = stream.call.send(request).then(() => stream.answers.next());
    const answered = signal === undefined ? sent : abortable(sent, signal);
    const answer = await (deadlineMs === undefined
      ? answered
      : within(this.#clock, deadlineMs, answered));
    if (answer === undefined || answer.done === true) {
      throw new ShoalError('unavailable', `the manager did not answer ${this.#options.what}`);
    }
    // The server ends this stream now. Cancelling it would count as a reset, which servers limit.
    if (++stream.calls === this.#options.callsPerStream) {
      stream.call.end();
      this.#stream = undefined;
    }
    return answer.value;
  }

  #open(): OpenStream<Req, Res> {
    const abort = new AbortController();
    const call = this.#options.stream({ signal: abort.signal });
    return { abort, call, answers: call.responses[Symbol.asyncIterator](), calls: 0 };
  }
}

/**
 * The server's side. A caller is authorized once per stream, so `callsPerStream` limits how long an
 * expired certificate keeps working.
 */
export function answerEach<Req, Res>(
  requests: AsyncIterable<Req>,
  answer: (request: Req) => Promise<Res>,
  callsPerStream = Number.POSITIVE_INFINITY,
): AsyncIterable<Res> {
  const source: AnnouncingIterator<Req> = requests[Symbol.asyncIterator]();
  let callsLeft = callsPerStream;
  const answers: AnnouncingIterator<Res> = {
    whenReady: (callback) => {
      if (callsLeft > 0 && source.whenReady !== undefined) source.whenReady(callback);
      else callback();
    },
    next: async () => {
      const request = callsLeft-- > 0 ? await source.next() : undefined;
      if (request === undefined || request.done) return { done: true, value: undefined };
      return { done: false, value: await answer(request.value) };
    },
  };
  return { [Symbol.asyncIterator]: () => answers };
}
