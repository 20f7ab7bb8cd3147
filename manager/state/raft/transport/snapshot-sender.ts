/**
 * Sends one snapshot to one peer, on a stream of its own. An interrupted transfer resumes where it
 * stopped, as long as the receiver still has the earlier chunks.
 */

import { Backoff } from '#lib/backoff';
import { type Clock, sleep } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { Client } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import {
  createSnapshotHeader,
  createSnapshotPart,
  type RaftPeerService,
  type SnapshotHeader,
} from '#proto/gen/shoal';
import type { SnapshotOffer } from '../consensus/types.ts';
import { encodeMessage } from '../consensus/wire.ts';
import type { SnapshotReader } from '../snapshot/snapshot-reader.ts';

/** Failed attempts without progress after which the transfer ends. The core then starts over. */
const failuresMax = 5;
const retry = { firstMs: 100, capMs: 2_000 } as const;
/** Time for one chunk of 256 KiB. A peer that needs longer is treated as gone. */
const chunkDeadlineMs = 30_000;
/** Longer, because the receiver syncs the whole file before it answers. */
const finishDeadlineMs = 120_000;
const progressDeadlineMs = 10_000;

export interface SnapshotSenderDeps {
  readonly connect: () => Client<typeof RaftPeerService>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/** Awaits `promise`. If it takes too long, aborts the call with `deadline_exceeded`. */
async function within<T>(
  clock: Clock,
  deadlineMs: number,
  call: AbortController,
  promise: Promise<T>,
): Promise<T> {
  const timer = clock.schedule(deadlineMs, () => {
    call.abort(
      new ShoalError('deadline_exceeded', 'the peer did not accept a part of the snapshot in time'),
    );
  });
  try {
    return await promise;
  } finally {
    timer.cancel();
  }
}

export class SnapshotSender {
  readonly #deps: SnapshotSenderDeps;
  readonly #header: SnapshotHeader;
  readonly #reader: SnapshotReader;

  constructor(
    clusterId: string,
    message: SnapshotOffer,
    reader: SnapshotReader,
    deps: SnapshotSenderDeps,
  ) {
    this.#deps = deps;
    this.#reader = reader;
    const { chunkCount, byteCount, sha256 } = reader.footer;
    this.#header = createSnapshotHeader({
      clusterId,
      from: message.from,
      to: message.to,
      message: encodeMessage(message),
      chunkCount,
      byteCount,
      sha256,
    });
  }

  /**
   * Sends the snapshot. Returns true once the receiver has all of it on disk, and false after too
   * many failed attempts. Rejects with the signal's reason, or with an error that is not a
   * `ShoalError` if the local disk cannot read the snapshot, which is not retried.
   */
  async send(signal: AbortSignal): Promise<boolean> {
    const { clock, random, log } = this.#deps;
    const backoff = new Backoff(retry, random);
    let furthest = 0;
    for (let failures = 0; failures < failuresMax;) {
      const call = new AbortController();
      const onAbort = (): void => call.abort(signal.reason);
      signal.addEventListener('abort', onAbort, { once: true });
      try {
        signal.throwIfAborted();
        const from = await this.#progress(call.signal);
        if (from > furthest) {
          furthest = from;
          failures = 0;
          backoff.reset();
        }
        await this.#transfer(from, call);
        return true;
      } catch (error) {
        signal.throwIfAborted();
        if (!isShoalError(error)) throw error;
        failures++;
        const fields = { member: this.#header.to, try: failures, reason: explain(error) };
        log.info('snapshot transfer was interrupted', fields);
      } finally {
        call.abort();
        signal.removeEventListener('abort', onAbort);
      }
      await sleep(clock, backoff.nextMs(), signal);
    }
    return false;
  }

  async #progress(signal: AbortSignal): Promise<number> {
    const options = { signal, deadlineMs: progressDeadlineMs };
    const { nextChunk } = await this.#deps.connect().snapshotProgress(this.#header, options);
    return nextChunk <= this.#header.chunkCount ? nextChunk : 0;
  }

  async #transfer(firstChunk: number, call: AbortController): Promise<void> {
    const { clock } = this.#deps;
    const stream = this.#deps.connect().installSnapshot({ signal: call.signal });
    // A failure of the response also fails the sends. It is awaited below.
    ignoreRejection(stream.response);
    const send = (part: ReturnType<typeof createSnapshotPart>): Promise<void> =>
      within(clock, chunkDeadlineMs, call, stream.send(part));
    await send(createSnapshotPart({ header: { ...this.#header, firstChunk } }));
    let number = firstChunk;
    for await (const data of this.#reader.chunks(firstChunk)) {
      await send(createSnapshotPart({ number: number++, data }));
    }
    stream.end();
    await within(clock, finishDeadlineMs, call, stream.response);
  }
}
