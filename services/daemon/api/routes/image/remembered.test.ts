import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rememberedTags, tagKeyOf } from '#model/images/remembered-tags';
import { ImageTag } from '#proto/gen/swarm';
import { Harness } from '../../testing/harness.ts';
import { makeImage } from '../../testing/objects.ts';

test('rmi: the copy of a remembered tag → needs force; the tag → the leader forgets it', async (t) => {
  const harness = await Harness.start();
  t.after(() => harness.stop());
  const { backend } = harness;
  const digest = `sha256:${'d'.repeat(64)}`;
  const tag = ImageTag.create({ name: 'docker.io/library/app:1', digest, nodeId: 'lost' });
  await backend.store.update((tx) => rememberedTags.put(tx, tagKeyOf(tag), tag));
  const copy = makeImage(`docker.io/library/app@${digest}`, 'a', {
    digest: '',
    targetDigest: digest,
  });
  backend.runtime.imageFacts = [copy];
  const remove = (name: string) => harness.call('DELETE', `/images/${name}`);
  const refused = await remove(copy.configDigest);
  assert.deepEqual([refused.status, /keeps it as app:1/.test(refused.text)], [409, true]);
  assert.equal((await remove(`${copy.configDigest}?force=1`)).status, 200);
  backend.forgetTag = async (name) => name === tag.name;
  assert.deepEqual(JSON.parse((await remove('app:1')).text), [{ Untagged: 'app:1' }]);
  assert.equal((await remove('app:2')).status, 404);
});
