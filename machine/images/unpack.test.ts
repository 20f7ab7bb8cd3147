import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import type { CallOptions } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import { LayerSyncs, type LayerSyncsDeps } from './layer-syncs.ts';
import type { LeasedClients } from './lease.ts';
import { type UnpackDeps, unpackLayers } from './unpack.ts';

test('unpack: a layer that takes hours → no deadline, but ends when the caller aborts', async () => {
  const asked = Promise.withResolvers<CallOptions>();
  const removed: string[] = [];
  const clients = {
    leases: { addResource: async () => ({}) },
    snapshots: {
      stat: async () => {
        throw new ShoalError('not_found', 'no such snapshot');
      },
      prepare: async () => ({ mounts: [] }),
      remove: async ({ key }: { key: string }) => removed.push(key),
    },
    diff: {
      apply: (_request: unknown, options: CallOptions) => {
        asked.resolve(options);
        return abortable(
          Promise.withResolvers<never>().promise,
          options.signal ?? new AbortController().signal,
        );
      },
    },
  } as unknown as LeasedClients;
  const digest = `sha256:${'1'.repeat(64)}`;
  const layer = { mediaType: '', digest, size: 1, annotations: {}, platform: undefined };
  const giveUp = new AbortController();
  const layerSyncs = new LayerSyncs({} as LayerSyncsDeps, giveUp.signal);
  const unpacking = unpackLayers(
    clients,
    { random: seededRandom(1), snapshotter: 'overlayfs', layerSyncs } as UnpackDeps,
    { layers: [layer], diffIds: [digest], configDigest: digest, signal: giveUp.signal },
  );
  assert.equal((await asked.promise).deadlineMs, undefined);
  const reason = new Error('enough');
  giveUp.abort(reason);
  await assert.rejects(unpacking, reason);
  assert.equal(removed.length, 1, 'nothing half unpacked stays');
});
