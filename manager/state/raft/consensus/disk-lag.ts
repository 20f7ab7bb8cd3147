/**
 * Compares a leader's disk with those of the other voters. If the commit index is beyond the
 * leader's own durable log, a majority has stored entries without it. That cannot happen with one
 * or two voters, nor while all disks hang.
 */
import type { LogView } from './log.ts';

/** The lag that a leader tolerates, in election timeouts. A busy disk can take seconds for a sync. */
const patience = { min: 5, max: 25 };
/** The others must have been this many times faster, or they would be no better leaders. */
const speedFactor = 3;
/** A slow commit or a lag is remembered with a half-life of this many election timeouts. */
const halfLife = 30;

export class DiskLag {
  readonly #electionTicks: number;
  #durable = 0;
  #commit = 0;
  #lagTicks = 0;
  #commitTicks = 0;
  #slowestCommitTicks = 0;
  #longestLagTicks = 0;

  constructor(electionTicks: number) {
    this.#electionTicks = electionTicks;
  }

  /** How long entries have waited for a majority, without any progress. */
  get commitTicks(): number {
    return this.#commitTicks;
  }

  /** Whether the others have lately stored entries much faster than the leader. */
  get isOutrun(): boolean {
    // A commit that takes less than a tick may not have been seen at all.
    return this.#longestLagTicks >= speedFactor * (this.#slowestCommitTicks + 1);
  }

  /** Returns true if the leader should hand over now. The wait then begins again. */
  tick({ durable, commit, lastIndex }: Pick<LogView, 'durable' | 'commit' | 'lastIndex'>): boolean {
    const timeout = this.#electionTicks;
    this.#lagTicks = durable < commit && durable === this.#durable ? this.#lagTicks + 1 : 0;
    this.#commitTicks = commit < lastIndex && commit === this.#commit ? this.#commitTicks + 1 : 0;
    this.#durable = durable;
    this.#commit = commit;
    const fading = 0.5 ** (1 / (halfLife * timeout));
    this.#slowestCommitTicks = Math.max(this.#slowestCommitTicks * fading, this.#commitTicks);
    this.#longestLagTicks = Math.max(this.#longestLagTicks * fading, this.#lagTicks);
    const compared = Math.min(speedFactor * this.#slowestCommitTicks, patience.max * timeout);
    if (this.#lagTicks < Math.max(patience.min * timeout, compared)) return false;
    this.#lagTicks = 0;
    return true;
  }
}
