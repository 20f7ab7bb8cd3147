import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ShoalError } from '#lib/errors';
import { settings } from '#model/settings/table';
import { ImageWorld } from './testing/image-world.ts';

test('tag: built on nodes in any order → the last build of the most trusted ones', async () => {
  const ids = fc.shuffledSubarray(['m1', 'm2', 'trusted', 'w1', 'w2', 'ignored', 'typo']);
  const property = fc.property(ids, async (order) => {
    const world = new ImageWorld();
    for (const id of order) {
      const node = await world.addNode(id, {
        labels: /\d/.test(id) ? {} : { [settings.imageTags.name]: id },
      });
      node.seed('app:1', id, { namedAtMs: world.clock.now() });
      await world.clock.advanceAsync(1_000);
    }
    const last = (pattern: RegExp) => order.findLast((id) => pattern.test(id));
    assert.equal((await world.resolve('app:1')).nodeId, last(/^m|^trusted/) ?? last(/^w/) ?? '');
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('tag: taken from a worker, newer on a worker, or a manager is silent → a warning', async () => {
  const world = new ImageWorld();
  const warnings = async () => (await world.resolve('app:1')).warnings.join();
  await world.clock.advanceAsync(1_000);
  const worker = await world.addNode('w1');
  const digest = worker.seed('app:1', 'new', { namedAtMs: world.clock.now() });
  assert.match(await warnings(), /taken from worker w1/);
  const manager = await world.addNode('m1');
  manager.seed('app:1', 'old');
  assert.match(await warnings(), new RegExp(`worker w1 has a newer one: deploy app:1@${digest}`));
  manager.seed('app:1', 'new');
  assert.equal(await warnings(), '');
  (await world.addNode('m2')).find = () => Promise.reject(new ShoalError('unavailable', 'away'));
  assert.match(await warnings(), /node m2 did not answer/);
});

test('tag: a Docker Engine is in the cluster → no digest, but the others still copy', async () => {
  const world = new ImageWorld();
  (await world.addNode('m1')).seed('app:1', 'layer');
  (await world.addNode('w1', { copiesImages: false })).find = () => assert.fail('it is asked');
  assert.equal((await world.resolve('app:1')).image, undefined);
  await world.fetch('app:1');
  assert.equal(world.layer, 'layer');
});

test('tag: a build for each platform → no digest, and a node copies the one that it can run', async () => {
  const world = new ImageWorld();
  const platform = { os: 'linux', architecture: 'arm64', variant: '' };
  (await world.addNode('m1')).seed('app:1', 'arm', { platform });
  (await world.addNode('w1')).seed('app:1', 'amd');
  assert.equal((await world.resolve('app:1')).image, undefined);
  await world.fetch('app:1');
  assert.equal(world.layer, 'amd');
});

test('tag: from Docker, and a service runs it unpinned → no digest until a manager sets it again', async () => {
  const world = new ImageWorld();
  const resolve = async () => (await world.resolve('docker.io/library/app:latest')).image?.digest;
  const manager = await world.addNode('m1');
  const worker = await world.addNode('w1');
  const old = manager.seed('app', 'old', { isTakenOver: true });
  worker.seed('app', 'current', { isTakenOver: true });
  await world.addService(`app:latest@${old}`);
  assert.equal(await resolve(), old, 'a pinned service stays pinned');
  await world.addService('app');
  assert.equal(await resolve(), undefined);
  worker.seed('app', 'built on the worker');
  assert.equal(await resolve(), undefined, "the manager's old build still replaces nothing");
  const built = manager.seed('app', 'built on the manager');
  assert.equal(await resolve(), built);
});

test('tag: no image is chosen → absent only if every node has said that it lacks the tag', async () => {
  const world = new ImageWorld();
  const isAbsent = async (name: string): Promise<boolean> => (await world.resolve(name)).isAbsent;
  const manager = await world.addNode('m1');
  const labels = { [settings.imageTags.name]: 'ignored' };
  (await world.addNode('w1', { labels })).seed('app:1', 'own');
  assert.deepEqual([await isAbsent('app:1'), await isAbsent('app:2')], [false, true]);
  const { find } = manager;
  manager.find = () => Promise.reject(new ShoalError('unavailable', 'no answer'));
  assert.equal(await isAbsent('app:2'), false);
  manager.find = find;
  await world.addNode('engine', { copiesImages: false });
  assert.equal(await isAbsent('app:2'), false);
});
