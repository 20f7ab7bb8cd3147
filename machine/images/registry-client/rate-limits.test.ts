import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { HttpResponse } from '#lib/http/client';
import { FakeClock } from '#lib/testing/fake-clock';
import { runs } from '#test/support/runs';
import { instantClock } from '../../runtime/testing/defaults.ts';
import { never } from '../../runtime/testing/runtime-suite.ts';
import type { RegistryAuth } from './credentials.ts';
import { resolveEndpoint } from './endpoint.ts';
import { openRepository } from './mirrors.ts';
import { NodeLogins } from './node-logins.ts';
import { RegistryQueries } from './queries.ts';
import { isRateLimit, pauseMsMax, RateLimits } from './rate-limits.ts';
import { parseReference } from './reference.ts';
import { RegistryCircuitBreaker } from './transport/circuit-breaker.ts';
import type { Fetch, HttpRequest } from './transport/http.ts';

type Answer = Pick<HttpResponse, 'status' | 'headers'>;

const ann = { username: 'ann', password: 'pw' };
const digest = `sha256:${'1'.repeat(64)}`;
const refused: Answer = { status: 429, headers: {} };

/** A node, and registries that answer with `respond`. */
function nodeWith(respond: (request: HttpRequest) => Answer, mirrors: readonly string[] = []) {
  const clock = new FakeClock();
  const limits = new RateLimits(clock);
  const settings = { insecure: [], mirrors };
  const requests: HttpRequest[] = [];
  const fetch: Fetch = async (request) => {
    requests.push(request);
    const body = (async function* () {
      yield Buffer.from('{}');
    })();
    return { ...respond(request), body, cancel: () => {} };
  };
  const open = (image: string, auth?: RegistryAuth) =>
    openRepository(parseReference(image), auth, settings, { fetch, limits });
  const pull = (image: string, auth?: RegistryAuth) => open(image, auth).manifest('1', never);
  const logins = new NodeLogins([], { clock, run: () => assert.fail('there is no helper') });
  const breaker = new RegistryCircuitBreaker(fetch, clock);
  const deps = { clock: instantClock, fetch, breaker, limits, logins };
  return { clock, requests, open, pull, queries: new RegistryQueries(settings, deps) };
}

/** The seconds at which a request reaches the registry, if two tasks try every ten seconds. */
async function requestTimes(answer: Answer, seconds: number): Promise<number[]> {
  const times: number[] = [];
  let second = 0;
  const node = nodeWith(() => {
    times.push(second);
    return answer;
  });
  for (; second < seconds; second += 10) {
    for (const image of ['web', 'db']) await assert.rejects(node.pull(image), isRateLimit);
    node.clock.advance(10_000);
  }
  return times;
}

test('rate limit: no Retry-After → all images share a pause that doubles up to 10 minutes', async () => {
  assert.deepEqual(await requestTimes(refused, 2_200), [0, 30, 90, 210, 450, 930, 1_530, 2_130]);
});

test('rate limit: Retry-After → obeyed for up to 30 minutes', async () => {
  const after = (seconds: string): Answer => ({ status: 429, headers: { 'retry-after': seconds } });
  assert.deepEqual(await requestTimes(after('100'), 300), [0, 100, 200]);
  assert.deepEqual(await requestTimes(after('21600'), 2_000), [0, 1_800]);
});

test('rate limit: the error → names the end of the pause and the remedies', async () => {
  const { pull } = nodeWith(() => refused);
  await assert.rejects(
    pull('web'),
    /limit of docker.io is reached, so the node waits until [\d:]{8} UTC: log in .*--with-registry-auth, or .*--registry-mirror \(HTTP 429\)/,
  );
  await assert.rejects(pull('reg.test/web', ann), /a higher limit, or mirror the image/);
});

test('rate limit: another login, another registry or a mirror → asked at once', async () => {
  const hasMirrored = ({ url }: HttpRequest): boolean => url.includes('mirror.test/v2/library/db');
  const node = nodeWith(
    (request) => (hasMirrored(request) ? { status: 200, headers: {} } : refused),
    ['https://mirror.test'],
  );
  await node.pull('db');
  await assert.rejects(node.pull('web'), isRateLimit);
  node.requests.length = 0;
  await assert.rejects(node.pull('web', { username: '', password: '' }), isRateLimit);
  await assert.rejects(node.pull('web', ann), isRateLimit);
  await assert.rejects(node.pull('reg.test/web'), isRateLimit);
  const registries = node.requests.map(({ registry }) => registry);
  assert.deepEqual(registries, ['docker.io', 'reg.test']);

  const missing = nodeWith(
    (request) => {
      if (request.registry === 'docker.io') return refused;
      return { status: hasMirrored(request) ? 200 : 404, headers: {} };
    },
    ['https://mirror.test'],
  );
  await assert.rejects(missing.pull('web'), isRateLimit);
  await missing.pull('db');
});

test('rate limit: a layer or the token is refused → pulls pause, too', async () => {
  const challenge = { 'www-authenticate': 'Bearer realm="https://auth.test/token"' };
  const ofToken = nodeWith(({ url }) =>
    url.includes('/token') ? refused : { status: 401, headers: challenge },
  );
  await assert.rejects(ofToken.pull('web'), isRateLimit);
  await assert.rejects(ofToken.pull('web'), isRateLimit);
  assert.equal(ofToken.requests.length, 2);
  const ofLayer = nodeWith(() => refused);
  await assert.rejects(ofLayer.open('web').blob(digest, 0, never), isRateLimit);
  await assert.rejects(ofLayer.pull('web'), isRateLimit);
  assert.equal(ofLayer.requests.length, 1);
});

test('rate limit: a deployment resolves a tag → the digest by HEAD, with a warning', async () => {
  const node = nodeWith(({ method }) =>
    method === 'HEAD' ? { status: 200, headers: { 'docker-content-digest': digest } } : refused,
  );
  const first = await node.queries.resolve('web:1', undefined, never);
  assert.equal(first.digest, digest);
  assert.match(first.warning ?? '', /rate limit .* log in/);
  node.requests.length = 0;
  assert.equal((await node.queries.resolve('db:1', undefined, never)).digest, digest);
  assert.deepEqual(
    node.requests.map(({ method }) => method),
    ['HEAD'],
  );
  const closed = nodeWith(() => refused);
  await assert.rejects(closed.queries.resolve('web:1', undefined, never), isRateLimit);
});

test('rate limit: any refusals → no pause is lengthened or exceeds its limit, and calm resets it', async () => {
  const account = { endpoint: resolveEndpoint('reg.test', []), auth: undefined };
  const refusal = fc.tuple(fc.nat(pauseMsMax), fc.oneof(fc.constant(0), fc.nat()));
  const property = fc.property(fc.array(refusal), (refusals) => {
    const clock = new FakeClock();
    const limits = new RateLimits(clock);
    for (const [afterMs, askedMs] of refusals) {
      clock.advance(afterMs);
      const before = limits.current(account);
      const limit = limits.pause(account, { answer: '', askedMs });
      assert.equal(limit, before ?? limits.current(account));
      assert.ok((limit.endsAtMs ?? Number.NaN) <= clock.now() + pauseMsMax);
    }
    clock.advance(2 * pauseMsMax);
    assert.equal(limits.pause(account, { answer: '', askedMs: 0 }).endsAtMs, clock.now() + 30_000);
  });
  await fc.assert(property, { seed: 1, numRuns: runs(200) });
});
