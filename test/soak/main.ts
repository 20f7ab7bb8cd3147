/**
 * `npm run soak [-- --minutes N] [--seed N] [--keep]`: the examples serve clients while deployments,
 * releases, backups, drains and faults follow each other at random. It first fills the managers'
 * bounded stores, and at the end judges what the hosts use. `--keep` leaves the lab of a failed run
 * up until Ctrl-C. Needs root.
 */
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { systemClock } from '#lib/clock';
import { type Random, seededRandom } from '#lib/random';
import { AppsLab, deadlineMs } from '../e2e/apps/lab.ts';
import { removeLeftovers } from '../e2e/runner/leftovers.ts';
import { environmentOf, errorLines, logFolder } from '../e2e/support/daemon-logs.ts';
import { waitFor } from '../e2e/support/wait.ts';
import { renderTable } from '../measure/table.ts';
import { Examples, images } from './examples.ts';
import { fillStores } from './fill.ts';
import { type Level, leftoversOf, levelsOf, type Sample } from './levels.ts';
import { peersOfRestarted, type Step, shuffled, steps, taskHosts } from './steps.ts';

/** `status` lists a crash loop for up to ten minutes after the last crash. */
const healingMs = 12 * 60_000;

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

const { values: options } = parseArgs({
  options: {
    minutes: { type: 'string', default: '120' },
    seed: { type: 'string', default: '1' },
    keep: { type: 'boolean' },
  },
});
for (const name of ['minutes', 'seed'] as const) {
  if (!/^[1-9]\d{0,8}$/.test(options[name])) {
    fail(`--${name} ${options[name]}: must be a whole number from 1 to 999999999`);
  }
}
if (process.getuid?.() !== 0) fail('the soak test makes namespaces and containers: run it as root');

await removeLeftovers();
const logs = logFolder('soak');
rmSync(logs, { recursive: true, force: true });
mkdirSync(logs, { recursive: true });
Object.assign(process.env, environmentOf(logs));

const lab = new AppsLab(2, 3);
lab.environment.NODE_OPTIONS = `--import=${new URL('testdata/heap-probe.mjs', import.meta.url)}`;
const examples = new Examples(lab);
const findings: string[] = [];

function now(): string {
  return new Date(systemClock.now()).toISOString();
}

function say(text: string): void {
  process.stdout.write(`${now().slice(11, 19)} ${text}\n`);
}

/** Records a failure and goes on, so that one run of hours shows all of them. */
async function check(what: string, work: () => Promise<unknown>): Promise<void> {
  try {
    await work();
  } catch (error) {
    findings.push(what);
    say(`FAILED: ${what}: ${error}`);
  }
}

async function measure(...flags: readonly string[]): Promise<Sample> {
  const script = join(import.meta.dirname, 'measure.sh');
  const sample: Record<string, Record<string, number>> = {};
  const leader = await lab.leader('m1');
  for (const host of lab.hosts) {
    const lines = (await lab.mustExec(host, script, lab.path(host), ...flags)).trim().split('\n');
    const pairs = [...lines.map((line) => line.split(' ')), ['leads', host === leader]];
    sample[host] = Object.fromEntries(pairs.map(([name, value]) => [name, Number(value)]));
  }
  appendFileSync(join(logs, 'samples.jsonl'), `${JSON.stringify({ at: now(), sample })}\n`);
  return sample;
}

/**
 * Returns what the new hosts use. The last ones to join need a moment for the ingress network, and the
 * kernel adds the routes of an IPv6 address only after it has checked for duplicates.
 */
function measureNewHosts(): Promise<Sample> {
  return waitFor('all hosts have the same number of network objects', deadlineMs, async () => {
    const sample = await measure('--all');
    const counts = new Set(Object.values(sample).map((use) => use['network-objects']));
    return counts.size === 1 ? sample : undefined;
  });
}

async function take(step: Step, random: Random): Promise<void> {
  const picked: unknown[] = [];
  const pick = <T>(choices: readonly T[]): T => {
    const choice = choices[random.integer(choices.length)] ?? assert.fail('no choice');
    picked.push(choice);
    return choice;
  };
  try {
    const failures = await examples.failuresIn(() => step.run(examples, pick));
    for (const [name, errors] of Object.entries(failures))
      picked.push(`${errors.length} ${name} failed`);
    const noticed = (step.spares ?? []).flatMap((name) =>
      (failures[name] ?? []).map((error) => `${name}: ${error}`),
    );
    assert.deepEqual(noticed, []);
  } finally {
    say([step.name, ...picked].join(', '));
  }
}

function show(titles: readonly string[], levels: readonly Level[]): void {
  const rows = levels.map(({ name, host, values, isGood }) => [
    name,
    host,
    ...values.map(String),
    isGood ? '' : 'TOO MUCH',
  ]);
  process.stdout.write(`\n${renderTable(['resource', 'host', ...titles, ''], rows, 2)}\n`);
  for (const { name, host } of levels.filter(({ isGood }) => !isGood)) {
    findings.push(`${name} of ${host}`);
  }
}

/** Removes the examples with their data and images. Returns what the hosts use then. */
async function emptyHosts(empty: Sample): Promise<Sample> {
  await examples.remove();
  let sample: Sample = {};
  // Nodes remove networks and containers in the background, and the leader backs up the new state.
  // The table shows what has stayed.
  await waitFor('the hosts are empty', healingMs, async () => {
    for (const host of lab.hosts) {
      await lab.mustDocker(host, 'system', 'prune', '--all', '--force');
      // A prune keeps the copies that moves have set aside.
      const volumes = (await lab.mustDocker(host, 'volume', 'ls', '-q')).match(/\S+/g) ?? [];
      if (volumes.length > 0) await lab.mustDocker(host, 'volume', 'rm', ...volumes);
    }
    sample = await measure('--all');
    return leftoversOf(empty, sample).every(({ isGood }) => isGood);
  }).catch((error) => say(`${error}`));
  return sample;
}

async function soak(): Promise<void> {
  await lab.start();
  const empty = await measureNewHosts();
  say(`filled the bounded stores: ${await fillStores(lab)}`);
  await lab.loadApps(...images);
  await examples.deploy();
  await examples.startClients();
  say(`the examples run in ${lab.directory}`);

  const random = seededRandom(Number(options.seed));
  const order = shuffled(random);
  const samples: Sample[] = [];
  const end = performance.now() + Number(options.minutes) * 60_000;
  let count = 0;
  // Each step occurs at least once, however short the run or slow the machine.
  for (; count < steps.length || performance.now() < end; count++) {
    const step = order.next().value;
    await check(`step ${count + 1}, ${step.name}`, () => take(step, random));
    await check(`sample ${count + 1}`, async () => samples.push(await measure()));
  }

  say(`${count} steps; acknowledged: ${examples.acknowledged()}`);
  show(['first third', 'second', 'last'], levelsOf(samples, peersOfRestarted));
  await check('metrics', () => examples.awaitMetrics(taskHosts));
  await check('status', () => waitFor('no problem', healingMs, () => lab.cli('status')));
  show(['new', 'emptied'], leftoversOf(empty, await emptyHosts(empty)));
}

await check('the run', soak);
examples.stopClients();
if (options.keep && findings.length > 0) {
  say(`the lab stays in ${lab.directory} until Ctrl-C`);
  const interrupted = new AbortController();
  process.once('SIGINT', () => interrupted.abort());
  await sleep(2 ** 31 - 1, undefined, { signal: interrupted.signal }).catch(() => {});
}
await lab.down();
for (const line of errorLines(logs)) process.stdout.write(`${line}\n`);
say(`logs and samples are in ${logs}`);
say(findings.length === 0 ? 'passed' : `FAILED: ${findings.join('; ')}`);
process.exit(findings.length === 0 ? 0 : 1);
