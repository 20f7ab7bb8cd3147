/** Runs a batch of seeds and reports failures, speed, and which situations occurred. */
import { parseArgs } from 'node:util';
import { loadProfiles, type SimulationProfile } from './profiles.ts';
import type { RunOptions, RunResult } from './run.ts';

const usage = `usage: npm run sim -- [OPTIONS]
  --profile NAME   raft, store, core or cluster; by default all
  --seed N         the first seed (1)
  --seeds K        the number of seeds (100)
  --first          stop at the first failure
  --trace          print each run as it goes, with the daemons' logs
  --without NAME   leave out a kind of fault; for a cluster also an operation, a feature or "faults"
 for the cluster:
  --nodes N        3 to 9 nodes; by default the seed decides
  --steps A,B,...  take only these steps of the plan
  --no-shrink      do not look for a shorter run after a failure
`;

/** A batch of at least this many seeds fails if it has not seen everything in `mustBeSeen`. */
const seedsForCoverage = 100;
const storyLinesMax = 80;

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function refuse(problem: string): never {
  process.stderr.write(`${problem}\n${usage}`);
  process.exit(2);
}

function numberOf(name: string, text: string, least: number, most = 2 ** 32 - 1): number {
  const isValid = /^\d+$/.test(text) && Number(text) >= least && Number(text) <= most;
  return isValid ? Number(text) : refuse(`--${name} takes ${least} to ${most}, not "${text}"`);
}

function readArguments() {
  try {
    return parseArgs({
      options: {
        profile: { type: 'string' },
        seed: { type: 'string', default: '1' },
        seeds: { type: 'string', default: String(seedsForCoverage) },
        first: { type: 'boolean', default: false },
        trace: { type: 'boolean', default: false },
        without: { type: 'string', multiple: true, default: [] },
        nodes: { type: 'string' },
        steps: { type: 'string' },
        'no-shrink': { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    return refuse(error instanceof Error ? error.message : String(error));
  }
}

const values = readArguments();
const firstSeed = numberOf('seed', values.seed, 0);
const seeds = numberOf('seeds', values.seeds, 1);
const options: RunOptions = {
  without: values.without,
  nodes: values.nodes === undefined ? undefined : numberOf('nodes', values.nodes, 3, 9),
  steps: values.steps?.split(',').map((step) => numberOf('steps', step, 0)),
};

function printFailure(name: string, { seed, violation, trace }: RunResult, steps = options.steps) {
  const flags = [
    ...values.without.map((kind) => ` --without '${kind}'`),
    options.nodes === undefined ? '' : ` --nodes ${options.nodes}`,
    steps === undefined ? '' : ` --steps ${steps.join() || 0}`,
  ];
  if (!values.trace) for (const line of trace.slice(-storyLinesMax)) print(line.slice(0, 600));
  print(`FAIL seed ${seed}: ${violation}`);
  const again = `npm run sim -- --profile ${name} --seed ${seed} --seeds 1${flags.join('')}`;
  print(`     again: ${again} --trace`);
}

async function report(name: string, { shrink }: SimulationProfile, failed: RunResult) {
  if (shrink === undefined || values['no-shrink'] || values.trace) {
    printFailure(name, failed);
    return;
  }
  const shorter = await shrink(failed, options);
  printFailure(name, shorter, shorter.steps);
}

/** Returns the number of failures. */
async function runProfile(name: string, profile: SimulationProfile): Promise<number> {
  const seen = new Map<string, number>();
  const total = { seeds: 0, failed: 0, simulatedMs: 0, events: 0, processorMs: 0 };
  while (total.seeds < seeds && !(values.first && total.failed > 0)) {
    const before = process.cpuUsage();
    const seed = firstSeed + total.seeds++;
    const result = await profile.run(seed, { ...options, ...(values.trace && { onLine: print }) });
    const { user, system } = process.cpuUsage(before);
    total.processorMs += (user + system) / 1_000;
    total.simulatedMs += result.simulatedMs;
    total.events += result.eventCount;
    for (const [what, times] of result.seen) seen.set(what, (seen.get(what) ?? 0) + times);
    if (seeds === 1) print(`trace hash ${result.hash}`);
    if (result.violation === undefined) continue;
    total.failed++;
    await report(name, profile, result);
  }
  const speed = `${Math.round(total.simulatedMs / total.processorMs)} per second of processor time`;
  const simulated = `${Math.round(total.simulatedMs / 1_000)} s simulated (${speed})`;
  print(`${name}: ${total.seeds} seeds, ${simulated}, ${total.events} events`);
  const isWhole = values.without.length === 0 && (values.nodes ?? values.steps) === undefined;
  const wanted = isWhole && total.seeds >= seedsForCoverage ? profile.mustBeSeen : [];
  const missed = wanted.filter((what) => (seen.get(what) ?? 0) === 0);
  for (const what of missed) print(`FAIL never seen: ${what}`);
  for (const [what, times] of [...seen].sort(([a], [b]) => a.localeCompare(b))) {
    print(`  ${what}: ${times}`);
  }
  return total.failed + missed.length;
}

const profiles = await loadProfiles();
let failures = 0;
for (const name of values.profile === undefined ? Object.keys(profiles) : [values.profile]) {
  failures += await runProfile(name, profiles[name] ?? refuse(`there is no profile ${name}`));
}
print(failures === 0 ? 'no violations' : `${failures} failures`);
process.exitCode = failures === 0 ? 0 : 1;
