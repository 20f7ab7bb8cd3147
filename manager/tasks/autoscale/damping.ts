/**
 * Turns a series of measurements into a number of replicas that rises quickly, falls late and does
 * not follow noise. Pure. `npm run bench -- autoscale` compares these settings with others.
 */
import { withinBounds } from '#model/scaling/replicas';
import type { ScalePolicy } from '#model/scaling/scale-policy';

/** The time between two measurements. */
export const periodMs = 5_000;

export interface Damping {
  /** The fraction by which the load may exceed its target without more replicas. */
  readonly tolerance: number;
  /** How many measurements in a row must ask for more replicas. */
  readonly confirmations: number;
  /** Tasks at their CPU limit hide how much they need: assume this multiple of what they use. */
  readonly saturationFactor: number;
}

export const defaultDamping: Damping = { tolerance: 0.1, confirmations: 3, saturationFactor: 1.5 };

/** The replicas that the load needs, with fractions. Tasks without a reading widen the range. */
export interface Demand {
  readonly low: number;
  readonly high: number;
}

/** Neither adds nor removes replicas. */
export const unknownDemand: Demand = { low: 0, high: Number.POSITIVE_INFINITY };

interface Peak {
  readonly atMs: number;
  readonly replicas: number;
}

export interface Trend {
  /** The lower ends of the latest demands. */
  readonly lows: readonly number[];
  /** Needs within the down delay that no later one has reached: oldest and highest first. */
  readonly peaks: readonly Peak[];
}

/**
 * The past is unknown, so the present replicas count as needed until now. With `isEager`, the first
 * measurement needs no confirmation.
 */
export function newTrend(replicas: number, nowMs: number, isEager = false): Trend {
  return { lows: isEager ? [] : [0], peaks: [{ atMs: nowMs, replicas }] };
}

export interface Observation {
  readonly demand: Demand;
  readonly replicas: number;
  readonly nowMs: number;
}

export interface Decision {
  readonly trend: Trend;
  readonly replicas: number;
  /** Whether the load needs more replicas than the policy allows. */
  readonly isCapped: boolean;
}

export function decide(
  trend: Trend,
  { demand, replicas, nowMs }: Observation,
  policy: ScalePolicy,
  { tolerance, confirmations }: Damping = defaultDamping,
): Decision {
  const lows = [...trend.lows, demand.low].slice(-confirmations);
  const confirmed = Math.min(...lows);
  const raised = confirmed > replicas * (1 + tolerance) ? roundUp(confirmed) : replicas;
  const needed = Math.min(raised, roundUp(demand.high));
  const higher = trend.peaks.filter(
    (peak) => peak.replicas > needed && nowMs - peak.atMs < policy.downDelayMs,
  );
  const wanted = Math.min(raised, higher[0]?.replicas ?? needed);
  return {
    trend: { lows, peaks: [...higher, { atMs: nowMs, replicas: needed }] },
    replicas: withinBounds(policy, wanted),
    isCapped: raised > policy.max,
  };
}

/** 2.1 / 0.7 is slightly above 3 in floating point. */
function roundUp(replicas: number): number {
  return Math.ceil(replicas - 1e-9);
}
