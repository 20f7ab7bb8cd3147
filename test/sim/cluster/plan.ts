/**
 * The plan of a run: the swarm's size, and when which action starts. Each kind of action has a
 * random stream of its own, so leaving one out or adding a feature moves no other step.
 */
import { createHash } from 'node:crypto';
import { type Random, seededRandom } from '#lib/random';
import { pick } from '../world/world.ts';
import type { Action, Feature } from './feature.ts';

/** Nodes and, among them, managers. Small swarms are cheaper and meet the same decisions. */
const sizes = [
  [3, 1],
  [3, 1],
  [3, 3],
  [3, 3],
  [4, 1],
  [4, 3],
  [4, 3],
  [5, 3],
  [5, 3],
  [7, 5],
  [9, 3],
] as const;
/** A feature that needs more time has an action that waits. */
const durationsMs = [20, 20, 20, 20, 20, 20, 30, 30, 40, 40, 70].map((s) => s * 1_000);
/** Runs with few workloads are cheap and have short stories. The rest show how they interact. */
const workloadCounts = [1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 3, Number.POSITIVE_INFINITY];
/**
 * The share of all kinds of actions that one run has. Many invariants allow for faults, so they are
 * strictest in the runs with few kinds.
 */
const shares = { operation: [0.15, 0.15, 0.3, 0.5], fault: [0.05, 0.05, 0.1, 0.1, 0.15, 0.3] };
/** A chosen workload has more of its own kinds. */
const workloadShares = { operation: 0.6, fault: 0.4 };
/** Multiplies the frequency of a kind of action in one run. */
const paces = [0.5, 1, 1, 3];

type Features = ReadonlyMap<string, Feature>;

export interface Shape {
  readonly nodes: number;
  readonly managers: number;
  /** For how long actions start. */
  readonly durationMs: number;
}

export interface NamedAction extends Action {
  readonly name: string;
  readonly kind: keyof typeof shares;
  readonly feature: string;
  readonly isOfWorkload: boolean;
  readonly isFocused: boolean;
}

export interface Step {
  /** The position in the whole plan, by which `--steps` selects it. */
  readonly number: number;
  readonly atMs: number;
  readonly action: NamedAction;
  readonly seed: number;
}

/** The random stream of a run for one purpose. */
export function streamOf(seed: number, purpose: string): Random {
  return seededRandom(createHash('sha256').update(`${seed} ${purpose}`).digest().readUInt32BE());
}

export function shapeOf(seed: number, nodes?: number): Shape {
  const random = streamOf(seed, 'shape');
  const [drawn, managers] = pick(random, sizes);
  const durationMs = pick(random, durationsMs);
  if (nodes === undefined) return { nodes: drawn, managers, durationMs };
  return { nodes, managers: Math.min(managers, nodes, 3), durationMs };
}

/** The names of the features that a focus includes. */
export function focusOf(name: string | undefined, features: Features): string[] {
  if (name === undefined) return [];
  return [name, ...(features.get(name)?.drivenBy ?? [])];
}

/** The names of the features that have services in this run. */
export function workloadsOf(
  seed: number,
  features: Features,
  focused: readonly string[],
): string[] {
  const given = focused.filter((name) => features.get(name)?.workloadWeight !== undefined);
  const chosen = given.length > 0 ? given : drawWorkloads(seed, features);
  return chosen.flatMap((name) => [name, ...(features.get(name)?.companions ?? [])]);
}

function drawWorkloads(seed: number, features: Features): string[] {
  const ranks = [...features].flatMap(([name, { workloadWeight }]) => {
    if (workloadWeight === undefined) return [];
    return { name, rank: exponential(streamOf(seed, `workload ${name}`), 1 / workloadWeight) };
  });
  const count = pick(streamOf(seed, 'workloads'), workloadCounts);
  return ranks
    .sort((a, b) => a.rank - b.rank)
    .slice(0, count)
    .map(({ name }) => name);
}

function exponential(random: Random, mean: number): number {
  return -Math.log(1 - random.fraction()) * mean;
}

export function stepsOf(seed: number, shape: Shape, actions: readonly NamedAction[]): Step[] {
  const steps: Omit<Step, 'number'>[] = [];
  for (const action of actions) {
    const random = streamOf(seed, action.name);
    const { kind, isOfWorkload, isFocused, isAlways = false } = action;
    const share = isOfWorkload ? workloadShares[kind] : pick(streamOf(seed, kind), shares[kind]);
    if (random.fraction() >= share && !isAlways && !isFocused) continue;
    const meanMs = action.everyMs / pick(random, paces);
    const gapMs = (): number => exponential(random, meanMs);
    for (let atMs = gapMs(); atMs < shape.durationMs; atMs += gapMs()) {
      steps.push({ atMs, action, seed: random.integer(2 ** 32) });
    }
  }
  return steps.sort((a, b) => a.atMs - b.atMs).map((step, at) => ({ ...step, number: at + 1 }));
}
