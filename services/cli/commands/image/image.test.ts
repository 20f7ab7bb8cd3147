import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const requests = ({ seen }: Outcome): string[] => seen.map(({ request }) => request);

test('image push: no tag → latest; --all-tags → none; both → refused', async () => {
  const body = '{"status":"Pushing","progressDetail":{"current":1}}\n{"status":"ok"}\n{"aux":{}}\n';
  const options = { answers: { 'POST /images/a/push': { body } }, env: { HOME: '/nonexistent' } };
  const one = await shoal(['image', 'push', 'a'], options);
  assert.deepEqual([one.out, requests(one)], ['ok\n', ['POST /images/a/push?tag=latest']]);
  const all = await shoal(['image', 'push', '-a', 'a'], options);
  assert.deepEqual(requests(all), ['POST /images/a/push']);
  const both = await shoal(['image', 'push', '-a', 'a:1'], options);
  assert.deepEqual([both.code, both.seen], [1, []]);
});

test('image save: several images → one archive', async () => {
  const answers = { 'GET /images/get': { body: 'tar' } };
  const run = await shoal(['image', 'save', 'a', 'b:1'], { answers });
  assert.deepEqual([run.out, requests(run)], ['tar', ['GET /images/get?names=a&names=b:1']]);
});

test('system prune: → asks first, leaves volumes alone and adds up the space', async () => {
  const answers = {
    'POST /containers/prune': { body: { ContainersDeleted: ['c'], SpaceReclaimed: 1 } },
    'POST /networks/prune': { body: { NetworksDeleted: null } },
    'POST /images/prune': { body: { ImagesDeleted: [{ Deleted: 'i' }], SpaceReclaimed: 2 } },
    'POST /build/prune': { body: { SpaceReclaimed: 4 } },
  };
  assert.deepEqual((await shoal(['system', 'prune'], { answers, input: 'n\n' })).seen, []);
  const { out } = await shoal(['system', 'prune'], { answers, input: 'y\n' });
  const lists = 'Deleted Containers:\nc\n\nDeleted Images:\nDeleted: i\n\n';
  assert.equal(out, `${lists}Total reclaimed space: 7B\n`);
});

test('system df: a layer is shared with an image in use → it is not reclaimable', async () => {
  const Images = [
    { Id: 'a', Size: 110, SharedSize: 100, Containers: 1 },
    { Id: 'b', Size: 120, SharedSize: 100, Containers: 0 },
  ];
  const body = { LayersSize: 130, Images, Containers: [], Volumes: [], BuildCache: null };
  const { out } = await shoal(['system', 'df'], { answers: { 'GET /system/df': { body } } });
  assert.match(out, /^Images +2 +1 +130B +20B$/m);
});
