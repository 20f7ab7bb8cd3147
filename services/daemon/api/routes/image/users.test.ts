import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeContainer, makeImage } from '../../testing/objects.ts';
import { composeUsesId } from './users.ts';

test('image users: Compose has recorded the id, and never the manifest → it goes on by the id', () => {
  const digest = `sha256:${'d'.repeat(64)}`;
  const image = makeImage('app', 'a', { manifest: { digest, size: 1, mediaType: '' } });
  const usesId = (...recorded: readonly string[]): boolean =>
    composeUsesId(
      image,
      recorded.map((id) => makeContainer('c', 'c', { labels: { 'com.docker.compose.image': id } })),
    );
  const id = image.configDigest;
  assert.deepEqual(
    [usesId(id), usesId(), usesId(digest), usesId(id, digest)],
    [true, false, false, false],
  );
});
