import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { must } from '#lib/assert';
import { isShoalError, ShoalError } from '#lib/errors';
import { createHealthConfig, createMount, MountType } from '#proto/gen/swarm';
import { networksWaitMs } from './networks-wait.ts';
import { onNetworks } from './testing/records.ts';
import { inWorld, refusal } from './testing/world.ts';

const { signal } = new AbortController();

describe('standalone containers', () => {
  test('create, start, stop, start again, remove → the expected states, and nothing is left', () =>
    inWorld(async (world) => {
      const { standalone } = world;
      const id = await world.create();
      assert.equal(await world.stateOf(id), 'created');
      assert.equal(await standalone.start(id), true);
      assert.equal(await standalone.start(id), false, 'it runs already');
      assert.equal(world.node.network.has(id), true);
      assert.equal(await standalone.stopContainer(id, 0), true);
      assert.equal(await standalone.stopContainer(id, 0), false);
      await world.until('its network is given back', () => !world.node.network.has(id));
      await standalone.start(id);
      assert.equal(await world.stateOf(id), 'running');
      assert.match(
        await refusal(standalone.remove(id, false, true)),
        /^already_exists: cannot remove/,
      );
      await standalone.remove(id, true, true);
      assert.equal(await world.stateOf(id), 'gone');
      assert.equal(world.node.network.has(id), false);
      assert.deepEqual(await world.disk.list('/data/standalone'), []);
      assert.deepEqual(await world.disk.list('/data/containers'), []);
      assert.match(await refusal(standalone.start(id)), /^not_found: No such container/);
    }));

  test('a name that is taken, invalid or missing, an absent image → Docker’s texts', () =>
    inWorld(async (world) => {
      const id = await world.create();
      const conflict = `already_exists: Conflict. The container name "/debug" is already in use by container "${id}"`;
      assert.ok((await refusal(world.create())).startsWith(conflict));
      assert.match(await refusal(world.create({ name: '/x' })), /Invalid container name/);
      const absent = await refusal(world.create({ name: 'other', image: 'nope:1' }));
      assert.equal(absent, 'not_found: No such image: nope:1');
      const mounts = [createMount({ type: MountType.IMAGE, source: 'nope:1', target: '/m' })];
      assert.equal(
        await refusal(world.create({ name: 'other', mounts })),
        'invalid_argument: invalid mount config for type "image": No such image: nope:1: pull it first',
      );
      const nameless = must(world.standalone.find(await world.create({ name: '' })), 'it is made');
      assert.match(nameless.name, /^[a-z]+_[a-z]+$/);
      const both = await Promise.all(
        ['twin', 'twin'].map((name) => refusal(world.create({ name }))),
      );
      assert.equal(both.filter((outcome) => outcome === 'accepted').length, 1);
    }));

  test('the daemon is starting → a start waits for the networks, but not for ever', () =>
    inWorld(async (world) => {
      const id = await world.create();
      await world.crash(false);
      const late = refusal(world.standalone.start(id));
      await world.clock.advanceAsync(networksWaitMs);
      assert.match(await late, /^unavailable: the networks of this node/);
      const started = world.standalone.start(id);
      await world.clock.advanceAsync(networksWaitMs - 1);
      await world.node.announce(world.node.networking);
      assert.equal(await started, true);
    }));

  test('a network of a swarm, outside a swarm → not found, with Docker’s text', () =>
    inWorld(async (world) => {
      await world.node.announce({ ...world.node.networking, swarm: undefined });
      const id = await world.create({ place: onNetworks('net') });
      assert.match(await refusal(world.standalone.start(id)), /^not_found: network net not found/);
    }));

  test('the node has no networks → created and removed, but not started, with the reason', () =>
    inWorld(async (world) => {
      await world.node.announce('changing');
      await world.node.announce('unavailable');
      const id = await world.create();
      assert.match(
        await refusal(world.standalone.start(id)),
        /^unavailable: the networks of this node are unavailable/,
      );
      await world.standalone.remove(id, false, true);
      assert.equal(await world.stateOf(id), 'gone');
    }));

  test('settings changed while it runs → kept by the runtime and after a restart of the daemon', () =>
    inWorld(async (world) => {
      const id = await world.create();
      await world.standalone.start(id);
      const restart = { name: 'always', retriesMax: 0 } as const;
      const { resources } = await world.standalone.update(id, (now) => {
        return { ...now, restart, resources: { ...now.resources, pids: 33 } };
      });
      assert.equal(resources.pids, 33);
      await world.crash();
      assert.deepEqual(world.standalone.find(id)?.restart, restart);
      const info = await world.runtime.containers.inspect(id);
      assert.equal(info?.request.resources.pids, 33);
    }));

  test('waits before the start → resolve at the exit and at the removal', () =>
    inWorld(async (world) => {
      world.program = { exitAfterMs: 100, code: 3 };
      const { standalone } = world;
      const id = await world.create({ autoRemove: true });
      assert.equal(await standalone.wait(id, 'not-running', signal), 0, 'it does not run');
      const ended = standalone.wait(id, 'next-exit', signal);
      const removed = standalone.wait(id, 'removed', signal);
      const gone: string[] = [];
      standalone.onRemoved(({ name }) => gone.push(name));
      await standalone.start(id);
      await world.until('it is gone', async () => (await world.stateOf(id)) === 'gone');
      assert.deepEqual([await ended, await removed], [3, 3]);
      await world.until('the listener hears', () => gone.length === 1);
    }));

  test('--rm of a command that cannot start → refused with the reason, and removed', () =>
    inWorld(async (world) => {
      world.program = { startError: 'no such program' };
      const id = await world.create({ autoRemove: true, place: onNetworks('net') });
      const removed = world.standalone.wait(id, 'removed', signal);
      assert.match(await refusal(world.standalone.start(id)), /cannot be started: no such program/);
      await removed;
      assert.equal(await world.stateOf(id), 'gone');
      assert.deepEqual([world.node.names, world.node.network.has(id)], [[], false]);
    }));

  test('--rm of a container without networks → every waiting client is released', () =>
    inWorld(async (world) => {
      const start = async (prepare: () => unknown): Promise<void> => {
        const id = await world.create({ autoRemove: true });
        const { output } = await world.standalone.attach(id);
        const lines = (async () => {
          for await (const line of output) assert.fail(`no output: ${line.stream}`);
        })();
        const conditions = ['next-exit', 'removed'] as const;
        const codes = conditions.map((condition) => world.standalone.wait(id, condition, signal));
        await prepare();
        assert.notEqual(await refusal(world.standalone.start(id)), 'accepted');
        await lines;
        assert.deepEqual(await Promise.all(codes), [128, 128]);
        assert.equal(await world.stateOf(id), 'gone');
      };
      world.program = { startError: 'no such program' };
      await start(() => undefined);
      world.node.network.refusal = new ShoalError('failed_precondition', 'port 80 is taken');
      await start(() => undefined);
      await start(() =>
        world.node.announce('changing').then(() => world.node.announce('unavailable')),
      );
    }));

  test('a failed start → its reason, and the exit code that shells have for it', () =>
    inWorld(async (world) => {
      world.program = { startError: 'exec: "x": executable file not found in $PATH' };
      const id = await world.create();
      await refusal(world.standalone.start(id));
      const { exitCode, error = '' } = world.standalone.find(id) ?? {};
      assert.equal(exitCode, 127);
      assert.match(error, /not found in \$PATH/);
    }));

  test('output: attached before the start → every line of that run, then the end', () =>
    inWorld(async (world) => {
      world.program = { lines: [{ stream: 'stdout', text: 'hi\n' }], exitAfterMs: 100 };
      const id = await world.create();
      for (let run = 1; run <= 2; run++) {
        const { output } = await world.standalone.attach(id);
        const reading = (async () => {
          const texts: string[] = [];
          for await (const { data } of output) texts.push(Buffer.from(data).toString());
          return texts;
        })();
        await world.standalone.start(id);
        await world.until('it ends', async () => (await world.stateOf(id)) === 'exited');
        assert.deepEqual(await reading, ['hi\n'], `run ${run}`);
        world.clock.advance(1);
      }
    }));
});

test('health: checked while running → unhealthy until a check succeeds; never restarted', () =>
  inWorld(async (world) => {
    const result = { code: 1, output: 'no' };
    world.program = { exec: () => result };
    const healthcheck = createHealthConfig({
      test: ['CMD', 'check'],
      interval: { seconds: 1, nanos: 0 },
      retries: 2,
    });
    const changes: string[] = [];
    world.runtime.watch((event) => event.kind === 'health' && changes.push(event.status));
    const id = await world.run({ healthcheck });
    const status = () => world.standalone.health(id)?.status;
    await world.until('it is watched', () => status() === 'starting');
    await world.until('unhealthy', () => status() === 'unhealthy');
    assert.equal(await world.stateOf(id), 'running');
    result.code = 0;
    await world.until('healthy', () => status() === 'healthy');
    await world.standalone.stopContainer(id, 0);
    assert.equal(status(), undefined);
    assert.deepEqual(changes, ['unhealthy', 'healthy']);
  }));

test('health: the disk is full during a check → checked again later', () =>
  inWorld(async (world) => {
    let isFull = true;
    let checks = 0;
    world.program = {
      exec: () => {
        checks++;
        if (isFull) throw new Error('ENOSPC: no space left on device');
        return { code: 0, output: '' };
      },
    };
    const healthcheck = createHealthConfig({
      test: ['CMD', 'check'],
      interval: { seconds: 1, nanos: 0 },
    });
    const id = await world.run({ healthcheck });
    await world.until('it was checked', () => checks > 0);
    isFull = false;
    await world.until('healthy', () => world.standalone.health(id)?.status === 'healthy');
  }));

test('the runtime disconnects during a creation → the name is free once it is back', () =>
  inWorld(async (world) => {
    const { containers } = world.runtime;
    const { create, remove } = containers;
    const away = async (): Promise<never> => {
      throw new ShoalError('unavailable', 'the runtime is away');
    };
    Object.assign(containers, { create: away, remove: away });
    await assert.rejects(world.create({ name: 'mine' }), { code: 'unavailable' });
    Object.assign(containers, { create, remove });
    const isMade = async (): Promise<boolean> => {
      try {
        await world.create({ name: 'mine' });
        return true;
      } catch (error) {
        if (isShoalError(error, 'already_exists')) return false;
        throw error;
      }
    };
    await world.until('its name is free', isMade);
  }));

test('the record cannot be written when a container ends → its exit is recorded later', () =>
  inWorld(async (world) => {
    world.program = { exitAfterMs: 1_000, code: 3 };
    const id = await world.run();
    world.memory.failNext('write', /json/, 'EISDIR', Number.POSITIVE_INFINITY);
    await world.until('ended', async () => (await world.stateOf(id)) === 'exited');
    // Waits for the lock after the loop.
    await assert.rejects(world.standalone.remove(id, false, false), { code: /EISDIR/ });
    assert.equal(world.standalone.find(id)?.phase, 'up');
    world.memory.clearFaults();
    await world.until('noted', () => world.standalone.find(id)?.phase === 'down');
    assert.equal(world.standalone.find(id)?.exitCode, 3);
  }));

test('standalone containers: in the place of one of Docker → its id and image, once at a time', () =>
  inWorld(async (world) => {
    const first = await world.runtime.containers.inspect(await world.create({ name: 'first' }));
    const image = must(await world.runtime.images.find(first?.image ?? ''), 'it has an image');
    const original = { id: 'd'.repeat(64), imageId: image.configDigest };
    const request = { original, image: 'moved:1' };
    assert.equal(await world.create(request), original.id);
    assert.match(await refusal(world.create(request)), /^already_exists: a container with the id/);
    assert.equal(await world.stateOf(original.id), 'created');
    await world.standalone.remove(original.id, true, false);
    assert.equal(await world.create(request), original.id);
  }));
