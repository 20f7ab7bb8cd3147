/**
 * `npm run e2e [-- --jobs N] [--short] [PREFIX ...]`: runs the end-to-end tests, each file
 * in its own process. Tests mostly wait, so by default two files more than there are processors run
 * in parallel. `--short` leaves out the long files and tests. Needs root.
 *
 * `--shard 2/4` runs the second of four shares of the files. `--list` only prints the files.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { OutputQueue } from '../support/output-queue.ts';
import { parseShard } from '../support/shard.ts';
import { removeLeftovers } from './runner/leftovers.ts';
import { summary } from './runner/report.ts';
import { type Result, runFile } from './runner/run-file.ts';
import { matches, selectFiles, shareOf } from './runner/select.ts';
import { shortRun } from './support/long.ts';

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
    short: { type: 'boolean', default: false },
    shard: { type: 'string', default: '1/1' },
    list: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
const jobs = Number(values.jobs);
if (!Number.isInteger(jobs) || jobs < 1) fail(`--jobs ${values.jobs}: must be a number above 0`);
const shard =
  parseShard(values.shard) ?? fail(`--shard ${values.shard}: must be K/N, with K from 1 to N`);
if (values.short) process.env[shortRun] = '1';
const files = selectFiles(positionals);
const unknown = positionals.filter((prefix) => !files.some((name) => matches(name, prefix)));
if (unknown.length > 0) fail(`no end-to-end test matches ${unknown.join(', ')}`);
const { selected, leftOut } = shareOf(files, shard, values.short);
if (selected.length + leftOut.length === 0) fail(`--shard ${values.shard} has no files`);
if (selected.length === 0) fail(`--short leaves out ${leftOut.join(', ')}: run without it`);
if (values.list) {
  process.stdout.write(`${selected.join('\n')}\n`);
  process.exit(0);
}
if (process.getuid?.() !== 0) {
  fail('the end-to-end tests make namespaces and containers: run them as root');
}

await removeLeftovers();
const results = await runFiles(selected, jobs);
await removeLeftovers();
process.stdout.write(`\n${summary(results, leftOut)}\n`);
process.exitCode = results.every(({ passed }) => passed) ? 0 : 1;
