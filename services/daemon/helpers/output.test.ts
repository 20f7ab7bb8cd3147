import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { sourceOf } from '#machine/logs/copy-output';

/** Holds a pipe as descriptor 3 without reading it. Its child writes more than the pipe holds. */
const stalledShim = 'exec 3< <(head -c 1000000 /dev/zero; echo last); echo; read -r';

test('shoal-output: the daemon dies within a line → the other stream is copied to its end', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-output-'));
  const shim = spawn('bash', ['-c', stalledShim]);
  const program = ['--conditions=source', join(import.meta.dirname, 'output.ts')];
  const copier = spawn(process.execPath, program, { timeout: 60_000 });
  t.after(() => {
    for (const child of [shim, copier]) child.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  });
  await once(shim.stdout, 'data');
  const path = join(folder, 'stdout');
  const stream = { pid: shim.pid, fd: 3, source: sourceOf(`/proc/${shim.pid}/fd/3`), path };
  copier.stdin.end(`${JSON.stringify(stream)}\n{"pid":`);
  assert.deepEqual(await once(copier, 'exit'), [0, null]);
  assert.ok(readFileSync(path, 'latin1').endsWith(`\n${'\0'.repeat(1_000_000)}last\n`));
});
