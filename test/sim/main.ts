/** `npm run sim`: runs a batch of seeds for each profile. */
import { sample } from '../combinations/sample.ts';
import { editsOf, findMutant } from '../mutants/mutant.ts';
import { type Batch, runBatch, seedsForCoverage } from './batch.ts';
import { featureNames } from './cluster/load-features.ts';
import { Arguments, profileNames } from './options.ts';
import { bundleSimulator, Simulator } from './simulator.ts';

const given = new Arguments(`usage: npm run sim -- [OPTIONS]
  --profile NAME   raft, store, consensus, cluster, combinations, losses or old-disks (all)
  --seed N         the first seed (1)
  --seeds K        the number of seeds (100; for combinations, as many as cover all triples)
  --jobs J         run so many seeds side by side (1)
  --first          stop at the first failure
  --cover          fail unless each required situation occurs; the default for 100 plain seeds
  --trace          print each run as it goes, with the daemons' logs
  --without NAME   leave out a kind of fault; for a cluster also an operation, a feature or "faults"
  --mutant TEXT    put in the mutant whose name contains the text
 for the cluster:
  --focus FEATURE  give every run all actions of this file in test/sim/cluster/features
  --nodes N        3 to 9 nodes; by default the seed decides
  --steps A,B,...  take only these steps of the plan
  --no-shrink      do not look for a shorter run after a failure
`);
const values = given.parse({
  profile: { type: 'string', multiple: true, default: [...profileNames] },
  seed: { type: 'string', default: '1' },
  seeds: { type: 'string' },
  jobs: { type: 'string', default: '1' },
  first: { type: 'boolean', default: false },
  trace: { type: 'boolean', default: false },
  without: { type: 'string', multiple: true, default: [] },
  mutant: { type: 'string' },
  cover: { type: 'boolean', default: false },
  focus: { type: 'string' },
  nodes: { type: 'string' },
  steps: { type: 'string' },
  'no-shrink': { type: 'boolean', default: false },
});
const profiles = values.profile.map((name) => given.choice('profile', name, profileNames));
const jobs = given.number('jobs', values.jobs, 1, 256);
if (values.trace && jobs > 1) given.refuse('--trace prints one run at a time: leave out --jobs');
const mutant =
  values.mutant === undefined
    ? undefined
    : await findMutant(values.mutant).catch(({ message }: Error) => given.refuse(message));
const seeds = given.number('seeds', values.seeds ?? String(seedsForCoverage), 1);
const isPlain =
  values.without.length === 0 &&
  (values.nodes ?? values.steps ?? values.focus ?? mutant) === undefined;
const batch: Omit<Batch, 'profile'> = {
  firstSeed: given.number('seed', values.seed, 0),
  seeds,
  options: {
    without: values.without,
    needs: mutant?.needs,
    focus: values.focus && given.choice('focus', values.focus, featureNames()),
    nodes: values.nodes === undefined ? undefined : given.number('nodes', values.nodes, 3, 9),
    steps: values.steps?.split(',').map((step) => given.number('steps', step, 0)),
  },
  mutant: mutant?.name,
  covers: values.cover || (isPlain && seeds >= seedsForCoverage),
  stopsAtFailure: values.first,
  isTraced: values.trace,
  shrinks: !values['no-shrink'] && !values.trace,
};

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Runs each row once. */
async function runSample(): Promise<number> {
  const { rows, tuples } = sample('triples');
  const failed = await runBatch({ ...batch, profile: 'combinations', seeds: rows.length }, deps);
  const covered = `all ${tuples} triples of values that admission accepts, each with every action`;
  if (failed === 0) print(`combinations: ${rows.length} rows have covered ${covered}`);
  return failed;
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(1));
const bundle = await bundleSimulator(mutant && editsOf(mutant));
const simulators = Array.from({ length: jobs }, () => new Simulator(bundle));
process.on('exit', () => {
  for (const simulator of simulators) simulator.stop();
});
const deps = { simulators, print, now: () => performance.now() };
let failures = 0;
for (const profile of profiles) {
  const isSample = profile === 'combinations' && values.seeds === undefined;
  failures += await (isSample ? runSample() : runBatch({ ...batch, profile }, deps));
}
print(failures === 0 ? 'no violations' : `${failures} failures`);
process.exit(failures === 0 ? 0 : 1);
