/** Decides the next step of one service's rebalancing: start, add moves, wait or finish. Pure. */

import { isUpdateOpen } from '#manager/model/open-update';
import {
  finishedRebalance,
  isRebalancing,
  movesMax,
  rebalanceObjection,
  rebalancePolicyOf,
  startedRebalance,
} from '#model/scaling/rebalance';
import { updateConfigOf } from '#model/updates/defaults';
import type { Timestamp } from '#proto/gen/google';
import {
  type RebalanceStatus,
  RebalanceStatusState,
  type Service,
  type TaskMove,
} from '#proto/gen/swarm';

/** If new tasks fail on this many nodes, the service is at fault, not a node. */
export const failedNodesMax = 3;
/** How long the policy rests after a rebalancing that failed or was cancelled. */
export const restMs = 10 * 60_000;
/** How soon a rebalancing that waits looks again. */
const waitMs = 1_000;

export interface Situation {
  readonly service: Service;
  readonly nowMs: number;
  /** Translates a stored time to the clock of `nowMs`. */
  msOf(time: Timestamp | undefined): number;
  /** Since when every check has found the service out of balance. */
  readonly unevenSinceMs: number | undefined;
  /** The number of moves of all services that have not ended. */
  readonly underWay: number;
  /** Whether nodes have yet to register with a new leader. */
  readonly awaitsNodes: boolean;
  choose(count: number, avoided: readonly string[]): readonly TaskMove[];
}

export interface Advance {
  readonly status?: RebalanceStatus;
  readonly unevenSinceMs?: number;
  /** When to look again, if not with the next change of the service or the next full check. */
  readonly dueAtMs?: number;
}

export function advance(situation: Situation): Advance {
  const { service } = situation;
  return service.rebalance !== undefined && isRebalancing(service)
    ? proceed(situation, service.rebalance)
    : applyPolicy(situation);
}

function applyPolicy(situation: Situation): Advance {
  const { service, nowMs, msOf, unevenSinceMs = nowMs, choose } = situation;
  const policy = rebalancePolicyOf(service.spec);
  if (policy === undefined || isUpdateOpen(service)) return {};
  const last = service.rebalance;
  const wasCut = last !== undefined && last.state !== RebalanceStatusState.COMPLETED;
  if (wasCut && nowMs < msOf(last.finishedAt) + restMs) return {};
  if (choose(1, []).length === 0) return {};
  const dueAtMs = unevenSinceMs + policy.delayMs;
  if (nowMs < dueAtMs) return { unevenSinceMs, dueAtMs };
  return { status: { ...startedRebalance(service, nowMs), automatic: true } };
}

function proceed(situation: Situation, status: RebalanceStatus): Advance {
  const { service, nowMs, msOf, underWay, choose } = situation;
  const { COMPLETED, FAILED, CANCELLED } = RebalanceStatusState;
  const finish = (state: RebalanceStatusState, message?: string): Advance => ({
    status: finishedRebalance(status, state, nowMs, message),
  });
  const wait = (what: string, dueAtMs = nowMs + waitMs): Advance => ({
    status: { ...status, message: `waiting for ${what}` },
    dueAtMs,
  });
  if (status.automatic && rebalancePolicyOf(service.spec) === undefined) return finish(CANCELLED);
  const objection = rebalanceObjection(service);
  if (objection !== undefined) return finish(FAILED, objection);
  if (status.moves.length > 0) return {};
  if (isUpdateOpen(service)) return wait('the update of the service');
  if (situation.awaitsNodes) return wait('nodes to find the new leader');
  const { parallelism, delayMs } = updateConfigOf(service.spec);
  const avoided = [...new Set(status.failures.map(({ toNodeId }) => toNodeId))];
  const count = Math.min(movesMax, status.parallelism || parallelism || movesMax);
  const moves = avoided.length < failedNodesMax ? choose(count, avoided) : [];
  const failure = status.failures.at(-1);
  if (moves.length === 0) return finish(failure === undefined ? COMPLETED : FAILED, failure?.err);
  const nextMs = status.movedAt === undefined ? nowMs : msOf(status.movedAt) + delayMs;
  if (nowMs < nextMs) return wait('the update delay', nextMs);
  if (underWay >= movesMax) return wait('the moves of other services');
  return { status: { ...status, message: '', moves: moves.slice(0, movesMax - underWay) } };
}
