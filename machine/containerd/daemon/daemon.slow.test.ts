import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { identify, writeIdentity } from '#lib/process-identity';
import { never } from '../../runtime/testing/runtime-suite.ts';
import { privateContainerd } from './testing/private-containerd.ts';

it('hangs, and the first attempt to end it fails → replaced later', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-hung-'));
  const binary = join(folder, 'program');
  await writeFile(binary, '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
  const daemon = privateContainerd(folder, binary);
  const stopping = new AbortController();
  try {
    await assert.rejects(daemon.ensure(never), /it does not answer/);
    const first = daemon.pid;
    // As if it had ended between the check and the signal.
    const kill = context.mock.method(process, 'kill', () => {
      kill.mock.restore();
      throw new Error('kill ESRCH');
    });
    const supervising = daemon.supervise(stopping.signal);
    const endMs = performance.now() + 60_000;
    while (daemon.pid === first && performance.now() < endMs) await nextTurn();
    assert.equal(kill.mock.callCount(), 1);
    assert.notEqual(daemon.pid, first);
    stopping.abort();
    await supervising;
  } finally {
    stopping.abort();
    await daemon.stop();
    await rm(folder, { recursive: true, force: true });
  }
});

it('running at startup but never answers → ended, and a new one started', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-hung-'));
  const hung = spawn('sleep', ['600'], { stdio: 'ignore' });
  const ended = once(hung, 'exit');
  try {
    await once(hung, 'spawn');
    const identity = await identify(hung.pid ?? 0);
    if (identity === undefined) {
      context.skip('needs /proc');
      return;
    }
    const daemon = privateContainerd(folder, 'no-such-program');
    await writeIdentity(daemon.paths.pidFile, identity);
    await writeFile(daemon.paths.logFile, '');
    await assert.rejects(daemon.ensure(never), /no-such-program cannot be started/);
    await ended;
  } finally {
    hung.kill('SIGKILL');
    await rm(folder, { recursive: true, force: true });
  }
});
