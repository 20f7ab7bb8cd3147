/**
 * Brings the leader's log to one other member. Answers only change what the feed knows; `flush`
 * then sends what is due, so that many answers and proposals lead to few messages.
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

type Mode =
  /** It is unknown whether the member has the log up to `cursor`. One append asks, and waits. */
  | { readonly kind: 'asking' }
  /** Appends leave without waiting. `ends` has the last index of each unanswered one. */
  | { readonly kind: 'streaming'; readonly ends: number[] }
  /** The snapshot at `index` is on its way. */
  | { readonly kind: 'snapshot'; readonly index: number };

const asking: Mode = { kind: 'asking' };
const noEntries: readonly Entry[] = [];

export class Feed implements Peer {
  readonly id: number;
  /** The latest round of reads that the member has confirmed. */
  confirmedRound = 0;
  readonly #office: Office;
  #mode = asking;
  #match = 0;
  /** The next append begins behind this index. */
  #cursor: number;
  /** The highest commit index that the member can take from the appends so far. */
  #announced = 0;
  /** An append must leave, even if it has nothing new. */
  #isDue = true;
  /** Nothing has moved since the last regular heartbeat, so a message may be lost. */
  #isStalled = false;
  #silentTicks = 0;

  constructor(id: number, office: Office, cursor: number) {
    this.id = id;
    this.#office = office;
    this.#cursor = cursor;
  }

  get match(): number {
    return this.#match;
  }

  get neededAfter(): number {
    return this.#mode.kind === 'snapshot' ? this.#mode.index : this.#match;
  }

  get isHeard(): boolean {
    return this.#silentTicks < this.#office.settings.electionTicks;
  }

  get isKeepingUp(): boolean {
    return this.isHeard && this.#mode.kind === 'streaming';
  }

  tick(isHeartbeatDue: boolean): void {
    this.#silentTicks++;
    if (isHeartbeatDue) this.#isStalled = true;
  }

  /** Reads cause many heartbeats, but an append is repeated only once per regular one. */
  heartbeatAnswered(): void {
    this.#silentTicks = 0;
    if (!this.#isStalled) return;
    this.#isStalled = false;
    if (this.#mode.kind === 'asking' || this.#match < this.#office.log.lastIndex) {
      this.#isDue = true;
    }
  }

  /** An acknowledgement proves where the logs agree, so a feed that was searching can go on there. */
  acknowledged(index: number): void {
    const { log } = this.#office;
    this.#silentTicks = 0;
    const proves = index > this.#match || index === this.#cursor;
    if (!proves || index > log.lastIndex) return;
    this.#match = Math.max(this.#match, index);
    this.#isStalled = false;
    if (this.#mode.kind !== 'streaming') this.#streamFromMatch();
    if (this.#mode.kind !== 'streaming') return;
    const { ends } = this.#mode;
    ends.splice(0, ends.findLastIndex((end) => end <= index) + 1);
    this.#cursor = Math.max(this.#cursor, index);
  }

  /** A late answer about compacted entries is of no use, and must not cause another snapshot. */
  #streamFromMatch(): void {
    if (this.#match < this.#office.log.base.index) return;
    this.#mode = { kind: 'streaming', ends: [] };
    this.#cursor = this.#match;
    this.#announced = 0;
    this.#isDue = false;
  }

  mismatched({ index, hint }: Mismatch): void {
    const { kind } = this.#mode;
    this.#silentTicks = 0;
    const isCurrent = kind === 'streaming' || (kind === 'asking' && index === this.#cursor);
    if (!isCurrent || index <= this.#match) return;
    const bound = hint.term === 0 ? hint.index : this.#office.log.agreementBound(hint);
    this.#mode = asking;
    this.#cursor = Math.max(this.#match, Math.min(index - 1, bound));
    this.#isDue = true;
  }

  /** Messages were dropped. More entries would be wasted until the member answers again. */
  unreachable(): void {
    if (this.#mode.kind === 'snapshot') return;
    this.#mode = asking;
    this.#isStalled = true;
  }

  /** The member normally acknowledges the snapshot. If not, it is asked after a heartbeat. */
  snapshotSent(isDelivered: boolean): void {
    if (this.#mode.kind !== 'snapshot') return;
    if (isDelivered) this.#cursor = this.#mode.index;
    this.#mode = asking;
    this.#isDue = false;
    this.#isStalled = false;
  }

  /** The member may have been waiting for this snapshot. */
  snapshotSaved(): void {
    if (this.isHeard && this.#cursor < this.#office.log.base.index) this.#isDue = true;
  }

  flush(configuration: Configuration): void {
    const { log, settings } = this.#office;
    const mode = this.#mode;
    if (mode.kind === 'snapshot') return;
    if (this.#cursor < log.base.index) {
      if (this.#isDue || mode.kind === 'streaming') this.#sendSnapshot(configuration);
      return;
    }
    if (mode.kind === 'asking') {
      if (this.#isDue) this.#send(log.entriesAfter(this.#cursor, settings.appendBytesMax));
      return;
    }
    while (this.#cursor < log.lastIndex && this.#hasRoom(mode.ends)) {
      const entries = log.entriesAfter(this.#cursor, settings.appendBytesMax);
      this.#send(entries);
      this.#cursor += entries.length;
      mode.ends.push(this.#cursor);
    }
    if (this.#isDue || this.#announced < Math.min(log.commit, this.#cursor)) this.#send(noEntries);
  }

  #hasRoom(ends: readonly number[]): boolean {
    const { log, settings } = this.#office;
    return (
      ends.length < settings.unansweredAppendsMax &&
      log.bytesBetween(this.#match, this.#cursor) < settings.unansweredBytesMax
    );
  }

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
      entries,
      commit,
    });
    this.#announced = Math.min(commit, this.#cursor + entries.length);
    this.#isDue = false;
  }

  /** A member refuses a snapshot that lacks it, and would not admit other members that it lacks. */
  #sendSnapshot(configuration: Configuration): void {
    const { log, outbox, settings, term } = this.#office;
    const snapshot = must(log.snapshot, 'a compacted log has a snapshot');
    this.#isDue = false;
    if (membersOf(configuration).every((id) => includes(snapshot.configuration, id))) {
      this.#mode = { kind: 'snapshot', index: snapshot.index };
      outbox.send({ kind: 'snapshot', from: settings.id, to: this.id, term, snapshot });
    } else {
      this.#mode = asking;
      outbox.add({ kind: 'make-snapshot' });
    }
  }
}
