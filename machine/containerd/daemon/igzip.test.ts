import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { instantClock } from '../../runtime/testing/defaults.ts';
import { never } from '../../runtime/testing/runtime-suite.ts';
import { privateContainerd } from './testing/private-containerd.ts';

test("igzip: installed → containerd's unpigz is igzip; removed → pigz again", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-igzip-'));
  t.after(() => rm(folder, { recursive: true }));
  const scripts = { program: 'unpigz', unpigz: 'echo by pigz', igzip: 'echo by igzip' };
  for (const [name, script] of Object.entries(scripts)) {
    await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  const deps = { clock: instantClock, environment: { PATH: folder } };
  const daemon = privateContainerd(folder, join(folder, 'program'), deps);
  // The error of a start ends with the program's output.
  await assert.rejects(daemon.ensure(never), /by igzip$/);
  await assert.rejects(daemon.ensure(never), /by igzip . by igzip$/);
  await rm(join(folder, 'igzip'));
  await assert.rejects(daemon.ensure(never), /by pigz$/);
});
