import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import type { CallContext } from '#lib/rpc/types';
import { FakeClock } from '#lib/testing/fake-clock';
import { openGate } from '#machine/images/signatures/testing/open-gate';
import type { ImageInfo, Images } from '#machine/images/types';
import { PullTaskImagesRequest } from '#proto/gen/shoal';
import { taskImageCalls } from './task-images.ts';
import { noCopies } from './testing/no-copies.ts';

const context = { signal: new AbortController().signal } as CallContext;
const registryAuth = Buffer.from('{"username":"me","password":"x"}').toString('base64url');

function bench(): {
  pulls: string[];
  pull(image: string, mounted: string[], binds?: string[], spareBytes?: number): Promise<unknown>;
} {
  const pulls: string[] = [];
  const images: Pick<Images, 'find' | 'pull'> = {
    find: async () => undefined,
    pull: async (name, auth) => {
      if (name.includes('missing')) throw new ShoalError('not_found', 'manifest unknown');
      pulls.push(auth === undefined ? name : `${name} with credentials`);
      return { name, configDigest: 'sha256:1' } as ImageInfo;
    },
  };
  const runtime = { images: images as Images, emit: (): void => {} };
  const calls = taskImageCalls({
    runtime,
    clock: new FakeClock(),
    log: nullLogger,
    copier: noCopies,
    imageGate: openGate,
    diskWatch: { canSpare: async (bytes) => bytes < 1024 },
    hasBindSource: async (path) => path === '/etc/hosts',
  });
  return {
    pulls,
    pull: (image, mountedImages, bindSources = [], spareBytes = 0) =>
      calls.pullTaskImages(
        PullTaskImagesRequest.create({
          image,
          mountedImages,
          registryAuth,
          bindSources,
          spareBytes,
        }),
        context,
      ),
  };
}

test('task images: mounted images → credentials go only to the registry of the task', async () => {
  const { pulls, pull } = bench();
  await pull('one.test/db:1', ['one.test/conf:1', 'two.test/model:1']);
  assert.deepEqual(pulls, [
    'one.test/db:1 with credentials',
    'one.test/conf:1 with credentials',
    'two.test/model:1',
  ]);
});

test('task images: no registry or node has one → the call fails as the task would', async () => {
  await assert.rejects(
    bench().pull('one.test/missing:1', []),
    /No such image: one.test\/missing:1/,
  );
});

test('task images: the node lacks a path that the task mounts → the call fails before any pull', async () => {
  const { pulls, pull } = bench();
  await assert.rejects(pull('db', [], ['/etc/hosts', '/etc/db.conf']), /lacks \/etc\/db.conf,/);
  assert.deepEqual(pulls, []);
});

test('spare copy: it would fill the disk → refused before any byte arrives', async () => {
  const { pulls, pull } = bench();
  await assert.rejects(pull('one.test/big:1', [], [], 2048), { code: 'resource_exhausted' });
  await pull('one.test/small:1', [], [], 512);
  assert.deepEqual(pulls, ['one.test/small:1 with credentials']);
});
