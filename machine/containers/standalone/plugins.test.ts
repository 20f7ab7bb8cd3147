import assert from 'node:assert/strict';
import { test } from 'node:test';
import { abortable } from '#lib/signal';
import { onNetworks } from './testing/records.ts';
import { inWorld, refusal } from './testing/world.ts';

test('a start waits for a volume plugin that hangs → the node leaves its swarm at once', () =>
  inWorld(async (world) => {
    const asked = Promise.withResolvers<void>();
    const hold = (_: unknown, signal = new AbortController().signal): Promise<never> => {
      asked.resolve();
      return abortable(Promise.withResolvers<never>().promise, signal);
    };
    Object.assign(world, { pluginVolumes: { containers: { hold } } });
    await world.crash();
    const starting = refusal(world.run({ place: onNetworks('net') }));
    await asked.promise;
    await world.standalone.leave();
    assert.match(await starting, /^cancelled: this node has no networks/);
  }));
