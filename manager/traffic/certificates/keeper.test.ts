/** Certificates from the swarm's authority and from secrets. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { parseCertificate } from '#lib/tls/certificate';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { chainProblem, isKeyOf } from '#lib/tls/verify';
import { judgeRoots } from '#manager/health/problems/certificates';
import { judgeDashboard } from '#manager/health/problems/edge';
import { servingStateOf } from '#manager/traffic/edge/updates';
import { hostCertificates, routeAuthorityOf } from '#model/edge/certificates';
import { usersKeyOf } from '#model/edge/users';
import { HostCertificateIssuer } from '#proto/gen/swarm';
import { renewRouteAuthority } from './route-authority.ts';
import { setAcme, setRoutes, setSecret, setTopic, World } from './testing/world.ts';

const dayMs = 86_400_000;
const host = 'shop.example.com';

test('certificates: no routes → no commit and no authority', async () => {
  const world = new World();
  await setAcme(world.store, { email: 'ops@example.com' });
  const { version } = world.store;
  await world.run(180_000);
  assert.deepEqual([world.store.version, world.authority.requests], [version, []]);
});

test('certificates: routes without an email address → signed by the swarm, offline', async () => {
  const world = new World();
  const many = Array.from({ length: 10 }, (_, index) => `h${index}.example.com`);
  const hosts = [...many, '*.example.org', `${'a'.repeat(63)}.example.com`];
  await setRoutes(world.store, hosts.join());
  await world.run(0);
  const root = routeAuthorityOf(world.store.view)?.certPem ?? '';
  for (const name of hosts) {
    const { chain, key, error } = world.certificate(name);
    assert.deepEqual([chainProblem(chain, root), isKeyOf(key, chain)], [undefined, true]);
    assert.deepEqual([parseCertificate(chain).subjectAltName, error], [`DNS:${name}`, '']);
  }
  const { version } = world.store;
  await world.changeLeader();
  await world.run(180_000);
  assert.deepEqual(
    [world.store.version, world.authority.requests, world.probed],
    [version, [], []],
  );
  await setRoutes(world.store, '');
  await world.run();
  assert.deepEqual(hostCertificates.all(world.store.view), []);
});

test("certificates: two thirds of the swarm's have passed, or it begins later → a new one", async () => {
  const world = new World();
  await setRoutes(world.store, host);
  await world.run();
  const first = world.certificate(host).chain;
  await world.skip(59 * dayMs);
  assert.equal(world.certificate(host).chain, first);
  await world.skip(2 * dayMs);
  const second = world.certificate(host).chain;
  await world.skip(-2 * dayMs);
  assert.equal(new Set([first, second, world.certificate(host).chain]).size, 3);
});

test("certificates: the swarm's authority ends → a problem until it is renewed; both roots work", async () => {
  const world = new World();
  const { store, clock } = world;
  const problems = (): string =>
    judgeRoots(store.view, clock.now())
      .map(({ problem }) => `${problem?.cause}: ${problem?.command}`)
      .join();
  await setRoutes(store, host);
  await world.run();
  await world.skip((20 * 365 - 57) * dayMs);
  assert.equal(problems(), '');
  await world.skip(2 * dayMs);
  assert.match(problems(), /^the root certificate of the routes expires .*shoal route ca --renew$/);
  await setRoutes(store, '');
  await world.run();
  assert.equal(problems(), '', 'no client depends on it');

  await setRoutes(store, host);
  await world.run();
  const [former, usersKey] = [routeAuthorityOf(store.view)?.certPem ?? '', usersKeyOf(store.view)];
  const earlier = world.certificate(host).chain;
  const renewed = await store.update((tx) => renewRouteAuthority(tx, clock.now(), seededRandom(1)));
  assert.deepEqual([problems(), usersKeyOf(store.view)], ['', usersKey]);
  await world.skip(61 * dayMs);
  const later = world.certificate(host).chain;
  assert.notEqual(later, earlier);
  assert.equal(chainProblem(earlier, renewed.certPem), undefined);
  assert.equal(chainProblem(later, former), undefined);
});

test('certificates: a secret → served, followed, and kept if a new version is unusable', async () => {
  const world = new World();
  const store = async (name: string): Promise<string> => {
    const { leaf, key } = serverCertificate([name], world.clock.now() + 10 * dayMs);
    await setSecret(world.store, 'tls', key + leaf);
    await world.run();
    return leaf;
  };
  await setAcme(world.store, { email: 'ops@example.com' });
  await setRoutes(world.store, host, 'tls');
  await world.run();
  assert.equal(world.certificate(host).issuer, HostCertificateIssuer.SWARM);
  assert.match(world.problem(host), /^secret tls does not exist/);
  assert.equal(await store(host), world.certificate(host).chain);
  const second = await store('*.example.com');
  assert.deepEqual([world.certificate(host).chain, world.problem(host)], [second, '']);
  await world.skip(11 * dayMs);
  assert.match(world.problem(host), /^the certificate in secret tls expired at .*secret update/);
  await store('other.example.com');
  assert.equal(world.certificate(host).chain, second);
  assert.match(world.problem(host), /not for shop.example.com: it is for other.example.com/);
  assert.deepEqual(world.authority.requests, []);
  await setAcme(world.store, { email: '' });
  await setRoutes(world.store, host);
  await world.run();
  assert.equal(world.certificate(host).issuer, HostCertificateIssuer.SWARM);
  assert.equal(world.problem(host), '');
});

test('certificates: a new version of a secret drops the intermediate → served, with an error until it is back', async () => {
  const world = new World();
  const { leaf, intermediate, key } = serverCertificate([host], world.clock.now() + 99 * dayMs);
  await setRoutes(world.store, host, 'tls');
  for (const chain of [leaf + intermediate, leaf, leaf + intermediate]) {
    await setSecret(world.store, 'tls', chain + key);
    await world.run();
    await world.changeLeader();
    await world.run();
    assert.equal(world.certificate(host).chain, chain);
    assert.match(world.problem(host), chain === leaf ? /^secret tls lacks the issuer/ : /^$/);
  }
});

test("certificates: the dashboard's host → each issuer in turn, and no key for the edge", async () => {
  const world = new World();
  const { store, clock } = world;
  const issuerAfter = async (topic: string, values: Record<string, string>): Promise<number> => {
    await setTopic(store, topic, values);
    await world.run(30_000);
    assert.equal(servingStateOf(store.view).certificates.size, 0);
    return world.certificate(host).issuer;
  };
  world.challenges = {
    whenPublished: async (token) => assert.ok(servingStateOf(store.view).challenges.has(token)),
  };
  await world.run();
  assert.equal(await issuerAfter('dashboard', { host }), HostCertificateIssuer.SWARM);
  assert.equal(await issuerAfter('acme', { email: 'ops@example.com' }), HostCertificateIssuer.ACME);
  const { leaf, intermediate, key } = serverCertificate([host], clock.now() + dayMs);
  await setSecret(store, 'own', leaf + intermediate + key);
  assert.equal(
    await issuerAfter('dashboard', { certificate: 'own' }),
    HostCertificateIssuer.SECRET,
  );
  const [found] = judgeDashboard({ view: store.view, nowMs: clock.now() });
  assert.match(found?.problem?.cause ?? '', /dashboard's certificate: .*expires/);
  await setTopic(store, 'dashboard', { host: '' });
  await world.run();
  assert.deepEqual(hostCertificates.all(store.view), []);
});
