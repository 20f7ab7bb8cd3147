import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { requestOf } from '../../runtime/testing/runtime-suite.ts';
import type { MountRequest } from '../../runtime/types.ts';
import { ImageMounts, type ImageMountsDeps } from './image-mounts.ts';

/** Image mounts over a containerd that has one image, with its files in `root`. */
function setUp(root: string): { readonly images: ImageMounts; readonly calls: string[] } {
  const calls: string[] = [];
  const views = new Set<string>();
  const snapshots = {
    view: async ({ key, parent }: { key: string; parent: string }) => {
      if (views.has(key)) throw new ShoalError('already_exists', key);
      views.add(key);
      calls.push(`view ${key} of ${parent}`);
      return { mounts: [] };
    },
    mounts: async () => ({ mounts: [] }),
    remove: async ({ key }: { key: string }) => {
      if (!views.delete(key)) throw new ShoalError('not_found', key);
      calls.push(`remove ${key}`);
    },
  };
  const deps = {
    connection: { clients: { snapshots } },
    store: {
      find: async (name: string) => (name === 'models' ? { targetDigest: 't' } : undefined),
      details: async () => ({ chainId: 'chain' }),
    },
    layerChecks: { ensure: async () => {} },
    views: {
      pointOf: (key: string) => `/run/${key}`,
      withRoot: async (_: string, read: (path: string) => Promise<unknown>) => read(root),
      whileMounted: async (_: unknown, point: string, work: () => Promise<unknown>) => {
        calls.push(`mount ${point}`);
        const result = await work();
        calls.push(`unmount ${point}`);
        return result;
      },
      unmountLeftover: async () => {},
    },
  } as unknown as ImageMountsDeps;
  return { images: new ImageMounts({ snapshotter: 'overlayfs' }, deps), calls };
}

function imageMount(source: string, subpath = ''): MountRequest {
  return { type: 'image', source, subpath, target: '/m', options: ['ro'] };
}

async function inImage(story: (root: string) => Promise<void>): Promise<void> {
  const root = await mkdtemp(join(tmpdir(), 'shoal-image-'));
  try {
    await mkdir(join(root, 'share/small'), { recursive: true });
    await symlink('/share/small', join(root, 'current'));
    await symlink('../../../../etc', join(root, 'escape'));
    await story(root);
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}

test('image mounts: subpaths → resolved inside the image, also through symbolic links', () =>
  inImage(async (root) => {
    const { images } = setUp(root);
    const sourceOf = async (source: string, subpath: string) => {
      const mounts = [imageMount(source, subpath)];
      return (await images.resolve(requestOf('c', 'web', [], { mounts }))).mounts[0]?.source;
    };
    assert.equal(await sourceOf('models', ''), '/run/c-image-0');
    assert.equal(await sourceOf('models', 'share'), '/run/c-image-0/share');
    assert.equal(await sourceOf('models', 'current'), '/run/c-image-0/share/small');
    for (const path of ['absent', 'escape']) {
      await assert.rejects(sourceOf('models', path), {
        code: 'invalid_argument',
        message: `image models has no "${path}" inside it`,
      });
    }
    await assert.rejects(sourceOf('other', ''), { message: 'No such image: other' });
  }));

test('image mounts: a container → views as long as it exists, mounted only while it is created', () =>
  inImage(async (root) => {
    const { images, calls } = setUp(root);
    const mounts = [imageMount('models'), imageMount('models')];
    const resolved = await images.resolve(requestOf('c', 'web', [], { mounts }));
    assert.deepEqual(images.labels(resolved.images), {
      'containerd.io/gc.ref.snapshot.overlayfs/image-0': 'c-image-0',
      'containerd.io/gc.ref.snapshot.overlayfs/image-1': 'c-image-1',
    });
    await images.create(resolved.images);
    await images.create(resolved.images);
    await images.whileMounted(
      resolved.images,
      (mounts) => mounts,
      async () => calls.push('work'),
    );
    await images.remove(resolved.images);
    await images.remove(resolved.images);
    assert.deepEqual(calls, [
      'view c-image-0 of chain',
      'view c-image-1 of chain',
      'mount /run/c-image-0',
      'mount /run/c-image-1',
      'work',
      'unmount /run/c-image-1',
      'unmount /run/c-image-0',
      'remove c-image-0',
      'remove c-image-1',
    ]);
  }));
