import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { loadClusterBlock } from './cluster-block.ts';

test('cluster block: saved → loaded; file missing or damaged → none', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-block-'));
  const path = join(folder, 'block');
  try {
    assert.equal(await loadClusterBlock(path, nullLogger), undefined);
    await writeFile(path, '10.240.4.0/23\n');
    assert.equal(await loadClusterBlock(path, nullLogger), '10.240.4.0/23');
    await writeFile(path, '\0\0');
    assert.equal(await loadClusterBlock(path, nullLogger), undefined);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
