import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { settle } from '#lib/testing/fake-clock';
import { createMount, MountType } from '#proto/gen/swarm';
import { onNetworks } from './testing/records.ts';
import { inWorld } from './testing/world.ts';

const { signal } = new AbortController();

describe('restart policies', () => {
  const always = { restart: { name: 'always', retriesMax: 0 } } as const;

  test('always → restarts after each exit with growing pauses, and keeps its networks', () =>
    inWorld(async (world) => {
      const id = await world.run({ ...always, place: onNetworks('net') });
      for (let round = 1; round <= 3; round++) {
        world.runtime.end(id, 1);
        await world.until('noted', () => world.standalone.find(id)?.restarts === round);
        assert.deepEqual(world.node.names, ['debug net']);
        await world.until('back', async () => (await world.stateOf(id)) === 'running');
      }
      assert.equal(world.node.requests.length, 1, 'managers were asked once');
      await world.standalone.stopContainer(id, 0);
      await world.until('given back', () => world.node.names.length === 0);
      await world.clock.advanceAsync(200_000);
      assert.equal(await world.stateOf(id), 'exited', 'a user has stopped it');
    }));

  test('on-failure:2 → two restarts; a wait resolves at the next exit', () =>
    inWorld(async (world) => {
      world.program = { exitAfterMs: 10, code: 7 };
      const id = await world.create({ restart: { name: 'on-failure', retriesMax: 2 } });
      await world.standalone.start(id);
      const next = world.standalone.wait(id, 'not-running', signal);
      await world.until('it is started again', () => world.standalone.find(id)?.restarts === 1);
      assert.equal(await next, 7);
      await world.until('over', () => world.standalone.find(id)?.phase === 'down');
      assert.equal(world.standalone.find(id)?.restarts, 2);
    }));

  test('killed by a user → stays down; the daemon starts → always brings it back', () =>
    inWorld(async (world) => {
      const id = await world.run(always);
      await world.standalone.kill(id, 'SIGKILL');
      assert.deepEqual(
        [await world.stateOf(id), world.standalone.find(id)?.phase],
        ['exited', 'down'],
      );
      await world.crash();
      await world.until('back', async () => (await world.stateOf(id)) === 'running');
    }));

  test('removed between two runs → refused without force', () =>
    inWorld(async (world) => {
      const id = await world.run(always);
      world.runtime.end(id, 1);
      await assert.rejects(world.standalone.remove(id, false, false), /container is restarting/);
    }));

  test('killed between two runs → not restarted', () =>
    inWorld(async (world) => {
      const id = await world.run(always);
      for (let round = 1; round <= 3; round++) {
        world.runtime.end(id, 1);
        await world.until('noted', () => world.standalone.find(id)?.restarts === round);
        if (round < 3)
          await world.until('back', async () => (await world.stateOf(id)) === 'running');
      }
      await world.standalone.kill(id, '');
      assert.equal(world.standalone.find(id)?.phase, 'down');
      await world.clock.advanceAsync(200_000);
      assert.equal(await world.stateOf(id), 'exited');
    }));

  test('killed with its own stop signal, in any spelling → stays down', () =>
    inWorld(async (world) => {
      for (const spelled of ['INT', 'sigint', '2']) {
        const id = await world.run({ ...always, name: `by-${spelled}`, stopSignal: 'SIGINT' });
        await world.standalone.kill(id, spelled);
        await world.until('noted', () => world.standalone.find(id)?.seenExit !== '');
        assert.equal(world.standalone.find(id)?.phase, 'down', spelled);
      }
    }));
});

test('restart of a container with --rm → it stays, until it ends by itself', () =>
  inWorld(async (world) => {
    const id = await world.run({ autoRemove: true });
    await world.standalone.restart(id, 0);
    for (let round = 0; round < 20; round++) await settle();
    assert.equal(await world.stateOf(id), 'running');
    await world.standalone.stopContainer(id, 0);
    await world.until('it is gone', async () => (await world.stateOf(id)) === 'gone');
  }));

describe('after a crash of the daemon', () => {
  test('it kept running → its networks are managed again, without a start', () =>
    inWorld(async (world) => {
      const id = await world.run({ place: onNetworks('net') });
      const before = await world.runtime.containers.inspect(id);
      await world.crash();
      await world.until('adopted', () => world.node.network.attached.has(id));
      assert.deepEqual(await world.runtime.containers.inspect(id), before);
      assert.equal(world.node.requests.length, 1);
      assert.equal(world.standalone.presence.isUp(id), true);
    }));

  test('its adoption fails after it was attached → the rest is tried again', () =>
    inWorld(async (world) => {
      await world.run();
      let attempts = 0;
      world.node.network.publish = async () => {
        if (++attempts === 1) throw new ShoalError('unavailable', 'the kernel is out of memory');
        return [];
      };
      await world.crash();
      await world.until('its ports are published', () => attempts === 2);
    }));

  test('its attachments are not known yet → a disconnect is refused, and works later', () =>
    inWorld(async (world) => {
      const id = await world.run({ place: onNetworks('net') });
      await world.crash(false);
      await assert.rejects(world.standalone.disconnect(id, 'net'), { code: 'unavailable' });
      await world.node.announce(world.node.networking);
      await world.standalone.disconnect(id, 'net');
      assert.deepEqual(world.node.names, []);
    }));

  test('the daemon died during a creation → nothing is left of the container', () =>
    inWorld(async (world) => {
      const mounts = [createMount({ type: MountType.VOLUME, target: '/data' })];
      const id = await world.create({ mounts });
      await world.standalone.stop();
      await world.runtime.containers.remove(id);
      await world.boot();
      await world.until('dropped', () => world.standalone.find(id) === undefined);
      assert.deepEqual(await world.disk.list('/data/volumes'), []);
    }));

  test('a container with --rm ended meanwhile → removed, even without networks', () =>
    inWorld(async (world) => {
      const id = await world.run({ autoRemove: true });
      await world.standalone.stop();
      world.runtime.end(id, 0);
      await world.boot(false);
      await world.until('gone', async () => (await world.stateOf(id)) === 'gone');
    }));

  test('power failure → its policy restarts it once there are networks, attached as before', () =>
    inWorld(async (world) => {
      const restart = { name: 'unless-stopped', retriesMax: 0 } as const;
      const id = await world.run({ restart, place: onNetworks('net') });
      await world.standalone.stop();
      world.runtime.end(id, 137);
      await world.boot(false);
      await world.until('noted', () => world.standalone.find(id)?.seenExit !== '');
      assert.equal(await world.stateOf(id), 'exited');
      await world.node.announce(world.node.networking);
      await world.until('back', async () => (await world.stateOf(id)) === 'running');
      assert.deepEqual([world.node.requests.length, world.node.names], [1, ['debug net']]);
    }));

  test('the node leaves its swarm → containers on its networks stop until the next one, others continue', () =>
    inWorld(async (world) => {
      const restart = { name: 'always', retriesMax: 0 } as const;
      const onNet = { place: onNetworks('net') };
      const ids = [
        await world.run({ restart, ...onNet }),
        await world.run({ name: 'other', ...onNet }),
        await world.run({ name: 'own' }),
      ];
      await world.standalone.leave();
      const states = async () => (await Promise.all(ids.map((id) => world.stateOf(id)))).join();
      assert.equal(await states(), 'exited,exited,running');
      world.node.attached = [];
      await world.node.announce({ ...world.node.networking, swarm: undefined });
      for (let round = 0; round < 20; round++) await settle();
      assert.equal(await states(), 'exited,exited,running', 'there is no such network yet');
      await world.node.announce(world.node.networking);
      await world.until('back', async () => (await states()) === 'running,exited,running');
    }));
});
