import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { BootCache } from './boot-cache.ts';

test('boot cache: same boot → kept; next boot or damaged file → empty', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-probe-'));
  try {
    const first = await BootCache.open(directory, 'boot 1');
    first.passed('vxlan');
    await first.save();
    assert.equal((await BootCache.open(directory, 'boot 1')).hasPassed('vxlan'), true);
    assert.equal((await BootCache.open(directory, 'boot 2')).hasPassed('vxlan'), false);
    await writeFile(join(directory, 'network-probe.json'), '{"stamp":"boot 1","passed":7}');
    assert.equal((await BootCache.open(directory, 'boot 1')).hasPassed('vxlan'), false);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
});
