import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { onNetworks } from './testing/records.ts';
import { inWorld, refusal } from './testing/world.ts';

describe('swarm networks', () => {
  test('several → attached before the start, by name, with outgoing traffic unless all are internal', () =>
    inWorld(async (world) => {
      const id = await world.create({ place: onNetworks('net', 'internal1') });
      world.program = {};
      await world.standalone.start(id);
      assert.deepEqual(
        world.node.requests.map(({ target, containerName }) => `${containerName} ${target}`),
        ['debug net', 'debug internal1'],
      );
      assert.equal(world.node.network.reaches.get(id)?.isInternal, false);
      const inner = await world.run({ name: 'inner', place: onNetworks('internal1') });
      assert.equal(world.node.network.reaches.get(inner)?.isInternal, true);
    }));

  test('the second one is refused → the start fails with the reason, and nothing stays attached', () =>
    inWorld(async (world) => {
      world.node.refusals.set('closed', new ShoalError('permission_denied', 'not attachable'));
      const id = await world.create({ place: onNetworks('net', 'closed') });
      assert.equal(await refusal(world.standalone.start(id)), 'permission_denied: not attachable');
      assert.equal(await world.stateOf(id), 'created');
      assert.deepEqual([world.node.names, world.node.network.has(id)], [[], false]);
      assert.equal(world.standalone.find(id)?.error, 'not attachable');
    }));

  test('no managers during a restart by policy → reports the reason, and starts with them', () =>
    inWorld(async (world) => {
      const restart = { name: 'always', retriesMax: 0 } as const;
      const id = await world.run({ restart, place: onNetworks('net') });
      world.node.attached = [];
      world.node.refusals.set('net', new ShoalError('unavailable', 'no manager is known'));
      world.runtime.end(id, 1);
      await world.until('said', () => world.standalone.find(id)?.error === 'no manager is known');
      world.node.refusals.clear();
      await world.until('back', async () => (await world.stateOf(id)) === 'running');
      assert.equal(world.standalone.find(id)?.error, '');
    }));

  test('an attachment was removed while the node was away → the container gets another one', () =>
    inWorld(async (world) => {
      await world.run({ place: onNetworks('net') });
      world.node.attached = [];
      world.node.refusals.set('net', new ShoalError('unavailable', 'no leader'));
      await world.crash();
      await world.until('asked', () => world.node.requests.length > 2);
      world.node.refusals.clear();
      await world.until('back', () => world.node.names.join() === 'debug net');
    }));

  test('disconnected from the node’s own network and connected again → no traffic, then as before', () =>
    inWorld(async (world) => {
      const { standalone } = world;
      const ports = [{ protocol: 'tcp', publishedPort: 80, targetPort: 80 }] as const;
      const id = await world.run({ place: { ...onNetworks(), ports } });
      const bridge = { target: 'bridge', aliases: [], addresses: [] };
      assert.match(await refusal(standalone.connect(id, bridge)), /^already_exists/);
      const seen = () => {
        const published = world.node.network.find(id)?.ports.length;
        return { ...world.node.network.reaches.get(id), published };
      };
      await standalone.disconnect(id, 'bridge');
      assert.deepEqual(seen(), { isInternal: true, isBridged: false, published: 0 });
      assert.match(await refusal(standalone.disconnect(id, 'bridge')), /is not connected/);
      await standalone.connect(id, bridge);
      assert.deepEqual(seen(), { isInternal: false, isBridged: true, published: 1 });
      await standalone.connect(id, { ...bridge, target: 'internal1' });
      assert.equal(seen().isInternal, false, 'its outgoing traffic uses the other network');
    }));

  test('connect before the start → replaces the settings; disconnect → the words that Terraform knows', () =>
    inWorld(async (world) => {
      const { standalone } = world;
      const id = await world.create({ place: onNetworks('net', 'internal1') });
      const wanted = { target: 'net', aliases: ['db'], addresses: [] };
      await standalone.connect(id, wanted);
      const [first, ...others] = standalone.find(id)?.place.networks ?? [];
      assert.deepEqual([first, others.map(({ target }) => target)], [wanted, ['internal1']]);
      const refused = await refusal(standalone.disconnect(id, 'bridge'));
      assert.match(refused, /is not connected to the network bridge$/);
    }));

  test('connect and disconnect → at once while it is up, and at each later start', () =>
    inWorld(async (world) => {
      const { standalone } = world;
      const id = await world.run();
      const wanted = { target: 'extra', aliases: ['db'], addresses: [] };
      await standalone.connect(id, wanted);
      assert.deepEqual(world.node.names, ['debug extra']);
      assert.match(await refusal(standalone.connect(id, wanted)), /^already_exists: endpoint with/);
      await standalone.restart(id, 0);
      assert.deepEqual(world.node.names, ['debug extra']);
      await standalone.disconnect(id, 'extra');
      assert.deepEqual(world.node.names, []);
      assert.match(
        await refusal(standalone.disconnect(id, 'extra')),
        /is not connected to network/,
      );
    }));
});
