import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { BootCache } from './boot-cache.ts';

test('boot cache: same boot → kept; next boot or damaged file → empty', async () => {
  const files = new MemoryDisk();
  const open = (stamp: string): Promise<BootCache> => BootCache.open(files.mount(), '/run', stamp);
  const first = await open('boot 1');
  first.passed.add('vxlan');
  await first.save();
  assert.equal((await open('boot 1')).passed.has('vxlan'), true);
  assert.equal((await open('boot 2')).passed.has('vxlan'), false);
  files.place('/run/network-probe.json', '{"stamp":"boot 1","passed":7}');
  assert.equal((await open('boot 1')).passed.has('vxlan'), false);
});
