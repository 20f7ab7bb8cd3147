import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { seededRandom } from '#lib/random';
import { settle } from '#lib/testing/fake-clock';
import { WriteAction, type WriteContentRequest } from '#proto/gen/containerd/content';
import { instantClock } from '../runtime/testing/defaults.ts';
import { never } from '../runtime/testing/runtime-suite.ts';
import { syncedBytesLabel } from './layer-files.ts';
import { LayerSyncs, type LayerSyncsDeps } from './layer-syncs.ts';
import { type PullDeps, pullImage } from './pull.ts';
import { mediaTypes } from './registry-client/manifest.ts';
import { nodePlatform, parsePlatform } from './registry-client/platform.ts';
import { parseReference } from './registry-client/reference.ts';
import { type Repository, sha256Digest } from './registry-client/registry.ts';
import type { PullProgress } from './types.ts';

/** A fake content store. Like containerd's, it refuses a second writer for a ref. */
class FakeContent {
  readonly stored = new Map<string, Uint8Array>();
  readonly #writing = new Set<string>();

  write() {
    const pieces: Uint8Array[] = [];
    let ref = '';
    let answer: Promise<{ offset: number }> = Promise.resolve({ offset: 0 });
    const handle = async (request: WriteContentRequest): Promise<{ offset: number }> => {
      if (request.action === WriteAction.STAT) {
        if (this.stored.has(request.expected)) throw new ShoalError('already_exists', 'stored');
        if (this.#writing.has(request.ref)) throw new ShoalError('unavailable', 'ref locked');
        ref = request.ref;
        this.#writing.add(ref);
      } else if (request.action === WriteAction.WRITE) pieces.push(request.data);
      else this.stored.set(request.expected, Buffer.concat(pieces));
      return { offset: 0 };
    };
    return {
      send: async (request: WriteContentRequest) => {
        answer = handle(request);
        await answer;
      },
      end: () => this.#writing.delete(ref),
      responses: {
        [Symbol.asyncIterator]: () => ({
          next: async () => ({ done: false, value: await answer }),
        }),
      },
    };
  }

  async *read({ digest }: { digest: string }) {
    yield { data: this.stored.get(digest) ?? new Uint8Array() };
  }

  async info({ digest }: { digest: string }): Promise<void> {
    if (!this.stored.has(digest)) throw new ShoalError('not_found', 'no such blob');
  }

  async update(): Promise<void> {}
}

const leases = {
  create: async () => ({}),
  addResource: async () => ({}),
  delete: async () => ({}),
};
const introspection = { plugins: async () => ({ plugins: [] }) };

const blobOf = (bytes: Uint8Array, mediaType: string) => ({
  mediaType,
  digest: sha256Digest(bytes),
  size: bytes.length,
});

test('pull: an index → recorded as the index; for another platform → as its manifest', async () => {
  const content = new FakeContent();
  const clients = { content, leases, introspection };
  const recorded: string[] = [];
  const deps = {
    connection: { clients, withLease: () => clients },
    clock: instantClock,
    random: seededRandom(1),
    store: {
      put: async (_name: string, target: { digest: string }) => recorded.push(target.digest),
    },
    platform: nodePlatform('x64'),
    snapshotter: 'overlayfs',
    layerSyncs: new LayerSyncs({} as LayerSyncsDeps, never),
    transfers: new KeyedMutex(),
  } as unknown as PullDeps;
  const blobs = new Map<string, Buffer>();
  const add = (value: unknown): { digest: string; size: number } => {
    const bytes = Buffer.from(JSON.stringify(value));
    blobs.set(sha256Digest(bytes), bytes);
    return { digest: sha256Digest(bytes), size: bytes.length };
  };
  const imageFor = (architecture: string) => {
    const config = add({ os: 'linux', architecture, rootfs: { diff_ids: [] } });
    return { ...add({ config, layers: [] }), platform: { os: 'linux', architecture } };
  };
  const [native, other] = [imageFor('amd64'), imageFor('arm64')];
  const index = add({ manifests: [other, native] }).digest;
  const bytesOf = (digest: string): Buffer => blobs.get(digest) ?? Buffer.alloc(0);
  const repository = {
    manifest: async (target: string) => {
      const digest = target === 'latest' ? index : target;
      return { mediaType: '', digest, bytes: bytesOf(digest) };
    },
    blob: async (digest: string) => ({
      offset: 0,
      body: (async function* () {
        yield bytesOf(digest);
      })(),
    }),
  } as unknown as Repository;
  const lines: PullProgress[] = [];
  const pull = (platform: string): Promise<void> =>
    pullImage(deps, {
      reference: parseReference('web'),
      repository,
      platform: platform === '' ? undefined : parsePlatform(platform),
      signal: never,
      onProgress: (progress) => lines.push(progress),
    });
  for (const platform of ['', 'linux/amd64', 'linux/arm64']) await pull(platform);
  assert.deepEqual(recorded, [index, index, other.digest]);
  // The API adds the final lines about the whole image, such as its digest.
  assert.deepEqual(lines, [], 'only layers have progress');
  const message = 'web:latest has no image for linux/s390x, only for linux/arm64, linux/amd64';
  await assert.rejects(pull('linux/s390x'), { code: 'not_found', message });
});

test('pull: two images share a layer → downloaded once', async () => {
  const content = new FakeContent();
  const clients = {
    content,
    snapshots: { stat: async () => ({ info: { labels: { [syncedBytesLabel]: '1' } } }) },
    leases,
    introspection,
  };
  const names: string[] = [];
  const deps = {
    connection: { clients, withLease: () => clients },
    clock: instantClock,
    random: seededRandom(1),
    store: { put: async (name: string) => names.push(name) },
    platform: nodePlatform('x64'),
    snapshotter: 'overlayfs',
    layerSyncs: new LayerSyncs({} as LayerSyncsDeps, never),
    transfers: new KeyedMutex(),
  } as unknown as PullDeps;
  const layer = Buffer.from('a large layer');
  const arriving = Promise.withResolvers<void>();
  const isAsked = Promise.withResolvers<void>();
  const pull = (name: string): Promise<void> => {
    const config = Buffer.from(
      JSON.stringify({ author: name, rootfs: { diff_ids: [sha256Digest(layer)] } }),
    );
    const document = {
      config: blobOf(config, mediaTypes.ociConfig),
      layers: [blobOf(layer, mediaTypes.ociLayerGzip)],
    };
    const bytes = Buffer.from(JSON.stringify(document));
    const body = async function* (digest: string): AsyncGenerator<Uint8Array> {
      if (digest !== sha256Digest(layer)) return yield config;
      isAsked.resolve();
      await arriving.promise;
      yield layer;
    };
    const repository = {
      manifest: async () => ({
        mediaType: mediaTypes.ociManifest,
        digest: sha256Digest(bytes),
        bytes,
      }),
      blob: async (digest: string) => ({ offset: 0, body: body(digest) }),
    } as unknown as Repository;
    const reference = parseReference(name);
    const input = { reference, repository, platform: undefined, signal: never };
    return pullImage(deps, { ...input, onProgress: () => {} });
  };
  const first = pull('web');
  await isAsked.promise;
  const both = Promise.allSettled([first, pull('worker')]);
  // Longer than all download attempts of a blob.
  for (let round = 0; round < 20; round++) await settle();
  arriving.resolve();
  const results = await both;
  assert.deepEqual(
    results.map((result) => (result.status === 'rejected' ? String(result.reason) : 'pulled')),
    ['pulled', 'pulled'],
  );
  assert.deepEqual(names, ['docker.io/library/web:latest', 'docker.io/library/worker:latest']);
});
