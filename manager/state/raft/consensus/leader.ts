/**
 * The role of the leader, for one term: it appends proposals, commits them, confirms reads and hands
 * over. Everything that it knows about the others ends with it.
 */
import { must } from '#lib/assert';
import { changed, majorityOf, membersOf, reachedByMajority } from './configuration.ts';
import { DiskLag } from './disk-lag.ts';
import { Feed, type Office } from './feed.ts';
import {
  type Change,
  type Configuration,
  EntryType,
  type HandoverCause,
  type HeartbeatAnswer,
  noBytes,
  type Refusal,
} from './types.ts';
import { decodeRound, encodeChange, encodeRound } from './wire.ts';

/** Members ask one question at a time, and repeat it. So only a leader that is stuck has more. */
const waitingReadsMax = 1024;

interface Read {
  readonly asker: number;
  readonly name: Uint8Array;
  /** The first round of heartbeats that leaves after the read has arrived. */
  readonly round: number;
}

interface Transfer {
  readonly to: number;
  readonly cause: HandoverCause;
  ticksLeft: number;
  /** The successor was told to campaign since the last regular heartbeat. */
  isTold: boolean;
}

export class Leader {
  readonly kind = 'leader';
  readonly lag: DiskLag;
  readonly #office: Office;
  #configuration: Configuration;
  #feeds: Feed[] = [];
  /** The empty entry with which the term begins. */
  readonly #firstIndex: number;
  /** No membership change is accepted until this index is applied. */
  #changeIndex: number;
  #ticks = 0;
  #isHeartbeatDue = false;
  /** Oldest first. */
  #reads: Read[] = [];
  /** The latest round of heartbeats that reads have asked for. */
  #round = 0;
  #transfer: Transfer | undefined;

  constructor(office: Office, configuration: Configuration) {
    this.lag = new DiskLag(office.settings.electionTicks);
    this.#office = office;
    this.#configuration = configuration;
    this.#firstIndex = this.#append(EntryType.data, noBytes);
    this.#changeIndex = this.#firstIndex;
    this.reconfigure(configuration);
  }

  get feeds(): readonly Feed[] {
    return this.#feeds;
  }

  get successor(): number {
    return this.#transfer?.to ?? 0;
  }

  get lateVoters(): readonly number[] {
    return this.#configuration.voters.filter((id) => this.feedOf(id)?.isLate);
  }

  get ticksToDeadline(): number {
    const { electionTicks, heartbeatTicks } = this.#office.settings;
    const toCheck = electionTicks - (this.#ticks % electionTicks);
    if (this.#feeds.length === 0) return toCheck;
    return Math.min(toCheck, heartbeatTicks - (this.#ticks % heartbeatTicks));
  }

  feedOf(id: number): Feed | undefined {
    for (const feed of this.#feeds) if (feed.id === id) return feed;
    return undefined;
  }

  #isSelf(id: number): boolean {
    return id === this.#office.settings.id;
  }

  #feedOfVoter(id: number): Feed {
    return must(this.feedOf(id), 'every other voter has a feed');
  }

  /** Returns false if no majority has answered or been excused for an election timeout. */
  tick(): boolean {
    const { electionTicks, heartbeatTicks } = this.#office.settings;
    const isBeat = ++this.#ticks % heartbeatTicks === 0;
    this.#isHeartbeatDue ||= isBeat;
    for (const feed of this.#feeds) feed.tick(isBeat);
    if (this.#transfer !== undefined) {
      if (isBeat) this.#transfer.isTold = false;
      if (--this.#transfer.ticksLeft === 0) this.#abandonTransfer();
    }
    if (this.lag.tick(this.#office.log)) this.#leaveStalledDisk();
    if (this.#ticks % electionTicks !== 0) return true;
    const heard = this.#configuration.voters.filter(
      (id) => this.#isSelf(id) || this.#feedOfVoter(id).countsForQuorum,
    );
    return heard.length >= majorityOf(this.#configuration);
  }

  propose(proposals: readonly Uint8Array[]): number | Refusal {
    if (this.#transfer !== undefined) return 'transferring';
    const first = this.#office.log.lastIndex + 1;
    for (const data of proposals) this.#append(EntryType.data, data);
    return first;
  }

  proposeChange(change: Change): number | Refusal {
    if (this.#transfer !== undefined) return 'transferring';
    if (this.#office.log.applied < this.#changeIndex) return 'change-under-way';
    if (changed(this.#configuration, change).voters.length === 0) return 'no-voter-left';
    this.#changeIndex = this.#append(EntryType.change, encodeChange(change));
    return this.#changeIndex;
  }

  #append(type: EntryType, data: Uint8Array): number {
    const { log, term } = this.#office;
    const index = log.lastIndex + 1;
    log.push({ type, term, index, data });
    return index;
  }

  /** The leader is a voter of `configuration`. */
  reconfigure(configuration: Configuration): void {
    const office = this.#office;
    this.#configuration = configuration;
    this.#feeds = membersOf(configuration)
      .filter((id) => id !== office.settings.id)
      .map((id) => this.feedOf(id) ?? new Feed(id, office, office.log.lastIndex - 1));
    if (!configuration.voters.includes(this.successor)) this.#abandonTransfer();
    this.advanceCommit();
  }

  readonly #storedBy = (id: number): number =>
    this.#isSelf(id) ? this.#office.log.durable : this.#feedOfVoter(id).match;

  /**
   * A majority that stores an entry of an earlier term does not make it safe: a member with a later
   * last term could still be elected, and replace it.
   */
  advanceCommit(): void {
    const stored = reachedByMajority(this.#configuration, this.#storedBy);
    if (stored >= this.#firstIndex) this.#office.log.commitTo(stored);
  }

  read(asker: number, name: Uint8Array): void {
    if (this.#reads.length === waitingReadsMax) this.#reads.shift();
    this.#reads.push({ asker, name, round: this.#round + 1 });
  }

  heartbeatAnswered({ from, context }: HeartbeatAnswer): void {
    const feed = this.feedOf(from);
    if (feed === undefined) return;
    feed.heartbeatAnswered();
    const round = decodeRound(context);
    if (round > feed.confirmedRound && round <= this.#round) feed.confirmedRound = round;
  }

  /** Returns false unless `to` is another voter. */
  transferTo(to: number, cause: HandoverCause = 'handover'): boolean {
    const { id, electionTicks } = this.#office.settings;
    if (to === id || !this.#configuration.voters.includes(to)) return false;
    if (to !== this.successor)
      this.#transfer = { to, cause, ticksLeft: electionTicks, isTold: false };
    return true;
  }

  /** This member cannot store a vote, so the successor needs a majority without it. */
  #leaveStalledDisk(): void {
    const { log, outbox } = this.#office;
    const { voters } = this.#configuration;
    const fit = this.#feeds.filter(
      ({ id, isHeard, match }) => voters.includes(id) && isHeard && match >= log.commit,
    );
    if (fit.length < majorityOf(this.#configuration)) return;
    const { id: to } = fit.reduce((best, feed) => (feed.match > best.match ? feed : best));
    outbox.add({ kind: 'event', event: { kind: 'disk-stalled', to } });
    this.transferTo(to, 'disk-stalled');
  }

  #abandonTransfer(): void {
    if (this.#transfer === undefined) return;
    const event = { kind: 'transfer-abandoned', to: this.#transfer.to } as const;
    this.#office.outbox.add({ kind: 'event', event });
    this.#transfer = undefined;
  }

  /** Sends everything that has become due. */
  flush(): void {
    for (const feed of this.#feeds) feed.flush(this.#configuration);
    if ((this.#reads.at(-1)?.round ?? 0) > this.#round) {
      this.#round++;
      this.#isHeartbeatDue = true;
    }
    if (this.#isHeartbeatDue) this.#sendHeartbeats();
    if (this.#reads.length > 0) this.#answerReads();
    if (this.#transfer?.isTold === false) this.#handOver(this.#transfer);
  }

  /** A heartbeat does not compare logs, so it commits only what its receiver is known to have. */
  #sendHeartbeats(): void {
    const { log, outbox, settings, term } = this.#office;
    const context = this.#reads.length === 0 ? noBytes : encodeRound(this.#round);
    this.#isHeartbeatDue = false;
    for (const { id, match } of this.#feeds) {
      const commit = Math.min(log.commit, match);
      outbox.send({ kind: 'heartbeat', from: settings.id, to: id, term, commit, context });
    }
  }

  /**
   * A confirmed round shows that no later leader existed when its reads arrived. The commit index
   * covers the writes of earlier leaders once the first entry of this term is committed.
   */
  #answerReads(): void {
    const { log, outbox, settings, term } = this.#office;
    const index = log.commit;
    if (index < this.#firstIndex) return;
    const roundOf = (id: number): number =>
      this.#isSelf(id) ? this.#round : this.#feedOfVoter(id).confirmedRound;
    const confirmed = reachedByMajority(this.#configuration, roundOf);
    const open = this.#reads.findIndex(({ round }) => round > confirmed);
    for (const { asker, name } of this.#reads.splice(0, open === -1 ? this.#reads.length : open)) {
      if (asker === settings.id) outbox.add({ kind: 'read', name, index });
      else outbox.send({ kind: 'read-answer', from: settings.id, to: asker, term, name, index });
    }
  }

  #handOver(transfer: Transfer): void {
    const { log, outbox, settings, term } = this.#office;
    if (this.feedOf(transfer.to)?.match !== log.lastIndex) return;
    transfer.isTold = true;
    outbox.send({
      kind: 'campaign-now',
      from: settings.id,
      to: transfer.to,
      term,
      cause: transfer.cause,
    });
  }
}
