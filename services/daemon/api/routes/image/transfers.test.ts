import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeImageTransfers } from '../../testing/fake-image-transfers.ts';
import { Harness, type Loose } from '../../testing/harness.ts';
import { makeImage } from '../../testing/objects.ts';
import { filters, lines } from '../../testing/reading.ts';

const id = `sha256:${'b'.repeat(64)}`;
let harness: Harness;
let transfers: FakeImageTransfers;
before(async () => {
  harness = await Harness.start(new FakeClock(), 'worker');
});
after(() => harness.stop());

describe('image transfers', () => {
  beforeEach(() => {
    transfers = new FakeImageTransfers();
    harness.backend.imageTransfers = transfers;
    harness.backend.runtime.imageFacts = ['r.io/a:1', 'r.io/a:2', 'r.io/b:1'].map((name) =>
      makeImage(name),
    );
  });

  test('tag: → listed under the new name; a digest or an id as name → 400', async () => {
    const tag = async (query: string): Promise<number> =>
      (await harness.call('POST', `/images/r.io/a:1/tag?${query}`)).status;
    assert.equal(await tag('repo=web:old&tag=new'), 201);
    const [image] = await harness.get(`/images/json?${filters({ reference: ['web'] })}`);
    assert.deepEqual(image.RepoTags, ['web:new']);
    for (const query of ['', 'repo=UP', `repo=web&tag=${id}`, `repo=${id}`, 'repo=a&tag=5/b']) {
      assert.equal(await tag(query), 400, query);
    }
  });

  test('push: no tag → all tags of the repository; an unknown tag → an error line', async () => {
    const { text } = await harness.call('POST', '/images/r.io/a/push');
    assert.deepEqual(transfers.pushes, ['r.io/a:1', 'r.io/a:2']);
    assert.deepEqual(lines(text).at(-1).aux, { Tag: '2', Digest: 'sha256:pushed', Size: 7 });
    const missing = await harness.call('POST', '/images/r.io/a/push?tag=3');
    assert.match(lines(missing.text).at(-1).error, /does not exist locally.*a:3/);
  });

  test('pull: no tag → all tags that the registry lists', async (t) => {
    transfers.remoteTags = ['x', 'y'];
    t.mock.method(harness.backend.runtime.images, 'pull', async (name: string) => makeImage(name));
    const { text } = await harness.call('POST', '/images/create?fromImage=r.io/c');
    assert.deepEqual(
      lines(text).flatMap((line: Loose) => line.id ?? []),
      ['x', 'y'],
    );
  });

  test('save: a repository → its tags; an id → no name; one is missing → 404', async () => {
    const { text } = await harness.call(
      'GET',
      '/images/get?names=r.io/a&names=r.io/a:1&names=bbbb',
    );
    assert.equal(text, `r.io/a:1 r.io/a:2 ${id}`);
    assert.equal((await harness.call('GET', '/images/get?names=r.io/a&names=no')).status, 404);
  });

  test('import: a URL → its secrets stay out of the image; not HTTP → 400', async () => {
    const fromSrc = 'https://ann:pw@files.test/a.tar?key=1';
    const query = new URLSearchParams({ fromSrc, repo: 'r.io/c', changes: 'USER www' });
    await harness.call('POST', `/images/create?${query}`);
    const comment = 'Imported from https://files.test/a.tar';
    assert.deepEqual(transfers.imports, [
      { name: 'r.io/c:latest', comment, config: { User: 'www' }, platform: '', files: fromSrc },
    ]);
    assert.equal((await harness.call('POST', '/images/create?fromSrc=file:///a.tar')).status, 400);
  });

  test('search: filters → matching results; too high a limit → 400', async () => {
    const plain = { description: '', isOfficial: true, isAutomated: false };
    transfers.searchResults = [
      { ...plain, name: 'a', stars: 2 },
      { ...plain, name: 'b', stars: 3 },
      { ...plain, name: 'c', stars: 4, isOfficial: false },
    ];
    const wanted = filters({ stars: ['3'], 'is-official': ['true'] });
    const found: Loose[] = await harness.get(`/images/search?term=x&${wanted}`);
    assert.deepEqual(
      found.map(({ name }) => name),
      ['b'],
    );
    assert.equal((await harness.call('GET', '/images/search?term=x&limit=101')).status, 400);
  });

  test('df: → counts the stored archives of layers, each once', async () => {
    const image = (name: string, digest: string) =>
      makeImage(name, 'a', { sizeBytes: 100, blobs: [{ digest, size: 10 }] });
    harness.backend.runtime.imageFacts = [
      image('r.io/a:1', 'x'),
      image('r.io/a:2', 'x'),
      image('r.io/a:3', 'y'),
    ];
    const { LayersSize, Images } = await harness.get('/system/df?type=image');
    assert.deepEqual([LayersSize, Images[0].Size, Images[0].SharedSize], [120, 120, 0]);
  });
});
