import assert from 'node:assert/strict';
import type { LookupFunction } from 'node:net';
import { describe, it } from 'node:test';
import type { HttpResponse } from '#lib/http/client';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { instantClock } from '../../runtime/testing/defaults.ts';
import { never, withCode } from '../../runtime/testing/runtime-suite.ts';
import { NodeLogins } from './node-logins.ts';
import { RegistryQueries, registryDomain } from './queries.ts';
import { RateLimits } from './rate-limits.ts';
import { sha256Digest } from './registry.ts';
import { RegistryCircuitBreaker } from './transport/circuit-breaker.ts';
import { HttpFailure } from './transport/failure.ts';
import type { Fetch, HttpRequest } from './transport/http.ts';
import { LookupLimiter } from './transport/lookup.ts';

function answer(
  status: number,
  body = '',
  headers: Readonly<Record<string, string>> = {},
): HttpResponse {
  const bytes = (async function* () {
    yield Buffer.from(body);
  })();
  return { status, headers, body: bytes, cancel: () => {} };
}

function queriesTo(respond: (request: HttpRequest) => HttpResponse): RegistryQueries {
  const fetch: Fetch = async (request) => respond(request);
  const breaker = new RegistryCircuitBreaker(fetch, new FakeClock());
  const clock = instantClock;
  const logins = new NodeLogins([{ registry: 'reg.test', helper: 'own', stacks: ['shop'] }], {
    clock,
    run: async () => ({ code: 0, stdout: '{"Username":"ann","Secret":"pw"}', stderr: '' }),
  });
  return new RegistryQueries(
    { insecure: [], mirrors: [] },
    { fetch, breaker, clock, logins, limits: new RateLimits(clock) },
  );
}

const platform = { os: 'linux', architecture: 'arm64' };
const ann = { username: 'ann', password: 'pw' };
const basic = `Basic ${Buffer.from('ann:pw').toString('base64')}`;

describe('digestOf', () => {
  const manifest = JSON.stringify({ manifests: [] });
  const digest = sha256Digest(Buffer.from(manifest));

  it('a private tag → only HEAD requests, with the login of the service or its stack', async () => {
    const queries = queriesTo(({ method, headers }) => {
      assert.equal(method, 'HEAD');
      return headers.authorization === basic
        ? answer(200, '', { 'docker-content-digest': digest })
        : answer(401, '', { 'www-authenticate': 'Basic realm="r"' });
    });
    const credentials = Buffer.from(JSON.stringify(ann)).toString('base64url');
    assert.equal(await queries.digestOf('reg.test/web:1', credentials, never), digest);
    assert.equal(await queries.digestOf('reg.test/web:1', '', never, 'shop'), digest);
    const other = queries.digestOf('reg.test/web:1', '', never, 'blog');
    await assert.rejects(other, withCode('unauthenticated'));
  });

  it('no digest in the header → that of the manifest, but never that of another page', async () => {
    const ask = (body: string): Promise<string> =>
      queriesTo(() => answer(200, body)).digestOf('reg.test/web:1', '', never);
    assert.equal(await ask(manifest), digest);
    await assert.rejects(ask('<html>'), withCode('data_loss'));
  });
});

describe('isPublic', () => {
  const image = `reg.test/web:1@sha256:${'a'.repeat(64)}`;

  it('the registry wants a login, or lacks the image → false, and no login is tried', async () => {
    for (const status of [401, 403, 404]) {
      const queries = queriesTo(({ headers }) => {
        assert.equal(headers.authorization, undefined);
        return answer(status, '', { 'www-authenticate': 'Basic realm="r"' });
      });
      assert.equal(await queries.isPublic(image, never), false);
    }
  });

  it('it has the digest → true; it fails → no answer', async () => {
    const found = answer(200, '', { 'docker-content-digest': image.split('@')[1] ?? '' });
    assert.equal(await queriesTo(() => found).isPublic(image, never), true);
    await assert.rejects(queriesTo(() => answer(503)).isPublic(image, never));
  });
});

describe('resolve', () => {
  it('one 503 → the digest from the next request', async () => {
    const statuses = [503, 200];
    const queries = queriesTo(() => answer(statuses.shift() ?? 404, '{"manifests":[]}'));
    assert.match((await queries.resolve('reg.test/web:1', undefined, never)).digest, /^sha256:/);
  });

  it('an index → its digest and the platforms of images, not of attestations', async () => {
    const digest = sha256Digest(Buffer.from('x'));
    const index = JSON.stringify({
      manifests: [
        { digest, size: 1, platform },
        { digest, size: 1, platform: { os: 'unknown', architecture: 'unknown' } },
      ],
    });
    const queries = queriesTo(() => answer(200, index, { 'content-type': 'index' }));
    assert.deepEqual(await queries.resolve('reg.test/web:1', undefined, never), {
      mediaType: 'index',
      digest: sha256Digest(Buffer.from(index)),
      sizeBytes: index.length,
      platforms: [{ ...platform, variant: '' }],
    });
  });

  it('a manifest → the platform of its configuration', async () => {
    const config = JSON.stringify({ ...platform, rootfs: {} });
    const digest = sha256Digest(Buffer.from(config));
    const manifest = JSON.stringify({ config: { digest, size: config.length }, layers: [] });
    const queries = queriesTo(({ url }) =>
      url.endsWith(`/blobs/${digest}`) ? answer(200, config) : answer(200, manifest),
    );
    const { platforms } = await queries.resolve('reg.test/web:1', undefined, never);
    assert.deepEqual(platforms, [{ ...platform, variant: '' }]);
    const liar = queriesTo(({ url }) => answer(200, url.includes('/blobs/') ? '{}' : manifest));
    await assert.rejects(liar.resolve('reg.test/web:1', undefined, never), withCode('data_loss'));
  });

  it('an index → the volumes of its first image', async () => {
    const documents = new Map<string, string>();
    const put = (value: object) => {
      const text = JSON.stringify(value);
      const digest = sha256Digest(Buffer.from(text));
      documents.set(digest, text);
      return { digest, size: text.length };
    };
    const config = put({ ...platform, rootfs: {}, config: { Volumes: { '/data': {} } } });
    const attestation = { ...put({}), platform: { os: 'unknown', architecture: 'unknown' } };
    const index = put({ manifests: [attestation, { ...put({ config, layers: [] }), platform }] });
    const queries = queriesTo(({ url }) => answer(200, documents.get(url.split('/').at(-1) ?? '')));
    const volumes = await queries.volumesOf(`reg.test/web:1@${index.digest}`, undefined, never);
    assert.deepEqual(volumes, ['/data']);
  });

  it('unknown image → not_found; registry unreachable → unavailable', async () => {
    const absent = queriesTo(() => answer(404));
    await assert.rejects(absent.resolve('reg.test/x', undefined, never), withCode('not_found'));
    const down = queriesTo(() => {
      throw new HttpFailure('refused');
    });
    await assert.rejects(down.resolve('reg.test/x', undefined, never), withCode('unavailable'));
  });
});

describe('login', () => {
  const challenge = { 'www-authenticate': 'Bearer realm="https://auth.test/token",service="reg"' };

  it('server names → the domain in image names', () => {
    for (const hub of ['', 'https://index.docker.io/v1/', 'docker.io', 'registry-1.docker.io']) {
      assert.equal(registryDomain(hub), 'docker.io', hub);
    }
    assert.equal(registryDomain('https://reg.test:5000/v2/'), 'reg.test:5000');
    assert.equal(registryDomain('notdocker.io'), 'notdocker.io');
  });

  it('bearer → token without scope, verified at the registry; identity token returned', async () => {
    const asked: string[] = [];
    const queries = queriesTo(({ url, headers }) => {
      asked.push(url);
      if (url.startsWith('https://auth.test/')) {
        assert.equal(headers.authorization, basic);
        return answer(200, '{"token":"t","refresh_token":"keep"}');
      }
      return headers.authorization === 'Bearer t' ? answer(200) : answer(401, '', challenge);
    });
    assert.equal(await queries.login('https://reg.test/', ann, never), 'keep');
    const token = new URL(asked[1] ?? '');
    assert.equal(token.searchParams.get('offline_token'), 'true');
    assert.equal(token.searchParams.get('service'), 'reg');
    assert.equal(token.searchParams.has('scope'), false);
    assert.equal(asked[2], 'https://reg.test/v2/');
  });

  it('basic → verified at the registry', async () => {
    const header = { 'www-authenticate': 'Basic realm="x"' };
    const queries = queriesTo(({ headers }) =>
      headers.authorization === basic ? answer(200) : answer(401, '', header),
    );
    assert.equal(await queries.login('reg.test', ann, never), '');
    const other = { username: 'ann', password: 'wrong' };
    await assert.rejects(queries.login('reg.test', other, never), withCode('unauthenticated'));
  });

  it('token server refuses, or registry refuses the token → unauthenticated', async () => {
    const refusing = queriesTo(({ url }) =>
      url.startsWith('https://auth.test/') ? answer(401) : answer(401, '', challenge),
    );
    await assert.rejects(refusing.login('reg.test', ann, never), withCode('unauthenticated'));
    const forgetful = queriesTo(({ url }) =>
      url.startsWith('https://auth.test/')
        ? answer(200, '{"token":"t"}')
        : answer(401, '', challenge),
    );
    await assert.rejects(forgetful.login('reg.test', ann, never), withCode('unauthenticated'));
  });

  it('registry without login → accepted; loopback without TLS → plain HTTP', async () => {
    const open = queriesTo(({ url }) => {
      if (url.startsWith('https:')) throw new HttpFailure('no TLS');
      return answer(200);
    });
    assert.equal(await open.login('localhost:5000', ann, never), '');
    await assert.rejects(open.login('reg.test', ann, never), withCode('unavailable'));
  });

  it('malformed answers → unavailable or data_loss, never a token', async () => {
    const broken = queriesTo(() => answer(500));
    await assert.rejects(broken.login('reg.test', ann, never), withCode('unavailable'));
    const html = queriesTo(({ url }) =>
      url.startsWith('https://auth.test/') ? answer(200, '<html>') : answer(401, '', challenge),
    );
    await assert.rejects(html.login('reg.test', ann, never), withCode('data_loss'));
  });
});

describe('lookups', () => {
  it('resolver does not answer → concurrent lookups limited, queued ones can abort', async () => {
    const held: (() => void)[] = [];
    const system: LookupFunction = (_hostname, _options, callback) => {
      held.push(() => callback(null, '192.0.2.1', 4));
    };
    const gate = new LookupLimiter(2, system);
    const ask = (signal: AbortSignal): Promise<string> =>
      new Promise((resolve, reject) => {
        gate.lookup(() => signal)('reg.test', {}, (error, address) => {
          if (error === null) resolve(String(address));
          else reject(error);
        });
      });
    const first = ask(never);
    const second = ask(never);
    const impatient = new AbortController();
    const third = ask(impatient.signal);
    const fourth = ask(never);
    await settle();
    assert.equal(held.length, 2);
    const reason = new Error('enough');
    impatient.abort(reason);
    await assert.rejects(third, reason);
    for (const release of held.splice(0)) release();
    assert.deepEqual(await Promise.all([first, second]), ['192.0.2.1', '192.0.2.1']);
    await settle();
    for (const release of held.splice(0)) release();
    assert.equal(await fourth, '192.0.2.1');
  });
});
