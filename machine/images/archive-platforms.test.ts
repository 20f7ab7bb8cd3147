import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StoredFile } from './archive-plan.ts';
import { planForPlatforms } from './archive-platforms.ts';
import { parsePlatform } from './registry-client/platform.ts';
import { sha256Digest } from './registry-client/registry.ts';

test('load: an archive of two platforms → the wanted one, that of the node first; else nothing', () => {
  const files = new Map<string, StoredFile>();
  const store = (json: object, path?: string) => {
    const bytes = Buffer.from(JSON.stringify(json));
    const [digest, size] = [sha256Digest(bytes), bytes.length];
    files.set(path ?? `blobs/${digest.replace(':', '/')}`, {
      digest,
      size,
      bytes,
      compression: 'none',
    });
    return { mediaType: 'x', digest, size };
  };
  const manifests = ['amd64', 'arm64'].map((architecture) => {
    const platform = { os: 'linux', architecture };
    const config = store({ ...platform, rootfs: { type: 'layers', diff_ids: [] } });
    // As in an archive of Docker, manifest.json has one of the platforms.
    store([{ Config: `blobs/${config.digest.replace(':', '/')}`, Layers: [] }], 'manifest.json');
    return { ...store({ config, layers: [] }), platform };
  });
  store({ manifests: [store({ manifests })] }, 'index.json');
  const load = (...wanted: readonly string[]): string[] =>
    planForPlatforms(
      { files, links: new Map() },
      parsePlatform('amd64'),
      wanted.map(parsePlatform),
    ).map(({ configBytes }) => JSON.parse(configBytes.toString()).architecture);
  assert.deepEqual(load('arm64'), ['arm64']);
  assert.deepEqual(load('amd64'), ['amd64']);
  assert.deepEqual(load('s390x', 'arm64'), ['arm64']);
  assert.throws(() => load('s390x'), /nothing was loaded for linux\/s390x: .* is for linux\/arm64/);
  assert.deepEqual(load('arm64', 'amd64'), ['amd64']);
});
