/**
 * Starts an election before the election timeout if there is evidence that the leader is gone: its
 * connection broke and cannot be opened again, or it is silent and its kernel does not answer
 * either. A leader that is only busy or paused gets the whole timeout. A false alarm is harmless,
 * because in the pre-vote the members that still hear from the leader refuse.
 */
import type { Timer } from '#lib/clock';
import { ignoreRejection } from '#lib/signal';
import type { Raft } from '../core/raft.ts';
import type { RawNode } from '../core/raw-node.ts';
import { noNode } from '../core/types.ts';
import type { RaftDeps } from '../types.ts';

/** Time for the leader's kernel to answer: more than a round trip between continents. */
const probeTicks = 3;
/**
 * Followers campaign in the order of their ids, this far apart, to avoid split votes. They notice a
 * silence up to one tick apart.
 */
const rankMs = 150;
/** The others ignore a pre-vote until they have noticed the loss, too, so it is repeated. */
const retryMs = 25;
const triesMax = 20;

/** Ticks of silence after which a follower probes the leader's machine. */
export function suspicionTicks({ config }: Raft): number {
  return Math.min(2 * config.heartbeatTick, config.electionTick);
}

export interface EarlyElectionOwner {
  readonly addressOf: (raftId: number) => string | undefined;
  /** Schedules a turn of the driver. */
  readonly wake: () => void;
}

type Deps = Pick<RaftDeps, 'clock' | 'isMachineUp'>;

export class EarlyElection {
  readonly #core: RawNode;
  readonly #deps: Deps;
  readonly #owner: EarlyElectionOwner;
  /** The probe of the present silence. */
  #probe: { ticks: number; isAnswered: boolean } | undefined;
  /** The term whose leader was lost. */
  #term = 0;
  #triesLeft = 0;
  #isDue = false;
  #timer: Timer | undefined;

  constructor(core: RawNode, deps: Deps, owner: EarlyElectionOwner) {
    this.#core = core;
    this.#deps = deps;
    this.#owner = owner;
  }

  /** The member `raftId` cannot be reached. */
  lost(raftId: number): void {
    const { raft } = this.#core;
    if (raft.role !== 'follower' || raft.leader !== raftId) return;
    this.#core.forgetLeader();
    this.#term = raft.term;
    this.#triesLeft = triesMax;
    const rank = raft.tracker.voterIds().filter((id) => id !== raftId && id < raft.id).length;
    this.#schedule(rank * rankMs);
  }

  /** Called after each tick of the core. */
  tick(): void {
    const { raft } = this.#core;
    const isFollowing = raft.role === 'follower' && raft.leader !== noNode;
    if (!isFollowing || raft.electionElapsed < suspicionTicks(raft)) this.#probe = undefined;
    else if (this.#probe === undefined) this.#startProbe(raft.leader);
    else if (++this.#probe.ticks >= probeTicks && !this.#probe.isAnswered) this.lost(raft.leader);
  }

  /** Campaigns if that is due. Called in each turn, after the messages. */
  feed(): void {
    if (!this.#isDue) return;
    this.#isDue = false;
    const { raft } = this.#core;
    if (raft.leader !== noNode || raft.term !== this.#term || !raft.isPromotable()) return;
    this.#core.campaign();
    if (--this.#triesLeft > 0) this.#schedule(retryMs);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #startProbe(leader: number): void {
    const address = this.#owner.addressOf(leader);
    const { isMachineUp } = this.#deps;
    if (address === undefined || isMachineUp === undefined) return;
    const probe = { ticks: 0, isAnswered: false };
    this.#probe = probe;
    const answer = isMachineUp(address).then((isUp) => {
      probe.isAnswered = isUp;
    });
    ignoreRejection(answer);
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#deps.clock.schedule(delayMs, () => {
      this.#isDue = true;
      this.#owner.wake();
    });
  }
}
