import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { HttpResponse } from '#lib/http/client';
import { never, withCode } from '../../runtime/testing/runtime-suite.ts';
import { tokenRequest } from './authorization.ts';
import { parseChallenges } from './challenge.ts';
import type { RegistryAuth } from './credentials.ts';
import { resolveEndpoint } from './endpoint.ts';
import { parseImageConfig } from './image-config.ts';
import { parseManifest } from './manifest.ts';
import { parseReference } from './reference.ts';
import { Repository, sha256Digest } from './registry.ts';
import { searchRegistry } from './search.ts';
import { RepositorySession } from './session.ts';
import { HttpFailure } from './transport/failure.ts';
import { type Fetch, type HttpRequest, redirected } from './transport/http.ts';
import { uploadBlob } from './upload.ts';

function answer(
  status: number,
  body: string,
  headers: Readonly<Record<string, string>> = {},
): HttpResponse {
  const bytes = (async function* () {
    yield Buffer.from(body);
  })();
  return { status, headers, body: bytes, cancel: () => {} };
}

/** Answers by URL. Other URLs are unreachable. */
function scripted(answers: Readonly<Record<string, (authorization: string) => HttpResponse>>): {
  readonly fetch: Fetch;
  readonly asked: string[];
} {
  const asked: string[] = [];
  const fetch: Fetch = async ({ url, headers }) => {
    asked.push(url);
    const respond = answers[url];
    if (respond === undefined) throw new HttpFailure('connection refused');
    return respond(headers.authorization ?? '');
  };
  return { fetch, asked };
}

const manifest = '{"schemaVersion":2}';
const digest = sha256Digest(Buffer.from(manifest));
const url = 'https://reg.test/v2/team/web/manifests/1';

function repository(fetch: Fetch, auth?: RegistryAuth, name = 'reg.test/team/web:1'): Repository {
  const reference = parseReference(name);
  return new Repository(reference, auth, resolveEndpoint(reference.domain, []), { fetch });
}

describe('repository', () => {
  it('no authentication → manifest with its digest', async () => {
    const { fetch } = scripted({ [url]: () => answer(200, manifest, { 'content-type': 'x; y' }) });
    const fetched = await repository(fetch).manifest('1', never);
    assert.equal(fetched.digest, digest);
    assert.equal(fetched.mediaType, 'x');
  });

  it('requested by digest, wrong content → data_loss', async () => {
    const byDigest = url.replace(/1$/, digest);
    const { fetch } = scripted({ [byDigest]: () => answer(200, 'other') });
    await assert.rejects(repository(fetch).manifest(digest, never), withCode('data_loss'));
  });

  it('unknown image → not_found with the registry’s message', async () => {
    const body = '{"errors":[{"code":"X","message":"manifest unknown"}]}';
    const { fetch } = scripted({ [url]: () => answer(404, body) });
    await assert.rejects(repository(fetch).manifest('1', never), /reg.test\/team\/web:1.*unknown/);
  });

  it('unreachable → unavailable, without trying plain HTTP', async () => {
    const { fetch, asked } = scripted({});
    await assert.rejects(repository(fetch).manifest('1', never), withCode('unavailable'));
    assert.deepEqual(asked, [url]);
  });

  it('loopback → TLS, then plain HTTP, which is remembered', async () => {
    const plain = 'http://localhost:5000/v2/web/manifests/1';
    const { fetch, asked } = scripted({ [plain]: () => answer(200, manifest) });
    const loopback = repository(fetch, undefined, 'localhost:5000/web:1');
    await loopback.manifest('1', never);
    await loopback.manifest('1', never);
    assert.deepEqual(asked, [plain.replace('http:', 'https:'), plain, plain]);
  });

  it('basic → password sent after the challenge; wrong password → unauthenticated', async () => {
    const expected = `Basic ${Buffer.from('u:p').toString('base64')}`;
    const { fetch } = scripted({
      [url]: (authorization) =>
        authorization === expected
          ? answer(200, manifest)
          : answer(401, '{}', { 'www-authenticate': 'Basic realm="x"' }),
    });
    const good = repository(fetch, { username: 'u', password: 'p' });
    assert.equal((await good.manifest('1', never)).digest, digest);
    for (const auth of [undefined, { username: 'u', password: 'bad' }]) {
      const bad = repository(fetch, auth);
      await assert.rejects(bad.manifest('1', never), withCode('unauthenticated'));
    }
  });

  const tokenServer = 'https://auth.test/token';
  const token = `${tokenServer}?service=s&scope=repository%3Ateam%2Fweb%3Apull`;
  const challenge = { 'www-authenticate': `Bearer realm="${tokenServer}",service="s"` };

  it('bearer → token from the realm; token server down → unavailable', async () => {
    const guarded = (authorization: string) =>
      authorization === 'Bearer good' ? answer(200, manifest) : answer(401, '{}', challenge);
    const withToken = scripted({
      [url]: guarded,
      [token]: () => answer(200, '{"access_token":"good"}'),
    });
    assert.equal((await repository(withToken.fetch).manifest('1', never)).digest, digest);
    const without = scripted({ [url]: guarded });
    await assert.rejects(repository(without.fetch).manifest('1', never), withCode('unavailable'));
  });

  it('token expires during a pull → a new token, and the pull continues', async () => {
    let valid = '';
    const guarded = (authorization: string) =>
      authorization === `Bearer ${valid}` ? answer(200, manifest) : answer(401, '{}', challenge);
    const tokens = ['first', 'second'];
    const { fetch } = scripted({
      [url]: guarded,
      [`https://reg.test/v2/team/web/blobs/${digest}`]: guarded,
      [token]: () => {
        valid = tokens.shift() ?? 'none left';
        return answer(200, JSON.stringify({ token: valid }));
      },
    });
    const pulled = repository(fetch);
    await pulled.manifest('1', never);
    valid = 'another';
    assert.equal(String(await pulled.document(digest, never)), manifest);
    assert.deepEqual(tokens, []);
  });

  it('ready token → sent with the first request; refused → no other token requested', async () => {
    const auth = { username: '', password: '', registryToken: 'mine' };
    const { fetch, asked } = scripted({
      [url]: (authorization) => answer(authorization === 'Bearer mine' ? 200 : 401, manifest),
    });
    await repository(fetch, auth).manifest('1', never);
    const other = repository(fetch, { ...auth, registryToken: 'old' });
    await assert.rejects(other.manifest('1', never), withCode('unauthenticated'));
    assert.deepEqual(asked, [url, url]);
  });

  it('invalid token, or no token server → unavailable with the image’s name', async () => {
    const realm = 'https://auth.test/token';
    for (const [named, token] of [
      [realm, 'a\nb'],
      [realm, 'ключ'],
      ['file:///etc/passwd', 'x'],
      ['nonsense', 'x'],
    ] as const) {
      const challenge = { 'www-authenticate': `Bearer realm="${named}"` };
      const { fetch } = scripted({
        [url]: () => answer(401, '', challenge),
        [`${realm}?scope=repository%3Ateam%2Fweb%3Apull`]: () =>
          answer(200, JSON.stringify({ token })),
      });
      await assert.rejects(repository(fetch).manifest('1', never), {
        code: 'unavailable',
        message: /^reg.test\/team\/web:1: /,
      });
    }
  });

  it('malformed errors, control characters → one clean line', async () => {
    const cases: readonly [body: string, words: RegExp][] = [
      ['{"errors":[null]}', /manifest or repository unknown in registry reg.test$/],
      ['{"errors":{"a":1}}', /manifest or repository unknown in registry reg.test$/],
      ['{"errors":[{"message":"a\\n\\u001b[2Jb"},{"code":"X"}]}', /: a\\n\\u001b\[2Jb; X$/],
    ];
    for (const [body, message] of cases) {
      const { fetch } = scripted({ [url]: () => answer(404, body) });
      await assert.rejects(repository(fetch).manifest('1', never), { code: 'not_found', message });
    }
  });

  it('digest of a tag → from the header; no header → undefined', async () => {
    const withHeader = (headers: Record<string, string>, status = 200) =>
      repository(scripted({ [url]: () => answer(status, '', headers) }).fetch);
    const told = withHeader({ 'docker-content-digest': digest });
    assert.equal(await told.digestOf('1', never), digest);
    assert.equal(await withHeader({}).digestOf('1', never), undefined);
    assert.equal(await withHeader({}, 405).digestOf('1', never), undefined);
    await assert.rejects(withHeader({}, 404).digestOf('1', never), withCode('not_found'));
  });

  it('status 429 → resource_exhausted; 5xx → unavailable', async () => {
    for (const [status, code] of [
      [429, 'resource_exhausted'],
      [500, 'unavailable'],
    ] as const) {
      const { fetch } = scripted({ [url]: () => answer(status, '<html>') });
      await assert.rejects(repository(fetch).manifest('1', never), withCode(code));
    }
  });
});

it('token request: identity token → sent as refresh token, without the password', () => {
  const [challenge] = parseChallenges('Bearer realm="https://a.test/t",service="s",scope="z"');
  assert.ok(challenge !== undefined);
  const request = tokenRequest(challenge, {
    challengeHeader: '',
    auth: { username: '', password: '', identityToken: 'idt' },
    scope: 'unused',
    subject: 'x',
    insecure: false,
    registry: 'reg.test',
  });
  assert.equal(request.method, 'POST');
  assert.match(String(request.body), /refresh_token=idt/);
  assert.match(String(request.body), /scope=z/);
  assert.equal(request.headers.authorization, undefined);
});

it('challenges: several schemes, commas in quotes → parsed', () => {
  const header = 'Basic realm="a, b", Bearer realm="https://x/t?y=1",service="s, t",scope=p';
  assert.deepEqual(parseChallenges(header), [
    { scheme: 'basic', parameters: { realm: 'a, b' } },
    { scheme: 'bearer', parameters: { realm: 'https://x/t?y=1', service: 's, t', scope: 'p' } },
  ]);
  assert.deepEqual(parseChallenges(''), []);
});

describe('endpoint: which registries may be insecure', () => {
  const cases: [string, readonly string[], boolean][] = [
    ['localhost:5000', [], true],
    ['127.9.9.9', [], true],
    ['[::1]:5000', [], true],
    ['reg.test', [], false],
    ['reg.test:5000', ['reg.test:5000'], true],
    ['reg.test:5001', ['reg.test:5000'], false],
    ['10.1.2.3:5000', ['10.0.0.0/8'], true],
    ['11.1.2.3:5000', ['10.0.0.0/8'], false],
  ];
  for (const [domain, listed, insecure] of cases) {
    it(`${domain} with ${listed.join() || 'none'} → ${insecure}`, () => {
      const endpoint = resolveEndpoint(domain, listed);
      assert.deepEqual([endpoint.host, endpoint.insecure], [domain, insecure]);
      assert.deepEqual(endpoint.schemes, insecure ? ['https', 'http'] : ['https']);
    });
  }
  it('a prefix longer than the address → an error that names the entry', () => {
    assert.throws(() => resolveEndpoint('10.1.2.3', ['10.0.0.0/99']), {
      code: 'invalid_argument',
      message: 'insecure registry 10.0.0.0/99 is not a CIDR block',
    });
  });
  it('docker.io → registry-1.docker.io', () => {
    assert.equal(resolveEndpoint('docker.io', []).host, 'registry-1.docker.io');
  });
});

describe('redirect', () => {
  const headers = { Authorization: 'x', authorization: 'y', range: 'z' };
  const from = (url: string): HttpRequest => ({
    url,
    headers,
    insecure: false,
    registry: 'reg.test',
  });
  const cases: readonly [from: string, location: string, url: string, isKept: boolean][] = [
    ['https://reg.test/a', '/b', 'https://reg.test/b', true],
    ['http://reg.test/a', 'https://reg.test/b', 'https://reg.test/b', true],
    ['https://reg.test/a', 'http://reg.test/b', 'http://reg.test/b', false],
    ['https://reg.test/a', 'https://cdn.test/b', 'https://cdn.test/b', false],
    ['https://reg.test/a', 'https://reg.test:5000/b', 'https://reg.test:5000/b', false],
  ];
  for (const [url, location, target, isKept] of cases) {
    it(`${url} to ${location} → credentials ${isKept ? 'kept' : 'removed'}`, () => {
      const next = redirected(from(url), location);
      assert.equal(next.url, target);
      assert.deepEqual(next.headers, isKept ? headers : { range: 'z' });
    });
  }
  it('to something other than an HTTP URL → a clear error', () => {
    for (const location of ['http://', 'ftp://reg.test/a', 'file:///etc/passwd']) {
      assert.throws(() => redirected(from('https://reg.test/a'), location), {
        name: 'HttpFailure',
        message: `reg.test redirects to "${location}", which is not an HTTP URL`,
      });
    }
  });
});

describe('manifests', () => {
  it('schema 1, malformed or too large → data_loss', () => {
    const blob = { digest: `sha256:${'1'.repeat(64)}`, size: 1 };
    const many = { config: blob, layers: Array.from({ length: 128 }, () => blob) };
    const bad = ['x', '{}', '{"schemaVersion":1,"fsLayers":[]}', JSON.stringify(many)];
    const worse = ['{"config":{"digest":"md5:1","size":1},"layers":[]}', '[]'];
    for (const text of [...bad, ...worse]) {
      assert.throws(() => parseManifest(Buffer.from(text), 'it'), withCode('data_loss'), text);
    }
  });
  it('malformed configuration → defaults', () => {
    const exposing = '{"config":{"ExposedPorts":{"80/tcp":{},"53/udp":{}}}}';
    assert.deepEqual(parseImageConfig(Buffer.from(exposing), 'it').exposedPorts, [
      '53/udp',
      '80/tcp',
    ]);
    const config = parseImageConfig(Buffer.from('{"config":{"Env":"x","Cmd":null}}'), 'it');
    assert.deepEqual([config.env, config.cmd, config.diffIds], [[], [], []]);
  });
});

describe('tags and search', () => {
  const list = 'https://reg.test/v2/team/web/tags/list';
  it('several pages of tags → all of them; endless pages → an error', async () => {
    const first = () => answer(200, '{"tags":["a"]}', { link: '<list?last=a>; rel="next"' });
    const tags = (second: () => HttpResponse) =>
      repository(scripted({ [list]: first, [`${list}?last=a`]: second }).fetch).tags(never);
    assert.deepEqual(await tags(() => answer(200, '{"tags":["b"]}')), ['a', 'b']);
    await assert.rejects(tags(first), withCode('resource_exhausted'));
  });

  it('search in an insecure registry → falls back to HTTP and keeps the limit', async () => {
    const body = '{"results":[{"name":"web","star_count":3},{"name":"web2"}]}';
    const { fetch } = scripted({ 'http://reg.test/v1/search?q=web&n=1': () => answer(200, body) });
    const query = { term: 'reg.test/web', limit: 1, auth: undefined };
    const found = await searchRegistry(query, ['reg.test'], fetch, never);
    assert.deepEqual(
      found.map(({ name, stars }) => [name, stars]),
      [['web', 3]],
    );
    await assert.rejects(searchRegistry(query, [], fetch, never), withCode('unavailable'));
  });
});

describe('upload', () => {
  it('token, mount refused, upload URL on another host → sent there without the token', async () => {
    const blobs = 'https://reg.test/v2/web/blobs';
    const challenge = 'Bearer realm="https://reg.test/token",scope="pull"';
    const { fetch } = scripted({
      [`${blobs}/d`]: (token) => answer(token ? 404 : 401, '', { 'www-authenticate': challenge }),
      'https://reg.test/token?scope=pull&scope=repository%3Aweb%3Apull%2Cpush': () =>
        answer(200, '{"token":"t"}'),
      [`${blobs}/uploads/?mount=d&from=base`]: () => answer(403, ''),
      [`${blobs}/uploads/`]: () => answer(202, '', { location: 'https://store.test/u?state=1' }),
      'https://store.test/u?state=1&digest=d': (token) => answer(token ? 400 : 201, ''),
    });
    const endpoint = resolveEndpoint('reg.test', []);
    const session = new RepositorySession(
      parseReference('reg.test/web'),
      undefined,
      endpoint,
      { fetch },
      'push',
    );
    const blob = { digest: 'd', size: 1, mountFrom: 'base', open: () => answer(200, 'x').body };
    assert.equal(await uploadBlob(session, blob, never), 'sent');
  });
});
