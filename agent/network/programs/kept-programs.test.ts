import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { KeptPrograms } from './kept-programs.ts';

const batch = ['-force', '-batch', '-'];

/** `ip` that fails lines with `bad` or `stale` and ends at lines with `exit`. */
function bench(isUsable = true) {
  const clock = new FakeClock();
  const alone: string[] = [];
  const kept: { input: string; isEnded: boolean }[] = [];
  const programs = new KeptPrograms({
    clock,
    run: async (_program, _args, input) => {
      alone.push(input);
      return { code: 0, stdout: '', stderr: '' };
    },
    start: () => {
      const state = { input: '', isEnded: false };
      kept.push(state);
      let [print, ended] = [(_text: string) => {}, () => {}];
      let count = 0;
      return {
        write: (text) => {
          if (!isUsable) return ended();
          for (const line of text.trimEnd().split('\n')) {
            count++;
            if (line === 'exit') return ended();
            if (line.startsWith('end-of-batch')) print(`Object "${line}" is unknown\n`);
            else state.input += `${line}\n`;
            if (line.endsWith('stale')) print('RTNETLINK answers: No such device\n');
            if (/^(bad|end-of-batch)|stale$/.test(line)) print(`Command failed -:${count}\n`);
          }
        },
        onText: (listener) => {
          print = listener;
        },
        onEnd: (listener) => {
          ended = listener;
        },
        end: () => {
          state.isEnded = true;
        },
      };
    },
  });
  const run = (input: string) => programs.run('ip', batch, input);
  const burst = async (): Promise<void> => {
    for (let count = 0; count < 2; count++) await run('first\n');
  };
  return { clock, alone, kept, run, burst };
}

test('kept programs: few batches → a program for each; a burst → one program until it is over', async () => {
  const { clock, alone, kept, run, burst } = bench();
  await burst();
  assert.deepEqual([alone.length, kept.length], [2, 0]);
  const results = await Promise.all([run('a\n'), run('b\n')]);
  assert.deepEqual(
    results.map(({ code }) => code),
    [0, 0],
  );
  assert.deepEqual([alone.length, kept], [2, [{ input: 'a\nb\n', isEnded: false }]]);
  await clock.advanceAsync(5_000);
  assert.equal(kept[0]?.isEnded, true);
  await clock.advanceAsync(1);
  await run('later\n');
  assert.deepEqual([alone.length, clock.pendingCount], [3, 0]);
});

test('kept programs: a line fails → its number in the batch; the next batch gets a new program', async () => {
  const { kept, run, burst } = bench();
  await burst();
  await run('a\nb\n');
  const { code, stderr } = await run('c\nbad\n');
  assert.deepEqual([code, stderr], [1, 'Command failed -:2\n']);
  await run('d\n');
  assert.deepEqual(
    kept.map(({ input }) => input),
    ['a\nb\nc\nbad\n', 'd\n'],
  );
});

test('kept programs: the program takes no commands from its input → one for each batch', async () => {
  const { alone, kept, run, burst } = bench(false);
  await burst();
  for (const input of ['a\n', 'b\n']) assert.equal((await run(input)).code, 0);
  assert.deepEqual([alone.length, kept.length], [4, 1]);
});

test('kept programs: the program ends within a batch → error', async () => {
  const { run, burst } = bench();
  await burst();
  const { code, stderr } = await run('a\nexit\nb\n');
  assert.deepEqual([code, stderr], [1, 'ip has ended before it had read all commands\n']);
});

test('kept programs: the program does not answer → error after a time', async () => {
  const { clock, run, burst } = bench();
  await burst();
  await run('a\n');
  const never = run('exit');
  await settle();
  await clock.advanceAsync(20_000);
  assert.equal((await never).code, 1);
});

test('kept programs: a link is added again → a new program, which knows no old device', async () => {
  const { kept, run, burst } = bench();
  await burst();
  await run('link add a type veth\n');
  await run('link add b type veth\n');
  assert.equal(kept.length, 1);
  await run('link add a type veth\n');
  assert.equal(kept.length, 2);
  await run('link delete a\n');
  await run('link set b up\n');
  assert.equal(kept.length, 3);
});

test('kept programs: another program created a link again → a new one repeats the failed lines', async () => {
  const { alone, run, burst } = bench();
  await burst();
  const { code } = await run('link delete stale\na\nlink set stale\nb\n');
  assert.deepEqual([code, alone.slice(2)], [0, ['\n\nlink set stale\n\n']]);
});
