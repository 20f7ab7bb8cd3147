/** Reads and validates the autoscaling settings of a service. */
import { nanosPerCpu } from '#lib/time-units';
import type { ServiceSpec } from '#proto/gen/swarm';
import { serviceModeOf } from '../service/defaults.ts';
import { forStoredWith, invalidLabel, read } from '../settings/read.ts';
import { type Labels, settings, topicOf } from '../settings/table.ts';
import { refuseMisspeltIn } from '../settings/validate.ts';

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
  /** The requests per second of the service's routes that one replica handles. */
  readonly requestsPerReplica: number | undefined;
  readonly query: QueryTarget | undefined;
  /** How long the CPU use of a new task is ignored. */
  readonly warmupMs: number;
  /** How long the load must be lower before replicas are removed. */
  readonly downDelayMs: number;
}

/** A task cannot exceed its limit, so a higher target would leave no room to notice more load. */
const percentOfLimitMax = 90;
const { scaleMin, scaleMax, scaleCpu, scaleRequests, scaleQuery, scaleTarget } = settings;

/** Undefined if the service has no such settings. Throws `invalid_argument` with the label. */
export function parseScalePolicy(spec: ServiceSpec): ScalePolicy | undefined {
  const labels = spec.annotations?.labels ?? {};
  const first = topicOf(scaleMax).find(({ name }) => labels[name] !== undefined)?.name;
  if (first === undefined) return undefined;
  refuseMisspeltIn(scaleMax, labels);
  const mode = serviceModeOf(spec);
  if (mode !== 'replicated') {
    throw invalidLabel(first, `only replicated services are autoscaled, and this one is ${mode}`);
  }
  const min = read(labels, scaleMin);
  const max = read(labels, scaleMax);
  if (max === undefined) {
    throw invalidLabel(scaleMax.name, 'autoscaling needs a maximum (--replicas-max)');
  }
  if (min > max) throw invalidLabel(scaleMin.name, `${min} is above the maximum of ${max}`);
  const cpu = cpuTargetOf(labels, spec);
  const query = queryTargetOf(labels);
  const requestsPerReplica = read(labels, scaleRequests);
  if (cpu === undefined && query === undefined && requestsPerReplica === undefined) {
    const choices =
      `${scaleCpu.name} (--scale-cpu), ${scaleRequests.name} (--scale-requests) ` +
      `or ${scaleQuery.name} (--scale-query)`;
    throw invalidLabel(scaleMax.name, `autoscaling needs a measure of the load: add ${choices}`);
  }
  const warmupMs = read(labels, settings.scaleWarmup);
  const downDelayMs = read(labels, settings.scaleDownDelay);
  return { min, max, cpu, requestsPerReplica, query, warmupMs, downDelayMs };
}

export const scalePolicyOf: (spec: ServiceSpec | undefined) => ScalePolicy | undefined =
  forStoredWith(scaleMax, parseScalePolicy);

function cpuTargetOf(labels: Labels, { task }: ServiceSpec): CpuTarget | undefined {
  const percent = read(labels, scaleCpu);
  if (percent === undefined) return undefined;
  const { limits, reservations } = task?.resources ?? {};
  const baseNanoCpus = reservations?.nanoCpus || limits?.nanoCpus || nanosPerCpu;
  const limitNanoCpus = limits?.nanoCpus || Number.POSITIVE_INFINITY;
  const reachable = Math.floor((percentOfLimitMax * limitNanoCpus) / baseNanoCpus);
  if (percent <= reachable) return { percent, baseNanoCpus, limitNanoCpus };
  const advice = `use at most ${reachable}%`;
  throw invalidLabel(scaleCpu.name, `the CPU limit leaves no room above ${percent}%: ${advice}`);
}

function queryTargetOf(labels: Labels): QueryTarget | undefined {
  const text = read(labels, scaleQuery);
  const perReplica = read(labels, scaleTarget);
  if (text === undefined) return undefined;
  if (perReplica !== undefined) return { text, perReplica };
  const reason = 'a query needs the value that one replica handles (--scale-target)';
  throw invalidLabel(scaleTarget.name, reason);
}
