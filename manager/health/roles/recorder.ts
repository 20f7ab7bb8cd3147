/**
 * Records each change of the leader and of the floating address's holder, and logs the changes of
 * all roles. A change of a primary is recorded by the transaction that makes it.
 */
import type { LeaderLoopDeps, Planner } from '#manager/state/loop/leader-loop';
import type { RaftStatus } from '#manager/state/raft/types';
import type { Commit, WriteTx } from '#manager/state/store/types';
import { addressMoves, floatingOf } from '#model/edge/floating';
import { recordRoleMove, roleChanges, roleEvent, roleOwner } from '#model/events/role-changes';
import { claimantIdsOf, newHolderId, whyAddressLeft } from './address.ts';

/** The former holder's report, which has the reason, may arrive this long after the new holder's. */
const reportLagMs = 3_000;

/** How this manager has become the leader. */
export interface RoleRecorderOptions extends Pick<RaftStatus, 'leadCause' | 'formerLeader'> {
  readonly nodeId: string;
}

export class RoleRecorder implements Planner {
  hasWork = false;
  dueAtMs = Number.POSITIVE_INFINITY;
  readonly #options: RoleRecorderOptions;
  readonly #deps: LeaderLoopDeps;
  /** When this leader first saw a move that it has not recorded yet, on the monotonic clock. */
  #movedAtMs: number | undefined;

  constructor(options: RoleRecorderOptions, deps: LeaderLoopDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  follow({ changes }: Commit): boolean {
    const { store, log } = this.#deps;
    for (const change of changes) {
      if (change.table !== 'resource' || change.object.kind !== roleChanges.kind) continue;
      const event = roleEvent(change, store.view);
      if (event === undefined) continue;
      const { 'from.name': from, 'node.name': to, reason, message: detail } = event.attributes;
      log.info('role changed', { role: event.action, from, to, reason, detail });
    }
    return changes.some(({ table, object }) =>
      table === 'resource'
        ? object.kind === addressMoves.kind
        : table === 'node' || table === 'cluster',
    );
  }

  collect(): void {
    this.hasWork = true;
    this.dueAtMs = Number.POSITIVE_INFINITY;
  }

  fill(tx: WriteTx): void {
    this.hasWork = false;
    this.#recordLeader(tx);
    this.#recordAddress(tx);
  }

  #recordLeader(tx: WriteTx): void {
    const { nodeId, leadCause: reason = 'election', formerLeader } = this.#options;
    const last = roleChanges.get(tx, 'leader');
    // The first manager of a swarm leads before it has reported its name.
    if (last?.to?.nodeId === nodeId || !tx.node.get(nodeId)?.description) return;
    // Raft knows better than the record, which a leader may not have lived to write.
    const from = formerLeader === undefined ? last?.to : roleOwner(tx, formerLeader);
    recordRoleMove(tx, { role: 'leader', from, to: roleOwner(tx, nodeId), reason });
  }

  #recordAddress(tx: WriteTx): void {
    const { clock } = this.#deps;
    const movedAtMs = this.#movedAtMs ?? clock.monotonic();
    this.#movedAtMs = undefined;
    const floating = floatingOf(tx);
    if (floating === undefined) {
      roleChanges.put(tx, 'address', undefined);
      return;
    }
    const last = roleChanges.get(tx, 'address');
    const claimantIds = claimantIdsOf(floating);
    const holderId = newHolderId(floating, last);
    if (holderId === undefined) {
      const known = claimantIds.filter((id) => last?.claimantIds.includes(id));
      roleChanges.put(tx, 'address', last && { ...last, claimantIds: known });
      return;
    }
    const reason = whyAddressLeft(floating, last?.to?.nodeId ?? '');
    const waitMs = Math.ceil(movedAtMs + reportLagMs - clock.monotonic());
    // Of two holders that yield to a third, one reports later, but has gained nothing.
    const isLeftOver = last?.claimantIds.includes(holderId);
    if ((reason === 'unreachable' || isLeftOver) && waitMs > 0) {
      this.#movedAtMs = movedAtMs;
      this.dueAtMs = clock.now() + waitMs;
      return;
    }
    const to = roleOwner(tx, holderId);
    recordRoleMove(tx, { role: 'address', from: last?.to, to, reason, claimantIds });
  }
}
