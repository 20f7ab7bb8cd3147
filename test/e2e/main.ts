/**
 * `npm run e2e [-- --jobs N] [--short] [PREFIX ...]`: runs the end-to-end tests, each file
 * in its own process. Tests mostly wait, so by default two files more than there are processors run
 * in parallel. `--short` leaves out the long files and tests. Needs root.
 */
import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { OutputQueue } from '../support/output-queue.ts';
import { removeLeftovers } from './runner/leftovers.ts';
import { summary } from './runner/report.ts';
import { type Result, runFile } from './runner/run-file.ts';
import { shortRun } from './support/long.ts';

/**
 * The longest files, longest first: a long file that starts last would run alone at the end. Take
 * the order from the table that each run prints at its end.
 */
const longest = [
  'apps/stories/shop',
  'manual/guides',
  'combinations/suite',
  'network/suite',
  'edge/suite',
  'cluster/suite',
  'takeover/suite',
  'volumes/suite',
  'volumes/recovery',
  'cluster/login',
  'cluster/git',
  'cluster/primary',
  'cluster/failures',
  'network/overlay',
  'membership/suite',
];
/** Other files cover these features with fewer hosts or variants, or they seldom change. */
const longFiles = [
  'agent/edge-changes',
  'agent/edge-log',
  'agent/edge-requests',
  'agent/network',
  'agent/overlay-changes',
  'apps/postgres',
  'cluster/chaos',
  'cluster/docker-client',
  'cluster/git',
  'cluster/login',
  'cluster/primary',
  'combinations/suite',
  'edge/dashboard',
  'manual/site',
  'membership/disk',
  'network/overlay',
  'network/resolver',
  'runtime/process',
  'volumes/recovery',
];
/** These files need no cluster and are short. They run last, so that all jobs end together. */
const shortFile = /^(agent|runner|runtime|smoke)\//;
/** These run only if a prefix names them: the examples' long stories, and other systems. */
const onRequest = /^(apps\/stories|systems)\//;
const suffix = '.test.ts';

function selectFiles(prefixes: readonly string[]): string[] {
  const names = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(suffix))
    .map((name) => name.slice(0, -suffix.length))
    .filter((name) =>
      prefixes.length === 0
        ? !onRequest.test(name)
        : prefixes.some((prefix) => name.startsWith(prefix)),
    )
    .sort();
  const first = longest.filter((name) => names.includes(name));
  const last = names.filter((name) => shortFile.test(name));
  return [...first, ...names.filter((name) => ![...first, ...last].includes(name)), ...last];
}

async function runFiles(names: readonly string[], jobs: number): Promise<Result[]> {
  const queue = new OutputQueue((text) => process.stdout.write(text));
  const results: Result[] = [];
  const waiting = [...names];
  const work = async (): Promise<void> => {
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
      results.push(await runFile(name, queue.open()));
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return results;
}

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

const { values, positionals } = parseArgs({
  options: {
    jobs: { type: 'string', default: `${availableParallelism() + 2}` },
    short: { type: 'boolean' },
  },
  allowPositionals: true,
});
const jobs = Number(values.jobs);
if (!Number.isInteger(jobs) || jobs < 1) fail(`--jobs ${values.jobs}: must be a number above 0`);
if (process.getuid?.() !== 0) {
  fail('the end-to-end tests make namespaces and containers: run them as root');
}
if (values.short) process.env[shortRun] = '1';
const files = selectFiles(positionals);
const unknown = positionals.filter((prefix) => !files.some((name) => name.startsWith(prefix)));
if (unknown.length > 0) fail(`no end-to-end test matches ${unknown.join(', ')}`);
const leftOut = values.short ? files.filter((name) => longFiles.includes(name)) : [];
const selected = files.filter((name) => !leftOut.includes(name));
if (selected.length === 0) fail(`--short leaves out ${leftOut.join(', ')}: run without it`);

await removeLeftovers();
const results = await runFiles(selected, jobs);
await removeLeftovers();
process.stdout.write(`\n${summary(results, leftOut)}\n`);
process.exitCode = results.every(({ passed }) => passed) ? 0 : 1;
