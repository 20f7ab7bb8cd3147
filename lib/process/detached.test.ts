import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, open, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { systemClock } from '../clock.ts';
import { systemDisk } from '../disk/system-disk.ts';
import { poll } from '../poll.ts';
import { identify } from '../process-identity.ts';
import { type DetachedOptions, DetachedProgram, startDetached } from './detached.ts';
import { programAt } from './programs.ts';
import { type Child, killGroup, startProgram } from './start.ts';

const onLinux = { skip: process.platform !== 'linux' && 'needs /proc', timeout: 20_000 };
const patient = { limitMs: 10_000, pauseMs: 1 };

async function pidFileFor(t: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-detached-'));
  t.after(() => rm(folder, { recursive: true }));
  return join(folder, 'pid');
}

function programOf(pidFile: string, options: Partial<DetachedOptions> = {}): DetachedProgram {
  const deps = { clock: systemClock, disk: systemDisk };
  return new DetachedProgram({ pidFile, stopWait: patient, ...options }, deps);
}

/** Resolves with the script's first line. */
async function runScript(t: TestContext, script: string): Promise<[Child, string]> {
  const child = startProgram(['sh', '-c', script], {
    ...{ lifetime: 'own session', memory: 'protected' },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const pid = await child.started();
  t.after(() => killGroup(pid));
  return [child, String(await once(child.stdout, 'data')).trim()];
}

test(
  'detached: started → logs to the file; the next daemon adopts and stops it',
  onLinux,
  async (t) => {
    const pidFile = await pidFileFor(t);
    const log = await open(`${pidFile}.log`, 'a');
    const exited = Promise.withResolvers<void>();
    const launch = { log: log.fd, onExit: exited.resolve };
    const first = programOf(pidFile);
    const script = 'pwd; echo oops >&2; exec sleep 600';
    assert.equal(await first.start(() => startDetached('sh', ['-c', script], launch)), true);
    await log.close();
    const isLogged = async () => (await readFile(`${pidFile}.log`, 'utf8')) === '/\noops\n';
    const hasLogged = await poll(systemClock, patient, isLogged);
    const next = programOf(pidFile);
    assert.deepEqual([await next.isRunning(), next.pid], [true, first.pid]);
    assert.equal(await next.stop(), true);
    // The program is not waited for, so a timer must keep this process alive.
    const timer = systemClock.schedule(patient.limitMs, () => undefined);
    await exited.promise.finally(() => timer.cancel());
    assert.deepEqual([hasLogged, await first.isRunning()], [true, false]);
  },
);

test(
  'detached: pid file of 0.3.0 → adopted; of an earlier boot → left alone',
  onLinux,
  async (t) => {
    const pidFile = await pidFileFor(t);
    const [, pid] = await runScript(t, 'echo $$; exec sleep 600');
    const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[21];
    const record = (bootId: string): string =>
      `{"pid":${pid},"startTicks":${ticks},"bootId":"${bootId}"}\n`;
    const program = programOf(pidFile);
    await writeFile(pidFile, record('earlier'));
    assert.deepEqual([await program.isRunning(), await program.stop()], [false, true]);
    const current = record(readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim());
    await writeFile(pidFile, current);
    assert.deepEqual([await program.isRunning(), program.pid], [true, Number(pid)]);
    assert.equal(await readFile(pidFile, 'utf8'), current);
  },
);

test('detached: stopped → SIGTERM, and SIGKILL only if that is ignored', onLinux, async (t) => {
  const pidFile = await pidFileFor(t);
  for (const [trap, limitMs, signal] of [
    ['', patient.limitMs, 'SIGTERM'],
    ['trap "" TERM;', 0, 'SIGKILL'],
  ] as const) {
    const [child] = await runScript(t, `${trap} echo; exec sleep 600`);
    const program = programOf(pidFile, { stopWait: { ...patient, limitMs } });
    await program.start(child.started);
    await program.stop();
    assert.equal((await child.ended).signal, signal);
  }
});

test('detached: stopped → its children end only with `stopsGroup`', onLinux, async (t) => {
  const pidFile = await pidFileFor(t);
  for (const stopsGroup of [false, true]) {
    const [child, worker] = await runScript(t, 'sleep 600 & echo $!; wait');
    const program = programOf(pidFile, { stopsGroup });
    await program.start(child.started);
    assert.equal(await program.stop(), true);
    // The worker holds the output open.
    if (stopsGroup) await child.ended;
    else assert.notEqual(await identify(Number(worker)), undefined);
  }
});

test('detached: not installed → error with its package, and nothing runs', onLinux, async (t) => {
  const program = programOf(await pidFileFor(t));
  const missing = programAt('haproxy', '/no-such-directory/haproxy');
  const starting = program.start(() => startDetached(missing, []));
  await assert.rejects(starting, { code: 'failed_precondition', message: /install haproxy/ });
  assert.equal(await program.isRunning(), false);
});
