/** Finding a plugin in a registry that gives out tokens, as Docker Hub does. */

import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import type { HttpResponse } from '#lib/http/client';
import { mediaTypes } from '../../images/registry-client/manifest.ts';
import { sha256Digest } from '../../images/registry-client/registry.ts';
import type { Fetch } from '../../images/registry-client/transport/http.ts';
import { sampleJson } from '../testing/configs.ts';
import { configMediaType, type FoundPlugin, findRemote } from './registry.ts';

const platform = { os: 'linux', architecture: 'arm64', variant: '' };
const layer = {
  mediaType: mediaTypes.dockerLayerGzip,
  digest: `sha256:${'1'.repeat(64)}`,
  size: 9,
};

function answer(status: number, body: string, headers = {}): HttpResponse {
  return { status, headers, body: Readable.from([Buffer.from(body)]), cancel: () => {} };
}

/** The registry has an index with one manifest, and no layer. */
function find(config: object, mediaType: string, architecture = 'arm64'): Promise<FoundPlugin> {
  const documents = new Map<string, string>();
  const store = (value: object): object => {
    const text = JSON.stringify(value);
    const digest = sha256Digest(Buffer.from(text));
    documents.set(digest, text);
    return { digest, size: text.length };
  };
  const manifest = store({ config: { ...store(config), mediaType }, layers: [layer] });
  const manifests = [{ ...manifest, platform: { os: 'linux', architecture } }];
  documents.set('1', JSON.stringify({ manifests }));
  const fetch: Fetch = async ({ url, headers }) => {
    const { pathname, searchParams } = new URL(url);
    if (pathname === '/token') {
      const hasClass = searchParams.getAll('scope').join().includes('repository(plugin):a/p:pull');
      return answer(200, JSON.stringify({ token: hasClass ? 'plugins' : 'images' }));
    }
    const challenge = { 'www-authenticate': 'Bearer realm="https://reg.test/token"' };
    if (headers.authorization !== 'Bearer plugins') return answer(401, '', challenge);
    return answer(200, documents.get(pathname.split('/').at(-1) ?? '') ?? assert.fail(url));
  };
  const access = { settings: { insecure: [], mirrors: [] }, fetch, platform };
  const { signal } = new AbortController();
  return findRemote('reg.test/a/p:1', access, { auth: undefined, signal });
}

test("findRemote: an index → this platform's config and layers, with a token for plugins", async () => {
  const { config, layers } = await find(sampleJson, configMediaType);
  assert.deepEqual([config.Interface.Socket, layers[0]?.digest], ['driver.sock', layer.digest]);
});

test('findRemote: an image, another kind of plugin, another platform → the reason', async () => {
  await assert.rejects(find({}, mediaTypes.ociConfig), /is not a plugin: it is an image/);
  const logs = { interface: { types: ['docker.logdriver/1.0'] } };
  await assert.rejects(find(logs, configMediaType), { code: 'unimplemented' });
  await assert.rejects(find(sampleJson, configMediaType, 's390x'), /no version for linux\/arm64/);
});
