/**
 * Runs the autoscaler's decisions against a model of a service, second by second. Tasks take time to
 * start, burn processor time while they boot, share the load unevenly and cannot exceed one processor.
 * Load that finds no capacity is lost.
 */

import { must } from '#lib/assert';
import { type Random, seededRandom } from '#lib/random';
import { nanosPerCpu } from '#lib/time-units';
import { parseScalePolicy, type ScalePolicy } from '#model/scaling/scale-policy';
import { settings } from '#model/settings/table';
import { Annotations, ServiceSpec } from '#proto/gen/swarm';
import { type Damping, decide, defaultDamping, newTrend, periodMs } from '../damping.ts';
import { type CpuSample, cpuDemand } from '../demand.ts';

const durationS = 3_600;
const periodS = periodMs / 1_000;
const target = { percent: 70, baseNanoCpus: nanosPerCpu, limitNanoCpus: nanosPerCpu };

const labels = { [settings.scaleMax.name]: '100', [settings.scaleCpu.name]: `${target.percent}%` };
export const defaultPolicy: ScalePolicy = must(
  parseScalePolicy(ServiceSpec.create({ annotations: Annotations.create({ labels }) })),
  'the labels ask for autoscaling',
);

export type Settings = Damping & Pick<ScalePolicy, 'warmupMs' | 'downDelayMs'>;

export const defaultSettings: Settings = {
  ...defaultDamping,
  warmupMs: defaultPolicy.warmupMs,
  downDelayMs: defaultPolicy.downDelayMs,
};

/** The load in processors, by the second. */
type Load = (second: number) => number;

/** Phases of `highS` seconds at `high`, with random pauses of `pauseS` seconds on average. */
function bursts(random: Random, high: number, highS: number, pauseS: number): Load {
  let startS = pauseS;
  return (second) => {
    if (second >= startS + highS) startS = second - pauseS * Math.log(1 - random.fraction());
    return second >= startS ? high : 4;
  };
}

export const loads = {
  steady: (): Load => () => 7,
  step: (): Load => (second) => (second >= 600 && second < 2_400 ? 20 : 2),
  wave: (): Load => (second) => 11 - 9 * Math.cos((2 * Math.PI * second) / durationS),
  bursts: (random: Random): Load => bursts(random, 12, 60, 180),
  spikes: (random: Random): Load => bursts(random, 16, 4, 240),
} as const;

export interface Outcome {
  /** The fraction of the load that found no capacity. */
  readonly lost: number;
  /** The time of all replicas, relative to what the load needs at the target. */
  readonly size: number;
  /** Tasks started in the hour. */
  readonly starts: number;
  readonly replicasMax: number;
  readonly replicasAtEnd: number;
}

interface ModelTask {
  readonly runsAtS: number;
  readonly servesAtS: number;
  readonly weight: number;
  /** Processor seconds since the last measurement. */
  used: number;
}

/** Returns the load that was lost in this second. */
function serve(tasks: readonly ModelTask[], load: number, second: number): number {
  const serving = tasks.filter(({ servesAtS }) => servesAtS <= second);
  const weights = serving.reduce((sum, { weight }) => sum + weight, 0);
  for (const task of tasks) {
    if (task.servesAtS <= second) task.used += Math.min(1, (load * task.weight) / weights);
    else if (task.runsAtS <= second) task.used += 1;
  }
  return Math.max(0, load - serving.length);
}

function takeSample(tasks: readonly ModelTask[], second: number, warmupMs: number): CpuSample {
  const running = tasks.filter(({ runsAtS }) => runsAtS <= second);
  const warm = running.filter(({ runsAtS }) => runsAtS + warmupMs / 1_000 <= second);
  const nanoCpus = warm.map(
    ({ used, runsAtS }) => (used * nanosPerCpu) / Math.min(periodS, second - runsAtS + 1),
  );
  for (const task of tasks) task.used = 0;
  return { running: running.length, warm: warm.length, nanoCpus };
}

/** Simulates an hour. A seed gives all settings the same load, and tasks that boot for 0 to 25 s. */
export function simulate(name: keyof typeof loads, settings: Settings, seed: number): Outcome {
  const [ofLoad, ofTasks] = [seededRandom(seed), seededRandom(~seed)];
  const loadAt = loads[name](ofLoad);
  const bootS = 5 * (seed % 6);
  const newTask = (second: number): ModelTask => {
    const runsAtS = second + 1 + ofTasks.integer(5);
    return { runsAtS, servesAtS: runsAtS + bootS, weight: 0.9 + 0.2 * ofTasks.fraction(), used: 0 };
  };
  const neededFor = (load: number): number => (100 * load) / target.percent;
  const tasks = Array.from({ length: Math.ceil(neededFor(loadAt(0))) }, () => newTask(-durationS));
  const policy = { ...defaultPolicy, ...settings };
  const total = { load: 0, lost: 0, replicas: 0, starts: 0, replicasMax: 0 };
  let trend = newTrend(tasks.length, 0);
  let noise = 0;
  for (let second = 1; second <= durationS; second++) {
    // A standard deviation of 10%, and a memory of about ten seconds.
    noise = 0.9 * noise + 0.15 * (ofLoad.fraction() - 0.5);
    const load = loadAt(second) * (1 + noise);
    total.load += load;
    total.lost += serve(tasks, load, second);
    total.replicas += tasks.length;
    if (second % periodS !== 0) continue;
    const demand = cpuDemand(takeSample(tasks, second, policy.warmupMs), target, settings);
    const observation = { demand, replicas: tasks.length, nowMs: second * 1_000 };
    const decision = decide(trend, observation, policy, settings);
    trend = decision.trend;
    for (; tasks.length < decision.replicas; total.starts++) tasks.push(newTask(second));
    tasks.length = decision.replicas;
    total.replicasMax = Math.max(total.replicasMax, tasks.length);
  }
  return {
    lost: total.lost / total.load,
    size: total.replicas / neededFor(total.load),
    starts: total.starts,
    replicasMax: total.replicasMax,
    replicasAtEnd: tasks.length,
  };
}
