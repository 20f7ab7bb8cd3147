/** The flags for autoscaling and rebalancing. They set labels, which the managers validate. */
import {
  downDelayDefault,
  rebalanceDelayDefault,
  rebalanceLabels,
  rebalanceModes,
  scaleLabels,
  warmupDefault,
} from '#proto/model/scaling/labels';
import type { ServiceSpecJson } from '../../../../parse/json.ts';
import type { Group } from '../options.ts';

const labelOfFlag = {
  replicasMin: scaleLabels.min,
  replicasMax: scaleLabels.max,
  scaleCpu: scaleLabels.cpu,
  scaleQuery: scaleLabels.query,
  scaleTarget: scaleLabels.target,
  scaleWarmup: scaleLabels.warmup,
  scaleDownDelay: scaleLabels.downDelay,
  rebalance: rebalanceLabels.mode,
  rebalanceDelay: rebalanceLabels.delay,
} as const;

type LabelFlag = keyof typeof labelOfFlag;

export interface ScalingFlags extends Readonly<Partial<Record<LabelFlag, string>>> {
  /** `--no-autoscale` makes it false. */
  readonly autoscale?: boolean;
}

export const scalingOptions: Group = {
  heading: 'Scaling options:',
  options: [
    { flags: '--replicas-min <uint>', text: 'Fewest replicas when autoscaled', initial: '1' },
    { flags: '--replicas-max <uint>', text: 'Most replicas when autoscaled' },
    {
      flags: '--scale-cpu <percent>',
      text: 'Autoscale to this CPU use (70%) of the reservation, else the limit, else one CPU',
    },
    {
      flags: '--scale-query <promql>',
      text: 'Autoscale by this Prometheus query for the total load',
    },
    { flags: '--scale-target <decimal>', text: "The part of the query's value for one replica" },
    {
      flags: '--scale-warmup <duration>',
      text: 'How long to ignore the CPU use of a new task',
      initial: warmupDefault,
    },
    {
      flags: '--scale-down-delay <duration>',
      text: 'How long the load must be lower before replicas are removed',
      initial: downDelayDefault,
    },
    { flags: '--no-autoscale', text: 'Stop autoscaling and keep the replicas', only: 'update' },
    {
      flags: '--rebalance <string>',
      text: 'When tasks move to emptier nodes',
      choices: rebalanceModes,
      initial: 'manual',
    },
    {
      flags: '--rebalance-delay <duration>',
      text: 'How long the service must be out of balance before tasks move',
      initial: rebalanceDelayDefault,
    },
  ],
};

/** An empty value removes the setting. */
export function applyScaling(spec: ServiceSpecJson, flags: ScalingFlags): void {
  const changes = new Map<string, string>();
  if (flags.scaleQuery === '') changes.set(scaleLabels.target, '');
  if (flags.rebalance === 'manual') changes.set(rebalanceLabels.delay, '');
  for (const [flag, label] of Object.entries(labelOfFlag)) {
    const value = flags[flag as LabelFlag];
    if (value !== undefined) changes.set(label, value);
  }
  for (const label of flags.autoscale === false ? Object.values(scaleLabels) : []) {
    if (changes.get(label))
      throw new Error('--no-autoscale conflicts with other autoscaling flags');
    changes.set(label, '');
  }
  if (changes.size === 0) return;
  const kept = Object.entries(spec.Labels ?? {}).filter(([label]) => !changes.has(label));
  spec.Labels = Object.fromEntries([...kept, ...[...changes].filter(([, value]) => value !== '')]);
}
