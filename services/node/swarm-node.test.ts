import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { seededRandom } from '#lib/random';
import { NodeLock } from './lock/node-lock.ts';
import { removeMembership } from './membership/remove-membership.ts';
import { pathsOf } from './paths.ts';

test('node: leaves its swarm → its secrets are removed, encrypted or not; volumes stay', async () => {
  const memory = new MemoryDisk();
  const disk = memory.mount();
  const paths = pathsOf('/data', '/run');
  const files = ['/data/worker/dependencies', '/data/swarm/state.json', '/run/secrets/container/0'];
  for (const file of [...files, '/data/volumes/v1/file']) memory.place(file, '');
  await removeMembership(paths, { disk, lock: new NodeLock(disk, paths.lock, seededRandom(1)) });
  assert.deepEqual(memory.paths(), ['/data/volumes/v1/file']);
});
