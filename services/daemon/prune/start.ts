/** Connects the automatic prune to the parts of the daemon. */

import type { ContainerdRuntime } from '#machine/containerd/containerd';
import { AutoPrune, type AutoPruneDeps } from './auto-prune.ts';
import { findUnused, type Membership } from './find-unused.ts';

export interface DaemonParts
  extends Pick<
    AutoPruneDeps,
    'clock' | 'log' | 'disks' | 'diskWatch' | 'builds' | 'events' | 'tasks'
  > {
  readonly runtime: ContainerdRuntime;
  readonly swarm: Membership;
}

/** Call this after the membership was resumed. Returns undefined if the threshold is 0. */
export function startAutoPrune(
  flags: { readonly dataRoot: string; readonly pruneThresholdPercent: number },
  { runtime, swarm, ...parts }: DaemonParts,
): AutoPrune | undefined {
  const { dataRoot, pruneThresholdPercent: thresholdPercent } = flags;
  if (thresholdPercent === 0) return undefined;
  const autoPrune = new AutoPrune(
    { dataRoot, thresholdPercent },
    {
      ...parts,
      images: runtime.imageStore,
      containers: runtime.containers,
      findUnused: (images, signal) => findUnused(swarm, images, signal),
    },
  );
  autoPrune.start();
  return autoPrune;
}
