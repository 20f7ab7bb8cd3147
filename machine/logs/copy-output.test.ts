import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { copyOutput, sourceOf } from './copy-output.ts';

/** Holds a pipe as descriptor 3 without reading it. Its child writes 1 MB, and later a line. */
const stalledShim = `exec 3< <(head -c 1000000 /dev/zero; echo >&2; read -r; echo later)
echo; wait`;

test('stalled output: the disk is full, then has room → the writer never blocks; a note, then its output', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-output-'));
  const shim = spawn('bash', ['-c', stalledShim], { detached: true });
  const pid = shim.pid ?? assert.fail('bash does not start');
  t.after(() => {
    if (shim.exitCode === null) process.kill(-pid, 'SIGKILL');
    rmSync(folder, { recursive: true });
  });
  const path = join(folder, 'stdout');
  symlinkSync('/dev/full', path);
  await once(shim.stdout, 'data');
  const clock = new FakeClock();
  const stream = { pid, fd: 3, source: sourceOf(`/proc/${pid}/fd/3`), path };
  await copyOutput({ ...stream, source: 'pipe:[1]' }, clock);
  const copied = copyOutput(stream, clock);
  // A second copy ends at once.
  await copyOutput(stream, clock);
  await once(shim.stderr, 'data');
  rmSync(path);
  clock.advance(1_000);
  shim.stdin.write('\n');
  await copied;
  const text = readFileSync(path, 'utf8').replaceAll('\0', '');
  assert.equal(text, '\n[output was lost: the disk took no writes]\nlater\n');
  assert.equal(clock.pendingCount, 0);
});
