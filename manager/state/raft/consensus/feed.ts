/**
 * Brings the leader's log to one other member. The feed assumes that whatever it has sent arrives,
 * and sends new entries without waiting. When it has a reason to doubt that, it holds the entries
 * back and asks with an empty append whether the member has the log up to the cursor. An
 * acknowledgement that reaches the cursor ends every doubt.
 *
 * Answers only change what the feed knows. `flush` then sends what is due, so that many answers and
 * proposals lead to few messages.
 */
import { must } from '#lib/assert';
import { includes, membersOf } from './configuration.ts';
import type { Log } from './log.ts';
import type { Outbox } from './outbox.ts';
import type { Configuration, Entry, Mismatch, Peer, Settings } from './types.ts';

/** What a leader and its feeds work with. */
export interface Office {
  readonly settings: Settings;
  readonly term: number;
  readonly log: Log;
  readonly outbox: Outbox;
}

/** Why the member may lack the log up to the cursor. No question helps while a snapshot travels. */
type Doubt = 'unconfirmed' | 'snapshot-travels';

/** A minute with the usual settings. A large snapshot arrives in less. */
const laggingAfterTimeouts = 50;

const noEntries: readonly Entry[] = [];

export class Feed implements Peer {
  readonly id: number;
  /** The latest round of reads that the member has confirmed. */
  confirmedRound = 0;
  readonly #office: Office;
  #match = 0;
  /** The member should have the log up to here, once everything on the way has arrived. */
  #cursor: number;
  #doubt: Doubt | undefined;
  /** For each unanswered append with entries, the index before its first. */
  #unanswered: number[] = [];
  /** The highest commit index that the member can take from the appends so far. */
  #announced = 0;
  #isQuestionDue = false;
  /** Nothing has moved since the last regular heartbeat, so a message may be lost. */
  #isStalled = false;
  #silentTicks = 0;
  #excusedTicks = 0;
  /** A commit index that the member is to reach, and the ticks since it was the newest. */
  #goal: number;
  #goalTicks = 0;
  /** The age of the last goal that the member has reached. */
  #lagTicks = Number.POSITIVE_INFINITY;
  /** For how long the member has answered since it was last caught up. */
  #behindTicks = 0;

  constructor(id: number, office: Office, cursor: number) {
    this.id = id;
    this.#office = office;
    this.#cursor = cursor;
    this.#goal = cursor;
  }

  get match(): number {
    return this.#match;
  }

  get neededAfter(): number {
    return this.#doubt === 'snapshot-travels' ? this.#cursor : this.#match;
  }

  get isHeard(): boolean {
    return this.#silentTicks < this.#office.settings.electionTicks;
  }

  /** The next heartbeat is due, and the last one has no answer. */
  get isLate(): boolean {
    return this.#silentTicks >= 2 * this.#office.settings.heartbeatTicks;
  }

  get countsForQuorum(): boolean {
    return this.isHeard || this.#excusedTicks > 0;
  }

  get isKeepingUp(): boolean {
    return this.isHeard && this.#match > 0 && this.#doubt === undefined;
  }

  get isCaughtUp(): boolean {
    const { log, settings } = this.#office;
    // A member that needs an election timeout for each goal is up to two of them behind.
    return this.#match >= log.commit || this.#lagTicks <= 2 * settings.electionTicks;
  }

  get isLagging(): boolean {
    return this.#behindTicks >= laggingAfterTimeouts * this.#office.settings.electionTicks;
  }

  #measureLag(): void {
    this.#goalTicks++;
    this.#lagTicks++;
    if (this.#match < this.#goal) return;
    this.#lagTicks = this.#goalTicks;
    this.#goal = this.#office.log.commit;
    this.#goalTicks = 0;
  }

  tick(isHeartbeatDue: boolean): void {
    this.#measureLag();
    if (this.isCaughtUp) this.#behindTicks = 0;
    else if (this.isHeard) this.#behindTicks++;
    this.#silentTicks++;
    if (this.#excusedTicks > 0) this.#excusedTicks--;
    if (isHeartbeatDue) this.#isStalled = true;
  }

  excuse(): void {
    this.#excusedTicks = this.#office.settings.electionTicks;
  }

  /** Reads cause many heartbeats, but a question is repeated only once per regular one. */
  heartbeatAnswered(): void {
    this.#silentTicks = 0;
    if (!this.#isStalled) return;
    this.#isStalled = false;
    if (this.#doubt !== undefined || this.#match < this.#cursor) this.#isQuestionDue = true;
  }

  acknowledged(index: number): void {
    this.#silentTicks = 0;
    if (index > this.#office.log.lastIndex) return;
    if (index > this.#match) {
      this.#match = index;
      this.#isStalled = false;
    }
    this.#unanswered.splice(0, this.#unanswered.findLastIndex((before) => before < index) + 1);
    if (index < this.#cursor) return;
    this.#cursor = index;
    this.#doubt = undefined;
    this.#isQuestionDue = false;
  }

  /** The appends behind a lost one are refused, too. Once in doubt, only the question counts. */
  mismatched({ index, hint }: Mismatch): void {
    this.#silentTicks = 0;
    const answersQuestion = this.#doubt === 'unconfirmed' && index === this.#cursor;
    if (index <= this.#match || !(this.#doubt === undefined || answersQuestion)) return;
    this.#hold('unconfirmed', Math.max(this.#match, this.#office.log.agreementBound(hint)));
    this.#isQuestionDue = true;
  }

  /** Messages were dropped. The member is asked as soon as it answers a heartbeat. */
  unreachable(): void {
    this.#hold(this.#doubt ?? 'unconfirmed', this.#cursor);
    this.#isStalled = true;
  }

  /** The transfer has ended. If the member does not acknowledge it, a question shows the outcome. */
  snapshotSent(): void {
    if (this.#doubt !== 'snapshot-travels') return;
    this.#hold('unconfirmed', this.#cursor);
    this.#isStalled = false;
  }

  /** The member may have been waiting for this snapshot. */
  snapshotSaved(): void {
    if (this.isHeard && this.#cursor < this.#office.log.base.index) this.#isQuestionDue = true;
  }

  #hold(doubt: Doubt, cursor: number): void {
    this.#doubt = doubt;
    this.#cursor = cursor;
    this.#unanswered = [];
    this.#announced = 0;
    this.#isQuestionDue = false;
  }

  flush(configuration: Configuration): void {
    const { log, settings } = this.#office;
    const isSure = this.#doubt === undefined;
    if (this.#doubt === 'snapshot-travels' || !(isSure || this.#isQuestionDue)) return;
    if (this.#cursor < log.base.index) {
      if (this.isHeard) this.#sendSnapshot(configuration);
      else this.#hold('unconfirmed', this.#cursor);
      return;
    }
    while (isSure && this.#cursor < log.lastIndex && this.#hasRoom) {
      this.#unanswered.push(this.#cursor);
      this.#send(log.entriesAfter(this.#cursor, settings.appendBytesMax));
    }
    if (this.#isQuestionDue || this.#announced < Math.min(log.commit, this.#cursor)) {
      this.#send(noEntries);
    }
  }

  get #hasRoom(): boolean {
    const { log, settings } = this.#office;
    const bytes = log.bytesBetween(this.#unanswered[0] ?? this.#cursor, this.#cursor);
    return (
      this.#unanswered.length < settings.unansweredAppendsMax && bytes < settings.unansweredBytesMax
    );
  }

  /** Every append also asks whether the member has the log before it. */
  #send(entries: readonly Entry[]): void {
    const { log, outbox, settings, term } = this.#office;
    const previous = log.positionAt(this.#cursor);
    const { commit } = log;
    outbox.send({
      kind: 'append',
      from: settings.id,
      to: this.id,
      term,
      previous,
      checksum: log.landmarks.for(this.#cursor)?.checksum ?? 0,
      entries,
      commit,
    });
    this.#cursor += entries.length;
    this.#announced = Math.min(commit, this.#cursor);
    this.#isQuestionDue = false;
  }

  /** A member refuses a snapshot that lacks it, and would not admit other members that it lacks. */
  #sendSnapshot(configuration: Configuration): void {
    const { log, outbox, settings, term } = this.#office;
    const snapshot = must(log.snapshot, 'a compacted log has a snapshot');
    if (membersOf(configuration).every((id) => includes(snapshot.configuration, id))) {
      this.#hold('snapshot-travels', snapshot.index);
      outbox.send({ kind: 'snapshot', from: settings.id, to: this.id, term, snapshot });
    } else {
      this.#hold('unconfirmed', this.#cursor);
      outbox.add({ kind: 'make-snapshot' });
    }
  }
}
