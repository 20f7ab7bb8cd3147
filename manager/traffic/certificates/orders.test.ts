/** Orders and renewals against a stub authority. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { refusal } from '#lib/acme/testing/stub-authority';
import { failure } from '#lib/acme/testing/stub-cloudflare';
import { unavailable } from '#lib/http/web';
import { renewalIdOf } from '#lib/tls/certificate';
import { chainProblem, isKeyOf } from '#lib/tls/verify';
import { certificateEvent } from '#manager/state/events/certificates';
import { certificateOf, hostCertificates } from '#model/edge/certificates';
import { HostCertificateIssuer } from '#proto/gen/swarm';
import { unreachableMsMax } from './attempt.ts';
import { jobsMax } from './orders.ts';
import * as model from './testing/world.ts';
import { setAcme, setRoutes, setSecret, World } from './testing/world.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;
const host = 'shop.example.com';
const wildcard = '*.example.com';
const email = 'ops@example.com';

async function begin(world: World, routes = host, settings = {}): Promise<World> {
  await setAcme(world.store, { email, ...settings });
  await setRoutes(world.store, routes);
  await world.run();
  return world;
}

async function beginWithCloudflare(world: World, routes: string, zone: string): Promise<World> {
  const token = 'T'.repeat(40);
  world.cloudflare.addZone(zone);
  world.cloudflare.tokens.set(token, { permissions: ['Zone:Read', 'DNS:Edit'], zones: [zone] });
  await setSecret(world.store, 'dns', `CF_DNS_API_TOKEN=${token}\n`);
  return begin(world, routes, { dns: 'cloudflare', 'dns-secret': 'dns' });
}

function assertIssued(world: World, name = host, authority = world.authority): void {
  const { chain, key, issuer, challenge, acme } = world.certificate(name);
  assert.equal(world.problem(name), '');
  assert.equal(chainProblem(chain, authority.root.certPem), undefined);
  assert.ok(isKeyOf(key, chain));
  assert.equal(issuer, HostCertificateIssuer.ACME);
  assert.deepEqual([challenge, acme?.order, acme?.record], [undefined, undefined, undefined]);
}

test('order: public and private hosts → one account, one order for each public host', async () => {
  const world = new World();
  const events: string[] = [];
  world.store.watch(({ changes }) => {
    for (const change of changes) {
      const event = change.table === 'resource' && certificateEvent(change, world.store.view);
      if (event) events.push(`${event.action} ${event.id}`);
    }
  });
  await begin(world, `${host},${host}/api,b.example.com,app.internal,app,${wildcard}`);
  await world.run(3 * minuteMs);
  assertIssued(world);
  const { accounts, orders } = world.authority;
  assert.deepEqual(orders.map((order) => order.host).sort(), ['b.example.com', host]);
  assert.deepEqual(
    accounts.flatMap(({ contact }) => contact),
    [`mailto:${email}`],
  );
  assert.equal(world.problem('app.internal'), '');
  assert.match(world.problem(wildcard), /wildcard needs a DNS challenge.*--acme-dns/);
  assert.deepEqual(events.sort(), [`fail ${wildcard}`, 'issue b.example.com', `issue ${host}`]);
});

test('order: an invalid stored directory → the default one is not asked instead', async () => {
  const world = await begin(new World(), host, { directory: 'htps://ca.internal' });
  assert.deepEqual(world.authority.requests, []);
});

test('order: the leader changes or the authority fails at any request → still one order', async () => {
  const faults = fc.array(fc.tuple(fc.nat(16), fc.boolean()), { minLength: 1, maxLength: 4 });
  const property = fc.property(faults, fc.boolean(), async (planned, isDns) => {
    const world = new World();
    const { authority } = world;
    const name = isDns ? wildcard : host;
    let isChanging = false;
    authority.intercept = (step) => {
      const [, isChange] = planned.find(([at]) => at === authority.requests.length) ?? [];
      if (isChange === false) return refusal(503, 'serverInternal', 'down');
      // A leader that stops between the authority's answer and the commit loses the order's URL.
      if (isChange && step !== 'new-order' && !isChanging) {
        isChanging = true;
        queueMicrotask(() => void world.changeLeader().then(() => (isChanging = false)));
      }
      return undefined;
    };
    await begin(world, name, isDns ? { dns: model.hookUrl } : {});
    await world.run(3 * minuteMs);
    assertIssued(world, name);
    assert.deepEqual([authority.orders.length, authority.accounts.length], [1, 1]);
    assert.equal(world.records.size, 0);
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

test('order: wrong DNS → no request and no further commit, until it is right', async () => {
  const world = new World();
  const cases: readonly (readonly [readonly string[], RegExp])[] = [
    [[], /has no address in DNS/],
    [[model.edgeAddress, model.otherServer], /points to 203.0.113.2, where another server answers/],
    [['169.254.1.1'], /points to 169.254.1.1, which cannot be a node/],
    [['10.0.0.1'], /points to 10.0.0.1, where port 80 does not answer.*open the port$/],
  ];
  world.addresses.set(host, []);
  await begin(world);
  for (const [addresses, message] of cases) {
    world.addresses.set(host, addresses);
    await world.run(3 * minuteMs);
    const { version } = world.store;
    await world.run(unreachableMsMax);
    assert.match(world.problem(host), message);
    assert.deepEqual([world.store.version, world.authority.requests], [version, []]);
  }
  assert.ok(!world.probed.includes('169.254.1.1'));
  world.addresses.set(host, [model.silentAddress, model.edgeAddress]);
  await world.run(3 * minuteMs);
  assertIssued(world);
});

test('order: only the leader cannot reach the public address → the authority tries later', async () => {
  const world = new World();
  world.addresses.set(host, [model.silentAddress]);
  await begin(world);
  await world.run(unreachableMsMax - minuteMs);
  await world.changeLeader();
  assert.match(world.problem(host), /from .*, the authority tries from outside$/);
  assert.deepEqual(world.authority.requests, []);
  await world.run(3 * minuteMs);
  assertIssued(world);
});

test('order: nodes do not confirm the token → no order, few hosts at a time', async () => {
  const world = new World();
  const waiting: ((error: Error) => void)[] = [];
  world.challenges = { whenPublished: () => new Promise((_, reject) => waiting.push(reject)) };
  await begin(world, Array.from({ length: 9 }, (_, index) => `h${index}.example.com`).join());
  assert.equal(waiting.length, jobsMax);
  for (const reject of waiting) reject(unavailable('node w1 does not answer challenges'));
  await world.run();
  const failed = hostCertificates
    .all(world.store.view)
    .filter(({ error }) => /node w1/.test(error));
  assert.deepEqual([failed.length, waiting.length], [jobsMax, 9]);
  assert.deepEqual(world.authority.requests, []);
});

test('order: validation keeps failing → at most four orders an hour, across leaders', async () => {
  const world = new World();
  world.isReachable = false;
  await begin(world);
  for (let turn = 0; turn < 6; turn++) {
    await world.run(10 * minuteMs);
    await world.changeLeader();
  }
  assert.equal(world.authority.orders.length, 4);
  assert.match(world.problem(host), /could not validate .* by http-01: the answer is wrong; next/);
});

test('order: a rate limit → named, and no request before its end, whatever changes', async () => {
  const world = new World();
  const { authority } = world;
  const limit = refusal(429, 'rateLimited', 'too many (50)\u001b', { 'retry-after': '7200' });
  authority.intercept = (step) => (step === 'new-order' ? limit : undefined);
  await begin(world);
  authority.intercept = () => undefined;
  const count = authority.requests.length;
  await world.changeLeader();
  await setAcme(world.store, { profile: 'classic' });
  await setRoutes(world.store, '');
  await world.run();
  await setRoutes(world.store, host);
  await world.skip(2 * hourMs - minuteMs);
  assert.match(world.problem(host), /: a rate limit of .* too many \(50\)\\u001b; next attempt at/);
  assert.equal(authority.requests.length, count);
  await world.run(2 * minuteMs);
  assertIssued(world);
});

test('order: the authority has paused the name → its link stays whole', async () => {
  const world = new World();
  const link = `https://portal.example.com/unpause?jwt=${'x'.repeat(700)}`;
  const paused = refusal(429, 'rateLimited', `${'The name is paused. '.repeat(20)}Visit: ${link}`);
  world.authority.intercept = (step) => (step === 'new-order' ? paused : undefined);
  await begin(world);
  assert.ok(world.problem(host).includes(link));
});

test('order: bad nonces, then a lost account → the client recovers by itself', async () => {
  const world = new World();
  const { authority } = world;
  const isPost = (step: string): boolean => !['directory', 'nonce', 'advice'].includes(step);
  authority.intercept = (step) =>
    isPost(step) && authority.requests.length % 2 ? refusal(400, 'badNonce', 'stale') : undefined;
  await begin(world);
  assertIssued(world);
  authority.accounts.length = 0;
  await begin(world, 'b.example.com');
  assertIssued(world, 'b.example.com');
});

test('order: answers that are not ACME → a message, and the loop lives on', async () => {
  const steps = ['directory', 'new-account', 'new-order', 'order', 'authorization', 'certificate'];
  for (const [index, broken] of steps.entries()) {
    const world = new World();
    const body = ['<html>', 'null', '{"status":7,"challenges":[null]}'][index % 3] ?? '';
    const junk = { status: 200, headers: { location: 'http://plain' }, body };
    world.authority.intercept = (step) => (step === broken ? junk : undefined);
    await begin(world);
    assert.match(world.problem(host), /; next attempt at/, broken);
    world.authority.intercept = () => undefined;
    await world.run(6 * minuteMs);
    assertIssued(world);
  }
});

test('renewal: no advice → after two thirds; while it fails, the certificate stays', async () => {
  const world = new World();
  const { authority } = world;
  authority.hasAdvice = false;
  await begin(world, host, { profile: 'shortlived' });
  const { chain } = world.certificate(host);
  await world.skip(4 * dayMs - hourMs);
  assert.equal(authority.orders.length, 1);
  authority.intercept = () => refusal(500, 'serverInternal', 'maintenance');
  await world.skip(2 * hourMs);
  assert.match(world.problem(host), /^cannot get a certificate: acme.* has failed: maintenance/);
  await world.skip(2 * dayMs);
  assert.match(world.problem(host), /^the certificate expired at .*maintenance/);
  assert.equal(world.certificate(host).chain, chain);
  authority.intercept = () => undefined;
  await world.skip(hourMs);
  assertIssued(world);
  assert.deepEqual(
    authority.orders.map(({ replaces }) => replaces),
    [undefined, undefined],
  );
});

test('renewal: the authority suggests a window → an order within it, with `replaces`', async () => {
  const world = await begin(new World());
  const { authority } = world;
  const id = renewalIdOf(world.certificate(host).chain);
  const startMs = world.clock.now() + 10 * dayMs;
  authority.suggested = { startMs, endMs: startMs + dayMs, ordersMax: 1 };
  await world.skip(10 * dayMs - hourMs);
  assert.equal(authority.orders.length, 1);
  world.isReachable = false;
  await world.skip(dayMs + hourMs);
  world.isReachable = true;
  await world.skip(hourMs);
  assertIssued(world);
  assert.deepEqual(
    authority.orders.map(({ replaces }) => replaces),
    [undefined, id, undefined],
  );
});

test('renewal: the advice is always to renew now → one order a day', async () => {
  const world = new World();
  world.authority.suggested = { startMs: 0, endMs: 1, ordersMax: 100 };
  await begin(world);
  await world.skip(23 * hourMs);
  await world.skip(2 * hourMs);
  await world.run(10 * minuteMs);
  assert.equal(world.authority.orders.length, 2);
});

test('order: the route returns within 30 days → the same certificate', async () => {
  const world = await begin(new World());
  await setRoutes(world.store, '');
  await world.skip(29 * dayMs);
  await begin(world);
  assertIssued(world);
  assert.equal(world.authority.orders.length, 1);
  await setRoutes(world.store, '');
  await world.run();
  await world.skip(31 * dayMs);
  assert.equal(certificateOf(world.store.view, host), undefined);
});

test('order: other settings → a new contact, a new order, or no more requests', async () => {
  const world = await begin(new World());
  await begin(world, host, { email: 'new@example.com' });
  assert.deepEqual(world.authority.accounts[0]?.contact, ['mailto:new@example.com']);
  assert.equal(world.authority.orders.length, 1);
  const own = world.addAuthority('https://ca.internal/directory');
  await begin(world, `${host},app.internal`, { directory: own.directory, profile: 'quick' });
  assert.match(world.problem(host), /has no profile quick \(it has classic, shortlived\)/);
  await begin(world, `${host},app.internal`, { profile: '' });
  assertIssued(world, host, own);
  assertIssued(world, 'app.internal', own);
  const count = own.requests.length;
  await begin(world, host, { email: '' });
  await world.skip(80 * dayMs);
  assert.match(world.problem(host), /will not be renewed: the swarm has no --acme-email/);
  await world.skip(11 * dayMs);
  assert.equal(world.certificate(host).issuer, HostCertificateIssuer.SWARM);
  assert.equal(own.requests.length, count);
});

test('DNS: a delegated wildcard, and a host that HTTP misses → validated once all servers agree', async () => {
  const world = new World();
  world.aliases.set('_acme-challenge.example.com', 'shop.acme.example.net');
  world.addresses.set(host, [model.otherServer]);
  world.isLagging = true;
  await setSecret(world.store, 'dns', '\uFEFFuser:word\r\n');
  await begin(world, `${wildcard},${host}`, { dns: `${model.hookUrl}/`, 'dns-secret': 'dns' });
  await world.run(minuteMs);
  const names = [...world.records].map((record) => record.split(' ')[0]).sort();
  assert.deepEqual(names, [`_acme-challenge.${host}.`, 'shop.acme.example.net.']);
  world.isLagging = false;
  await world.run(5_000);
  assertIssued(world, wildcard);
  assertIssued(world, host);
  assert.equal(world.records.size, 0);
  assert.equal(world.hookRequests[0]?.headers?.authorization, `Basic ${btoa('user:word')}`);
});

test('DNS: the hook refuses → a new secret resumes the order at once', async () => {
  const world = new World();
  world.hookStatus = 401;
  await setSecret(world.store, 'dns', 'wrong');
  await begin(world, wildcard, { dns: model.hookUrl, 'dns-secret': 'dns' });
  await world.run(hourMs);
  assert.match(world.problem(wildcard), /answers \/present .* HTTP 401: check --acme-dns-secret/);
  world.hookStatus = 200;
  await setSecret(world.store, 'dns', 'right');
  await world.run();
  assertIssued(world, wildcard);
  assert.equal(world.authority.orders.length, 1);
});

test('DNS: the route is removed during the order → its record is removed', async () => {
  const world = new World();
  world.isLagging = true;
  await begin(world, wildcard, { dns: model.hookUrl });
  assert.equal(world.records.size, 1);
  await setRoutes(world.store, '');
  await world.run();
  assert.equal(world.records.size, 0);
});

test('DNS: a wildcard CNAME → the record goes to the name itself, also after a delegation', async () => {
  const world = new World();
  world.aliases.set('*.example.com', 'balancer.cloud.example.net');
  world.aliases.set('_acme-challenge.example.org', 'org.example.com');
  world.isLagging = true;
  await begin(world, `${wildcard},*.example.org`, { dns: model.hookUrl });
  const names = [...world.records].map((record) => record.split(' ')[0]).sort();
  assert.deepEqual(names, ['_acme-challenge.example.com.', 'org.example.com.']);
  world.isLagging = false;
  await world.run(5_000);
  assertIssued(world, wildcard);
  assertIssued(world, '*.example.org');
});

test("DNS: only the target of a wildcard CNAME is in the provider's zone → the record goes there", async () => {
  const world = new World();
  world.aliases.set('*.example.com', 'home.example.net');
  await beginWithCloudflare(world, wildcard, 'example.net');
  assertIssued(world, wildcard);
  assert.deepEqual(world.cloudflare.records, []);
});

test("DNS: neither a name nor its wildcard CNAME is in the provider's zone → the error has the name", async () => {
  const world = new World();
  world.aliases.set('*.example.com', 'home.example.net');
  await beginWithCloudflare(world, wildcard, 'example.org');
  assert.match(world.problem(wildcard), /no zone for _acme-challenge.example.com: .*Zone:Read/);
});

test('Cloudflare: the leader changes at any request → one order each, and no record stays', async () => {
  const changes = fc.array(fc.integer({ min: 1, max: 12 }), { minLength: 1, maxLength: 4 });
  const property = fc.property(changes, async (planned) => {
    const world = new World();
    const { cloudflare } = world;
    let isChanging = false;
    cloudflare.intercept = () => {
      if (isChanging || !planned.includes(cloudflare.requests.length)) return undefined;
      isChanging = true;
      queueMicrotask(() => void world.changeLeader().then(() => (isChanging = false)));
      return undefined;
    };
    world.addresses.set('example.com', [model.otherServer]);
    await beginWithCloudflare(world, `${wildcard},example.com`, 'example.com');
    await world.run(3 * minuteMs);
    assertIssued(world, wildcard);
    assertIssued(world, 'example.com');
    assert.deepEqual([world.authority.orders.length, cloudflare.records], [2, []]);
  });
  await fc.assert(property, { seed: 1, numRuns: 15 });
});

test('Cloudflare: a rate limit → no request for its 5 minutes, then the same order', async () => {
  const world = new World();
  const { cloudflare } = world;
  cloudflare.intercept = () => failure(429, 971, 'Please wait');
  await beginWithCloudflare(world, wildcard, 'example.com');
  cloudflare.intercept = () => undefined;
  await world.changeLeader();
  await world.run(5 * minuteMs - 5_000);
  assert.match(
    world.problem(wildcard),
    /: a rate limit of Cloudflare is reached: .*; next attempt/,
  );
  assert.equal(cloudflare.requests.length, 1);
  await world.run(minuteMs);
  assertIssued(world, wildcard);
  assert.equal(world.authority.orders.length, 1);
});
