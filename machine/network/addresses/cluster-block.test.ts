import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { nullLogger } from '#lib/log';
import { loadClusterBlock } from './cluster-block.ts';

test('cluster block: saved → loaded; file missing or damaged → none', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-block-'));
  const path = join(folder, 'block');
  const deps = { disk: systemDisk, log: nullLogger };
  try {
    assert.equal(await loadClusterBlock(path, deps), undefined);
    await writeFile(path, '10.240.4.0/23\n');
    assert.equal(await loadClusterBlock(path, deps), '10.240.4.0/23');
    await writeFile(path, '\0\0');
    assert.equal(await loadClusterBlock(path, deps), undefined);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
