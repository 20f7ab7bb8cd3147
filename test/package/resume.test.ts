/** A full run of infra/test.sh leaves out the parts that have passed on the same commit. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { run } from './tools.ts';

const all = ['a', 'b', 'c'];

/** A repository whose stories are `all`. Each story runs the shell code in the variable of its name. */
class Checkout {
  readonly folder: string;
  readonly #log: string;

  private constructor(parent: string) {
    this.folder = join(parent, 'checkout');
    this.#log = join(parent, 'log');
  }

  static async create(t: TestContext): Promise<Checkout> {
    const parent = mkdtempSync(join(tmpdir(), 'shoal-resume-'));
    t.after(() => rmSync(parent, { recursive: true }));
    const checkout = new Checkout(parent);
    await run(['git', 'init', '--quiet', checkout.folder]);
    await checkout.commit('first');
    return checkout;
  }

  git(...args: readonly string[]): Promise<string> {
    const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
    return run(['git', ...identity, '-c', 'commit.gpgsign=false', ...args], {}, this.folder);
  }

  async commit(content: string): Promise<void> {
    writeFileSync(join(this.folder, 'file'), content);
    await this.git('add', 'file');
    await this.git('commit', '--quiet', '--allow-empty', '--message', content);
  }

  /** Runs infra/test.sh without its installations. */
  async test(variables: NodeJS.ProcessEnv = {}, args = ['--full', 'stories']) {
    writeFileSync(this.#log, '');
    const script = `source infra/test.sh
      ROOT=$CHECKOUT
      build_if_stale() { :; }
      list_files() { printf 'apps/stories/%s\\n' ${all.join(' ')}; }
      test/e2e/apps/start.sh() { local name=\${1%.test.ts}; echo "$name" >>"$LOG"; eval "\${!name:-}"; }
      npm() { echo npm >>"$LOG"; }
      IS_COMPLETE=0
      trap conclude EXIT
      run_parts`;
    const environment = { CHECKOUT: this.folder, LOG: this.#log, ...variables };
    const outcome = await run(['bash', '-c', script, 'bash', ...args], environment).then(
      (output) => ({ output, passed: true }),
      (error: { stdout: string }) => ({ output: error.stdout, passed: false }),
    );
    return { ...outcome, ran: readFileSync(this.#log, 'utf8').split('\n').slice(0, -1).sort() };
  }
}

test('resume: a story has failed → only it runs again, and the summary says so', async (t) => {
  const checkout = await Checkout.create(t);
  const a = 'echo noise; echo "skipped: a test"; echo "2 passed, 0 failed, 1 skipped"';
  const first = await checkout.test({ a, b: 'false' });
  assert.deepEqual([first.ran, first.passed], [all, false]);
  assert.match(first.output, /story c\nFAILED .* story b\n/);
  assert.doesNotMatch(first.output, /earlier run|afresh/);
  const second = await checkout.test();
  assert.deepEqual([second.ran, second.passed], [['b'], true]);
  assert.match(second.output, /story a \(in an earlier run\)\n +2 passed.*\n +skipped: a test\n/);
  assert.match(second.output, /^passed .* story b$/m);
  assert.match(second.output, /^2 of these parts had passed/m);
  const third = await checkout.test();
  assert.deepEqual([third.ran, third.passed], [[], true]);
  await run(['bash', '-c', /To start afresh: (.*)/.exec(third.output)?.[1] ?? 'false']);
  assert.deepEqual((await checkout.test()).ran, all);
});

test('resume: the run is interrupted → the stories that were stopped run again', async (t) => {
  const checkout = await Checkout.create(t);
  // `c` gets its turn only when `a` has ended.
  const first = await checkout.test({ b: 'sleep infinity', c: 'kill $$; sleep infinity' });
  assert.equal(first.passed, false);
  assert.match(first.output, /^stopped +story b$/m);
  assert.deepEqual((await checkout.test()).ran, ['b', 'c']);
});

test('resume: another commit or setting → all run, unless the files are the same', async (t) => {
  const checkout = await Checkout.create(t);
  await checkout.test();
  await checkout.commit('first');
  assert.deepEqual((await checkout.test()).ran, []);
  assert.deepEqual((await checkout.test({ SHOAL_LAB_ROOT: 'other' })).ran, all);
  await checkout.commit('second');
  assert.deepEqual((await checkout.test()).ran, all);
});

test('resume: a changed or untracked file → nothing is skipped or recorded', async (t) => {
  const checkout = await Checkout.create(t);
  await checkout.test({ b: 'false' });
  for (const name of ['file', 'untracked']) {
    writeFileSync(join(checkout.folder, name), 'changed');
    const { ran, output } = await checkout.test();
    assert.deepEqual(ran, all);
    assert.match(output, /not a clean commit/);
    await checkout.git('stash', '--quiet', '--include-untracked');
  }
  assert.deepEqual((await checkout.test()).ran, ['b']);
});

test('resume: a file changes during the run → later stories are not recorded', async (t) => {
  const checkout = await Checkout.create(t);
  const change = 'echo changed >"$CHECKOUT/file"';
  const { output } = await checkout.test({ a: change, b: change });
  assert.match(output, /has changed during the run/);
  await checkout.git('stash', '--quiet');
  assert.deepEqual((await checkout.test()).ran, all);
});

test('resume: without --full → a part that a full run has passed runs again', async (t) => {
  const checkout = await Checkout.create(t);
  const both = ['npm', 'npm'];
  assert.deepEqual((await checkout.test({}, ['--full', 'checks'])).ran, both);
  assert.deepEqual((await checkout.test({}, ['--full', 'checks'])).ran, []);
  assert.deepEqual((await checkout.test({}, ['checks'])).ran, both);
});
