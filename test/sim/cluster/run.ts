/**
 * One run of the whole cluster. A swarm forms, and users and faults act on it for a while. Then the
 * faults end and it must converge by itself. At last users remove everything, and nothing may stay.
 */
import { inspect } from 'node:util';
import { seededRandom } from '#lib/random';
import type { RunOptions, RunResult } from '../run.ts';
import { withBuiltins } from '../world/builtins.ts';
import { World } from '../world/world.ts';
import { SimCluster } from './cluster.ts';
import { type Behaviour, checkPeriodMs, type Feature } from './feature.ts';
import { formSwarm } from './form.ts';
import {
  focusOf,
  type NamedAction,
  type Shape,
  type Step,
  shapeOf,
  stepsOf,
  streamOf,
  workloadsOf,
} from './plan.ts';

const formingMsMax = 60_000;
/** Covers the longest back-off, and an update that replaces its tasks one by one. */
const convergenceMsMax = 300_000;
/** The cluster must stay converged for longer than a node's grace period. */
const stableMs = 4_000;
/** Looking for problems is costly, so a cluster that has one is left alone for this long. */
const unsettledPeriodMs = 1_000;
const tearDownPeriodMs = 2_000;
export const storyLinesMax = 2_000;

type OwnAction = Omit<NamedAction, 'feature' | 'isOfWorkload' | 'isFocused'>;

function actionsOf({ operations = {}, faults = {} }: Behaviour): OwnAction[] {
  const named = (kind: OwnAction['kind'], actions: typeof faults): OwnAction[] =>
    Object.entries(actions).map(([name, action]) => ({ ...action, name, kind }));
  return [...named('operation', operations), ...named('fault', faults)];
}

export function printLogs(cluster: SimCluster, onLine: (line: string) => void): void {
  cluster.on('log', (host, level, message, fields) => {
    const facts = inspect(fields, { breakLength: Number.POSITIVE_INFINITY });
    onLine(`${cluster.world.trace.time}     ${host.name} ${level}: ${message} ${facts}`);
  });
}

class Run {
  readonly #world: World;
  readonly #shape: Shape;
  readonly #cluster: SimCluster;
  readonly #behaviours: ReadonlyMap<string, Behaviour>;
  readonly #workloads: readonly string[];
  /** All steps, also those that the options leave out. */
  readonly #plan: readonly Step[];
  readonly #options: RunOptions;
  /** The names of the work that has begun and not ended. */
  readonly #busy = new Set<{ readonly name: string }>();
  readonly begun: number[] = [];

  constructor(world: World, features: ReadonlyMap<string, Feature>, options: RunOptions) {
    this.#world = world;
    this.#options = options;
    this.#shape = shapeOf(world.seed, options.nodes);
    const cluster = new SimCluster(world, this.#shape.nodes);
    this.#cluster = cluster;
    const wanted = [...features].filter(([name]) => options.without?.includes(name) !== true);
    this.#behaviours = new Map(wanted.map(([name, feature]) => [name, feature.start(cluster)]));
    const focused = focusOf(options.focus, features);
    this.#workloads = workloadsOf(world.seed, new Map(wanted), focused);
    const actions = [...this.#behaviours].flatMap(([name, behaviour]) => {
      const isOfWorkload = features.get(name)?.workloadWeight !== undefined;
      if (isOfWorkload && !this.#workloads.includes(name)) return [];
      const facts = { feature: name, isOfWorkload, isFocused: focused.includes(name) };
      return actionsOf(behaviour).map((action) => ({ ...action, ...facts }));
    });
    this.#plan = stepsOf(world.seed, this.#shape, actions);
    if (options.onLine !== undefined) printLogs(cluster, options.onLine);
  }

  async run(): Promise<void> {
    const world = this.#world;
    const behaviours = [...this.#behaviours];
    if (this.#options.needs?.some((name) => !this.#has(name)) === true) return;
    await this.#finish('forming the swarm', () => formSwarm(this.#cluster, this.#shape.managers));
    this.#checkOften();
    for (const [name, { setUp }] of behaviours) {
      const hasSteps = this.#plan.some(({ action }) => action.feature === name);
      if (setUp === undefined || !(hasSteps || this.#workloads.includes(name))) continue;
      await this.#finish(`setting up ${name}`, () => setUp(streamOf(world.seed, name)));
    }
    for (const step of this.#steps()) world.scheduler.after(step.atMs, () => this.#take(step));
    await world.run(this.#shape.durationMs);
    world.note('all faults end');
    this.#cluster.endFaults();
    const firstOf = (kind: 'unsettled' | 'leftover') => (): string | undefined => {
      const [busy] = this.#busy;
      if (busy !== undefined) return `${busy.name} has not ended`;
      for (const [, behaviour] of behaviours) {
        const problem = behaviour[kind]?.();
        if (problem !== undefined) return problem;
      }
      return undefined;
    };
    await this.#converge('the cluster converges', firstOf('unsettled'), stableMs);
    world.note('the cluster has converged; users remove everything');
    this.#tearDown();
    await this.#converge('nothing is left over', firstOf('leftover'), 0);
  }

  #has(name: string): boolean {
    return this.#workloads.includes(name) || this.#plan.some(({ action }) => action.name === name);
  }

  #steps(): Step[] {
    const { without = [], steps } = this.#options;
    return this.#plan.filter(
      ({ action, number }) =>
        !without.includes(action.name) &&
        !without.includes(`${action.kind}s`) &&
        (steps?.includes(number) ?? true),
    );
  }

  #take({ number, action, seed }: Step): void {
    this.begun.push(number);
    this.#begin(action.name, () => action.run(seededRandom(seed)));
  }

  #begin(name: string, work: () => Promise<void> | void): void {
    const entry = { name };
    this.#busy.add(entry);
    void (async () => work())()
      .catch((error: unknown) => this.#cluster.fail(`${name} works`, inspect(error)))
      .finally(() => this.#busy.delete(entry));
  }

  async #finish(name: string, work: () => Promise<void> | void): Promise<void> {
    this.#begin(name, work);
    const isDone = await this.#world.run(formingMsMax, () => this.#busy.size === 0);
    this.#world.must(isDone, `${name} works: it has not ended`);
  }

  #checkOften(): void {
    for (const { check } of this.#behaviours.values()) check?.();
    this.#world.scheduler.after(checkPeriodMs, () => this.#checkOften());
  }

  #tearDown(): void {
    this.#begin('removing everything', async () => {
      for (const { tearDown } of this.#behaviours.values()) await tearDown?.();
      this.#world.scheduler.after(tearDownPeriodMs, () => this.#tearDown());
    });
  }

  /** Requires that `problem` is undefined for `forMs` without a break, in time. */
  async #converge(rule: string, problem: () => string | undefined, forMs: number): Promise<void> {
    const world = this.#world;
    const endMs = world.nowMs + convergenceMsMax;
    let sinceMs: number | undefined;
    while (world.violation === undefined) {
      const found = problem();
      sinceMs = found === undefined ? (sinceMs ?? world.nowMs) : undefined;
      if (sinceMs !== undefined && world.nowMs - sinceMs >= forMs) return;
      if (found !== undefined && world.nowMs > endMs) this.#cluster.fail(rule, found);
      await world.run(found === undefined ? checkPeriodMs : unsettledPeriodMs);
    }
  }
}

/** Runs one seed to its end or to the first violation. */
export async function runCluster(
  seed: number,
  features: ReadonlyMap<string, Feature>,
  options: RunOptions = {},
): Promise<RunResult> {
  const world = new World(seed, storyLinesMax);
  world.trace.onLine = options.onLine;
  const run = new Run(world, features, options);
  return { ...(await withBuiltins(world, () => world.judge(() => run.run()))), steps: run.begun };
}
