/** Which services can be rebalanced, which ask for it, and the states of a rebalancing. */

import {
  RebalanceStatus,
  RebalanceStatusState,
  type Service,
  type ServiceSpec,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { timestampOfMs } from '../base/time.ts';
import { serviceModeOf } from '../service/defaults.ts';
import { forStoredWith, invalidLabel, read } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { refuseMisspeltIn } from '../settings/validate.ts';
import { staysTogether } from '../volumes/local-data.ts';
import { nodeBoundSources } from '../volumes/node-bound.ts';

/** Moves at a time in the whole cluster, so that a node that returns is not flooded with starts. */
export const movesMax = 16;

export const rebalanceStateTexts = {
  [RebalanceStatusState.RUNNING]: 'running',
  [RebalanceStatusState.COMPLETED]: 'completed',
  [RebalanceStatusState.FAILED]: 'failed',
  [RebalanceStatusState.CANCELLED]: 'cancelled',
} as const;

export interface RebalancePolicy {
  /** How long the service must be out of balance before its tasks move. */
  readonly delayMs: number;
}

/** Undefined unless the service rebalances by itself. Throws `invalid_argument` with the label. */
export function parseRebalancePolicy(spec: ServiceSpec): RebalancePolicy | undefined {
  const labels = spec.annotations?.labels;
  if (read(labels, settings.rebalance) === 'manual') return undefined;
  refuseMisspeltIn(settings.rebalance, labels);
  const reason = whyImmovable(spec);
  if (reason !== undefined) throw invalidLabel(settings.rebalance.name, reason);
  return { delayMs: read(labels, settings.rebalanceDelay) };
}

export const rebalancePolicyOf: (spec: ServiceSpec | undefined) => RebalancePolicy | undefined =
  forStoredWith(settings.rebalance, parseRebalancePolicy);

function whyImmovable(spec: ServiceSpec | undefined): string | undefined {
  const mode = serviceModeOf(spec);
  if (mode !== 'replicated')
    return `only tasks of replicated services move, and this one is ${mode}`;
  if (staysTogether(spec)) return `${settings.volumesTogether.name} keeps its tasks on one node`;
  const [volume] = nodeBoundSources(spec?.task);
  return volume && `its tasks would leave the data of volume ${volume} behind`;
}

/** Why the service cannot be rebalanced until a user changes it. */
export function rebalanceObjection({ spec, updateStatus }: Service): string | undefined {
  const { PAUSED, ROLLBACK_PAUSED } = UpdateStatusUpdateState;
  const isPaused = updateStatus?.state === PAUSED || updateStatus?.state === ROLLBACK_PAUSED;
  const paused = isPaused ? 'its update is paused: update it again or roll it back' : undefined;
  return whyImmovable(spec) ?? paused;
}

export function isRebalancing({ rebalance }: Service): boolean {
  return rebalance?.state === RebalanceStatusState.RUNNING;
}

/** Keeps the moves of a cancelled rebalancing that the orchestrator has not undone yet. */
export function startedRebalance({ rebalance }: Service, nowMs: number): RebalanceStatus {
  return RebalanceStatus.create({ startedAt: timestampOfMs(nowMs), moves: rebalance?.moves ?? [] });
}

export function finishedRebalance(
  status: RebalanceStatus,
  state: RebalanceStatusState,
  nowMs: number,
  message = '',
): RebalanceStatus {
  return { ...status, state, message, finishedAt: timestampOfMs(nowMs) };
}
