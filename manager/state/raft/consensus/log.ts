/**
 * The log in memory: every entry since the last compaction, whether it is on disk yet or not, and
 * how far it is durable, committed and applied.
 */

import { assert, must } from '#lib/assert';
import { Landmarks } from './landmarks.ts';
import { type Entry, EntryType, type Position, type Snapshot, type Stored } from './types.ts';

/** About what the type, term and index of an entry take in a message. */
const entryOverheadBytes = 24;

/** What the caller of the core may read. */
export type LogView = Pick<
  Log,
  'base' | 'lastIndex' | 'durable' | 'commit' | 'applied' | 'snapshot' | 'entryAt' | 'positionAt'
> & { readonly landmarks: Pick<Landmarks, 'upTo'> };

export class Log {
  #base: Position;
  #entries: Entry[] = [];
  /** Running totals of bytes: one for the base, and one for each entry. */
  #totals = [0];
  #snapshot: Snapshot | undefined;
  #landmarks: Landmarks;
  #commit: number;
  #applied: number;
  #durable: number;
  /** The log up to here is on disk, or is part of the write under way. */
  #handedOut: number;
  /** A received snapshot that no write has taken yet. */
  #unwrittenSnapshot: Snapshot | undefined;

  constructor({ hardState, snapshot, entries }: Stored) {
    this.#base = { index: snapshot?.index ?? 0, term: snapshot?.term ?? 0 };
    this.#snapshot = snapshot;
    this.#landmarks = new Landmarks(snapshot);
    for (const entry of entries) this.push(entry);
    this.#applied = this.#base.index;
    this.#commit = this.#base.index;
    this.#durable = this.lastIndex;
    this.#handedOut = this.lastIndex;
    this.commitTo(hardState.commit);
  }

  /** The position before the first entry in memory. */
  get base(): Position {
    return this.#base;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  get last(): Position {
    return this.positionAt(this.lastIndex);
  }

  get durable(): number {
    return this.#durable;
  }

  get commit(): number {
    return this.#commit;
  }

  get applied(): number {
    return this.#applied;
  }

  /** The newest snapshot, made or received. It is never older than `base`. */
  get snapshot(): Snapshot | undefined {
    return this.#snapshot;
  }

  get landmarks(): Pick<Landmarks, 'for' | 'upTo'> {
    return this.#landmarks;
  }

  /** True from the arrival of a snapshot until it is on disk and loaded. */
  get isInstalling(): boolean {
    return this.#applied < this.#base.index;
  }

  get hasUnwritten(): boolean {
    return this.#handedOut < this.lastIndex;
  }

  entryAt(index: number): Entry | undefined {
    return index > this.#base.index ? this.#entries[index - this.#base.index - 1] : undefined;
  }

  termAt(index: number): number | undefined {
    return index === this.#base.index ? this.#base.term : this.entryAt(index)?.term;
  }

  positionAt(index: number): Position {
    return { index, term: must(this.termAt(index), 'the position is in the log') };
  }

  has({ index, term }: Position): boolean {
    return this.termAt(index) === term;
  }

  /**
   * The highest index at which this log can agree with one that has `other`. Terms never fall along
   * a log, so later terms are ruled out. The result may be compacted.
   */
  agreementBound(other: Position): number {
    let index = Math.min(other.index, this.lastIndex);
    while ((this.termAt(index) ?? 0) > other.term) index--;
    return index;
  }

  /** The size of the entries behind `after`, up to `last`, that are still in memory. */
  bytesBetween(after: number, last: number): number {
    return this.#totalAt(last) - this.#totalAt(after);
  }

  #totalAt(index: number): number {
    return must(this.#totals[Math.max(0, index - this.#base.index)], 'the index is in the log');
  }

  /** The entries behind `after` that fit into `bytesMax`, but at least one if there is one. */
  entriesAfter(after: number, bytesMax: number): Entry[] {
    let last = this.bytesBetween(after, this.lastIndex) <= bytesMax ? this.lastIndex : after + 1;
    while (last < this.lastIndex && this.bytesBetween(after, last + 1) <= bytesMax) last++;
    return this.#entries.slice(after - this.#base.index, last - this.#base.index);
  }

  push(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1, 'the log has no gaps');
    this.#totals.push(this.#totalAt(this.lastIndex) + entryOverheadBytes + entry.data.length);
    this.#entries.push(entry);
    this.#landmarks.note(entry);
  }

  /**
   * Takes a leader's entries, which follow an entry of this log. Those that are here already stay,
   * with all behind them: the message may be an old one. Returns the first replaced index, if any.
   */
  merge(entries: readonly Entry[]): number | undefined {
    let replaced: number | undefined;
    for (const entry of entries) {
      if (entry.index <= this.lastIndex) {
        if (this.has(entry)) continue;
        replaced = entry.index;
        this.#cutAfter(entry.index - 1);
      }
      this.push(entry);
    }
    return replaced;
  }

  #cutAfter(index: number): void {
    assert(index >= this.#commit, 'committed entries are never replaced');
    this.#entries.length = index - this.#base.index;
    this.#totals.length = this.#entries.length + 1;
    this.#landmarks.cutAfter(index);
    this.#durable = Math.min(this.#durable, index);
    this.#handedOut = Math.min(this.#handedOut, index);
  }

  commitTo(index: number): void {
    assert(index <= this.lastIndex, 'only entries of the log are committed');
    this.#commit = Math.max(this.#commit, index);
  }

  /** True if a snapshot or a membership change is committed, but has not taken effect. */
  hasChangeToApply(): boolean {
    if (this.isInstalling) return true;
    for (let index = this.#applied + 1; index <= this.#commit; index++) {
      if (this.entryAt(index)?.type !== EntryType.data) return true;
    }
    return false;
  }

  get canApply(): boolean {
    return !this.isInstalling && this.#applied < Math.min(this.#commit, this.#durable);
  }

  takeNextToApply(): Entry | undefined {
    return this.canApply ? this.entryAt(++this.#applied) : undefined;
  }

  /** Replaces the whole log with a leader's snapshot. */
  restartAt(snapshot: Snapshot): void {
    assert(snapshot.index > this.#commit, 'a snapshot replaces no newer state');
    this.#cutAfter(this.#commit);
    this.#base = { index: snapshot.index, term: snapshot.term };
    this.#entries = [];
    this.#totals = [0];
    this.#commit = snapshot.index;
    this.#snapshot = snapshot;
    this.#landmarks = new Landmarks(snapshot);
    this.#unwrittenSnapshot = snapshot;
  }

  /** Hands out everything that is not on disk, for one write. */
  takeUnwritten(): { readonly snapshot: Snapshot | undefined; readonly entries: Entry[] } {
    const snapshot = this.#unwrittenSnapshot;
    const entries = this.#entries.slice(Math.max(0, this.#handedOut - this.#base.index));
    this.#unwrittenSnapshot = undefined;
    this.#handedOut = this.lastIndex;
    return { snapshot, entries };
  }

  /** That write has ended. Entries that were replaced meanwhile do not count as durable. */
  written(snapshot: Snapshot | undefined): void {
    this.#durable = this.#handedOut;
    if (snapshot !== undefined) this.#applied = snapshot.index;
  }

  /** A snapshot of the applied state is on disk. One that was received meanwhile is newer. */
  snapshotSaved(snapshot: Snapshot): void {
    assert(snapshot.index <= this.#applied, 'a snapshot holds applied entries only');
    if (snapshot.index >= (this.#snapshot?.index ?? 0)) this.#snapshot = snapshot;
  }

  /** Forgets the entries up to `index`. */
  compact(index: number): void {
    const count = index - this.#base.index;
    if (count <= 0) return;
    assert(index <= (this.#snapshot?.index ?? 0), 'a snapshot covers the compacted entries');
    this.#base = this.positionAt(index);
    this.#entries = this.#entries.slice(count);
    this.#totals = this.#totals.slice(count);
  }
}
