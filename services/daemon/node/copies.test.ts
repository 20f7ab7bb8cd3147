import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { headStartMs, patienceMs, silentNodeWaitMs } from '#agent/images/missing-image';
import { ShoalError } from '#lib/errors';
import { settle } from '#lib/testing/fake-clock';
import type { MemoryContent } from '#machine/images/content/testing/memory-content';
import { sha256Digest } from '#machine/images/registry-client/registry';
import { callsPerNodeMax, stallMsMax, streamsMax } from '#manager/tasks/images/limits';
import { LocateImageRequest } from '#proto/gen/shoal';
import { TaskState } from '#proto/gen/swarm';
import { makeImage } from '#services/daemon/api/testing/objects';
import { context, ImageWorld } from './testing/image-world.ts';

const layer = Array.from({ length: 200 }, (_, index) => index).join();
const digest = sha256Digest(Buffer.from(layer));
const request = { reference: 'app:1', nodeId: 'w1', digest, offset: 0 };

function dieAfter(content: MemoryContent, chunks: number): void {
  const read = content.read.bind(content);
  let left = chunks;
  content.read = async function* (blob, offset) {
    for await (const chunk of read(blob, offset)) {
      if (left-- <= 0) throw new ShoalError('unavailable', 'the connection was lost');
      yield chunk;
    }
  };
}

test('copy: only a worker has the tag → stored by digest, and shown in the status', async () => {
  const world = new ImageWorld();
  const root = (await world.addNode('w1')).seed('app:1', layer);
  assert.equal((await world.fetch('app:1')).name, `docker.io/library/app@${root}`);
  assert.deepEqual(world.statuses, ['copying image from w1', 'image copied from w1']);
});

test('copy: a digest is only an alias → a manager may supply the image, a worker may not', async () => {
  const world = new ImageWorld();
  const pinned = `app@sha256:${'a'.repeat(64)}`;
  (await world.addNode('w1')).seed(pinned, 'of the worker');
  await assert.rejects(world.fetch(pinned), { code: 'not_found' });
  (await world.addNode('m1')).seed(pinned, layer);
  assert.equal((await world.fetch(pinned)).name, `docker.io/library/${pinned}`);
  assert.equal(world.layer, layer);
  assert.equal((await world.resolve(pinned)).image, undefined);
});

test('copy: no node offers a digest → the leader names those that are down or silent', async () => {
  const world = new ImageWorld();
  const reference = `app@sha256:${'a'.repeat(64)}`;
  const query = LocateImageRequest.create({ reference, taskId: await world.assign(reference) });
  const warnings = async (): Promise<readonly string[]> =>
    (await world.directory.handlers.locate(query, context)).warnings;
  await world.addNode('w1');
  assert.deepEqual(await warnings(), []);
  await world.addNode('w2', { isDown: true });
  assert.deepEqual(await warnings(), ['node w2 did not answer, and may have the image']);
  (await world.addNode('m2')).find = () => Promise.reject(new ShoalError('unavailable', 'away'));
  const [warning = ''] = await warnings();
  assert.equal(warning, 'nodes m2, w2 did not answer, and may have the image');
});

test('copy: the only holder is silent, as after an election → the task waits, but not forever', async () => {
  for (const isPinned of [true, false]) {
    const world = new ImageWorld();
    const holder = await world.addNode('m1');
    const root = holder.seed('app:1', layer);
    holder.seed(`app@${root}`, layer);
    const find = holder.find.bind(holder);
    holder.find = async (...args) => {
      if (world.clock.monotonic() > 1.5 * silentNodeWaitMs) return find(...args);
      throw new ShoalError('unavailable', 'no session');
    };
    const reference = isPinned ? `app@${root}` : 'app:1';
    await assert.rejects(world.fetch(reference, silentNodeWaitMs), { code: 'not_found' });
    await world.fetch(reference, silentNodeWaitMs);
    assert.equal(world.layer, layer);
  }
});

test('copy: the source dies at any chunk → another node sends the rest', async () => {
  const property = fc.property(fc.nat(15), async (chunks) => {
    const world = new ImageWorld();
    const first = await world.addNode('m1');
    first.seed('app:1', layer);
    dieAfter(first, chunks);
    await world.fetch(`app@${(await world.addNode('w1')).seed('other:2', layer)}`);
    assert.deepEqual([world.layer, world.statuses.at(-1)], [layer, 'image copied from w1']);
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

test('copy: the only source dies → a temporary error that names it', async () => {
  const world = new ImageWorld();
  const source = await world.addNode('w1');
  source.seed('app:1', layer);
  dieAfter(source, 8);
  const message = 'cannot copy app:1 from w1: the connection was lost';
  await assert.rejects(world.fetch('app:1'), { code: 'aborted', message });
});

test('copy: a damaged layer → refused, or taken from another node', async () => {
  const world = new ImageWorld();
  const damaged = await world.addNode('m1');
  damaged.seed('app:1', layer);
  damaged.blobs.set(digest, Buffer.from('other'));
  await assert.rejects(world.fetch('app:1'), { code: 'data_loss', message: /from m1/ });
  (await world.addNode('w1')).seed('app:1', layer);
  await world.fetch('app:1');
  assert.equal(world.layer, layer);
});

test('copy: the registry has the image → no copy; it is silent → a copy after a short wait', async () => {
  const world = new ImageWorld();
  const root = (await world.addNode('m1')).seed('app:1', layer);
  world.registry = async () => makeImage('pulled');
  assert.equal((await world.fetch('app:1')).name, 'pulled');
  world.registry = () => Promise.withResolvers<never>().promise;
  assert.match((await world.fetch(`app@${root}`, headStartMs)).name, /@/);
  assert.match((await world.fetch('app:1', headStartMs + patienceMs)).name, /@/);
});

test('copy: the registry withholds a tag → a manager may supply it, a worker may not', async () => {
  const world = new ImageWorld();
  world.registry = () => Promise.reject(new ShoalError('unauthenticated', 'log in'));
  (await world.addNode('w1')).seed('r.test/app:1', 'of the worker');
  await assert.rejects(world.fetch('r.test/app:1'), /log in/);
  (await world.addNode('m1')).seed('r.test/app:1', layer);
  await world.fetch('r.test/app:1');
  assert.equal(world.layer, layer);
});

test('copy: the registry is unreachable → a manager may supply the tag, a worker may not', async () => {
  for (const code of ['unavailable', 'deadline_exceeded'] as const) {
    const world = new ImageWorld();
    world.registry = () => Promise.reject(new ShoalError(code, 'no route'));
    const root = (await world.addNode('w1')).seed('app:1', 'of the worker');
    await assert.rejects(world.fetch('app:1'), new RegExp(`no route; worker w1 .* app:1@${root}`));
    (await world.addNode('m1')).seed('app:1', layer);
    await world.fetch('app:1');
    assert.equal(world.layer, layer);
  }
});

test('access: not the image of an own task that should run, or not its blob → refused', async () => {
  const world = new ImageWorld();
  const source = await world.addNode('w1');
  source.seed('app:1', layer);
  source.seed('own:1', 'own');
  const own = await world.assign('own:1');
  const foreign = await world.assign('app:1', { nodeId: 'w1' });
  const ended = await world.assign('app:1', { desiredState: TaskState.SHUTDOWN });
  const fetch = (taskId: string, reference: string) =>
    world.transfers.fetch({ ...request, taskId, reference }, 'target', context.signal).next();
  for (const taskId of [own, foreign, ended, 'none']) {
    const denied = { code: 'permission_denied' };
    await assert.rejects(fetch(taskId, 'app:1'), denied);
    const query = LocateImageRequest.create({ taskId, reference: 'app:1' });
    await assert.rejects(world.directory.handlers.locate(query, context), denied);
  }
  await assert.rejects(fetch(own, 'own:1'), { code: 'not_found' });
});

test('transfers: callers that do not read → bounded, and they lose their places', async () => {
  const world = new ImageWorld();
  (await world.addNode('w1')).seed('app:1', layer);
  let served = 0;
  const open = async (nodeId: string): Promise<void> => {
    const taskId = await world.assign('app:1', { nodeId });
    await world.transfers.fetch({ ...request, taskId }, nodeId, context.signal).next();
    served++;
  };
  while (served < streamsMax) await open(`n${Math.floor(served / callsPerNodeMax)}`);
  await assert.rejects(open('n0'), { code: 'resource_exhausted' });
  const waiting = open('late');
  await settle();
  await world.clock.advanceAsync(stallMsMax - 1);
  assert.equal(served, streamsMax);
  await world.clock.advanceAsync(1);
  await waiting;
});

test('copies: a deployment has built the image → Docker Hub is not asked, even if no node has it', async () => {
  const world = new ImageWorld();
  const content = await world.addNode('w1');
  const digest = content.seed('shop-web', 'layer');
  let lookups = 0;
  world.registry = () => Promise.reject(new ShoalError('not_found', `lookup ${++lookups}`));
  await world.fetch(`shop-web@${digest}`, 10_000, true);
  assert.deepEqual([world.layer, world.origin], ['layer', 'deployment']);
  content.images.clear();
  assert.equal((await world.resolve(`shop-web@${digest}`)).isAbsent, true);
  await assert.rejects(world.fetch(`shop-web@${digest}`, 10_000, true), /no node has the built/);
  assert.equal(lookups, 0);
  await assert.rejects(world.fetch(`own.test/web@${digest}`, 10_000, true), /lookup 1/);
});
