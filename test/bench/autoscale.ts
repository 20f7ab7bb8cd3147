/** Compares the autoscaler's damping with other settings, in a simulation with fixed seeds. */
import {
  defaultSettings,
  loads,
  type Outcome,
  type Settings,
  simulate,
} from '#manager/tasks/autoscale/testing/simulation';
import { renderTable } from '#services/cli/terminal/table';
import type { BenchOptions } from '../measure/options.ts';

const choices: Readonly<Record<keyof Settings, readonly number[]>> = {
  tolerance: [0, 0.1, 0.2],
  confirmations: [1, 2, 3, 6],
  saturationFactor: [1, 1.5, 2, 3],
  warmupMs: [0, 15_000, 30_000, 60_000],
  downDelayMs: [0, 60_000, 180_000, 300_000, 600_000],
};
const keys = Object.keys(choices) as (keyof Settings)[];
const loadNames = Object.keys(loads) as (keyof typeof loads)[];
/** The search has seeds of its own, so that the table does not flatter its winner. */
const searchSeeds = Array.from({ length: 12 }, (_, index) => index);
const tableSeeds = Array.from({ length: 60 }, (_, index) => 100 + index);

/** Settings that lose more of the load are not acceptable at any cost. */
const lostMax = 0.02;

type Means = Pick<Outcome, 'lost' | 'size' | 'starts'>;

function meansOf(settings: Settings, seeds: readonly number[], names = loadNames): Means {
  const outcomes = names.flatMap((name) => seeds.map((seed) => simulate(name, settings, seed)));
  const mean = (key: keyof Means): number =>
    outcomes.reduce((sum, outcome) => sum + outcome[key], 0) / outcomes.length;
  return { lost: mean('lost'), size: mean('size'), starts: mean('starts') };
}

/** The weights are a judgement: 1% of lost load equals 10% more replicas, or 20 starts an hour. */
function costOf({ lost, size, starts }: Means): number {
  return size + 10 * lost + starts / 200;
}

function rowOf(title: string, settings: Settings, names = loadNames): string[] {
  const means = meansOf(settings, tableSeeds, names);
  const { lost, size, starts } = means;
  const cost = costOf(means).toFixed(2);
  return [title, `${(100 * lost).toFixed(1)}%`, size.toFixed(2), starts.toFixed(0), cost];
}

function textOf(settings: Settings): string {
  return keys.map((key) => `${key}=${settings[key]}`).join(' ');
}

function print(head: string, rows: readonly string[][]): void {
  process.stdout.write(`${renderTable([head, 'LOST', 'SIZE', 'STARTS/H', 'COST'], rows)}\n`);
}

function variantsOf(settings: Settings, key: keyof Settings): Settings[] {
  return choices[key].map((value) => ({ ...settings, [key]: value }));
}

export async function runAutoscale({ quick }: BenchOptions): Promise<boolean> {
  process.stdout.write(`defaults: ${textOf(defaultSettings)}\n\n`);
  print(
    'LOAD',
    loadNames.map((name) => rowOf(name, defaultSettings, [name])),
  );
  const changes = keys.flatMap((key) =>
    variantsOf(defaultSettings, key)
      .filter((settings) => settings[key] !== defaultSettings[key])
      .map((settings) => rowOf(`${key}=${settings[key]}`, settings)),
  );
  print('CHANGE', [rowOf('none', defaultSettings), ...changes]);
  if (quick) return true;
  // A wider tolerance always wins, but only because it raises the target that the user has set.
  const all = keys
    .filter((key) => key !== 'tolerance')
    .reduce(
      (found, key) => found.flatMap((settings) => variantsOf(settings, key)),
      [defaultSettings],
    );
  const ranked = all
    .map((settings) => ({ settings, ...meansOf(settings, searchSeeds) }))
    .filter(({ lost }) => lost <= lostMax)
    .sort((a, b) => costOf(a) - costOf(b));
  const best = ranked.slice(0, 5).map(({ settings }) => rowOf(textOf(settings), settings));
  print(`BEST OF ${all.length}`, best);
  return true;
}
