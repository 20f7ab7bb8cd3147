import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Command, programAt } from './programs.ts';
import { mustRun, ProgramFailure, runProgram } from './run.ts';
import { smallJob } from './start.ts';

const sh = (script: string): Command => ['sh', '-c', script];

test('run: input, directory, environment and locale → the program has them', async () => {
  const env = { PATH: '/usr/bin:/bin', LC_ALL: 'de_DE', WORD: 'a' };
  const options = { ...smallJob, input: 'text ', cwd: '/usr', env };
  const script = sh('cat; echo "$(pwd) $WORD $LC_ALL [$HOME]"');
  assert.equal(await mustRun(script, options), 'text /usr a de_DE []\n');
  assert.equal(await mustRun(script, { ...options, isEnglish: true }), 'text /usr a C []\n');
});

test('run: program reads none of a large input → its result', async () => {
  const options = { ...smallJob, input: Buffer.alloc(4_000_000) };
  assert.equal((await runProgram(sh('exit 3'), options)).code, 3);
});

test('run: program fails → the start of its error output, or how it ended', async () => {
  const cases = [
    ['echo " no space " >&2; exit 1', 'no space'],
    ['printf %0900d 0 >&2; exit 1', '0'.repeat(500)],
    ['exit 3', 'sh ended with exit code 3'],
    ['kill -TERM $$', 'sh ended with SIGTERM'],
  ];
  for (const [script = '', message] of cases) {
    await assert.rejects(mustRun(sh(script), smallJob), { name: ProgramFailure.name, message });
  }
});

test('run: output beyond the limit → a failure; error output beyond it → cut off', async () => {
  const options = { ...smallJob, outputBytesMax: 4 };
  assert.equal(await mustRun(sh('printf 1234'), options), '1234');
  await assert.rejects(mustRun(sh('printf 12345'), options), /sh wrote too much output/);
  await assert.rejects(mustRun(sh('exec yes'), options), /sh wrote too much output/);
  const { code, stderr } = await runProgram(sh('printf %0200000d 0 >&2'), options);
  assert.deepEqual([code, stderr], [0, '0000']);
});

test('run: deadline passes → killed, and the failure says so', async () => {
  const running = mustRun(sh('exec sleep 60'), { ...smallJob, deadlineMs: 1 });
  await assert.rejects(running, { message: 'sh timed out' });
});

test('run: signal aborts during the run or before it → its reason', async () => {
  const stop = new AbortController();
  const options = { ...smallJob, signal: stop.signal };
  const running = mustRun(sh('exec sleep 60'), options);
  stop.abort(new Error('enough'));
  await assert.rejects(running, /enough/);
  await assert.rejects(mustRun(sh('true'), options), /enough/);
});

test('run: cannot start → failed_precondition only if an installation helps', async () => {
  await assert.rejects(runProgram([programAt('xz', '/no-such-directory/xz')], smallJob), {
    code: 'failed_precondition',
    message: 'xz is not installed: run "apt-get install xz-utils" on this node',
  });
  await assert.rejects(runProgram(['tar'], { ...smallJob, env: { PATH: '/no-such-directory' } }), {
    code: 'unavailable',
    message: 'tar cannot be run now: spawn tar ENOENT',
  });
  await assert.rejects(runProgram(['xz'], { ...smallJob, cwd: '/no-such-directory' }), {
    code: 'unavailable',
    message: 'xz cannot be run now: /no-such-directory does not exist',
  });
  await assert.rejects(runProgram(['xz', '\0'], smallJob), { code: 'unavailable' });
});
