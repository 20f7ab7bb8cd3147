import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { MemoryContent } from '../content/testing/memory-content.ts';
import { sha256Digest } from '../registry-client/registry.ts';
import { LocalRegistry } from './local-registry.ts';
import { uploadIdleMsMax, uploadsMax } from './uploads.ts';

const digestOf = (text: string): string => sha256Digest(Buffer.from(text));
const uploads = '/v2/app/blobs/uploads/';

async function open(t: TestContext) {
  const content = new MemoryContent();
  const clock = new FakeClock();
  const registry = new LocalRegistry({ content, clock, random: seededRandom(1), log: nullLogger });
  t.after(() => registry.close());
  const { address, username, password } = await registry.open();
  const authorization = `Basic ${btoa(`${username}:${password}`)}`;
  const call = async (method: string, path: string, body: string | null = null, more = {}) => {
    const init = { method, body, headers: { authorization, ...more } };
    const response = await fetch(`http://${address}${path}`, init);
    return { status: response.status, headers: response.headers, text: await response.text() };
  };
  const begin = async () => (await call('POST', uploads)).headers.get('location') ?? '';
  return { content, clock, call, begin };
}

test('registry: no password or a wrong one → 401 for reads and writes', async (t) => {
  const { content, call } = await open(t);
  content.seed('app:1', 'layer');
  for (const authorization of ['', 'Basic', `Basic ${btoa('shoal:')}`, 'Bearer x']) {
    const read = await call('GET', '/v2/app/manifests/1', null, { authorization });
    assert.equal(read.status, 401);
    assert.equal(read.headers.get('www-authenticate'), 'Basic realm="shoal"');
    assert.equal((await call('POST', uploads, null, { authorization })).status, 401);
  }
});

test('pull: → the manifest by tag and digest, and ranges of blobs', async (t) => {
  const { content, call } = await open(t);
  const digest = content.seed('host:5000/app:1', 'abcdef');
  for (const target of ['1', digest]) {
    const { text, headers } = await call('GET', `/v2/host__5000/app/manifests/${target}`);
    assert.deepEqual([digestOf(text), headers.get('docker-content-digest')], [digest, digest]);
  }
  for (const target of ['1', digestOf('abcdef')]) {
    assert.match((await call('GET', `/v2/app/manifests/${target}`)).text, /MANIFEST_UNKNOWN/);
  }
  const blob = `/v2/app/blobs/${digestOf('abcdef')}`;
  assert.equal((await call('HEAD', blob)).headers.get('content-length'), '6');
  for (const [range, text] of Object.entries({
    '2-': 'cdef',
    '1-2': 'bc',
    '-2': 'ef',
    x: 'abcdef',
  })) {
    assert.equal((await call('GET', blob, null, { range: `bytes=${range}` })).text, text);
  }
  assert.equal((await call('GET', blob, null, { range: 'bytes=6-' })).status, 416);
  assert.match((await call('GET', '/v2/app/blobs/sha256:x')).text, /DIGEST_INVALID/);
  assert.match((await call('GET', '/v2/App/manifests/1')).text, /NAME_INVALID/);
});

test('upload: a chunk out of order → refused, and the upload continues', async (t) => {
  const { call, begin } = await open(t);
  const upload = await begin();
  assert.equal((await call('PATCH', upload, 'abc', { 'content-range': '0-2' })).status, 202);
  assert.equal((await call('PATCH', upload, 'e', { 'content-range': '4-4' })).status, 416);
  assert.equal((await call('GET', upload)).headers.get('range'), '0-2');
  const { headers } = await call('PUT', `${upload}?digest=${digestOf('abcde')}`, 'de');
  assert.equal((await call('GET', headers.get('location') ?? '')).text, 'abcde');
  assert.equal((await call('POST', `${uploads}?mount=${digestOf('abcde')}`)).status, 201);
  assert.equal((await call('POST', `${uploads}?mount=${digestOf('other')}`)).status, 202);
});

test('upload: wrong digest, cancelled, or the disk is full → nothing is stored', async (t) => {
  const { content, clock, call, begin } = await open(t);
  const whole = `${uploads}?digest=${digestOf('a')}`;
  assert.match((await call('POST', whole, 'b')).text, /DIGEST_INVALID/);
  assert.equal((await call('DELETE', await begin())).status, 204);
  content.write = () => Promise.reject(new ShoalError('unknown', 'no space left'));
  assert.match((await call('POST', whole, 'a'.repeat(50_000))).text, /no space left/);
  assert.deepEqual([content.blobs.size, clock.pendingCount], [0, 0]);
});

test('upload: too many → 429 until the abandoned ones expire', async (t) => {
  const { clock, call, begin } = await open(t);
  for (let count = 0; count < uploadsMax; count++) await begin();
  assert.equal((await call('POST', uploads)).status, 429);
  await clock.advanceAsync(uploadIdleMsMax);
  assert.equal((await call('POST', uploads)).status, 202);
});

test('manifest: → an image once all its parts are there, listed in pages', async (t) => {
  const { call } = await open(t);
  const manifest = JSON.stringify({ config: { digest: digestOf('{}'), size: 2 }, layers: [] });
  const put = (tag: string, body = manifest) => call('PUT', `/v2/app/manifests/${tag}`, body);
  assert.match((await put('a')).text, /MANIFEST_BLOB_UNKNOWN/);
  assert.match((await put('a', '{')).text, /MANIFEST_INVALID/);
  await call('POST', `${uploads}?digest=${digestOf('{}')}`, '{}');
  assert.match((await put(digestOf('other'))).text, /DIGEST_INVALID/);
  for (const tag of ['c', 'a', 'b']) assert.equal((await put(tag)).status, 201);
  const first = await call('GET', '/v2/app/tags/list?n=2');
  assert.deepEqual(JSON.parse(first.text).tags, ['a', 'b']);
  const [, next = ''] = /<(.*)>/.exec(first.headers.get('link') ?? '') ?? [];
  assert.deepEqual(JSON.parse((await call('GET', next)).text).tags, ['c']);
  const { repositories } = JSON.parse((await call('GET', '/v2/_catalog')).text);
  assert.deepEqual(repositories, ['docker.io/library/app']);
});
