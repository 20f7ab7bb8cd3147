import assert from 'node:assert/strict';
import { test } from 'node:test';
import { imageInCopy } from '#model/copies/names';
import { candidatesOf, sweeps } from './plan.ts';

test('pruning: the only tag of a repository → it stays, unless a copy of a stack has built it', () => {
  const ofCopy = imageInCopy({ id: 'a'.repeat(25), source: 'shop', stack: 'pr-1' }, 'web');
  const records = ['shop-web:latest', ofCopy].map((name) => ({
    ...{ name: `docker.io/library/${name}`, configDigest: name, targetDigest: name },
    ...{ origin: sweeps.superseded.origin, createdAt: '' },
  }));
  const images = { records, usedIds: new Set<string>(), idleMs: () => Number.MAX_SAFE_INTEGER };
  assert.deepEqual(
    candidatesOf(images, sweeps.superseded).map(({ id }) => id),
    [ofCopy],
  );
});
