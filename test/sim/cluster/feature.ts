/**
 * What one file in `features/` adds to the simulated cluster: what users do, what goes wrong, and
 * what must hold. The file exports a `Feature` as `feature`; nothing else has to name it.
 */
import type { Random } from '#lib/random';
import type { SimCluster } from './cluster.ts';

/** The time between two calls of `check`. */
export const checkPeriodMs = 250;

export interface Action {
  /** The mean time between two of them, in the runs that have them at all. */
  readonly everyMs: number;
  /** Every run has this action; otherwise only some do. */
  readonly isAlways?: boolean;
  /** Runs beside all other actions. It must draw from `random` only, so that runs can shrink. */
  run(random: Random): Promise<void> | void;
}

/** A feature during one run. It reports violations with `cluster.fail`. */
export interface Behaviour {
  /** What users do, by a name that is unique among all features. */
  readonly operations?: Readonly<Record<string, Action>>;
  /** What goes wrong. A fault that lasts is undone when `cluster.fault` resolves. */
  readonly faults?: Readonly<Record<string, Action>>;
  /** Runs once the swarm has formed, if the feature is a chosen workload or has a step to take. */
  setUp?(random: Random): Promise<void>;
  /** Runs four times a second. For what `cluster.on` does not show. */
  check?(): void;
  /** After all faults: why the cluster is not yet as users want it; undefined if it is. */
  unsettled?(): string | undefined;
  /** Removes the feature's objects, as a user would. It is repeated until nothing is left. */
  tearDown?(): Promise<void>;
  /** After `tearDown`: what is still there; undefined if nothing is. */
  leftover?(): string | undefined;
}

export interface Feature {
  /** Situations, counted with `cluster.count`, that a batch of seeds must contain. */
  readonly mustBeSeen: readonly string[];
  /** Other features whose actions bring about these situations. A focus includes them. */
  readonly drivenBy?: readonly string[];
  /**
   * For a feature that brings services of its own: how often it is chosen, relative to the others.
   * Most runs have the `setUp` and the actions of only one or two workloads.
   */
  readonly workloadWeight?: number;
  /** Other workloads that each run with this one has, too. */
  readonly companions?: readonly string[];
  /** Runs before the first daemon starts. */
  start(cluster: SimCluster): Behaviour;
}
