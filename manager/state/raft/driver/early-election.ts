/**
 * Starts an election before the election timeout if there is evidence that the leader is gone: its
 * connection broke and cannot be opened again, or `silences.ts` has given it up. A false alarm is
 * harmless, because in the pre-vote the members that still hear from the leader refuse.
 */
import type { Consensus } from '../consensus/consensus.ts';
import type { NextStep } from './next-step.ts';

/** Followers campaign in the order of their ids, this far apart, to avoid split votes. */
const rankMs = 150;
/** The others ignore a pre-vote until they have noticed the loss, too, so it is repeated. */
const retryMs = 25;
const triesMax = 20;

export class EarlyElection {
  readonly #core: Consensus;
  readonly #next: NextStep;

  constructor(core: Consensus, next: NextStep) {
    this.#core = core;
    this.#next = next;
  }

  /** The member `raftId` cannot be reached. */
  lost(raftId: number): void {
    const { role, leader, configuration, settings, term } = this.#core;
    if (role !== 'follower' || leader !== raftId) return;
    this.#core.forgetLeader();
    const rank = configuration.voters.filter((id) => id !== raftId && id < settings.id).length;
    this.#next.after(rank * rankMs, () => this.#campaign(term, triesMax));
  }

  /** Called in each turn, after the core has taken the messages. */
  feed(): void {
    this.#next.runIfDue();
  }

  stop(): void {
    this.#next.cancel();
  }

  /** `term` is that of the lost leader. */
  #campaign(term: number, triesLeft: number): void {
    const core = this.#core;
    if (core.leader !== 0 || core.term !== term) return;
    core.campaign();
    if (triesLeft > 1) this.#next.after(retryMs, () => this.#campaign(term, triesLeft - 1));
  }
}
