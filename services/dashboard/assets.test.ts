import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { readAsset } from './assets.ts';

it('dashboard files: a name → its file; a path or a missing build → not found', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-assets-'));
  t.after(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, 'main-A1.js.gz'), 'script');
  assert.equal(String((await readAsset(directory, 'main-A1.js')).gzipped), 'script');
  await assert.rejects(readAsset(join(directory, 'below'), '../main-A1.js'), /has no file/);
  await assert.rejects(readAsset(directory, 'index.html'), /npm run build/);
});
