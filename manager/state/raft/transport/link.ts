/**
 * The connection to one peer. Both sides may open a stream. If both did, the one opened by the
 * lower raft id stays, and the other side closes its own. Messages that cannot be sent are dropped
 * and reported, never stored.
 */
import { Backoff } from '#lib/backoff';
import { type Clock, sleep, type Timer } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { Client } from '#lib/rpc/types';
import { Wakeup } from '#lib/signal';
import {
  createPeerBatch,
  type MemberRecord,
  type PeerBatch,
  type RaftPeerService,
} from '#proto/gen/shoal';
import type { Message } from '../consensus/types.ts';
import { encodeMessage } from '../consensus/wire.ts';
import { removedDetail, type Self } from './admission.ts';
import { PeerQueue } from './peer-queue.ts';
import { PeerStream } from './peer-stream.ts';
import { streamedMessage } from './wire.ts';

/**
 * Short delays, because a restarted peer is back within a second and an attempt costs next to
 * nothing.
 */
const redial = { firstMs: 50, capMs: 1_000 } as const;
/**
 * How long a new commit index may wait before it is sent. In a row of single writes it travels with
 * the next entries, which saves half of the messages.
 */
const commitDelayMs = 5;

export interface LinkOptions extends Self {
  readonly address: string;
  readonly bootId?: string;
}

export interface LinkDeps {
  readonly connect: (address: string, nodeId: string) => Client<typeof RaftPeerService>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly onMessages: (messages: readonly Message[]) => void;
  readonly onUnreachable: (raftId: number) => void;
  /** An established stream has ended, and a new one could not be opened at once. */
  readonly onLost: (raftId: number) => void;
  /** The peer reports that this member was removed from the cluster. */
  readonly onRemoved: () => void;
}

export class Link {
  readonly #self: LinkOptions;
  readonly #firstAddress: string;
  /** Whether this member's address has changed since the link was made. */
  #hasMoved = false;
  readonly #deps: LinkDeps;
  readonly #queue = new PeerQueue();
  readonly #backoff: Backoff;
  readonly #abort = new AbortController();
  readonly #changed = new Wakeup();
  #member: MemberRecord;
  #dialled: PeerStream | undefined;
  #accepted: PeerStream | undefined;
  #isDialling = false;
  #hasReported = false;
  #flushTimer: Timer | undefined;
  /** True if a stream was established since the last call of `onLost`. */
  #wasConnected = false;
  #isRefusalLogged = false;
  /** What the machine that was heard last has said about itself. */
  #machine = { address: '', bootId: '' };
  /** The address that the peer reports for itself, if it differs from the one in the log. */
  claimedAddress: string | undefined;
  /** Why the peer has stopped, if it said that when it refused the last stream. */
  failure: string | undefined;

  constructor(self: LinkOptions, member: MemberRecord, deps: LinkDeps) {
    this.#self = self;
    this.#firstAddress = self.address;
    this.#member = member;
    this.#deps = deps;
    this.#backoff = new Backoff(redial, deps.random);
  }

  get member(): MemberRecord {
    return this.#member;
  }

  /** True if a stream is open and the peer has been heard from recently. */
  get isReachable(): boolean {
    return this.#dialled?.isConfirmed === true || this.#accepted?.isConfirmed === true;
  }

  /**
   * Called for each change of the membership. A new address is used at the next attempt to connect.
   * The commit index leaves at once: until the peer has it, it counts the former voters.
   */
  update(member: MemberRecord): void {
    if (member.address !== this.#member.address) this.claimedAddress = undefined;
    this.#member = member;
    this.#wake();
  }

  /** Queues a message. All messages of a turn leave as one batch. */
  send(message: Message): void {
    const isOpen = this.#dialled !== undefined || this.#accepted !== undefined || this.#isDialling;
    if (isOpen && this.#queue.offer(message)) return;
    if (this.#hasReported) return;
    // One report per tick is enough to make the core stop streaming ahead.
    this.#hasReported = true;
    this.#deps.onUnreachable(this.#member.raftId);
  }

  /** Sends the queued messages now, or after a short delay if all of them can wait. */
  flush(): void {
    if (this.#queue.isEmpty) return;
    if (this.#queue.canWait) {
      this.#flushTimer ??= this.#deps.clock.schedule(commitDelayMs, () => this.#wake());
    } else {
      this.#wake();
    }
  }

  #wake(): void {
    this.#flushTimer?.cancel();
    this.#flushTimer = undefined;
    this.#dialled?.wake();
    this.#accepted?.wake();
  }

  ping(): void {
    this.#dialled?.ping();
    this.#accepted?.ping();
  }

  excuse(): void {
    for (const stream of [this.#dialled, this.#accepted]) if (stream?.isConfirmed) stream.heard();
  }

  tick(): void {
    this.#hasReported = false;
    this.#dialled?.tick();
    this.#accepted?.tick();
  }

  /** Keeps a stream to the peer open until `close`. Never rejects. */
  async run(): Promise<void> {
    const { signal } = this.#abort;
    while (!signal.aborted) {
      if (this.#accepted !== undefined) {
        await this.#changed.wait(signal);
        continue;
      }
      this.#isDialling = true;
      const wasConfirmed = await this.#dial();
      this.#isDialling = false;
      if (wasConfirmed) {
        this.#backoff.reset();
        this.#isRefusalLogged = false;
      } else {
        this.#reportLoss();
      }
      this.#dropQueued();
      if (signal.aborted || this.#accepted !== undefined) continue;
      await sleep(this.#deps.clock, this.#backoff.nextMs(), signal).catch(() => undefined);
    }
  }

  /** Opens a stream and serves it until it ends. Returns true if the peer had accepted it. */
  async #dial(): Promise<boolean> {
    const call = new AbortController();
    const stream = new PeerStream(this.#queue, () => call.abort());
    const onAbort = (): void => stream.close();
    this.#abort.signal.addEventListener('abort', onAbort, { once: true });
    this.#dialled = stream;
    this.#chooseSender();
    try {
      const { address, nodeId } = this.#member;
      const client = this.#deps.connect(this.claimedAddress ?? address, nodeId);
      const exchange = client.exchange({ signal: call.signal });
      // When one direction ends, close the stream, which ends the other one.
      const ends = [this.#pump(stream, exchange), this.#receive(stream, exchange.responses)];
      await Promise.all(ends.map((end) => end.finally(() => stream.close())));
    } catch (error) {
      if (!call.signal.aborted || !stream.isConfirmed) this.#handleFailure(error);
    } finally {
      stream.close();
      this.#abort.signal.removeEventListener('abort', onAbort);
      this.#dialled = undefined;
      this.#chooseSender();
    }
    return stream.isConfirmed;
  }

  async #pump(
    stream: PeerStream,
    sender: { send(batch: PeerBatch): Promise<void>; end(): void },
  ): Promise<void> {
    await sender.send(this.#hello());
    for (;;) {
      const messages = await stream.next();
      if (messages === undefined) break;
      await sender.send(this.#batch(messages));
    }
    sender.end();
  }

  /**
   * Throws `unavailable` if the stream comes from a second machine while the first one is heard. A
   * clone has the member's id and an old copy of its log, so it must neither vote nor acknowledge.
   */
  refuseClone({ address, bootId }: PeerBatch): void {
    const known = this.#machine;
    if (!this.isReachable || known.address === '' || address === known.address) return;
    if (bootId !== '' && bootId === known.bootId) return;
    const message = `raft member ${this.#member.raftId} is connected from ${known.address}`;
    throw new ShoalError('unavailable', `${message}, so the one at ${address} may be a clone`);
  }

  /** Serves a stream that the peer opened. Yields batches until it ends. */
  async *serve(requests: AsyncIterable<PeerBatch>, signal: AbortSignal): AsyncIterable<PeerBatch> {
    // React to the end of the stream here, not after the loop below: the loop may be blocked by a
    // peer that no longer reads.
    const stream: PeerStream = new PeerStream(this.#queue, () => this.#onAcceptedEnd(stream));
    const onAbort = (): void => stream.close();
    const signals = [signal, this.#abort.signal];
    if (signals.some((each) => each.aborted)) return;
    for (const each of signals) each.addEventListener('abort', onAbort, { once: true });
    // The peer opens a second stream only if the first one has died without this side noticing.
    this.#accepted?.close();
    this.#accepted = stream;
    stream.heard();
    this.#wasConnected = true;
    this.#chooseSender();
    let failure: unknown;
    // Ends when lib/rpc ends the requests, at the latest when this generator has returned.
    this.#receive(stream, requests)
      .catch((error: unknown) => {
        failure = error;
      })
      .finally(() => stream.close());
    try {
      yield this.#hello();
      for (;;) {
        const messages = await stream.next();
        if (messages === undefined) break;
        yield this.#batch(messages);
      }
      if (isShoalError(failure, 'invalid_argument')) throw failure;
    } finally {
      stream.close();
      for (const each of signals) each.removeEventListener('abort', onAbort);
    }
  }

  /** Called when a stream that the peer opened has ended. */
  #onAcceptedEnd(stream: PeerStream): void {
    if (this.#accepted === stream) this.#accepted = undefined;
    this.#chooseSender();
    this.#changed.signal();
  }

  /** Passes received messages on. Throws `invalid_argument` if the peer violates the protocol. */
  async #receive(stream: PeerStream, batches: AsyncIterable<PeerBatch>): Promise<void> {
    const { raftId } = this.#member;
    for await (const batch of batches) {
      if (stream.isClosed) return;
      const isFirst = !stream.isConfirmed;
      stream.heard();
      this.#wasConnected = true;
      this.failure = undefined;
      if (isFirst) this.#chooseSender();
      this.#noteAddress(batch);
      if (batch.messages.length === 0) continue;
      this.#deps.onMessages(
        batch.messages.map((each) => streamedMessage(each, raftId, this.#self.raftId)),
      );
    }
  }

  #noteAddress({ address, bootId }: PeerBatch): void {
    if (address === '') return;
    this.#machine = { address, bootId: bootId || this.#machine.bootId };
    this.claimedAddress = address === this.#member.address ? undefined : address;
  }

  /** Decides which of the two streams sends the queued messages. */
  #chooseSender(): void {
    const dialled = this.#dialled;
    const accepted = this.#accepted;
    const dialledWins =
      accepted === undefined ||
      (dialled?.isConfirmed === true && this.#self.raftId < this.#member.raftId);
    dialled?.setActive(dialledWins);
    accepted?.setActive(!dialledWins);
    // The stream opened by the lower raft id stays. Close ours if this side has the higher one.
    if (dialled !== undefined && accepted !== undefined && !dialledWins) {
      if (this.#self.raftId > this.#member.raftId) dialled.close();
    }
  }

  #reportLoss(): void {
    if (!this.#wasConnected || this.#accepted !== undefined) return;
    this.#wasConnected = false;
    this.#deps.onLost(this.#member.raftId);
  }

  #dropQueued(): void {
    if (this.#accepted !== undefined || this.#queue.isEmpty) return;
    this.#queue.clear();
    this.#deps.onUnreachable(this.#member.raftId);
  }

  #handleFailure(error: unknown): void {
    this.failure = isShoalError(error) ? error.details.memberFailure : undefined;
    if (isShoalError(error, 'not_found') && error.details.removed === removedDetail.removed) {
      this.#deps.onRemoved();
      return;
    }
    const fields = { member: this.#member.raftId, address: this.#member.address };
    const line = { ...fields, reason: explain(error) };
    // Attempts repeat every second; warn only about the first refusal.
    if (isShoalError(error, 'permission_denied') && !this.#isRefusalLogged) {
      this.#isRefusalLogged = true;
      this.#deps.log.warn('raft peer refused this member', line);
    } else {
      this.#deps.log.debug('raft peer not reachable', line);
    }
  }

  #hello(): PeerBatch {
    const { clusterId, raftId, address, bootId = '' } = this.#self;
    return createPeerBatch({ clusterId, from: raftId, to: this.#member.raftId, address, bootId });
  }

  #batch(messages: readonly Message[]): PeerBatch {
    const { clusterId, raftId } = this.#self;
    const to = this.#member.raftId;
    // An open stream began with the former address.
    this.#hasMoved ||= this.#self.address !== this.#firstAddress;
    const address = this.#hasMoved ? this.#self.address : '';
    return createPeerBatch({
      clusterId,
      from: raftId,
      to,
      address,
      messages: messages.map(encodeMessage),
    });
  }

  /** Closes the streams and stops connecting. */
  close(): void {
    this.#flushTimer?.cancel();
    this.#abort.abort();
    this.#accepted?.close();
    this.#changed.signal();
  }
}
