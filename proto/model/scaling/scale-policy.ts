/** Reads and validates the autoscaling settings of a service. */
import type { ServiceSpec } from '#proto/gen/swarm';
import { replicasMax } from '../limits.ts';
import { serviceModeOf } from '../spec-defaults.ts';
import {
  delayMsOf,
  downDelayDefault,
  firstLabel,
  forStoredSpecs,
  invalidLabel,
  type Labels,
  scaleLabels,
  warmupDefault,
} from './labels.ts';

export interface CpuTarget {
  readonly percent: number;
  /** What 100% means: the reservation of a task, else its limit, else one processor. */
  readonly baseNanoCpus: number;
  /** Infinity without a limit. */
  readonly limitNanoCpus: number;
}

export interface QueryTarget {
  readonly text: string;
  /** The part of the query's value that one replica handles. */
  readonly perReplica: number;
}

export interface ScalePolicy {
  readonly min: number;
  readonly max: number;
  readonly cpu: CpuTarget | undefined;
  readonly query: QueryTarget | undefined;
  /** How long the CPU use of a new task is ignored. */
  readonly warmupMs: number;
  /** How long the load must be lower before replicas are removed. */
  readonly downDelayMs: number;
}

const nanosPerCpu = 1e9;
/** A task cannot exceed its limit, so a higher target would leave no room to notice more load. */
const percentOfLimitMax = 90;
/** 100 processors, or 100 times the reservation. */
const percentMax = 10_000;
const queryLengthMax = 4_096;
const decimal = /^\d{1,15}(\.\d{1,9})?$/;

/** Undefined if the service has no such settings. Throws `invalid_argument` with the label. */
export function parseScalePolicy(spec: ServiceSpec): ScalePolicy | undefined {
  const labels = spec.annotations?.labels ?? {};
  const first = firstLabel(labels, 'shoal.scale', scaleLabels);
  if (first === undefined) return undefined;
  const mode = serviceModeOf(spec);
  if (mode !== 'replicated') {
    throw invalidLabel(first, `only replicated services are autoscaled, and this one is ${mode}`);
  }
  if (labels[scaleLabels.max] === undefined) {
    throw invalidLabel(scaleLabels.max, 'autoscaling needs a maximum (--replicas-max)');
  }
  const min = countOf(labels, scaleLabels.min);
  const max = countOf(labels, scaleLabels.max);
  if (min > max) throw invalidLabel(scaleLabels.min, `${min} is above the maximum of ${max}`);
  const cpu = cpuTargetOf(labels, spec);
  const query = queryTargetOf(labels);
  if (cpu === undefined && query === undefined) {
    const choices = `${scaleLabels.cpu} (--scale-cpu) or ${scaleLabels.query} (--scale-query)`;
    throw invalidLabel(scaleLabels.max, `autoscaling needs a measure of the load: add ${choices}`);
  }
  const warmupMs = delayMsOf(labels, scaleLabels.warmup, warmupDefault);
  const downDelayMs = delayMsOf(labels, scaleLabels.downDelay, downDelayDefault);
  return { min, max, cpu, query, warmupMs, downDelayMs };
}

export const scalePolicyOf: (spec: ServiceSpec | undefined) => ScalePolicy | undefined =
  forStoredSpecs(parseScalePolicy);

function countOf(labels: Labels, label: string): number {
  const text = labels[label] ?? '1';
  const count = /^\d+$/.test(text) ? Number(text) : 0;
  if (count >= 1 && count <= replicasMax) return count;
  throw invalidLabel(label, `"${text}" is not a whole number from 1 to ${replicasMax}`);
}

function cpuTargetOf(labels: Labels, { task }: ServiceSpec): CpuTarget | undefined {
  const text = labels[scaleLabels.cpu];
  if (text === undefined) return undefined;
  // The sign is required, because --limit-cpu and --reserve-cpu take numbers of processors.
  const percent = text.endsWith('%') && decimal.test(text.slice(0, -1)) ? parseFloat(text) : 0;
  if (percent < 1 || percent > percentMax) {
    const reason = `"${text}" is not a percentage from 1% to ${percentMax}%, such as 70%`;
    throw invalidLabel(scaleLabels.cpu, reason);
  }
  const { limits, reservations } = task?.resources ?? {};
  const baseNanoCpus = reservations?.nanoCpus || limits?.nanoCpus || nanosPerCpu;
  const limitNanoCpus = limits?.nanoCpus || Number.POSITIVE_INFINITY;
  const reachable = Math.floor((percentOfLimitMax * limitNanoCpus) / baseNanoCpus);
  if (percent <= reachable) return { percent, baseNanoCpus, limitNanoCpus };
  const advice = `use at most ${reachable}%`;
  throw invalidLabel(scaleLabels.cpu, `the CPU limit leaves no room above ${text}: ${advice}`);
}

function queryTargetOf(labels: Labels): QueryTarget | undefined {
  const text = labels[scaleLabels.query]?.trim();
  const target = labels[scaleLabels.target];
  if (text === undefined) {
    if (target === undefined) return undefined;
    throw invalidLabel(scaleLabels.target, `it has no effect without ${scaleLabels.query}`);
  }
  if (text === '' || text.length > queryLengthMax) {
    throw invalidLabel(scaleLabels.query, `a query has 1 to ${queryLengthMax} characters`);
  }
  if (target === undefined) {
    const reason = 'a query needs the value that one replica handles (--scale-target)';
    throw invalidLabel(scaleLabels.target, reason);
  }
  if (decimal.test(target) && Number(target) > 0) return { text, perReplica: Number(target) };
  throw invalidLabel(scaleLabels.target, `"${target}" is not a positive number`);
}
