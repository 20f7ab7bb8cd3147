/**
 * Tells a busy member from a lost one by asking its kernel, which answers even if the process gets no
 * CPU. A follower asks about its silent leader, and a leader about its silent voters. A member whose
 * kernel answers is excused for about 5 s, because on an overloaded cluster its successor would stall
 * as well. One whose kernel does not answer is given up at once.
 */
import { hasAcknowledgedAll } from '#lib/ip/tcp-table';
import { ignoreRejection } from '#lib/signal';
import type { Consensus } from '../consensus/consensus.ts';
import type { Message } from '../consensus/types.ts';
import type { RaftDeps } from '../types.ts';
import { NextStep } from './next-step.ts';

/** Time for a kernel to answer: more than a round trip between continents. */
const answerMs = 300;
/** The pause between probes. With the time for the answer, it is less than an election timeout. */
const pauseMs = 500;
/** Counting probes instead of time keeps a stall of this process from using up the patience. */
const probesMax = 10;

export interface SilencesOwner {
  readonly addressOf: (raftId: number) => string | undefined;
  /** Sends some bytes on the open stream to that member. */
  readonly ping: (raftId: number) => void;
  /** Restarts the timeouts for that member. Returns false if its stream has ended. */
  readonly excuse: (raftId: number) => boolean;
  /** Called in a turn. */
  readonly onLost: (raftId: number) => void;
  /** Schedules a turn of the driver. */
  readonly wake: () => void;
}

type Deps = Pick<RaftDeps, 'clock' | 'isMachineUp' | 'readTcpTable'>;

export class Silences {
  readonly #core: Consensus;
  readonly #deps: Deps;
  readonly #owner: SilencesOwner;
  /** A leader is probed when its heartbeat is one tick late. */
  readonly #silenceMs: number;
  /** By raft id. A member that was given up keeps its entry until it is heard again. */
  readonly #watched = new Map<number, NextStep>();

  constructor(core: Consensus, tickMs: number, deps: Deps, owner: SilencesOwner) {
    this.#core = core;
    this.#deps = deps;
    this.#owner = owner;
    this.#silenceMs = (core.settings.heartbeatTicks + 1) * tickMs;
  }

  /** Called in each turn, after the core has taken `messages`. */
  feed(messages: readonly Message[]): void {
    const { role, leader, lateVoters } = this.#core;
    for (const [raftId, next] of this.#watched) {
      if (raftId === leader || lateVoters.includes(raftId)) continue;
      next.cancel();
      this.#watched.delete(raftId);
    }
    if (role === 'follower' && messages.some(({ from }) => from === leader)) {
      this.#watch(leader, this.#silenceMs);
    }
    for (const raftId of lateVoters) if (!this.#watched.has(raftId)) this.#watch(raftId, 0);
    for (const next of this.#watched.values()) next.runIfDue();
  }

  stop(): void {
    for (const next of this.#watched.values()) next.cancel();
  }

  #watch(raftId: number, delayMs: number): void {
    const next = this.#watched.get(raftId) ?? new NextStep(this.#deps.clock, this.#owner.wake);
    this.#watched.set(raftId, next);
    next.after(delayMs, () => this.#probe(raftId, next, probesMax));
  }

  #probe(raftId: number, next: NextStep, probesLeft: number): void {
    const address = this.#owner.addressOf(raftId);
    const { isMachineUp } = this.#deps;
    if (address === undefined || isMachineUp === undefined) return;
    const conclude = (isUp: boolean): void => {
      if (!isOpen()) return;
      if (isUp && probesLeft > 1 && this.#owner.excuse(raftId)) {
        next.after(pauseMs, () => this.#probe(raftId, next, probesLeft - 1));
      } else {
        next.after(0, () => this.#owner.onLost(raftId));
      }
    };
    const isOpen = next.after(answerMs, () => {
      ignoreRejection(this.#isPingAcknowledged(address).then(conclude));
    });
    ignoreRejection(isMachineUp(address).then((isUp) => isUp && conclude(true)));
    this.#owner.ping(raftId);
  }

  /**
   * The kernel of a busy leader ignores a new connection while too many wait to be accepted, as when
   * all nodes return at once. It still acknowledges the ping.
   */
  #isPingAcknowledged(address: string): Promise<boolean> {
    const { readTcpTable = async () => undefined } = this.#deps;
    const host = address.replace(/^\[?(.*?)\]?:\d+$/, '$1');
    return hasAcknowledgedAll(readTcpTable, host).catch(() => false);
  }
}
