/**
 * The loop around the core. Each turn passes everything that has arrived since the last one to the
 * core, and then sends, writes and applies its outputs. A turn is synchronous; disk and network
 * work runs in the background and reports to the next turn. After a disk failure, the driver only
 * transfers the leadership.
 *
 * A proposal passes three stations. `proposals.ts` hands it to the core, which appends it. The core
 * asks `log-writer.ts` to store it, and the followers to do the same. Once a majority has, the core
 * hands it to `applier.ts`, which applies it to the store.
 */
import { explain, type ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { RawNode } from '../core/raw-node.ts';
import {
  type ConfChange,
  type ConfChangeV2,
  type ConfState,
  type Entry,
  localAppendThread,
  localApplyThread,
  type Message,
  MessageType,
  noNode,
  type Snapshot,
} from '../core/types.ts';
import { applyChange, Membership, memberOf, removedBy } from '../membership.ts';
import { SnapshotInstaller } from '../snapshot/snapshot-installer.ts';
import { Snapshotter } from '../snapshot/snapshotter.ts';
import type { ReceivedSnapshot } from '../transport/snapshot-receiver.ts';
import { Transport } from '../transport/transport.ts';
import type { Leadership, RaftDeps, RaftOptions } from '../types.ts';
import { LostEntriesError } from '../wal/failure.ts';
import { Applier } from './applier.ts';
import { coreConfig, electionTicksDefault, tickMsDefault } from './core-config.ts';
import { EarlyElection } from './early-election.ts';
import { Inbox } from './inbox.ts';
import { LeadershipState } from './leadership.ts';
import { LogStorage } from './log-storage.ts';
import { LogWriter } from './log-writer.ts';
import { ticksToDeadline } from './next-deadline.ts';
import { Proposals } from './proposals.ts';
import { Reads } from './reads.ts';
import { type RecoveredNode, walDirectory } from './recovery.ts';
import { Ticker } from './ticker.ts';

const snapshotEntriesDefault = 10_000;
const keepEntriesDefault = 500;

export interface DriverOwner {
  readonly notLeaderError: () => ShoalError;
  /** The disk or the state machine failed, or an assertion did. */
  readonly onFailure: (error: unknown) => void;
  /** This member was removed from the cluster. */
  readonly onRemoved: () => void;
  /** Called after each tick of the core. */
  readonly onTick: () => void;
  /** The event loop was late for a tick. */
  readonly onLate: (lateMs: number) => void;
  /** The known leader or this node's role changed. */
  readonly onRoleChange: () => void;
  readonly onLeadership: (leadership: Leadership) => void;
  readonly onMembers: () => void;
}

export class Driver {
  readonly core: RawNode;
  readonly transport: Transport;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly leadership: LeadershipState;
  readonly applier: Applier;
  readonly snapshotter: Snapshotter;
  readonly #logWriter: LogWriter;
  readonly #installer: SnapshotInstaller;
  readonly #earlyElection: EarlyElection;
  readonly #ticker: Ticker;
  readonly #inbox = new Inbox(() => this.wake());
  readonly #recovered: RecoveredNode;
  readonly #owner: DriverOwner;
  readonly #defer: (callback: () => void) => void;
  readonly #log: Logger;
  readonly #walDirectory: string;
  #membership: Membership;
  #isTurnDue = false;
  #isHalted = false;
  /** Set once the disk has failed. From then on, nothing is written, applied or acknowledged. */
  #isDegraded = false;
  /**
   * True until the node has checked, after its start, whether it is the only voter. The only voter
   * need not wait for an election timeout.
   */
  #mayCampaignAlone = true;

  constructor(options: RaftOptions, deps: RaftDeps, recovered: RecoveredNode, owner: DriverOwner) {
    const { clock, random, log, stateMachine, defer = setImmediate } = deps;
    const { memoryStorage, snapshots, wal, identity, membership } = recovered;
    this.#recovered = recovered;
    this.#owner = owner;
    this.#defer = defer;
    this.#log = log;
    this.#walDirectory = walDirectory(options.directory);
    this.#membership = membership;
    const { index, term } = memoryStorage.snapshot().metadata;
    const storage = new LogStorage(memoryStorage);
    const { electionTicks, heartbeatTicks } = options;
    const settings = { raftId: identity.raftId, electionTicks, heartbeatTicks, applied: index };
    this.core = new RawNode(coreConfig(settings, random, log), storage);
    const wake = (): void => this.wake();
    const addressOf = (raftId: number): string | undefined => this.addressOf(raftId);
    const ping = (raftId: number): void => this.transport.ping(raftId);
    const { tickMs = tickMsDefault } = options;
    this.#earlyElection = new EarlyElection(this.core, tickMs, deps, { addressOf, ping, wake });
    this.#ticker = new Ticker(tickMs, deps, { wake, onLate: owner.onLate });
    this.proposals = new Proposals(owner.notLeaderError);
    this.reads = new Reads(identity.raftId, random);
    this.leadership = new LeadershipState({
      onLost: () => this.proposals.leadershipLost(),
      onChange: owner.onLeadership,
    });
    this.applier = new Applier(this.core, { index, term }, deps, {
      onConfChange: (change, index) => this.#changeMembership(change, index),
      onApplied: (entry) => this.#applied(entry),
    });
    const { snapshotEntries = snapshotEntriesDefault, keepEntries = keepEntriesDefault } = options;
    const { onFailure } = owner;
    const { clusterId } = options;
    this.snapshotter = new Snapshotter(
      { clusterId, snapshotEntries, keepEntries },
      { snapshots, wal, memoryStorage, stateMachine, clock, log, onFailure },
    );
    storage.watchMembers({
      present: () => this.#confState(),
      onStale: () => this.snapshotter.force(),
    });
    this.#installer = new SnapshotInstaller(options.directory, { snapshots, stateMachine, log });
    this.#logWriter = new LogWriter({
      wal,
      storage: memoryStorage,
      clock,
      log,
      keepSnapshot: (snapshot) => this.#installer.keep(snapshot),
      loadSnapshot: (snapshot) => this.#loadSnapshot(snapshot),
      onDurable: (responses) => this.#inbox.addDurable(responses),
      onFailure,
    });
    this.transport = this.#openTransport(options, deps);
  }

  #openTransport(options: RaftOptions, deps: RaftDeps): Transport {
    const { identity, membership, snapshots } = this.#recovered;
    const self = {
      clusterId: options.clusterId,
      raftId: identity.raftId,
      bootId: options.bootId ?? '',
      get address(): string {
        return options.address;
      },
    };
    return new Transport(self, membership, deps, {
      onMessages: (messages) => this.#inbox.addMessages(messages),
      onUnreachable: (raftId) => this.#inbox.addUnreachable(raftId),
      onLost: (raftId) => this.#inbox.addLost(raftId),
      onSnapshot: (snapshot) => this.#inbox.addSnapshot(snapshot),
      onSnapshotSent: (raftId, isDelivered) => this.#inbox.addSentSnapshot(raftId, isDelivered),
      onSnapshotUnreadable: (error) => this.#snapshotUnreadable(error),
      onRemoved: this.#owner.onRemoved,
      trustsUnknownPeers: () => this.core.raft.log.committed === 0,
      isLeaderless: () => {
        const { log, leader } = this.core.raft;
        return log.applied === log.committed && !this.transport.isReachable(leader);
      },
      beginSnapshot: (meta) => snapshots.begin(meta),
    });
  }

  get raftId(): number {
    return this.core.raft.id;
  }

  get membership(): Membership {
    return this.#membership;
  }

  get isDegraded(): boolean {
    return this.#isDegraded;
  }

  confState(): ConfState {
    return this.#confState();
  }

  #confState(): ConfState {
    return this.core.raft.tracker.confState();
  }

  /** The address at which a member is called. */
  addressOf(raftId: number): string | undefined {
    return this.transport.claimedAddress(raftId) ?? memberOf(this.#membership, raftId)?.address;
  }

  /** Schedules a turn, unless one is scheduled already. */
  wake(): void {
    if (this.#isTurnDue || this.#isHalted) return;
    this.#isTurnDue = true;
    this.#defer(() => this.#turn());
  }

  #turn(): void {
    this.#isTurnDue = false;
    if (this.#isHalted) return;
    try {
      this.#feed();
      this.#drain();
      if (!this.#isDegraded && !this.#installer.isLoading) this.#apply();
      this.#drain();
      this.transport.flush();
    } catch (error) {
      this.#owner.onFailure(error);
    }
    if (this.#isHalted) return;
    this.#ticker.plan(ticksToDeadline(this.core.raft));
    if (this.applier.hasWork || this.core.hasReady()) this.#wakeForWork();
  }

  /**
   * Avoids a busy loop: entries cannot be applied while a snapshot is being loaded, or after a disk
   * failure.
   */
  #wakeForWork(): void {
    if (this.core.hasReady() || !(this.#isDegraded || this.#installer.isLoading)) this.wake();
  }

  /**
   * Quiet ticks passed before the messages arrived. Due ticks come after them, so that a stalled
   * node hears from a live leader before its election timeout fires.
   */
  #feed(): void {
    const { quiet, due } = this.#ticker.take();
    for (let tick = 0; tick < quiet; tick++) this.#tick();
    const batch = this.#inbox.take();
    for (const response of batch.durable) {
      if (response.to === this.raftId) this.core.step(response);
      else this.transport.send(response);
    }
    for (const message of batch.messages) {
      this.#checkCommit(message);
      this.core.step(message);
    }
    for (const snapshot of batch.snapshots) this.#takeSnapshot(snapshot);
    for (const { raftId, isDelivered } of batch.sentSnapshots) {
      this.core.reportSnapshot(raftId, isDelivered ? 'finished' : 'failed');
    }
    for (const raftId of batch.unreachable) this.core.reportUnreachable(raftId);
    for (const raftId of batch.lost) this.#earlyElection.lost(raftId);
    for (let tick = 0; tick < due; tick++) this.#tick();
    this.#earlyElection.feed(batch.messages);
    this.#campaignIfAlone();
    if (this.#isDegraded) return;
    if (this.proposals.hasQueued && !this.#isBatchUnderWay()) {
      // A proposal was computed from the leader's state, so drop it if this node no longer leads.
      this.leadership.observe(this.core.raft.role, this.core.raft.term);
      this.proposals.feed(this.core);
    }
    this.reads.feed(this.core);
  }

  /**
   * True while the last entries are neither on this disk nor committed. New proposals could not be
   * written yet, so they gather and share one message per follower. Either event ends the wait.
   */
  #isBatchUnderWay(): boolean {
    const { log } = this.core.raft;
    return this.#logWriter.isWriting && log.committed < log.lastIndex();
  }

  /** A heartbeat commits only entries that this member has acknowledged, so it must have them. */
  #checkCommit({ type, term, commit }: Message): void {
    const { raft } = this.core;
    if (type !== MessageType.MsgHeartbeat || term < raft.term) return;
    if (commit > raft.log.lastIndex()) throw new LostEntriesError(this.#walDirectory);
  }

  #tick(): void {
    this.core.tick();
    this.transport.tick();
    this.reads.tick();
    this.#owner.onTick();
  }

  #campaignIfAlone(): void {
    if (!this.#mayCampaignAlone) return;
    const { raft } = this.core;
    const isAlone = raft.tracker.isOnlyVoter(this.raftId);
    if (raft.log.applied < raft.log.committed) return;
    this.#mayCampaignAlone = false;
    if (isAlone) this.core.campaign();
  }

  #drain(): void {
    while (this.core.hasReady()) {
      const ready = this.core.ready();
      if (ready.softState !== undefined) {
        this.#observeRole();
        this.reads.abandonRound();
        this.#owner.onRoleChange();
      }
      for (const message of ready.messages) this.#dispatch(message);
      for (const state of ready.readStates) this.reads.answered(state, this.applier.index);
    }
  }

  #observeRole(): void {
    if (!this.#isDegraded) this.leadership.observe(this.core.raft.role, this.core.raft.term);
  }

  #dispatch(message: Message): void {
    switch (message.to) {
      case localAppendThread:
        if (!this.#isDegraded) this.#logWriter.enqueue(message);
        return;
      case localApplyThread:
        if (!this.#isDegraded) this.applier.enqueue(message);
        return;
      default:
        if (message.type === MessageType.MsgSnap) this.#sendSnapshot(message);
        else this.transport.send(message);
    }
  }

  #sendSnapshot(message: Message): void {
    const position = message.snapshot?.metadata ?? { index: 0, term: 0 };
    this.#recovered.snapshots.read(position).then(
      (reader) => this.transport.sendSnapshot(message, reader),
      (error: unknown) => {
        this.#snapshotUnreadable(error);
        this.#inbox.addSentSnapshot(message.to, false);
      },
    );
  }

  /**
   * Makes a new snapshot. Otherwise the follower would ask for the unreadable one again and again.
   */
  #snapshotUnreadable(error: unknown): void {
    if (this.#isHalted) return;
    const fields = { reason: explain(error) };
    this.#log.error('raft snapshot cannot be read; a new one will replace it', fields);
    this.snapshotter.replaceUnreadable();
  }

  #takeSnapshot(received: ReceivedSnapshot): void {
    this.core.step(received.message);
    const { log } = this.core.raft;
    const index = received.message.snapshot?.metadata.index ?? noNode;
    const isWanted = log.unstable.nextSnapshot()?.metadata.index === index;
    if (isWanted && !this.#isDegraded) this.#installer.expect(index, received.writer);
    else this.#installer.drop(received.writer);
  }

  async #loadSnapshot(snapshot: Snapshot): Promise<void> {
    if (this.#isHalted || this.#isDegraded) return;
    // Apply the earlier entries first, so that the state never appears to go backwards.
    this.applier.runAll();
    await this.#installer.load(snapshot);
    const { index, term } = snapshot.metadata;
    this.applier.jumpTo(index, term);
    this.snapshotter.jumpTo(index, this.applier.bytes);
    this.#setMembership(Membership.decode(snapshot.data));
    this.reads.applied(index);
    this.wake();
  }

  #apply(): void {
    this.applier.run();
    // While a received snapshot is pending, the core already has its configuration, which does not
    // match the applied state.
    if (this.core.raft.log.hasUnstableSnapshot()) return;
    const { index, bytes } = this.applier;
    this.snapshotter.maybeStart(index, bytes, () => ({
      index,
      bytes,
      term: this.applier.term,
      confState: this.#confState(),
      membership: this.#membership,
      neededFrom: this.#neededFrom(index),
    }));
  }

  /**
   * Index up to which all reachable followers have the log. Unreachable followers do not hold back
   * compaction.
   */
  #neededFrom(index: number): number {
    const { role, tracker } = this.core.raft;
    if (role !== 'leader') return index;
    const active = tracker.peers.filter(
      (peer) => peer.id !== this.raftId && this.transport.isReachable(peer.id),
    );
    return Math.min(index, ...active.map((peer) => Math.max(peer.match, peer.pendingSnapshot)));
  }

  #applied(entry: Entry): void {
    this.leadership.applied(entry.term);
    this.proposals.applied(entry.index, entry.term);
    this.reads.applied(entry.index);
  }

  #changeMembership(change: ConfChange | ConfChangeV2, index: number): void {
    this.core.applyConfChange(change, index);
    this.#setMembership(applyChange(this.#membership, change));
    // If the change demotes this node, its leadership ends here.
    this.#observeRole();
    if (removedBy(change).includes(this.raftId)) this.#owner.onRemoved();
  }

  #setMembership(membership: Membership): void {
    this.#membership = membership;
    this.transport.setMembership(membership);
    this.#owner.onMembers();
  }

  /**
   * Called when the disk has failed: stops all writes and acknowledgements. A leader tries to
   * transfer its leadership, which needs no disk. Returns false if there is nothing to transfer or
   * no reachable voter.
   */
  degrade(): boolean {
    this.#isDegraded = true;
    this.leadership.lose();
    if (this.core.raft.role !== 'leader') return false;
    const transferee = this.bestTransferee();
    if (transferee === undefined) return false;
    this.core.transferLeader(transferee);
    this.wake();
    return true;
  }

  /** Replaces everything that is on disk now. */
  async rewriteDisk(): Promise<void> {
    await this.snapshotter.rewrite(await this.#logWriter.startSegment());
  }

  /** Returns the reachable voter with the longest log. */
  bestTransferee(): number | undefined {
    const { tracker, id } = this.core.raft;
    const voters = tracker.peers.filter(
      (peer) => peer.id !== id && !peer.isLearner && this.transport.isReachable(peer.id),
    );
    const byMatch = voters.sort((a, b) => b.match - a.match);
    return byMatch[0]?.id;
  }

  /** Ticks that a transfer of leadership may take. */
  get handoverTicks(): number {
    return this.core.raft.config.electionTick ?? electionTicksDefault;
  }

  /** Stops the loop. Resolves once all background work has ended. */
  async halt(): Promise<void> {
    this.#isHalted = true;
    this.#ticker.stop();
    this.#earlyElection.stop();
    await this.transport.stop();
    await this.#logWriter.stop();
    await this.snapshotter.stop();
    await this.#installer.stop();
    if (!this.#isDegraded) await this.#logWriter.writeFinalState();
    await this.#recovered.wal.close();
  }
}
