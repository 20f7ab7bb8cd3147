/** Computes how many replicas a measured load needs. Pure. */
import { silenceText } from '#manager/model/traffic-growth';
import type { CpuTarget, QueryTarget } from '#model/scaling/scale-policy';
import { type Damping, type Demand, defaultDamping, unknownDemand } from './damping.ts';

/** Throttled tasks use slightly less than their limit. */
const saturatedFraction = 0.95;

export interface Measurement extends Demand {
  /** The load and its target, for people. */
  readonly text: string;
  /** Why the load is not, or only partly, known. */
  readonly problem: string;
}

export interface CpuSample {
  readonly running: number;
  /** The number of running tasks whose warm-up is over. */
  readonly warm: number;
  /** What some or all of the warm tasks use; undefined if a task's node did not say. */
  readonly nanoCpus: readonly (number | undefined)[];
}

export function unmeasured(problem: string): Measurement {
  return { ...unknownDemand, text: '', problem };
}

/**
 * Only warm tasks count towards more replicas. So tasks that are slow to start, or find no node, do
 * not cause more of their kind. Towards fewer replicas, a task without a reading counts as busy.
 */
export function cpuDemand(
  { running, warm, nanoCpus }: CpuSample,
  target: CpuTarget,
  { saturationFactor }: Damping = defaultDamping,
): Measurement {
  const readings = nanoCpus.filter((reading) => reading !== undefined);
  if (readings.length === 0) return unmeasured('');
  const mean = readings.reduce((sum, reading) => sum + reading, 0) / readings.length;
  const percent = (100 * mean) / target.baseNanoCpus;
  const isSaturated = mean >= saturatedFraction * target.limitNanoCpus;
  const ratio = (percent / target.percent) * (isSaturated ? saturationFactor : 1);
  const known = (warm * readings.length) / nanoCpus.length;
  return {
    low: ratio * warm,
    // An overloaded service must not shrink to the tasks that have survived.
    high: ratio > 1 ? unknownDemand.high : ratio * known + (running - known),
    text: `CPU at ${Math.round(percent)}%, target ${target.percent}%`,
    problem: '',
  };
}

export function queryDemand(value: number, { perReplica }: QueryTarget): Measurement {
  if (value < 0) return unmeasured('the value of the query is negative');
  const replicas = value / perReplica;
  const text = `query at ${Number(value.toPrecision(4))}, target ${perReplica} per replica`;
  return { low: replicas, high: replicas, text, problem: '' };
}

/** Requests that are known can add replicas. None are removed while those of a node are missing. */
export function requestDemand(
  perSecond: number | undefined,
  perReplica: number,
  silentNodes: readonly string[],
): Measurement {
  const problem = silenceText(silentNodes);
  if (perSecond === undefined) return unmeasured(problem);
  const low = perSecond / perReplica;
  const text = `${Number(perSecond.toPrecision(4))} requests per second, target ${perReplica} per replica`;
  return { low, high: problem === '' ? low : unknownDemand.high, text, problem };
}

/** Any measure can add replicas, but all must agree to remove some. */
export function combined(measurements: readonly Measurement[]): Measurement {
  const joined = (texts: readonly string[]): string => texts.filter(Boolean).join('; ');
  return {
    low: Math.max(...measurements.map(({ low }) => low)),
    high: Math.max(...measurements.map(({ high }) => high)),
    text: joined(measurements.map(({ text }) => text)),
    problem: joined(measurements.map(({ problem }) => problem)),
  };
}
