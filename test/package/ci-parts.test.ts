/** The jobs of a pull request together run what infra/test.sh runs without arguments. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { root, run } from './tools.ts';

interface Step {
  readonly run?: string;
  readonly with?: { readonly command?: string };
  readonly env?: Readonly<Record<string, string>>;
}

interface Job {
  readonly 'runs-on': string;
  readonly needs?: string;
  readonly if?: string;
  readonly strategy?: {
    readonly matrix: { readonly include: readonly { part: string; command: string }[] };
  };
  readonly steps: readonly Step[];
}

function jobOf(workflow: string, name: string): Job {
  return parse(readFileSync(join(root, `.github/workflows/${workflow}.yml`), 'utf8')).jobs[name];
}

const linesOf = (text: string): string[] => text.split('\n').slice(0, -1);

/** Runs `script` with the functions of infra/test.sh, which gets the arguments. */
async function inScript(script: string, args: readonly string[]): Promise<string[]> {
  return linesOf(await run(['bash', '-c', `source infra/test.sh; ${script}`, 'bash', ...args]));
}

/** The commands that infra/test.sh starts and then waits for. Each ends with `status`. */
function commandsOf(args: readonly string[], status = 0): Promise<string[]> {
  const script = `declare -A started
    start_part() { started[$1]=\${*:2}; }
    follow_part() { echo "\${started[$1]}"; return ${status}; }
    finish_part() { follow_part "$1"; }
    build_if_stale() { :; }
    open_record() { :; }
    run_parts`;
  return inScript(script, args);
}

async function filesOf(flags: readonly string[]): Promise<string[]> {
  const node = [process.execPath, '--conditions=source'];
  return linesOf(await run([...node, 'test/e2e/main.ts', '--list', ...flags]));
}

/** The commands, with the main end-to-end run replaced by its files. */
async function workOf(args: readonly string[]): Promise<string[]> {
  const work: string[] = [];
  for (const command of await commandsOf(args)) {
    const [, flags] = /^npm run --silent e2e -- (.*)/.exec(command) ?? [];
    work.push(...(flags === undefined ? [command] : await filesOf(flags.split(' '))));
  }
  return work;
}

function hostedParts(): string[] {
  const { strategy, steps } = jobOf('tests', 'part');
  assert.equal(steps.at(-1)?.with?.command, `infra/test.sh \${{ matrix.part }}`);
  return strategy?.matrix.include.map(({ part }) => part) ?? [];
}

test('CI: all jobs together → each command and end-to-end file exactly once', async () => {
  const whole = await workOf([]);
  assert.ok(whole.includes('takeover/suite'));
  const hosted: string[] = [];
  for (const part of ['checks', ...hostedParts()]) hosted.push(...(await workOf([part])));
  assert.deepEqual(hosted.sort(), [...new Set(whole)].sort());
});

test('CI: the workflow Checks → runs the commands of the part "checks"', async () => {
  const stubs = ['step() { :; }', 'npm() { echo "npm $*"; }'];
  const commands = await inScript([...stubs, ...(await commandsOf(['checks']))].join(';'), []);
  assert.deepEqual(
    jobOf('checks', 'checks').steps.flatMap((step) => step.run?.match(/^npm run .*/) ?? []),
    commands.map((command) => command.replace(' --silent', '')),
  );
});

test('CI: a part fails → its job fails, and so does the job "tests"', async () => {
  for (const part of hostedParts()) await assert.rejects(commandsOf([part], 1), { stderr: '' });
  const job = jobOf('tests', 'tests');
  const [step] = job.steps;
  assert.deepEqual(
    [job.needs, job.if, step?.env],
    ['part', 'always()', { RESULT: `\${{ needs.part.result }}` }],
  );
  const verdict = ['bash', '-c', step?.run ?? ''];
  await run(verdict, { RESULT: 'success' });
  for (const RESULT of ['failure', 'cancelled']) await assert.rejects(run(verdict, { RESULT }));
});

test('CI: the nightly jobs together → each command of --full exactly once', async () => {
  const nightly: string[] = [];
  for (const { command } of jobOf('nightly', 'tests').strategy?.matrix.include ?? []) {
    const [script, ...args] = command.split(' ');
    assert.equal(script, 'infra/test.sh');
    nightly.push(...(await commandsOf(args)));
  }
  assert.deepEqual(nightly.sort(), (await commandsOf(['--full'])).sort());
});

test('CI: the job on Ubuntu 26.04 → runs the tests of AppArmor, which no other run has', async () => {
  const job = jobOf('nightly', 'apparmor');
  assert.equal(job['runs-on'], 'ubuntu-26.04');
  const script = readFileSync(join(root, job.steps.at(-1)?.with?.command ?? ''), 'utf8');
  const [, flags = ''] = /^npm run --silent e2e -- (.*)/m.exec(script) ?? [];
  assert.ok((await filesOf(flags.split(' '))).includes('systems/apparmor'));
  assert.ok(!(await filesOf([])).includes('systems/apparmor'));
});

test('infra/test.sh: --full → a part for each end-to-end file and each story', async () => {
  const stories = await filesOf(['apps/stories/']);
  assert.deepEqual(
    (await commandsOf(['--full'])).filter((command) => command.endsWith('.test.ts')),
    [
      ...(await filesOf([])).map((name) => `npm run --silent e2e -- ${name}.test.ts`),
      ...stories.map((name) => `test/e2e/apps/start.sh ${basename(name)}.test.ts`),
    ],
  );
  assert.ok(stories.includes('apps/stories/desk-updates'));
  assert.deepEqual(await filesOf(['apps/stories/desk.test.ts']), ['apps/stories/desk']);
});

test('infra/test.sh: a file, story or shard of --full fails → the run fails', async () => {
  for (const part of ['unit', 'e2e', 'stories']) {
    await assert.rejects(commandsOf(['--full', part], 1), { stderr: '' });
  }
});

test('infra/test.sh: --full → ends with Debian testing and the README', async () => {
  const last = ['test/e2e/systems/debian-testing.sh', 'test/package/readme.sh'];
  assert.deepEqual((await commandsOf(['--full'])).slice(-2), last);
  assert.deepEqual(await commandsOf(['--full', 'debian-testing', 'readme']), last);
});

test('infra/test.sh: a wrong part or shard → refused, instead of passing without tests', async () => {
  for (const args of [
    ['units'],
    [''],
    ['readme'],
    ['stories'],
    ['e2e:1'],
    ['e2e:1/2', 'e2e:2/2'],
  ]) {
    await assert.rejects(commandsOf(args), /usage: /, args.join(' '));
  }
  await assert.rejects(filesOf(['--shard', '5/4']), /must be K\/N/);
});
