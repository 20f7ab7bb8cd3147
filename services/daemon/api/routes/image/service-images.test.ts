import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { sha256Hex } from '#lib/sha256';
import { Harness } from '../../testing/harness.ts';
import { makeImage } from '../../testing/objects.ts';
import { filters } from '../../testing/reading.ts';

test('prune: built images → those that a service names stay, and all while the leader is silent', async (t) => {
  const harness = await Harness.start();
  t.after(() => harness.stop());
  const { backend } = harness;
  const built = (name: string) =>
    makeImage(name, 'a', {
      digest: '',
      configDigest: `sha256:${sha256Hex(name)}`,
      targetDigest: `digest of ${name}`,
    });
  const prune = async (): Promise<string[]> => {
    backend.runtime.imageFacts = [built('previous'), built('older'), makeImage('pulled')];
    await harness.call('POST', `/images/prune?${filters({ dangling: ['false'] })}`);
    return backend.runtime.imageFacts.map(({ name }) => name);
  };
  backend.findUnusedImages = async (images) =>
    images.filter(({ digests }) => !digests.includes('digest of previous')).map(({ id }) => id);
  assert.deepEqual(await prune(), ['previous']);
  backend.findUnusedImages = () => Promise.reject(new ShoalError('unavailable', 'no leader'));
  assert.deepEqual(await prune(), ['previous', 'older']);
});
