/**
 * One member of a Raft group, as a pure state machine after Diego Ongaro's dissertation "Consensus:
 * Bridging Theory and Practice". This file has terms, roles and elections. The caller reports what
 * happens, applies the entries of `applyNext`, and carries out `takeEffects`.
 */
import { assert, unreachable } from '#lib/assert';
import type { Random } from '#lib/random';
import { changed, emptyConfiguration, includes, outcomeOf } from './configuration.ts';
import { obey } from './following.ts';
import { Leader } from './leader.ts';
import { Log, type LogView } from './log.ts';
import { Outbox } from './outbox.ts';
import {
  type Append,
  type Ballot,
  type Change,
  type Configuration,
  type Effect,
  type Entry,
  EntryType,
  type HandoverCause,
  type Heartbeat,
  type LeadCause,
  type Message,
  type Peer,
  type Position,
  type Refusal,
  type RoleCause,
  type RoleName,
  type Settings,
  type Snapshot,
  type SnapshotOffer,
  type Stored,
  type VoteRequest,
} from './types.ts';
import { decodeChange } from './wire.ts';

interface Follower {
  readonly kind: 'follower';
  /** 0 while none is known. */
  readonly leader: number;
}

interface Candidate {
  readonly kind: 'pre-candidate' | 'candidate';
  /** By voter: whether it has granted its vote. */
  readonly votes: Map<number, boolean>;
}

type Role = Follower | Candidate | Leader;

/** The most election timeouts that a candidate with a slow disk adds to its wait for votes. */
const voteTimeoutsMax = 10;

const answerKinds: ReadonlySet<Message['kind']> = new Set([
  'acknowledgement',
  'mismatch',
  'heartbeat-answer',
  'vote-grant',
  'vote-refusal',
  'read-answer',
]);

export class Consensus {
  readonly settings: Settings;
  readonly #random: Pick<Random, 'integer'>;
  readonly #log: Log;
  readonly #outbox: Outbox;
  #configuration: Configuration;
  #term: number;
  #vote: number;
  #role: Role = { kind: 'follower', leader: 0 };
  /** Ticks since this member heard its leader, granted a vote or began a campaign. */
  #waitedTicks = 0;
  #timeoutTicks = 0;
  /** The age of the write under way. */
  #writeTicks = 0;
  #leadCause: LeadCause = 'election';

  /** The state machine must hold the snapshot of `stored`. Committed entries are applied again. */
  constructor(settings: Settings, stored: Stored, random: Pick<Random, 'integer'>) {
    assert(settings.heartbeatTicks < settings.electionTicks, 'heartbeats prevent elections');
    this.settings = settings;
    this.#random = random;
    this.#log = new Log(stored);
    this.#outbox = new Outbox(this.#log, stored.hardState);
    this.#configuration = stored.snapshot?.configuration ?? emptyConfiguration;
    this.#term = stored.hardState.term;
    this.#vote = stored.hardState.vote;
    this.#restartTimeout();
  }

  get term(): number {
    return this.#term;
  }

  get role(): RoleName {
    return this.#role.kind;
  }

  /** The leader of this term, or 0. */
  get leader(): number {
    if (this.#role.kind === 'leader') return this.settings.id;
    return this.#role.kind === 'follower' ? this.#role.leader : 0;
  }

  /** That of the applied entries, or of a snapshot that is being installed. */
  get configuration(): Configuration {
    return this.#configuration;
  }

  get log(): LogView {
    return this.#log;
  }

  /** The other members. Only a leader knows them. */
  get peers(): readonly Peer[] {
    return this.#leading?.feeds ?? [];
  }

  /** The voter to which this leader is handing over, or 0. */
  get successor(): number {
    return this.#leading?.successor ?? 0;
  }

  /** The voters that have missed a heartbeat of this leader. */
  get lateVoters(): readonly number[] {
    return this.#leading?.lateVoters ?? [];
  }

  /** Why this member last stood for election. */
  get leadCause(): LeadCause {
    return this.#leadCause;
  }

  /** How the disks keep up. Only a leader knows it. */
  get lag(): Omit<Leader['lag'], 'tick'> | undefined {
    return this.#leading?.lag;
  }

  /** True from the arrival of a snapshot until its write has ended. */
  get isInstalling(): boolean {
    return this.#log.isInstalling;
  }

  get canApply(): boolean {
    return this.#log.canApply;
  }

  /** With an old configuration, a member could count a majority that shares no voter with another. */
  get canCampaign(): boolean {
    return this.#configuration.voters.includes(this.settings.id) && !this.#log.hasChangeToApply();
  }

  /** Ticks until the core must act, or until the leader's next heartbeat is certainly late. */
  get ticksToDeadline(): number {
    if (this.#role.kind === 'leader') return this.#role.ticksToDeadline;
    if (this.leader === 0) return 1;
    const { electionTicks, heartbeatTicks } = this.settings;
    return Math.max(1, Math.min(heartbeatTicks + 2, electionTicks) - this.#waitedTicks);
  }

  get #leading(): Leader | undefined {
    return this.#role.kind === 'leader' ? this.#role : undefined;
  }

  /** How far this leader's log is on a member's disk. Undefined unless this member leads. */
  matchOf(id: number): number | undefined {
    const leader = this.#leading;
    return leader !== undefined && id === this.settings.id
      ? this.#log.durable
      : leader?.feedOf(id)?.match;
  }

  /** What the calls since the last one have caused, in order. */
  takeEffects(): Effect[] {
    this.#leading?.flush();
    return this.#outbox.take(this.#term, this.#vote);
  }

  tick(): void {
    if (this.#outbox.isWriting) this.#writeTicks++;
    if (this.#role.kind === 'leader') {
      if (!this.#role.tick()) this.#follow(0, 'quorum-lost');
    } else if (++this.#waitedTicks >= this.#timeoutTicks) {
      this.campaign();
    }
  }

  /** Appends the proposals, and returns the index of the first. */
  propose(proposals: readonly Uint8Array[]): number | Refusal {
    return this.#leading?.propose(proposals) ?? 'not-leader';
  }

  proposeChange(change: Change): number | Refusal {
    return this.#leading?.proposeChange(change) ?? 'not-leader';
  }

  /** Asks for a `read` effect, which may never come. A name is never used twice. */
  read(name: Uint8Array): void {
    const { id } = this.settings;
    if (this.#role.kind === 'leader') this.#role.read(id, name);
    else if (this.leader !== 0) {
      this.#outbox.send({ kind: 'read-request', from: id, to: this.leader, term: 0, name });
    }
  }

  /** Hands over for up to an election timeout. Returns false unless this leads and `to` votes. */
  transferTo(to: number, cause?: HandoverCause): boolean {
    return this.#leading?.transferTo(to, cause) ?? false;
  }

  /** Asks for pre-votes now, if this member may. */
  campaign(): void {
    if (this.#role.kind !== 'leader' && this.canCampaign) this.#stand('pre-vote');
  }

  /** There is evidence that the leader is gone: others get votes before the election timeout. */
  forgetLeader(): void {
    if (this.#role.kind === 'follower') this.#follow(0, 'leader-lost');
  }

  /** There is evidence that a silent member is only busy: it gets another election timeout. */
  excuse(id: number): void {
    if (this.#role.kind === 'leader') this.#role.feedOf(id)?.excuse();
    else if (id === this.leader) this.#waitedTicks = 0;
  }

  /** Messages to that member were dropped. */
  unreachable(id: number): void {
    this.#leading?.feedOf(id)?.unreachable();
  }

  /** The transfer of a snapshot to that member has ended, whether it arrived or not. */
  snapshotSent(id: number): void {
    this.#leading?.feedOf(id)?.snapshotSent();
  }

  /** A snapshot of applied entries is on disk, and can be sent. */
  snapshotSaved(snapshot: Snapshot): void {
    this.#log.snapshotSaved(snapshot);
    for (const feed of this.#leading?.feeds ?? []) feed.snapshotSaved();
  }

  /** Frees the entries up to `index`, which a saved snapshot covers. */
  compact(index: number): void {
    this.#log.compact(index);
  }

  /** The last `write` effect is durable, and its snapshot is loaded. */
  written(): void {
    const { hardState } = this.#outbox.written();
    const { electionTicks } = this.settings;
    // Its requests leave only now, and the voters' disks may be as slow as this one.
    if (this.#role.kind === 'candidate') {
      this.#waitedTicks = -Math.min(2 * this.#writeTicks, voteTimeoutsMax * electionTicks);
    } else if (this.leader === 0 && this.#writeTicks >= electionTicks) this.#restartTimeout();
    this.#writeTicks = 0;
    if (this.#role.kind === 'leader') this.#role.advanceCommit();
    else if (hardState.term === this.#term) this.#count('candidate', this.settings.id, true);
  }

  /**
   * Returns the next entry that is committed and on this disk. It counts as applied at once, and a
   * membership change has taken effect. That can end the leadership, so look at `role` after one.
   */
  applyNext(): Entry | undefined {
    const entry = this.#log.takeNextToApply();
    if (entry !== undefined && entry.type !== EntryType.data) this.#change(decodeChange(entry));
    return entry;
  }

  #change(change: Change): void {
    this.#configuration = changed(this.#configuration, change);
    assert(this.#configuration.voters.length > 0, 'every configuration has a voter');
    if (this.#role.kind !== 'leader') return;
    // If this change ends a feed or the leadership, this is the last chance to announce its commit.
    this.#role.flush();
    if (this.#configuration.voters.includes(this.settings.id)) {
      this.#role.reconfigure(this.#configuration);
    } else {
      this.#follow(0, 'membership-changed');
    }
  }

  receive(message: Message): void {
    if (answerKinds.has(message.kind) && !includes(this.#configuration, message.from)) return;
    if (message.kind === 'vote-refusal') this.#learnCommit(message.committed);
    if (message.kind === 'read-request' || this.#settleTerm(message)) this.#handle(message);
  }

  /** Compares the message's term with this member's. Returns false if that ends the matter. */
  #settleTerm(message: Message): boolean {
    if (message.term === this.#term) return true;
    const isPreVote = message.kind === 'vote-request' && message.ballot === 'pre-vote';
    if (message.term < this.#term) {
      if (message.kind === 'append' || message.kind === 'heartbeat') {
        // Pre-votes raise no term, so the old leader might never hear of this one otherwise.
        const { from, to } = message;
        this.#outbox.promise({
          kind: 'acknowledgement',
          from: to,
          to: from,
          term: this.#term,
          index: 0,
        });
      }
      return isPreVote;
    }
    if (message.kind === 'vote-request' && this.#defendsLeader(message)) return false;
    if (isPreVote || (message.kind === 'vote-grant' && message.isPreVote)) return true;
    this.#term = message.term;
    this.#vote = 0;
    this.#become({ kind: 'follower', leader: 0 }, 'later-term');
    return true;
  }

  /** A leader that asks for votes itself has stepped down. */
  #defendsLeader({ ballot, from }: VoteRequest): boolean {
    if (ballot === 'transfer' || from === this.leader) return false;
    if (this.#role.kind === 'leader') return true;
    return this.leader !== 0 && this.#waitedTicks < this.settings.electionTicks;
  }

  #handle(message: Message): void {
    const { from } = message;
    switch (message.kind) {
      case 'append':
      case 'heartbeat':
      case 'snapshot':
        this.#obey(message);
        break;
      case 'acknowledgement':
        this.#leading?.feedOf(from)?.acknowledged(message.index);
        this.#leading?.advanceCommit();
        break;
      case 'mismatch':
        this.#leading?.feedOf(from)?.mismatched(message);
        break;
      case 'heartbeat-answer':
        this.#leading?.heartbeatAnswered(message);
        break;
      case 'vote-request':
        this.#answerCandidate(message);
        break;
      case 'vote-grant':
        if (!message.isPreVote) this.#count('candidate', from, true);
        else if (message.term === this.#term + 1) this.#count('pre-candidate', from, true);
        break;
      case 'vote-refusal':
        this.#count(message.isPreVote ? 'pre-candidate' : 'candidate', from, false);
        break;
      case 'campaign-now':
        if (this.#role.kind === 'follower' && this.canCampaign)
          this.#stand('transfer', message.cause);
        break;
      case 'read-request':
        this.#leading?.read(from, message.name);
        break;
      case 'read-answer':
        this.#outbox.add({ kind: 'read', name: message.name, index: message.index });
        break;
      default:
        unreachable(message);
    }
  }

  #obey(message: Append | Heartbeat | SnapshotOffer): void {
    assert(this.#role.kind !== 'leader', 'a term has one leader');
    this.#follow(message.from, 'leader-heard');
    this.#waitedTicks = 0;
    if (obey(this.#log, this.#outbox, message) && message.kind === 'snapshot') {
      this.#configuration = message.snapshot.configuration;
    }
  }

  /** Learners answer, too: they may have been promoted without knowing it. */
  #answerCandidate(request: VoteRequest): void {
    const { from: to, to: from, term } = request;
    const isPreVote = request.ballot === 'pre-vote';
    if (!this.#wouldElect(request)) {
      const committed = this.#log.positionAt(this.#log.commit);
      this.#outbox.promise({
        kind: 'vote-refusal',
        from,
        to,
        term: this.#term,
        isPreVote,
        committed,
      });
      return;
    }
    if (!isPreVote) {
      this.#vote = to;
      this.#restartTimeout();
      this.#outbox.add({ kind: 'event', event: { kind: 'voted', term, candidate: to } });
    }
    this.#outbox.promise({ kind: 'vote-grant', from, to, term, isPreVote });
  }

  #wouldElect({ from, term, last }: VoteRequest): boolean {
    const own = this.#log.last;
    const isComplete = last.term > own.term || (last.term === own.term && last.index >= own.index);
    const isFree = this.#vote === from || (this.#vote === 0 && this.leader === 0);
    return isComplete && (term > this.#term || (term === this.#term && isFree));
  }

  /**
   * Members that a change has demoted may not campaign, and refuse shorter logs. A remaining voter
   * that has the change, but not its commit, learns it from them. The hint is true in every term.
   */
  #learnCommit(committed: Position | undefined): void {
    if (this.#role.kind === 'leader' || committed === undefined) return;
    if (this.#log.has(committed)) this.#log.commitTo(committed.index);
    if (this.#role.kind !== 'follower' && !this.canCampaign) this.#follow(0, 'membership-changed');
  }

  /**
   * Requests for votes wait for the disk. A candidate that crashed before could stand in the same
   * term again, with a shorter log, and be elected by the votes for its first attempt. A member
   * whose write hangs does not stand: its term would rise unseen, and later depose a working leader.
   */
  #stand(ballot: Ballot, cause: LeadCause = 'election'): void {
    const { id, electionTicks } = this.settings;
    if (this.#writeTicks >= electionTicks) {
      this.forgetLeader();
      return;
    }
    this.#leadCause = cause;
    const isPreVote = ballot === 'pre-vote';
    const term = this.#term + 1;
    if (!isPreVote) {
      this.#term = term;
      this.#vote = id;
    }
    this.#become({ kind: isPreVote ? 'pre-candidate' : 'candidate', votes: new Map() }, 'campaign');
    const { last } = this.#log;
    for (const to of this.#configuration.voters) {
      if (to === id) continue;
      const request: VoteRequest = { kind: 'vote-request', from: id, to, term, ballot, last };
      if (isPreVote) this.#outbox.send(request);
      else this.#outbox.promise(request);
    }
    if (isPreVote) this.#count('pre-candidate', id, true);
  }

  /** Counts a vote, if this member is still at the `stage` that it was meant for. */
  #count(stage: Candidate['kind'], voter: number, isGranted: boolean): void {
    const role = this.#role;
    if (role.kind === 'leader' || role.kind === 'follower' || role.kind !== stage) return;
    role.votes.set(voter, isGranted);
    const outcome = outcomeOf(this.#configuration, role.votes);
    if (outcome === 'open') return;
    if (outcome === 'lost') this.#follow(0, 'defeated');
    else if (stage === 'pre-candidate') this.#stand('vote');
    else this.#lead();
  }

  #lead(): void {
    assert(this.#vote === this.settings.id, 'a leader has voted for itself');
    const office = {
      settings: this.settings,
      term: this.#term,
      log: this.#log,
      outbox: this.#outbox,
    };
    this.#become(new Leader(office, this.#configuration), 'elected');
  }

  #follow(leader: number, cause: RoleCause): void {
    if (this.#role.kind === 'follower' && this.#role.leader === leader) return;
    this.#become({ kind: 'follower', leader }, cause);
  }

  /** A follower's timeout runs on, so that candidates who cannot win do not keep it from standing. */
  #become(role: Role, cause: RoleCause): void {
    if (this.#role.kind !== 'follower' || role.kind !== 'follower') this.#restartTimeout();
    const isRepeated = role.kind === 'pre-candidate' && this.#role.kind === 'pre-candidate';
    this.#role = role;
    if (isRepeated) return;
    this.#outbox.add({
      kind: 'role',
      role: role.kind,
      term: this.#term,
      leader: this.leader,
      cause,
    });
  }

  #restartTimeout(): void {
    const { electionTicks } = this.settings;
    this.#waitedTicks = 0;
    this.#timeoutTicks = electionTicks + this.#random.integer(electionTicks);
  }
}
