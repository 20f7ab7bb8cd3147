import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { onNetworks } from './testing/records.ts';
import { inWorld } from './testing/world.ts';

describe('a lent network', () => {
  test('the work fails → it was attached, and is not any more', () =>
    inWorld(async ({ standalone, node }) => {
      const work = (): Promise<never> => Promise.reject(new Error(`on ${node.names.length}`));
      await assert.rejects(standalone.withNetwork('build', onNetworks('net'), work), /on 1/);
      assert.deepEqual([node.names, standalone.presence.ids()], [[], []]);
    }));

  test('the daemon crashes → the next one discards it', () =>
    inWorld(async (world) => {
      const started = Promise.withResolvers<void>();
      void world.standalone.withNetwork('build', onNetworks('net'), () => {
        started.resolve();
        return Promise.withResolvers<void>().promise;
      });
      await started.promise;
      assert.equal(world.standalone.presence.ids().length, 1);
      await world.crash();
      await world.until('discarded', () => world.standalone.presence.ids().length === 0);
    }));
});
