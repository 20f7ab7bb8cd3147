/** Wall clocks that jump forward or back, and are set right later. */
import type { Random } from '#lib/random';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';

/** Beyond a restart delay, a schedule's period, a certificate's backdating, and a task's 24 h. */
const jumps = [
  ['4 s', 4_000],
  ['40 s', 40_000],
  ['10 min', 600_000],
  ['2 h', 7_200_000],
  ['3 days', 259_200_000],
] as const;
const durationsMs = [1_000, 5_000, 12_000, 25_000];

async function jump(cluster: SimCluster, random: Random): Promise<void> {
  const any = pick(random, cluster.hosts);
  const host: SimHost = random.integer(2) === 0 ? (cluster.leader ?? any) : any;
  const [[text, sizeMs], sign] = [pick(random, jumps), pick(random, [1, -1])];
  if (host === cluster.leader) cluster.count("jumps of the leader's clock");
  const detail = ` (${text} ${sign > 0 ? 'ahead' : 'behind'})`;
  host.clockError.offsetMs += sign * sizeMs;
  await cluster.fault('clock', [host], pick(random, durationsMs), { detail });
  host.clockError.offsetMs -= sign * sizeMs;
}

export const feature: Feature = {
  mustBeSeen: ['fault: clock', "jumps of the leader's clock"],
  start: (cluster) => ({
    faults: { 'clock jump': { everyMs: 12_000, run: (random) => jump(cluster, random) } },
  }),
};
