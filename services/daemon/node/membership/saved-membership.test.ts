import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { pathsOf } from '#services/shared/host/paths';
import { readMembership } from './saved-membership.ts';

const paths = pathsOf('/data', '/run');
const files = { load: async () => undefined };

test('node: a leave is killed before its last sync → a power cut after the next start undoes nothing', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const memory = new MemoryDisk();
    memory.place(paths.nodeState, '');
    const disk = memory.mount();
    await disk.removeTree(paths.swarm);
    assert.equal(await readMembership(paths, { disk, files, log: nullLogger }), undefined);
    memory.powerCut(seededRandom(seed));
    assert.deepEqual(memory.paths(), []);
  }
});
