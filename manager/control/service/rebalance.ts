/** Starts, cancels and previews the rebalancing of a service. Its spec and revision stay as they are. */

import { ShoalError } from '#lib/errors';
import { invalid } from '#model/base/validate';
import {
  finishedRebalance,
  isRebalancing,
  movesMax,
  rebalanceObjection,
  startedRebalance,
} from '#model/scaling/rebalance';
import {
  type RebalanceServiceRequest,
  type RebalanceStatus,
  RebalanceStatusState,
  type Service,
} from '#proto/gen/swarm';
import { requireStored } from '../request.ts';
import { refuseInDocker } from '../takeover/refusals.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';

/** Each move looks at every node, and the leader does nothing else meanwhile. */
const plannedMovesMax = 100;

export function rebalanceHandlers(
  deps: ControlDeps,
): Pick<ControlHandlers, 'getRebalancePlan' | 'rebalanceService'> {
  const { store, clock } = deps;
  return {
    getRebalancePlan: async ({ serviceId }) => {
      const service = requireStored(store.view, 'service', serviceId);
      refuseImmovable(service);
      const moves = deps.previewMoves(store.view, service, plannedMovesMax + 1);
      const truncated = moves.length > plannedMovesMax;
      return { moves: moves.slice(0, plannedMovesMax), truncated };
    },
    rebalanceService: (request) =>
      store.update((tx) => {
        const service = requireStored(tx, 'service', request.serviceId);
        const status = statusAfter(request, service, clock.now());
        tx.update('service', { ...service, rebalance: status });
        return { status };
      }),
  };
}

function refusal({ spec }: Service, reason: string): ShoalError {
  return new ShoalError('failed_precondition', `service ${spec?.annotations?.name} ${reason}`);
}

function refuseImmovable(service: Service): void {
  refuseInDocker(service, 'change');
  const objection = rebalanceObjection(service);
  if (objection !== undefined) throw refusal(service, `cannot be rebalanced: ${objection}`);
}

function statusAfter(
  { cancel, parallelism }: RebalanceServiceRequest,
  service: Service,
  nowMs: number,
): RebalanceStatus {
  const running = isRebalancing(service) ? service.rebalance : undefined;
  if (cancel) {
    if (running === undefined) throw refusal(service, 'is not being rebalanced');
    return finishedRebalance(running, RebalanceStatusState.CANCELLED, nowMs);
  }
  refuseImmovable(service);
  if (parallelism > movesMax)
    throw invalid('parallelism', `at most ${movesMax} tasks move at a time`);
  return { ...(running ?? startedRebalance(service, nowMs)), automatic: false, parallelism };
}
