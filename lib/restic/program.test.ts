import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { resticFinder } from './program.ts';

test('finder: restic is missing, fails, then works → three different results', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-restic-'));
  t.after(() => rm(directory, { recursive: true }));
  const path = join(directory, 'restic');
  const finder = resticFinder(directory);
  assert.equal(await finder.find(), undefined);
  await writeFile(path, '#!/bin/sh\necho out of memory >&2; exit 2\n', { mode: 0o755 });
  await assert.rejects(finder.find(), /restic is installed, but .* fails: out of memory$/);
  await writeFile(path, '#!/bin/sh\necho restic 0.14.0\n');
  assert.deepEqual(await finder.find(), { path, version: '0.14.0' });
});
