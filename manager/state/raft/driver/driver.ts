/**
 * The loop around the core. Each turn passes everything that has arrived since the last one to the
 * core, and then carries out its effects and applies entries. A turn is synchronous; disk and
 * network work runs in the background. After a disk failure, the driver only transfers the
 * leadership.
 *
 * A proposal passes three stations. `proposals.ts` hands it to the core, which appends it. The core
 * asks `log-writer.ts` to store it, and the followers to do the same. Once a majority has,
 * `applier.ts` takes it from the core and applies it to the store.
 */
import { unreachable } from '#lib/assert';
import { explain, type ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { Consensus } from '../consensus/consensus.ts';
import type { Change, Effect, Entry, Peer, SnapshotOffer, Write } from '../consensus/types.ts';
import { applyChange, Membership, memberOf } from '../membership.ts';
import { SnapshotInstaller } from '../snapshot/snapshot-installer.ts';
import type { SnapshotStore } from '../snapshot/snapshot-store.ts';
import { Snapshotter } from '../snapshot/snapshotter.ts';
import type { ReceivedSnapshot } from '../transport/snapshot-receiver.ts';
import { Transport } from '../transport/transport.ts';
import type { Leadership, RaftDeps, RaftOptions } from '../types.ts';
import { DivergedLogError, LostEntriesError } from '../wal/failure.ts';
import type { Wal } from '../wal/wal.ts';
import { Applier } from './applier.ts';
import { EarlyElection } from './early-election.ts';
import { Inbox } from './inbox.ts';
import { LeadershipState } from './leadership.ts';
import { LogWriter } from './log-writer.ts';
import { NextStep } from './next-step.ts';
import { Proposals } from './proposals.ts';
import { Reads } from './reads.ts';
import { type RecoveredNode, walDirectory } from './recovery.ts';
import { settingsOf, tickMsDefault } from './settings.ts';
import { Silences } from './silences.ts';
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
  readonly core: Consensus;
  readonly transport: Transport;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly leadership: LeadershipState;
  readonly tickMs: number;
  /** The last other member that this one has followed, or 0. */
  formerLeader = 0;
  readonly #applier: Applier;
  readonly #snapshotter: Snapshotter;
  readonly #logWriter: LogWriter;
  readonly #installer: SnapshotInstaller;
  readonly #earlyElection: EarlyElection;
  readonly #silences: Silences;
  readonly #ticker: Ticker;
  readonly #inbox = new Inbox(() => this.wake());
  readonly #wal: Wal;
  readonly #snapshots: SnapshotStore;
  readonly #owner: DriverOwner;
  readonly #defer: (callback: () => void) => void;
  readonly #log: Logger;
  readonly #options: RaftOptions;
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
    const { stored, snapshots, wal, identity, membership } = recovered;
    this.#wal = wal;
    this.#snapshots = snapshots;
    this.#owner = owner;
    this.#defer = defer;
    this.#log = log;
    this.#options = options;
    this.#membership = membership;
    this.core = new Consensus(settingsOf(identity.raftId, options), stored, random);
    const wake = (): void => this.wake();
    const { tickMs = tickMsDefault } = options;
    this.tickMs = tickMs;
    this.#earlyElection = new EarlyElection(this.core, new NextStep(clock, wake));
    this.#silences = new Silences(this.core, tickMs, deps, {
      addressOf: (raftId) => this.addressOf(raftId),
      ping: (raftId) => this.transport.ping(raftId),
      excuse: (raftId) => this.#excuse(raftId),
      onLost: (raftId) => this.#earlyElection.lost(raftId),
      wake,
    });
    this.#ticker = new Ticker(tickMs, deps, { wake, onLate: owner.onLate });
    this.proposals = new Proposals(owner.notLeaderError);
    this.reads = new Reads(identity.raftId, random);
    this.leadership = new LeadershipState({
      onLost: () => this.proposals.leadershipLost(),
      onChange: owner.onLeadership,
    });
    this.#applier = new Applier(this.core, deps, {
      onChange: (change) => this.#changeMembership(change),
      onApplied: (entry) => this.#applied(entry),
    });
    const { snapshotEntries = snapshotEntriesDefault, keepEntries = keepEntriesDefault } = options;
    const { onFailure } = owner;
    const { clusterId } = options;
    this.#snapshotter = new Snapshotter(
      { clusterId, snapshotEntries, keepEntries },
      { snapshots, wal, core: this.core, stateMachine, clock, log, wake, onFailure },
    );
    this.#installer = new SnapshotInstaller(options.directory, { snapshots, stateMachine, log });
    this.#logWriter = new LogWriter({
      wal,
      clock,
      log,
      keepSnapshot: (snapshot) => this.#installer.keep(snapshot),
      loadSnapshot: (snapshot) => this.#installer.load(snapshot),
      onWritten: (write) => this.#written(write),
      onFailure,
    });
    this.transport = this.#openTransport(options, deps);
  }

  #openTransport(options: RaftOptions, deps: RaftDeps): Transport {
    const self = {
      clusterId: options.clusterId,
      raftId: this.raftId,
      bootId: options.bootId ?? '',
      get address(): string {
        return options.address;
      },
    };
    return new Transport(self, this.#membership, deps, {
      onMessages: (messages) => this.#inbox.addMessages(messages),
      onUnreachable: (raftId) => this.#inbox.addUnreachable(raftId),
      onLost: (raftId) => this.#inbox.addLost(raftId),
      onSnapshot: (snapshot) => this.#inbox.addSnapshot(snapshot),
      onSnapshotSent: (raftId, isDelivered) => {
        this.#log.info('raft snapshot transfer ended', { member: raftId, isDelivered });
        this.#inbox.addSentSnapshot(raftId);
      },
      onSnapshotUnreadable: (error) => this.#snapshotUnreadable(error),
      onRemoved: this.#owner.onRemoved,
      trustsUnknownPeers: () => this.core.log.commit === 0,
      isLeaderless: () => {
        const { log, leader } = this.core;
        return log.applied === log.commit && !this.transport.isReachable(leader);
      },
      beginSnapshot: (meta) => this.#snapshots.begin(meta),
    });
  }

  get raftId(): number {
    return this.core.settings.id;
  }

  get membership(): Membership {
    return this.#membership;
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
      if (!this.#isDegraded) this.#apply();
      this.#drain();
      this.transport.flush();
    } catch (error) {
      this.#owner.onFailure(error);
    }
    if (this.#isHalted) return;
    this.#ticker.plan(this.core.ticksToDeadline);
    if ((this.core.canApply || this.reads.needsRound) && !this.#isDegraded) this.wake();
  }

  /**
   * Quiet ticks passed before the messages arrived. Due ticks come after them, so that a stalled
   * node hears from a live leader before its election timeout fires.
   */
  #feed(): void {
    const { quiet, due } = this.#ticker.take();
    for (let tick = 0; tick < quiet; tick++) this.#tick();
    const batch = this.#inbox.take();
    for (const message of batch.messages) this.core.receive(message);
    for (const snapshot of batch.snapshots) this.#takeSnapshot(snapshot);
    for (const raftId of batch.sentSnapshots) this.core.snapshotSent(raftId);
    for (const raftId of batch.unreachable) this.core.unreachable(raftId);
    for (const raftId of batch.lost) this.#earlyElection.lost(raftId);
    for (let tick = 0; tick < due; tick++) this.#tick();
    this.#silences.feed(batch.messages);
    this.#earlyElection.feed();
    if (this.#isDegraded) return;
    if (this.proposals.hasQueued && !this.#isBatchUnderWay()) {
      // A proposal was computed from the leader's state, so drop it if this node no longer leads.
      this.#observeRole();
      this.proposals.feed(this.core);
    }
    this.reads.feed(this.core);
  }

  /**
   * True while the last entries are neither on this disk nor committed. New proposals could not be
   * written yet, so they gather and share one message per follower. Either event ends the wait.
   */
  #isBatchUnderWay(): boolean {
    const { durable, commit, lastIndex } = this.core.log;
    return Math.max(durable, commit) < lastIndex;
  }

  #tick(): void {
    this.core.tick();
    this.transport.tick();
    this.reads.tick();
    this.#owner.onTick();
  }

  #excuse(raftId: number): boolean {
    if (!this.transport.isReachable(raftId)) return false;
    this.transport.excuse(raftId);
    this.core.excuse(raftId);
    return true;
  }

  #campaignIfAlone(): void {
    const { log, configuration } = this.core;
    if (!this.#mayCampaignAlone || log.applied < log.commit) return;
    this.#mayCampaignAlone = false;
    if (configuration.voters.length === 1) this.core.campaign();
  }

  #drain(): void {
    for (const effect of this.core.takeEffects()) this.#carryOut(effect);
  }

  #carryOut(effect: Effect): void {
    switch (effect.kind) {
      case 'send':
        if (effect.message.kind === 'snapshot') this.#sendSnapshot(effect.message);
        else this.transport.send(effect.message);
        break;
      case 'write':
        if (!this.#isDegraded) this.#logWriter.write(effect.write);
        break;
      case 'read':
        this.reads.answered(effect.name, effect.index, this.core.log.applied);
        break;
      case 'role': {
        const { kind: _, ...fields } = effect;
        if (effect.cause === 'leader-heard') this.formerLeader = effect.leader;
        if (fields.cause !== 'quorum-lost') this.#log.debug('raft role changed', fields);
        else this.#log.warn('raft leader stepped down, because no majority answers', fields);
        this.#observeRole();
        this.reads.abandonRound();
        this.#owner.onRoleChange();
        break;
      }
      case 'make-snapshot':
        this.#snapshotter.force();
        this.wake();
        break;
      case 'entries-lost':
        throw new LostEntriesError(walDirectory(this.#options.directory));
      case 'diverged':
        throw new DivergedLogError(this.#options.nodeId);
      case 'event':
        if (effect.event.kind !== 'disk-stalled') this.#log.debug('raft event', effect.event);
        else this.#log.warn('raft leader hands over, because its disk is stalled', effect.event);
        break;
      default:
        unreachable(effect);
    }
  }

  #observeRole(): void {
    if (!this.#isDegraded) this.leadership.observe(this.core.role, this.core.term);
  }

  #sendSnapshot(message: SnapshotOffer): void {
    this.#snapshots.read(message.snapshot).then(
      (reader) => this.transport.sendSnapshot(message, reader),
      (error: unknown) => {
        this.#snapshotUnreadable(error);
        this.#inbox.addSentSnapshot(message.to);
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
    this.#snapshotter.replaceUnreadable();
  }

  #takeSnapshot({ message, writer }: ReceivedSnapshot): void {
    this.core.receive(message);
    const isWanted = this.core.log.snapshot === message.snapshot;
    if (isWanted && !this.#isDegraded) this.#installer.expect(message.snapshot.index, writer);
    else this.#installer.drop(writer);
  }

  /** Runs outside a turn, so that the applied index changes together with a loaded snapshot. */
  #written({ snapshot }: Write): void {
    if (this.#isHalted || this.#isDegraded) return;
    this.core.written();
    if (snapshot !== undefined) {
      this.#snapshotter.jumpTo(snapshot.index, this.#applier.bytes);
      this.#setMembership(Membership.decode(snapshot.data));
      this.reads.applied(snapshot.index);
    }
    this.wake();
  }

  #apply(): void {
    // The core already has the configuration of the received snapshot, but the state is older.
    if (this.core.isInstalling) return;
    this.#applier.run();
    this.#campaignIfAlone();
    const { log, configuration } = this.core;
    const { applied: index } = log;
    const { bytes } = this.#applier;
    this.#snapshotter.maybeStart(index, bytes, () => ({
      ...log.positionAt(index),
      bytes,
      configuration,
      membership: this.#membership,
      // Unreachable followers do not hold back compaction.
      neededFrom: Math.min(index, ...this.#reachablePeers.map((peer) => peer.neededAfter)),
    }));
  }

  get #reachablePeers(): Peer[] {
    return this.core.peers.filter(({ id }) => this.transport.isReachable(id));
  }

  #applied(entry: Entry): void {
    this.leadership.applied(entry.term);
    this.proposals.applied(entry.index, entry.term);
    this.reads.applied(entry.index);
  }

  #changeMembership(change: Change): void {
    this.#setMembership(applyChange(this.#membership, change));
    // If the change demotes this node, its leadership ends here.
    this.#observeRole();
    if (change.kind === 'remove' && change.member === this.raftId) this.#owner.onRemoved();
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
    if (this.core.role !== 'leader') return false;
    const transferee = this.bestTransferee();
    if (transferee === undefined) return false;
    this.core.transferTo(transferee);
    this.wake();
    return true;
  }

  /** Reads the finished segments of the WAL again. Rejects if one is damaged. */
  scrub(): Promise<void> {
    return this.#wal.scrub();
  }

  /** Replaces everything that is on disk now. */
  async rewriteDisk(): Promise<void> {
    await this.#snapshotter.rewrite(await this.#logWriter.startSegment());
  }

  /** Returns the reachable voter with the longest log. */
  bestTransferee(): number | undefined {
    const { voters } = this.core.configuration;
    const candidates = this.#reachablePeers.filter(({ id }) => voters.includes(id));
    return candidates.sort((a, b) => b.match - a.match)[0]?.id;
  }

  /** Ticks that a transfer of leadership may take. */
  get handoverTicks(): number {
    return this.core.settings.electionTicks;
  }

  /** Stops the loop. Resolves once all background work has ended. */
  async halt(): Promise<void> {
    this.#isHalted = true;
    this.#ticker.stop();
    this.#earlyElection.stop();
    this.#silences.stop();
    await this.transport.stop();
    await this.#logWriter.stop();
    await this.#snapshotter.stop();
    await this.#installer.stop();
    const { commit, durable } = this.core.log;
    if (!this.#isDegraded) await this.#logWriter.saveCommit(Math.min(commit, durable));
    await this.#wal.close();
  }
}
