import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Resource } from '#proto/gen/swarm';
import { context, createFixture } from './testing/fixture.ts';

async function returnsPayload(kind: string): Promise<boolean> {
  const { store, control } = createFixture();
  const payload = { type_url: '', value: Buffer.from('key') };
  await store.update((tx) => tx.create('resource', Resource.create({ id: 'r', kind, payload })));
  const { resource } = await control.getResource({ resourceId: 'r' }, context);
  assert.equal(resource?.kind, kind);
  return resource?.payload !== undefined;
}

test('resources: a kind with keys, or of a newer version → returned without its payload', async () => {
  const names = ['certificate', 'route-authority', 'acme-account', 'user-authority', 'future'];
  for (const name of names) assert.equal(await returnsPayload(`shoal.${name}`), false, name);
});

test("resources: a public kind, or a user's own from Docker → returned with its payload", async () => {
  for (const kind of ['shoal.volume', 'custom']) assert.ok(await returnsPayload(kind), kind);
});
