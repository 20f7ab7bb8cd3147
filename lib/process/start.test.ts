import assert from 'node:assert/strict';
import { getEventListeners, once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { programAt } from './programs.ts';
import { mustRun } from './run.ts';
import { type Child, type Launch, signalProcess, smallJob, startProgram } from './start.ts';

const onLinux = { skip: process.platform !== 'linux' && 'needs /proc', timeout: 20_000 };

function startScript(script: string, launch: Launch): Child {
  return startProgram(['sh', '-c', script], { ...launch, stdio: ['pipe', 'pipe', 'ignore'] });
}

test(
  'start: lifetime → the signal at the death of the parent, and the session',
  onLinux,
  async () => {
    const script = 'cut -d" " -f1,6 /proc/$$/stat; exec setpriv --dump';
    const seen = async (lifetime: Launch['lifetime']): Promise<readonly boolean[]> => {
      const output = await mustRun(['sh', '-c', script], {
        ...smallJob,
        lifetime,
        isEnglish: true,
      });
      return [/^Parent death signal: KILL$/m.test(output), /^(\d+) \1\n/.test(output)];
    };
    assert.deepEqual(await seen('with daemon'), [true, false]);
    assert.deepEqual(await seen('unbound'), [false, false]);
    assert.deepEqual(await seen('own session'), [false, true]);
  },
);

test(
  'start: the daemon has an OOM score → only a protected program keeps it',
  onLinux,
  async (t) => {
    const score = '/proc/self/oom_score_adj';
    const own = readFileSync(score);
    t.after(() => writeFileSync(score, own));
    writeFileSync(score, '7');
    const scoreOf = (launch: Launch): Promise<string> =>
      mustRun(['sh', '-c', `cat ${score}`], launch);
    assert.equal(await scoreOf(smallJob), '7\n');
    assert.equal(await scoreOf({ lifetime: 'unbound', memory: 'ordinary' }), '0\n');
    assert.equal(await scoreOf({ lifetime: 'with daemon', memory: 'ordinary' }), '0\n');
  },
);

test('start: wrappers → the program has their process id and descriptor 3', onLinux, async () => {
  const child = startProgram(['sh', '-c', 'echo $$ >&3'], {
    ...{ lifetime: 'with daemon', memory: 'ordinary' },
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
  });
  assert.equal(await text(child.extra), `${await child.started()}\n`);
  assert.equal(await text(child.stdout), '');
  assert.deepEqual(await child.ended, { code: 0, signal: undefined, isLate: false });
});

test('start: a small job → no wrapper', async () => {
  const child = startScript('true', smallJob);
  assert.deepEqual(child.process.spawnargs, ['sh', '-c', 'true']);
  await child.ended;
});

test('start: abort of a program in its own session → its children end too', onLinux, async () => {
  const stop = new AbortController();
  const launch = { ...smallJob, lifetime: 'own session', signal: stop.signal } as const;
  const child = startScript('sleep 600 & echo; wait', launch);
  await once(child.stdout, 'data');
  stop.abort();
  // `sleep` would keep the output open.
  assert.deepEqual(await child.ended, { code: undefined, signal: 'SIGKILL', isLate: false });
});

test('start: abandoned while a child holds the output → ends at once', onLinux, async (t) => {
  const child = startScript('sleep 600 & echo $!; wait', smallJob);
  const [line] = await once(child.stdout, 'data');
  t.after(() => signalProcess(Number(String(line)), 'SIGKILL'));
  child.abandon();
  assert.equal((await child.ended).signal, 'SIGKILL');
});

test('start: program is missing → a kill does nothing, and no listener is left', async () => {
  const { signal } = new AbortController();
  const child = startProgram([programAt('xz', '/no-such-directory/xz')], {
    ...{ ...smallJob, signal },
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  child.kill();
  await assert.rejects(child.started(), /xz is not installed/);
  assert.deepEqual(getEventListeners(signal, 'abort'), []);
});
