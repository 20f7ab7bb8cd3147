/**
 * Runs the fast unit tests in two processes, and the slow ones in two: starting a process per file
 * costs a hundred times more than the tests themselves.
 *
 *   npm test                        the fast ones: *.test.ts without *.slow.test.ts
 *   npm run test:slow               *.slow.test.ts, and all runs of the property tests
 *   npm test -- --all               both kinds side by side, each file once
 *   npm test -- lib manager/state/store   of these, only the files below the given paths
 *   npm run test:slow -- --seed N   property tests with other random histories
 *   npm test -- --all --shard 2/4   the second of four shares of the folders
 *   npm test -- --mutant TEXT       with the mutant whose name contains the text
 *
 * A file that is named in full runs in both. With paths, an uncaught error is reported with the name
 * of its test; without, that would take too long.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { stop } from 'esbuild';
import { editsOf, findMutant } from './mutants/mutant.ts';
import { bundleTests } from './support/bundle-tests.ts';
import { bundled } from './support/bundled.ts';
import { Progress, progressDescriptor } from './support/progress.ts';
import { allRuns } from './support/runs.ts';
import { parseShard } from './support/shard.ts';
import { type Group, groupsOf, shareOf } from './support/test-groups.ts';

const root = join(import.meta.dirname, '..');
const modules = ['lib', 'proto', 'model', 'manager', 'machine', 'agent', 'services', 'test'];
/** Needs root and real containers; `npm run e2e` runs it. */
const excluded = 'test/e2e/';
/** More processes gain little, because each compiles the code again. */
const slowGroups = 2;

function testFiles(): string[] {
  return modules
    .flatMap((module) =>
      readdirSync(join(root, module), { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.test.ts'))
        .map((name) => relative(root, join(root, module, name))),
    )
    .filter((name) => !name.startsWith(excluded))
    .sort();
}

const { values, positionals: wanted } = parseArgs({
  options: {
    slow: { type: 'boolean', default: false },
    all: { type: 'boolean', default: false },
    mutant: { type: 'string' },
    seed: { type: 'string', default: '1' },
    shard: { type: 'string', default: '1/1' },
  },
  allowPositionals: true,
});
const shard = parseShard(values.shard);
if (shard === undefined)
  throw new Error(`--shard ${values.shard}: must be K/N, with K from 1 to N`);
const candidates = shareOf(testFiles(), shard)
  .filter((name) => wanted.length === 0 || wanted.some((prefix) => name.startsWith(prefix)))
  .map((name) => ({
    name,
    isShortened: /support\/(runs|slow-test)/.test(readFileSync(join(root, name), 'utf8')),
  }));
const kind = values.slow ? 'slow' : 'fast';
const groups = groupsOf(candidates, values.all ? 'all' : kind, slowGroups, wanted);
if (groups.length === 0) {
  process.stderr.write(`no ${values.all ? 'unit' : kind} test file below ${wanted.join(', ')}\n`);
  process.exit(1);
}
// Every property test gets a seed: CI must not fail at random for a change that it tests.
if (!Number.isSafeInteger(Number(values.seed))) {
  throw new Error(`--seed ${values.seed}: must be an integer`);
}

const edits = values.mutant === undefined ? [] : editsOf(await findMutant(values.mutant));
const progress = new Progress(groups.flatMap(({ files }) => files).length, {
  now: () => performance.now(),
  print: (line) => process.stdout.write(`${line}\n`),
});

/** Returns the folder of the bundle. It is removed when this process ends. */
async function bundle({ files }: Group): Promise<string> {
  const cache = join(root, 'node_modules/.cache');
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, 'tests-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  await bundleTests(root, files, folder, { edits, reportsProgress: true });
  return folder;
}

/** Returns whether all tests passed. */
async function run({ isSlow }: Group, folder: string): Promise<boolean> {
  const flags = [
    '--disable-warning=ExperimentalWarning',
    '--single-threaded-gc',
    '--conditions=source',
    `--test-reporter=${join(folder, bundled.reporter)}`,
  ];
  const options = [`--tests=${join(folder, bundled.tests)}`, `--seed=${values.seed}`];
  if (wanted.length > 0) options.push('--track');
  const child = spawn(process.execPath, [...flags, join(folder, bundled.start), ...options], {
    stdio: ['inherit', 'inherit', 'inherit', 'pipe'],
    env: isSlow ? { ...process.env, [allRuns]: '1' } : process.env,
  });
  child.stdio[progressDescriptor]?.on('data', (bytes: Buffer) => progress.add(bytes.length));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  const [code, signal] = await once(child, 'close');
  if (signal !== null) {
    process.stdout.write(`FAILED: ${signal} ended the ${isSlow ? 'slow' : 'fast'} tests\n`);
  }
  return code === 0;
}

const bundles = await Promise.all(groups.map(async (each) => [each, await bundle(each)] as const));
// The compiler would keep its memory until the tests end.
await stop();
const passed = await Promise.all(bundles.map(([group, folder]) => run(group, folder)));
process.exit(passed.includes(false) ? 1 : 0);
