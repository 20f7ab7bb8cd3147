/** What a node has acknowledged about a volume holds after a power cut. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { LocalVolumes } from './volumes.ts';

const request = { name: 'db', labels: {}, options: {}, ownerTaskId: '' };

function open(memory: MemoryDisk): LocalVolumes {
  const deps = { clock: new FakeClock(), disk: memory.mount(), readMounts: async () => '' };
  return new LocalVolumes({ directory: '/volumes' }, deps);
}

/** Runs `history` and cuts the power, with several choices of what is lost. */
async function afterPowerCuts(
  history: (volumes: LocalVolumes, memory: MemoryDisk) => Promise<void>,
): Promise<LocalVolumes[]> {
  const results: LocalVolumes[] = [];
  for (let seed = 0; seed < 10; seed++) {
    const memory = new MemoryDisk();
    await history(open(memory), memory);
    memory.powerCut(seededRandom(seed));
    results.push(open(memory));
  }
  return results;
}

test('create: repeated after an attempt that did not sync the record → the volume survives', async () => {
  const results = await afterPowerCuts(async (volumes, memory) => {
    await memory.mount().makeDurableDirectory('/volumes/db/_data');
    memory.failNext('syncDirectory', /db$/);
    await assert.rejects(volumes.create(request), /EIO/);
    await volumes.create(request);
  });
  for (const volumes of results) assert.equal((await volumes.inspect('db')).damage, undefined);
});

for (const isInterrupted of [false, true]) {
  const when = isInterrupted ? 'at the second attempt' : 'again';
  test(`create: a removed volume is created ${when} → it no longer counts as removed`, async () => {
    const results = await afterPowerCuts(async (volumes, memory) => {
      await volumes.create(request);
      await volumes.remove('db', []);
      if (isInterrupted) {
        memory.failNext('remove', /\.removed/);
        await assert.rejects(volumes.create(request), /EIO/);
      }
      await volumes.create(request);
    });
    for (const volumes of results) assert.deepEqual(await volumes.removals(), []);
  });
}
