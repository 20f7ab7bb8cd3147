/** The simulation profiles by name, and the events that many seeds of each must have seen. */

import { loadFeatures } from './cluster/load-features.ts';
import { runCluster } from './cluster/run.ts';
import { runCombination } from './combinations/run.ts';
import { mustBeSeen as consensusMustSee, runConsensus } from './consensus/run.ts';
import { mustBeSeen as lossesMustSee, runLoss } from './losses/run.ts';
import { mustBeSeen as oldDisksMustSee, runOldDisks } from './old-disks/run.ts';
import type { ProfileName } from './options.ts';
import { raftProfile } from './profiles/raft.ts';
import { storeProfile } from './profiles/store.ts';
import { type RunOptions, type RunResult, runSeed } from './run.ts';

export interface SimulationProfile {
  run(seed: number, options?: RunOptions): Promise<RunResult>;
  /**
   * Events that must occur in a batch of 100 seeds or more; otherwise the batch did not test them.
   */
  readonly mustBeSeen: readonly string[];
  /** By event: the focus that makes it likely. */
  readonly focusFor?: ReadonlyMap<string, string>;
}

const groupMustSee = [
  'all disks slow',
  'bits flipped',
  'hung leaders',
  'leaders',
  'members added',
  'members removed',
  'nodes failed',
  'older snapshots used',
  'power cuts',
  'processes killed',
  'removals noticed',
  'rot found',
  'snapshots received',
  'torn tails',
  'transfers done',
  'writes unknown',
] as const;

/** The profiles of consensus and store. */
export const profiles: Readonly<
  Record<
    Exclude<ProfileName, 'cluster' | 'combinations' | 'losses' | 'old-disks'>,
    SimulationProfile
  >
> = {
  raft: {
    run: (seed, options) => runSeed(seed, raftProfile(), options),
    mustBeSeen: [...groupMustSee, 'old disks', 'logs diverged'],
  },
  store: {
    run: (seed, options) => runSeed(seed, storeProfile(), options),
    mustBeSeen: groupMustSee,
  },
  consensus: { run: runConsensus, mustBeSeen: consensusMustSee },
};

/** All profiles. */
export async function loadProfiles(): Promise<Readonly<Record<ProfileName, SimulationProfile>>> {
  const features = await loadFeatures();
  const focusFor = new Map(
    [...features].flatMap(([name, { mustBeSeen }]) => mustBeSeen.map((what) => [what, name])),
  );
  const cluster: SimulationProfile = {
    run: (seed, options) => runCluster(seed, features, options),
    mustBeSeen: [...focusFor.keys()],
    focusFor,
  };
  const combinations: SimulationProfile = {
    run: (seed, options) => runCombination(seed, features, options),
    mustBeSeen: [],
  };
  return {
    ...profiles,
    cluster,
    combinations,
    losses: { run: runLoss, mustBeSeen: lossesMustSee },
    'old-disks': { run: runOldDisks, mustBeSeen: oldDisksMustSee },
  };
}
