/**
 * Carries raft messages and snapshots between members: one link per peer, and the handlers of
 * `shoal.v1.RaftPeer` for calls from peers. A call is refused unless the caller's certificate
 * belongs to the member that it claims to be.
 */
import { AssertionError } from '#lib/assert';
import { explain, ShoalError } from '#lib/errors';
import type { CallContext, Client, Handlers } from '#lib/rpc/types';
import {
  createMemberRecord,
  type InstallSnapshotResponse,
  type MemberRecord,
  type PeerBatch,
  type RaftPeerService,
  type SnapshotMeta,
  type SnapshotPart,
} from '#proto/gen/shoal';
import type { Message, SnapshotOffer } from '../consensus/types.ts';
import { type Membership, memberByNode } from '../membership.ts';
import type { SnapshotReader } from '../snapshot/snapshot-reader.ts';
import type { SnapshotWriter } from '../snapshot/snapshot-writer.ts';
import { type Claim, checkClaim } from './admission.ts';
import { Link, type LinkDeps, type LinkOptions } from './link.ts';
import { PeerVerifier } from './peer-verifier.ts';
import { type ReceivedSnapshot, SnapshotReceiver } from './snapshot-receiver.ts';
import { SnapshotSender } from './snapshot-sender.ts';

export type TransportDeps = Pick<LinkDeps, 'connect' | 'clock' | 'random' | 'log'>;

/** The handlers of all methods. */
export type PeerHandlers = Required<Handlers<typeof RaftPeerService>>;

/** Callbacks of the transport. All are synchronous and must not throw. */
export interface TransportOwner extends Pick<LinkDeps, 'onMessages' | 'onUnreachable' | 'onLost'> {
  readonly onSnapshot: (snapshot: ReceivedSnapshot) => void;
  readonly onSnapshotSent: (raftId: number, isDelivered: boolean) => void;
  /** The snapshot to send cannot be read from the local disk. */
  readonly onSnapshotUnreadable: (error: unknown) => void;
  /** Another member reports that this one was removed. */
  readonly onRemoved: () => void;
  /**
   * True while this member's log is empty. It then accepts any manager of the cluster: it has
   * nothing to protect, and the members that it was told about may be gone.
   */
  readonly trustsUnknownPeers: () => boolean;
  /**
   * True if this member has applied what it knows to be committed and reaches no leader, so that
   * only an unknown caller can tell it more.
   */
  readonly isLeaderless: () => boolean;
  readonly beginSnapshot: (meta: SnapshotMeta) => Promise<SnapshotWriter>;
}

export class Transport {
  readonly #self: LinkOptions;
  readonly #deps: TransportDeps;
  readonly #owner: TransportOwner;
  readonly #verifier: PeerVerifier;
  readonly #receiver: SnapshotReceiver;
  readonly #abort = new AbortController();
  readonly #links = new Map<number, Link>();
  readonly #running = new Set<Promise<void>>();
  readonly #dirty = new Set<Link>();
  #membership: Membership;
  readonly handlers: PeerHandlers;

  constructor(
    self: LinkOptions,
    membership: Membership,
    deps: TransportDeps,
    owner: TransportOwner,
  ) {
    this.#self = self;
    this.#deps = deps;
    this.#owner = owner;
    this.#membership = membership;
    this.#verifier = new PeerVerifier(self, deps, this.#abort.signal);
    this.#receiver = new SnapshotReceiver({
      begin: owner.beginSnapshot,
      onSnapshot: owner.onSnapshot,
      onError: (error) => {
        deps.log.warn('unfinished snapshot could not be removed', { reason: explain(error) });
      },
    });
    this.handlers = {
      exchange: (batches, context) => this.#exchange(batches, context),
      snapshotProgress: async (header, context) => {
        await this.#admit(header, context);
        return this.#receiver.progress(header);
      },
      installSnapshot: (parts, context) => this.#installSnapshot(parts, context),
      members: async (request, context) => {
        // The caller may know this node by an earlier raft id. The answer is correct regardless.
        await this.#admit({ ...request, to: self.raftId }, context);
        return this.#membership;
      },
    };
    this.#syncLinks();
  }

  /** Takes the applied membership and updates the links. */
  setMembership(membership: Membership): void {
    this.#membership = membership;
    this.#verifier.prune(membership);
    this.#syncLinks();
  }

  /** Queues a message. Queued messages leave together at `flush`. */
  send(message: Message): void {
    const link = this.#links.get(message.to);
    // The addressee is no longer a member.
    if (link === undefined) return;
    link.send(message);
    this.#dirty.add(link);
  }

  /** Sends the messages that one turn of the driver has queued. */
  flush(): void {
    for (const link of this.#dirty) link.flush();
    this.#dirty.clear();
  }

  /**
   * Sends a snapshot in the background and reports the result to `onSnapshotSent`. Closes `reader`.
   */
  sendSnapshot(message: SnapshotOffer, reader: SnapshotReader): void {
    this.#track(this.#sendSnapshot(message, reader));
  }

  /** Sends an empty batch to that member. */
  ping(raftId: number): void {
    this.#links.get(raftId)?.ping();
  }

  /** Keeps the stream to a silent member open for another 2 s. */
  excuse(raftId: number): void {
    this.#links.get(raftId)?.excuse();
  }

  isReachable(raftId: number): boolean {
    return raftId === this.#self.raftId || this.#links.get(raftId)?.isReachable === true;
  }

  /**
   * Returns the address that a peer reports for itself, if it differs from the one in the
   * membership.
   */
  claimedAddress(raftId: number): string | undefined {
    return this.#links.get(raftId)?.claimedAddress;
  }

  /** See `MemberStatus`. */
  failureOf(raftId: number): string | undefined {
    return this.#links.get(raftId)?.failure;
  }

  tick(): void {
    for (const link of this.#links.values()) link.tick();
    this.#receiver.tick();
  }

  /** Closes all streams and waits for running transfers. */
  async stop(): Promise<void> {
    this.#abort.abort(new ShoalError('unavailable', 'this raft member is stopping'));
    for (const link of this.#links.values()) link.close();
    this.#links.clear();
    await Promise.all(this.#running);
    await this.#receiver.close();
  }

  #track(running: Promise<void>): void {
    const tracked = running
      .catch((error: unknown) => {
        this.#deps.log.error('raft transport failed', { reason: explain(error) });
      })
      .finally(() => this.#running.delete(tracked));
    this.#running.add(tracked);
  }

  #syncLinks(): void {
    if (this.#abort.signal.aborted) return;
    const wanted = new Map<number, MemberRecord>();
    for (const each of this.#verifier.verified) wanted.set(each.raftId, each);
    for (const each of this.#membership.members) wanted.set(each.raftId, each);
    wanted.delete(this.#self.raftId);
    for (const [raftId, link] of this.#links) {
      if (wanted.has(raftId)) continue;
      link.close();
      this.#links.delete(raftId);
    }
    for (const member of wanted.values()) {
      const link = this.#links.get(member.raftId);
      if (link === undefined) this.#openLink(member);
      else link.update(member);
    }
  }

  #openLink(member: MemberRecord): void {
    const { onMessages, onUnreachable, onLost, onRemoved } = this.#owner;
    const deps = { ...this.#deps, onMessages, onUnreachable, onLost, onRemoved };
    const link = new Link(this.#self, member, deps);
    this.#links.set(member.raftId, link);
    this.#track(link.run());
  }

  /** Throws unless the caller is the member that it claims to be. */
  async #admit(claim: Claim, context: CallContext): Promise<void> {
    context.signal.throwIfAborted();
    this.#abort.signal.throwIfAborted();
    const verdict = checkClaim(claim, context.peer, this.#self, this.#membership);
    if (verdict.kind === 'refused') throw verdict.error;
    if (verdict.kind === 'member') return;
    await this.#admitUnknown(claim, context.peer.nodeId);
    // The log may have removed the caller meanwhile.
    this.#verifier.prune(this.#membership);
    this.#syncLinks();
  }

  async #admitUnknown(claim: Claim, nodeId: string): Promise<void> {
    const { from, address = '' } = claim;
    const caller = createMemberRecord({ raftId: from, nodeId, address });
    const known = this.#membership;
    const finding = await this.#verifier.askKnown(caller, known);
    if (finding === 'confirmed') return;
    if (this.#owner.trustsUnknownPeers() && memberByNode(known, nodeId) === undefined) {
      this.#verifier.trust(caller);
      return;
    }
    if (finding === 'unknown' && address !== '' && this.#owner.isLeaderless()) {
      if (await this.#verifier.askStrangers(caller, this.#membership)) return;
    }
    throw new ShoalError(
      'permission_denied',
      `node ${nodeId} refused: no known member confirms that it is raft member ${from}; it may ` +
        'have joined recently, and this member is still catching up',
    );
  }

  async *#exchange(
    batches: AsyncIterable<PeerBatch>,
    context: CallContext,
  ): AsyncIterable<PeerBatch> {
    const iterator = batches[Symbol.asyncIterator]();
    const first = await iterator.next();
    if (first.done) return;
    const hello = first.value;
    await this.#admit(hello, context);
    const link = this.#links.get(hello.from);
    if (link === undefined) throw new ShoalError('unavailable', 'this raft member is stopping');
    link.refuseClone(hello);
    const all = prepend(hello, iterator);
    yield* link.serve(all, context.signal);
  }

  async #installSnapshot(
    parts: AsyncIterable<SnapshotPart>,
    context: CallContext,
  ): Promise<InstallSnapshotResponse> {
    const iterator = parts[Symbol.asyncIterator]();
    const first = await iterator.next();
    const header = first.done ? undefined : first.value.header;
    if (header === undefined) {
      throw new ShoalError('invalid_argument', 'snapshot refused: its first part has no header');
    }
    await this.#admit(header, context);
    return this.#receiver.install(header, iterator);
  }

  async #sendSnapshot(message: SnapshotOffer, reader: SnapshotReader): Promise<void> {
    const { to } = message;
    const { signal } = this.#abort;
    const connect = (): Client<typeof RaftPeerService> => {
      const link = this.#links.get(to);
      if (link === undefined) throw new ShoalError('not_found', `raft member ${to} is gone`);
      const { address, nodeId } = link.member;
      return this.#deps.connect(link.claimedAddress ?? address, nodeId);
    };
    let isDelivered = false;
    try {
      const sender = new SnapshotSender(this.#self.clusterId, message, reader, {
        ...this.#deps,
        connect,
      });
      isDelivered = await sender.send(signal);
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      if (!signal.aborted) this.#owner.onSnapshotUnreadable(error);
    } finally {
      await reader.close();
      this.#owner.onSnapshotSent(to, isDelivered);
    }
  }
}

/** Returns an iterable of `first` and the remaining elements. */
async function* prepend<T>(first: T, rest: AsyncIterator<T>): AsyncIterable<T> {
  try {
    yield first;
    for (let next = await rest.next(); !next.done; next = await rest.next()) yield next.value;
  } finally {
    await rest.return?.();
  }
}
