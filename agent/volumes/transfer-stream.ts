/** The messages of the leader's call to one end of a pass: frames for the other end, and progress. */

import type { Clock, Timer } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';
import { ignoreRejection, Wakeup, withEither } from '#lib/signal';
import type { ByteLink, PassProgress } from '#machine/volumes/copy/types';
import { brokenLink } from '#model/volumes/transfer';
import {
  createTransferFrame,
  createTransferResponse,
  createVolumeProgress,
  type TransferFrame,
  type TransferRequest,
  type TransferResponse,
  type TransferResult,
  type TransferStart,
} from '#proto/gen/shoal';

/** Progress is repeated even if it is the same, so that the leader knows that the pass lives. */
export const progressPeriodMs = 1_000;
/** The relay has room for 16 messages in each direction. */
const dataBytesMax = 256 * 1024;

interface Waiting {
  readonly frame: TransferFrame;
  readonly onSent: () => void;
}

export class TransferStream {
  readonly #requests: AsyncIterator<TransferRequest>;
  readonly #clock: Clock;
  readonly #wakeup = new Wakeup();
  readonly #waiting: Waiting[] = [];
  #progress: PassProgress | undefined;
  #isProgressDue = false;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(requests: AsyncIterable<TransferRequest>, clock: Clock) {
    this.#requests = requests[Symbol.asyncIterator]();
    this.#clock = clock;
  }

  /** Carries the data in frames. */
  readonly link: ByteLink = {
    input: this.#data(),
    write: async (bytes) => {
      for (let at = 0; at < bytes.length; at += dataBytesMax) {
        // The frame outlives this call.
        const data = Buffer.from(bytes.subarray(at, at + dataBytesMax));
        countSpentBuffer(data);
        await this.post({ data });
      }
    },
    end: () => void this.post({ endsData: true }),
  };

  async start(): Promise<TransferStart | undefined> {
    const first = await this.#requests.next();
    return first.done === true ? undefined : first.value.start;
  }

  /** Reads the next frame, which must have this field. */
  async expect<K extends 'offer' | 'route'>(field: K): Promise<NonNullable<TransferFrame[K]>> {
    const value = (await this.#next())[field];
    if (value !== undefined) return value;
    throw new ShoalError('invalid_argument', `the other node of the pass sent no ${field}`);
  }

  /** Resolves when the call has taken the frame, or has ended. */
  post(frame: Partial<TransferFrame>): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    return new Promise((onSent) => {
      this.#waiting.push({ frame: createTransferFrame(frame), onSent });
      this.#wakeup.signal();
    });
  }

  report(progress: PassProgress): void {
    this.#progress = progress;
    if (this.#timer === undefined && !this.#isClosed) this.#scheduleProgress();
  }

  /** Runs the pass, and yields the responses. Returns only after the pass has ended. */
  async *respond(
    signal: AbortSignal,
    pass: (signal: AbortSignal) => Promise<TransferResult>,
  ): AsyncGenerator<TransferResponse> {
    const left = new AbortController();
    let hasEnded = false;
    const running = ignoreRejection(
      withEither([signal, left.signal], pass).finally(() => {
        hasEnded = true;
        this.#wakeup.signal();
      }),
    );
    try {
      while (!hasEnded || this.#waiting.length > 0) {
        if (this.#isProgressDue) yield this.#takeProgress();
        const next = this.#waiting.shift();
        next?.onSent();
        if (next !== undefined) yield createTransferResponse({ frame: next.frame });
        else await this.#wakeup.wait();
      }
      const result = await running;
      if (this.#progress !== undefined) yield this.#takeProgress();
      yield createTransferResponse({ result });
    } finally {
      this.#isClosed = true;
      this.#timer?.cancel();
      left.abort(new ShoalError('cancelled', 'the leader has ended the pass'));
      for (const { onSent } of this.#waiting.splice(0)) onSent();
      await running.catch(() => undefined);
    }
  }

  #scheduleProgress(): void {
    this.#timer = this.#clock.schedule(progressPeriodMs, () => {
      this.#isProgressDue = true;
      this.#wakeup.signal();
      this.#scheduleProgress();
    });
  }

  #takeProgress(): TransferResponse {
    this.#isProgressDue = false;
    return createTransferResponse({ progress: createVolumeProgress(this.#progress) });
  }

  async #next(): Promise<TransferFrame> {
    const request = await this.#requests.next();
    if (request.done === true) throw brokenLink('the leader has ended the pass');
    return request.value.frame ?? createTransferFrame();
  }

  async *#data(): AsyncGenerator<Uint8Array> {
    for (let frame = await this.#next(); !frame.endsData; frame = await this.#next()) {
      countSpentBuffer(frame.data);
      yield frame.data;
    }
  }
}
