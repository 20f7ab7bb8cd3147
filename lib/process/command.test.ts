import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock, within } from '../clock.ts';
import {
  commandOptions,
  commandRunner,
  killedCode,
  neverRejecting,
  runCommand,
} from './command.ts';
import { programAt } from './programs.ts';
import { runAny } from './testing/any-program.ts';

test('command: exits with an error → result has exit code, output and errors', async () => {
  const result = await runCommand('sh', ['-c', 'cat; echo no >&2; exit 3'], 'text');
  assert.deepEqual(result, { code: 3, stdout: 'text', stderr: 'no\n' });
});

test('command: arguments with spaces, quotes and line feeds → passed unchanged', async () => {
  const words = ['a b', "it's", '$HOME `x` "y"', 'two\nlines', ''];
  const { stdout } = await runAny('printf', ['%s|', ...words], '');
  assert.equal(stdout, words.map((word) => `${word}|`).join(''));
});

test('command: many in parallel with large inputs → each gets its own input', async () => {
  const texts = Array.from({ length: 40 }, (_, index) => `${index}`.repeat(index * 5_000));
  const results = await Promise.all(texts.map((text) => runAny('cat', [], text)));
  assert.deepEqual(
    results.map(({ stdout }) => stdout),
    texts,
  );
});

test('command: program not installed → error with its package, or a failed result', async () => {
  const nft = programAt('nft', '/no-such-directory/nft');
  const message = 'nft is not installed: run "apt-get install nftables" on this node';
  const refusal = { code: 'failed_precondition', message };
  await assert.rejects(runCommand(nft, [], 'text'), refusal);
  const result = await neverRejecting(runCommand)(nft, [], '');
  assert.deepEqual(result, { code: 127, stdout: '', stderr: message });
});

test('command: deadline passes → the code and the words of a kill', async () => {
  const run = commandRunner({ ...commandOptions, deadlineMs: 1 });
  const stderr = 'sh was killed by signal 9: it timed out\n';
  assert.deepEqual(await run('sh', ['-c', 'sleep 60'], ''), {
    code: killedCode,
    stdout: '',
    stderr,
  });
});

test('command: too much output while a child keeps running → killed without waiting for the child', async () => {
  const script = 'sleep 5 & head -c 17000000 /dev/zero';
  const result = await within(systemClock, 4_000, runCommand('sh', ['-c', script], ''));
  assert.match(
    result?.stderr ?? 'still running',
    /sh was killed: it wrote more than 16777216 bytes/,
  );
});

test('command: killed by a signal → error names it; a high exit code → no signal', async () => {
  const ended = await runCommand('sh', ['-c', 'kill -TERM $$'], '');
  assert.deepEqual(ended, { code: 143, stdout: '', stderr: 'sh was killed by signal 15\n' });
  const failed = await runCommand('sh', ['-c', 'exit 255'], '');
  assert.deepEqual(failed, { code: 255, stdout: '', stderr: '' });
});

test('command: program opens /dev/stdin → it is a file with the input', async () => {
  const { stdout } = await runCommand('sh', ['-c', 'test -f /dev/stdin && cat /dev/stdin'], 'text');
  assert.equal(stdout, 'text');
});
