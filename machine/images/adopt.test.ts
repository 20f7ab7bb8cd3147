import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planAdoption } from './adopt.ts';
import type { StoredFile } from './archive-plan.ts';
import { mediaTypes } from './registry-client/manifest.ts';
import { sha256Digest } from './registry-client/registry.ts';

const platform = { os: 'linux', architecture: 'amd64', variant: '' };
const files = new Map<string, StoredFile>();
const archive = { files, links: new Map<string, string>() };
const pathOf = ({ digest }: { digest: string }): string => `blobs/${digest.replace(':', '/')}`;

function add(content: unknown, mediaType: string, path?: string) {
  const bytes = Buffer.from(JSON.stringify(content));
  const blob = { digest: sha256Digest(bytes), size: bytes.length };
  files.set(path ?? pathOf(blob), { ...blob, compression: 'none', bytes });
  return { ...blob, mediaType };
}

const indexOf = (...manifests: object[]) =>
  add({ mediaType: mediaTypes.ociIndex, manifests }, mediaTypes.ociIndex);

// As the containerd store exports it: the index also lists a platform that was never pulled.
const config = add({ architecture: 'amd64' }, mediaTypes.ociConfig);
const layer = add('files', mediaTypes.ociLayer);
const manifest = add({ config, layers: [layer], annotations: { a: 'b' } }, mediaTypes.ociManifest);
const absent = {
  ...manifest,
  digest: sha256Digest(Buffer.of()),
  platform: { os: 'linux', architecture: 'arm64' },
};
const index = indexOf(absent, { ...manifest, platform });
const foreign = indexOf({ ...manifest, platform: absent.platform });
add([{ Config: pathOf(config), RepoTags: null, Layers: [pathOf(layer)] }], '', 'manifest.json');

test("adoption: the Engine's id is that of a manifest or index → the image keeps them", () => {
  const ofIndex = planAdoption(archive, index.digest, platform);
  assert.equal(ofIndex.image.manifestDigest, manifest.digest);
  assert.equal(sha256Digest(ofIndex.index ?? Buffer.of()), index.digest);
  const ofManifest = planAdoption(archive, manifest.digest, platform);
  assert.deepEqual(
    [ofManifest.image.manifestDigest, ofManifest.index],
    [manifest.digest, undefined],
  );
});

test('adoption: the id of a configuration, or of an index for another platform → the listed image', () => {
  for (const { digest } of [config, foreign]) {
    const plan = planAdoption(archive, digest, platform);
    assert.deepEqual([plan.image.config.digest, plan.index], [config.digest, undefined]);
  }
});

test('adoption: the archive has another image → refused', () => {
  assert.throws(() => planAdoption(archive, absent.digest, platform), /is not that of image/);
});
