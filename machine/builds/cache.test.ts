import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { BuildCache, cachePaths } from './cache.ts';
import type { PruneRequest } from './types.ts';

/** Each of the four parts has 100 bytes. The step and the copy `old` are from the second 1. */
async function makeCache(t: TestContext): Promise<BuildCache> {
  const parent = await mkdtemp(join(tmpdir(), 'shoal-cache-'));
  t.after(() => rm(parent, { recursive: true }));
  const root = join(parent, 'cache');
  for (const name of [
    'storage/step',
    'tmp/buildah-cache-0/a',
    'contexts/old/a',
    'contexts/new/a',
  ]) {
    await mkdir(dirname(join(root, name)), { recursive: true });
    await writeFile(join(root, name), 'x'.repeat(100));
  }
  await utimes(join(root, 'contexts/old'), 1, 1);
  return new BuildCache(root, cachePaths(root, join(parent, 'state')), {
    trashPath: () => join(parent, 'trash'),
    buildah: {
      images: async () => [{ id: 'step', createdMs: 1_000 }],
      removeImage: (id) => rm(join(root, 'storage', id)),
      removeContainers: async () => {},
    },
  });
}

describe('build cache', () => {
  test('records → the steps, the cache mounts and each copy of a directory', async (t) => {
    const records = await (await makeCache(t)).records(false);
    assert.deepEqual(
      records.map(({ id, type, bytes }) => `${id} ${type} ${bytes}`),
      [
        'buildah regular 100',
        'cachemounts exec.cachemount 100',
        'old source.local 100',
        'new source.local 100',
      ],
    );
  });

  test('a prune → removes what it selects, and copies before steps', async (t) => {
    const cases: readonly (readonly [Partial<PruneRequest>, string])[] = [
      [{}, 'step cachemounts old new'],
      [{ beforeMs: 2_000 }, 'old step'],
      [{ keptBytes: 300 }, 'old'],
      [{ keptBytes: 100 }, 'old new step'],
      [{ selects: ({ type }) => type === 'exec.cachemount' }, 'cachemounts'],
      [{ selects: ({ id }) => id === 'new' }, 'new'],
    ];
    for (const [request, wanted] of cases) {
      const cache = await makeCache(t);
      const pruned = await cache.prune({ beforeMs: undefined, keptBytes: 0, ...request }, t.signal);
      const ids = wanted.split(' ');
      assert.deepEqual(pruned, { ids, freedBytes: 100 * ids.length });
    }
  });
});
