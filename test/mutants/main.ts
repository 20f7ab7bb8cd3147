/**
 * `npm run mutants`: bundles the simulator with one known bug at a time. Prints after how many seeds
 * it found each, and whether the bug's unit tests found it. Exits with 1 if a mutant survived either.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Arguments, profileNames } from '../sim/options.ts';
import { bundleSimulator, Simulator } from '../sim/simulator.ts';
import { editsOf, loadMutants, type Mutant } from './mutant.ts';
import { search } from './search.ts';

const given = new Arguments(`usage: npm run mutants -- [OPTIONS]
  --by PROFILE     only the mutants that this profile must find
  --only TEXT      only those whose name contains the text; can be repeated
  --seed N         the first seed (1)
  --seeds K        give up after so many seeds (500; 200 for store, 2000 for consensus)
  --without NAME   as for the simulator
  --jobs J         try so many mutants side by side (1)
`);
/** Every mutant must be found within this many seeds. Those of `consensus` are the shortest. */
const seedsMax = {
  raft: 500,
  store: 200,
  consensus: 2_000,
  cluster: 500,
  combinations: 500,
  losses: 100,
  'old-disks': 100,
} as const;
const violationShown = 160;

const values = given.parse({
  only: { type: 'string', multiple: true, default: [''] },
  by: { type: 'string' },
  seed: { type: 'string', default: '1' },
  seeds: { type: 'string' },
  without: { type: 'string', multiple: true, default: [] },
  jobs: { type: 'string', default: '1' },
});
const firstSeed = given.number('seed', values.seed, 0);
const seedsGiven = values.seeds === undefined ? undefined : given.number('seeds', values.seeds, 1);
const jobs = given.number('jobs', values.jobs, 1);
const wanted = values.by === undefined ? undefined : given.choice('by', values.by, profileNames);
const queue = (await loadMutants()).filter(
  ({ name, by }) => values.only.some((text) => name.includes(text)) && by === (wanted ?? by),
);
if (queue.length === 0) given.refuse('no mutant fits these options');
const total = queue.length;
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(1));
const plain = new Simulator(await bundleSimulator());
let survivors = 0;

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function passes(path: string, ...options: readonly string[]): Promise<boolean> {
  const command = [...process.execArgv, join(import.meta.dirname, '../run.ts'), path, ...options];
  const [code] = await once(spawn(process.execPath, command, { stdio: 'ignore' }), 'exit');
  return code === 0;
}

async function test({ name, tests }: Mutant): Promise<'found' | 'missed' | ''> {
  if (tests === undefined) return '';
  if (await passes(tests, '--mutant', name)) return 'missed';
  if (await passes(tests)) return 'found';
  throw new Error(`the tests below ${tests} fail without a mutant, so they prove nothing`);
}

function runnerOf(simulator: Simulator, { by: profile, needs }: Mutant) {
  const options = { without: values.without, needs };
  return async (seed: number): Promise<string | undefined> =>
    (await simulator.run({ profile, seed, options })).violation;
}

async function attempt(mutant: Mutant): Promise<void> {
  const seeds = seedsGiven ?? seedsMax[mutant.by];
  const mutated = new Simulator(await bundleSimulator(editsOf(mutant)));
  const runs = { mutated: runnerOf(mutated, mutant), plain: runnerOf(plain, mutant) };
  const { found, spoiled } = await search(firstSeed, seeds, runs);
  mutated.stop();
  const tested = await test(mutant);
  if (found === undefined || tested === 'missed') survivors++;
  const count = found === undefined ? `> ${seeds}` : String(found.seed - firstSeed + 1);
  print(`${count.padStart(6)}  ${tested.padEnd(6)}  ${mutant.name}`);
  const note = (text: string): void => print(`${' '.repeat(18)}${text}`);
  if (found !== undefined) note(found.violation.replace(/\n.*/s, '').slice(0, violationShown));
  if (spoiled.length > 0) note(`seeds that fail without the mutant, too: ${spoiled.join(', ')}`);
}

async function work(): Promise<void> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) await attempt(next);
}

print(' seeds  tests   mutant');
await Promise.all(Array.from({ length: jobs }, work));
plain.stop();
print(survivors === 0 ? `all ${total} were found` : `${survivors} of ${total} survived`);
process.exitCode = survivors === 0 ? 0 : 1;
