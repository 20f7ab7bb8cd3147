import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import type { Volume } from '#machine/volumes/volumes';
import { lookMsMax, UnwrittenVolumes } from './unwritten-volumes.ts';

test('unwritten volumes: files arrive, are written to, and cannot be read → the list follows', async () => {
  const clock = new FakeClock();
  let state: 'empty' | 'carried' | 'written' | 'unreadable' = 'empty';
  let [offer, reads, changes] = [(): void => {}, 0, 0];
  const loop = new UnwrittenVolumes({
    ...{ clock, log: nullLogger, onChange: () => void changes++ },
    volumes: { list: async () => [{ name: 'conf' } as Volume], watch: () => () => {} },
    carriedVolumes: {
      watch: (listener) => {
        offer = listener;
        return () => {};
      },
      isUnwritten: async () => {
        reads++;
        if (state === 'unreadable') throw new Error('input/output error');
        return state === 'carried';
      },
    },
  });
  const namesAfter = async (next: typeof state): Promise<string> => {
    state = next;
    await clock.advanceAsync(2 * lookMsMax);
    return loop.names.join();
  };
  loop.start();
  assert.equal(await namesAfter('empty'), '');
  offer();
  assert.equal(await namesAfter('carried'), 'conf');
  assert.equal(await namesAfter('unreadable'), '');
  assert.equal(await namesAfter('carried'), 'conf');
  assert.equal(await namesAfter('written'), '');
  const before = reads;
  await namesAfter('written');
  assert.deepEqual([reads, changes], [before, 4], 'a written volume is not read again');
  await loop.stop();
});
