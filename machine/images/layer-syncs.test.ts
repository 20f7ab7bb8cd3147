import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { Info } from '#proto/gen/containerd/snapshots';
import { never } from '../runtime/testing/runtime-suite.ts';
import { syncedBytesLabel } from './layer-files.ts';
import { LayerSyncs, type LayerSyncsDeps, syncDelayMs } from './layer-syncs.ts';

function twoLayers() {
  const clock = new FakeClock();
  const calls: string[] = [];
  const synced = Promise.withResolvers<number[]>();
  const sync = (directories: string[]): Promise<number[]> => {
    calls.push(`sync ${directories}`);
    return synced.promise;
  };
  const update = async ({ info }: { info: Info }): Promise<number> =>
    calls.push(`${info.name}=${info.labels[syncedBytesLabel]}`);
  const connection = { clients: { snapshots: { update } } };
  const deps = { clock, connection, logger: nullLogger, layerFiles: { sync } };
  const syncs = new LayerSyncs(deps as unknown as LayerSyncsDeps, never);
  syncs.add('a', '/1');
  syncs.add('b', '/2');
  return { syncs, clock, calls, synced };
}

test('layer syncs: two layers → one sync after the delay, and only then their labels', async () => {
  const { syncs, clock, calls, synced } = twoLayers();
  syncs.flushLater();
  await settle();
  assert.equal(calls.length, 0);
  await clock.advance(syncDelayMs);
  await settle();
  assert.deepEqual(calls, ['sync /1,/2']);
  synced.resolve([10, 20]);
  await settle();
  assert.deepEqual(calls, ['sync /1,/2', 'a=10', 'b=20']);
});

test('layer syncs: a layer is unpacked again during the sync → it gets no label', async () => {
  const { syncs, calls, synced } = twoLayers();
  const flushed = syncs.flush();
  syncs.add('b', '/3');
  synced.resolve([10, 20]);
  await flushed;
  assert.deepEqual(calls, ['sync /1,/2', 'a=10']);
  assert.ok(syncs.has('b'));
});

test('layer syncs: the disk fails → the layers are neither trusted nor labelled later', async () => {
  const { syncs, calls, synced } = twoLayers();
  synced.reject(new Error('EIO'));
  await assert.rejects(syncs.flush(), /EIO/);
  await syncs.flush();
  assert.deepEqual(calls, ['sync /1,/2']);
  assert.ok(!syncs.has('a'));
});
