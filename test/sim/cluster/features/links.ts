/** Links between hosts that are cut in one or both directions, slow down, or lose connections. */
import type { Random } from '#lib/random';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { disturb, type Way } from '../support/link-faults.ts';
import { outagesMs, victimOf } from '../support/victims.ts';

const cut = Number.POSITIVE_INFINITY;
/** From one that nothing notices to one that ends just after the node is declared down. */
const blipsMs = [100, 400, 900, 1_500, 2_800, 3_500, 4_000];
/** From another continent to a link that is too slow for an election. */
const delaysMs = [40, 150, 400, 1_200];

type Sides = readonly [readonly SimHost[], readonly SimHost[]];

/** Usually one host and all others; otherwise two groups, or two hosts that reach all others. */
function sidesOf(cluster: SimCluster, random: Random): Sides {
  const victim = victimOf(cluster, random);
  const others = cluster.hosts.filter((host) => host !== victim);
  const [shape, opposite] = [pick(random, ['one', 'one', 'groups', 'pair']), pick(random, others)];
  if (shape === 'one') return [[victim], others];
  if (shape === 'pair') return [[victim], [opposite]];
  const beside = others.filter((host) => host !== opposite && random.integer(2) === 0);
  return [[victim, ...beside], others.filter((host) => !beside.includes(host))];
}

function waysOf([senders, receivers]: Sides): Way[] {
  return senders.flatMap((from) => receivers.map((to): Way => [from, to]));
}

function bothWaysOf([left, right]: Sides): Way[] {
  return [...waysOf([left, right]), ...waysOf([right, left])];
}

function textOf(sides: Sides, word: string): string {
  return sides.map((hosts) => hosts.map(({ name }) => name).join(' ')).join(` ${word} `);
}

function partition(cluster: SimCluster, kind: string, durationsMs: readonly number[]): Action {
  return {
    everyMs: 20_000,
    run: (random) => {
      const sides = sidesOf(cluster, random);
      const what = { kind, ways: bothWaysOf(sides), delayMs: cut };
      return disturb(cluster, what, pick(random, durationsMs), textOf(sides, '|'));
    },
  };
}

function oneWayCut(cluster: SimCluster, random: Random): Promise<void> {
  const [left, right] = sidesOf(cluster, random);
  const sides: Sides = random.integer(2) === 0 ? [left, right] : [right, left];
  const what = { kind: 'one-way cut', ways: waysOf(sides), delayMs: cut };
  return disturb(cluster, what, pick(random, outagesMs), `nothing from ${textOf(sides, 'to')}`);
}

function slowLink(cluster: SimCluster, random: Random): Promise<void> {
  const [sides, delayMs] = [sidesOf(cluster, random), pick(random, delaysMs)];
  const what = { kind: 'slow link', ways: bothWaysOf(sides), delayMs };
  return disturb(cluster, what, pick(random, outagesMs), `${delayMs} ms, ${textOf(sides, '|')}`);
}

function reset(cluster: SimCluster, random: Random): Promise<void> {
  const sides = sidesOf(cluster, random);
  const ways = bothWaysOf(sides);
  for (const [from, to] of ways) cluster.stacks.reset(from.address, to.address);
  return disturb(cluster, { kind: 'reset', ways, delayMs: 0 }, 0, textOf(sides, '|'));
}

export const feature: Feature = {
  mustBeSeen: [
    'fault: partition',
    'fault: blip',
    'fault: one-way cut',
    'fault: slow link',
    'fault: reset',
  ],
  start: (cluster) => ({
    faults: {
      partition: partition(cluster, 'partition', outagesMs),
      blip: { ...partition(cluster, 'blip', blipsMs), everyMs: 10_000 },
      'one-way cut': { everyMs: 25_000, run: (random) => oneWayCut(cluster, random) },
      'slow link': { everyMs: 25_000, run: (random) => slowLink(cluster, random) },
      reset: { everyMs: 10_000, run: (random) => reset(cluster, random) },
    },
  }),
};
