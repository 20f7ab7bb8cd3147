/**
 * Sends the reports of a node on one stream. Every node reports after each change of a published
 * service, and a call of its own costs the leader several times as much as a message.
 */
import { type Clock, within } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { CallOptions, Client } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import type {
  NetworkTablesService,
  ReportTablesRequest,
  ReportTablesResponse,
} from '#proto/gen/shoal';

type Leader = Client<typeof NetworkTablesService>;

interface OpenStream {
  readonly abort: AbortController;
  readonly call: ReturnType<Leader['reports']>;
  readonly answers: AsyncIterator<ReportTablesResponse>;
}

export class ReportStream {
  readonly #leader: Leader;
  readonly #clock: Clock;
  #stream: OpenStream | undefined;
  #isOlderLeader = false;

  constructor(leader: Leader, clock: Clock) {
    this.#leader = leader;
    this.#clock = clock;
  }

  /** Behaves as the call `Report` does. Calls must not overlap. */
  async report(
    request: ReportTablesRequest,
    options: CallOptions = {},
  ): Promise<ReportTablesResponse> {
    if (this.#isOlderLeader) return this.#leader.report(request, options);
    try {
      return await this.#exchange(request, options);
    } catch (error) {
      // A late answer must not pass for that of the next report.
      this.close();
      if (!isShoalError(error, 'unimplemented')) throw error;
      this.#isOlderLeader = true;
      return this.#leader.report(request, options);
    }
  }

  close(): void {
    this.#stream?.abort.abort(new ShoalError('cancelled', 'the stream of reports was closed'));
    this.#stream = undefined;
  }

  async #exchange(
    request: ReportTablesRequest,
    { signal, deadlineMs = Number.POSITIVE_INFINITY }: CallOptions,
  ): Promise<ReportTablesResponse> {
    signal?.throwIfAborted();
    this.#stream ??= this.#open();
    const { call, answers } = this.#stream;
    const answered = call.send(request).then(() => answers.next());
    const answer = await within(
      this.#clock,
      deadlineMs,
      signal ? abortable(answered, signal) : answered,
    );
    if (answer !== undefined && answer.done !== true) return answer.value;
    throw new ShoalError('unavailable', 'the leader did not answer a report about the networks');
  }

  #open(): OpenStream {
    const abort = new AbortController();
    const call = this.#leader.reports({ signal: abort.signal });
    return { abort, call, answers: call.responses[Symbol.asyncIterator]() };
  }
}
