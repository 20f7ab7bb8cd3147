/**
 * Changes the membership, on the leader: adds learners, promotes them, removes members and updates
 * addresses. Changes run one at a time; each waits until the previous one is applied.
 */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { createMemberRecord, type MemberRecord } from '#proto/gen/shoal';
import type { Consensus } from '../consensus/consensus.ts';
import type { Change } from '../consensus/types.ts';
import { changeOf, isRemoved, type Membership, memberByNode, memberOf } from '../membership.ts';
import type { Position } from '../types.ts';

/**
 * A learner is promoted once it is at most this far behind the end of the log. It is then as good
 * as a voter that lags by one message.
 */
const promotionLagEntries = 500;

export interface MemberChangesDeps {
  readonly core: Consensus;
  readonly random: Random;
  readonly membership: () => Membership;
  readonly isLeader: () => boolean;
  readonly isReachable: (raftId: number) => boolean;
  readonly claimedAddress: (raftId: number) => string | undefined;
  readonly propose: (change: Change) => Promise<Position>;
  readonly notLeaderError: () => ShoalError;
  /** Transfers the leadership; resolves once this node no longer leads. */
  readonly transfer: (to: number | undefined) => Promise<void>;
}

export class MemberChanges {
  readonly #deps: MemberChangesDeps;
  #last: Promise<unknown> = Promise.resolve();
  #pendingCount = 0;

  constructor(deps: MemberChangesDeps) {
    this.#deps = deps;
  }

  /** Adds a node as a learner and returns its raft id. */
  add(nodeId: string, address: string): Promise<number> {
    return this.#enqueue(async () => {
      if (nodeId === '' || address === '') {
        throw new ShoalError('invalid_argument', 'a raft member needs a node id and an address');
      }
      const present = memberByNode(this.#deps.membership(), nodeId);
      if (present !== undefined) {
        if (!present.leaving && this.#hasAcknowledgedNothing(present))
          return this.#updateAddress(present, address);
        if (!present.leaving && this.#deps.isReachable(present.raftId)) {
          throw new ShoalError(
            'already_exists',
            `node ${nodeId} is raft member ${present.raftId} and is running; it need not join`,
          );
        }
        await this.#remove(present.raftId);
      }
      const raftId = this.#newRaftId();
      const member = createMemberRecord({ raftId, nodeId, address });
      await this.#propose(changeOf('make-learner', member));
      return raftId;
    });
  }

  remove(raftId: number): Promise<void> {
    return this.#enqueue(() => this.#remove(raftId));
  }

  /**
   * Starts the next pending change, if none is in progress: completes the removals that an earlier
   * leader began, promotes learners that have caught up, and records new addresses.
   */
  reconcile(onError: (error: unknown) => void): void {
    if (this.#pendingCount > 0 || !this.#deps.isLeader()) return;
    const { members } = this.#deps.membership();
    const due = this.#nextChange(members);
    if (due !== undefined) {
      this.#enqueue(() => this.#propose(due)).catch(onError);
      return;
    }
    for (const member of members) {
      const address = this.#deps.claimedAddress(member.raftId);
      if (address === undefined || address === member.address) continue;
      this.#enqueue(() => this.#updateAddress(member, address)).catch(onError);
      return;
    }
  }

  #nextChange(members: readonly MemberRecord[]): Change | undefined {
    const leaving = members.find((each) => each.leaving && this.#isLearner(each.raftId));
    if (leaving !== undefined) return changeOf('remove', leaving);
    const ready = members.find((each) => this.#isCaughtUp(each.raftId));
    return ready && changeOf('make-voter', ready);
  }

  /** Runs `change` after all earlier changes have ended. */
  #enqueue<T>(change: () => Promise<T>): Promise<T> {
    this.#pendingCount++;
    const run = async (): Promise<T> => {
      try {
        if (!this.#deps.isLeader()) throw this.#deps.notLeaderError();
        return await change();
      } finally {
        this.#pendingCount--;
      }
    };
    const result = this.#last.then(run, run);
    this.#last = result.catch(() => undefined);
    return result;
  }

  #propose(change: Change): Promise<Position> {
    if (!this.#deps.isLeader()) return Promise.reject(this.#deps.notLeaderError());
    return this.#deps.propose(change);
  }

  async #updateAddress(member: MemberRecord, address: string): Promise<number> {
    if (address === '') throw new ShoalError('invalid_argument', 'a raft member needs an address');
    if (address !== member.address) {
      await this.#propose(changeOf('update', { ...member, address }));
    }
    return member.raftId;
  }

  async #remove(raftId: number): Promise<void> {
    const { core, membership } = this.#deps;
    const member = memberOf(membership(), raftId);
    if (member === undefined) return;
    this.#checkRemoval(member);
    if (raftId === core.settings.id) {
      await this.#deps.transfer(undefined);
      throw this.#deps.notLeaderError();
    }
    if (this.#isLearner(raftId)) await this.#propose(changeOf('remove', member));
    else await this.#removeVoter(member);
  }

  /**
   * Removes a voter in two steps: it is demoted to a learner, then removed. A member's commit index
   * is only written with its next batch. With a single step, the last other voter could restart
   * without knowing that the removal is committed, and ask the removed member for its vote forever.
   * With two steps, a member that has the second change on disk also knows that the first one is
   * committed, and until the second one is committed, all voters of the first one still
   * participate.
   */
  async #removeVoter(member: MemberRecord): Promise<void> {
    const leaving = { ...member, leaving: true };
    await this.#propose(changeOf('make-learner', leaving));
    try {
      await this.#propose(changeOf('remove', leaving));
    } catch (cause) {
      throw new ShoalError(
        'unknown',
        `node ${member.nodeId} has lost its vote, and the leadership ended before it was ` +
          'removed; the next leader will complete the removal',
        { cause },
      );
    }
  }

  #checkRemoval(member: MemberRecord): void {
    const { core, isReachable } = this.#deps;
    const { voters } = core.configuration;
    if (!voters.includes(member.raftId)) return;
    const rest = voters.filter((id) => id !== member.raftId);
    if (rest.length === 0) {
      throw new ShoalError(
        'failed_precondition',
        `node ${member.nodeId} is the last manager: removing it would end the cluster; add ` +
          'another manager first',
      );
    }
    const lagging = core.peers.flatMap(({ id, isLagging }) => (isLagging ? id : []));
    const follows = (id: number): boolean => isReachable(id) && !lagging.includes(id);
    const reachable = rest.filter((id) => id === core.settings.id || follows(id)).length;
    const quorum = Math.floor(rest.length / 2) + 1;
    if (reachable >= quorum) return;
    throw new ShoalError(
      'failed_precondition',
      `removing node ${member.nodeId} would leave ${rest.length} managers of which ` +
        `${reachable} can be reached and follow the log, but ${quorum} are needed; ` +
        'bring the others back first',
    );
  }

  /**
   * A learner that has never acknowledged an entry can start with an empty disk under the same id.
   */
  #hasAcknowledgedNothing({ raftId }: MemberRecord): boolean {
    return this.#isLearner(raftId) && this.#deps.core.matchOf(raftId) === 0;
  }

  #isLearner(raftId: number): boolean {
    return this.#deps.core.configuration.learners.includes(raftId);
  }

  #isCaughtUp(raftId: number): boolean {
    const { peers, log } = this.#deps.core;
    const peer = this.#isLearner(raftId) ? peers.find(({ id }) => id === raftId) : undefined;
    return peer?.isKeepingUp === true && log.lastIndex - peer.match <= promotionLagEntries;
  }

  #newRaftId(): number {
    const membership = this.#deps.membership();
    for (;;) {
      const raftId = 1 + this.#deps.random.integer(Number.MAX_SAFE_INTEGER - 1);
      const isTaken = memberOf(membership, raftId) !== undefined || isRemoved(membership, raftId);
      if (!isTaken) return raftId;
    }
  }
}
