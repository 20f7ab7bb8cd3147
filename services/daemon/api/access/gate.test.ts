/** Certificates from their issue to their end, other authorities, and browsers. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { connect } from 'node:tls';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { seededRandom } from '#lib/random';
import { createRoot, issueLeaf, type KeyPair } from '#lib/tls/certificate';
import { generateKey, privateKeyOf, publicKeyDer } from '#lib/tls/keys';
import { authorityIn, userUnit } from '#model/access/users';
import { ListResourcesRequest } from '#proto/gen/swarm';
import { isCrossSite } from './cross-site.ts';
import { recheckMs } from './open-requests.ts';
import { Site, Visitor } from './testing/site.ts';
import { dayMs, issueServerPair } from './tls/credentials.ts';
import type { NetworkOptions } from './tls/options.ts';
import { strangerMs } from './tls/strangers.ts';

const whoami = 'GET /shoal/v1/whoami';
const random = seededRandom(5);
const nowMs = systemClock.now();
const validity = { notBeforeMs: nowMs - dayMs, notAfterMs: nowMs + dayMs };
const newRoot = (): KeyPair => createRoot(generateKey(), { commonName: 'ca' }, validity, random);

async function start(t: TestContext, options?: Partial<NetworkOptions>): Promise<Site> {
  const site = await Site.start(options);
  t.after(() => site.stop());
  return site;
}

function signedBy(issuer: KeyPair, organizationalUnit: string, like: Visitor): Visitor {
  const key = generateKey();
  const subject = { commonName: 'ana', organizationalUnit };
  const content = { ...validity, subject, names: [], publicKey: publicKeyDer(privateKeyOf(key)) };
  return new Visitor({ ...like.options, key, cert: issueLeaf(content, issuer, random) });
}

const endings: Readonly<Record<string, (site: Site) => unknown>> = {
  removed: (site) => site.api.call('DELETE', '/shoal/v1/users/ana'),
  'removed and added again': async (site) => {
    await site.api.call('DELETE', '/shoal/v1/users/ana');
    await site.user('ana', 'admin');
  },
  renewed: (site) => site.issue('ana/renew', {}),
  expired: (site) => site.clock.advance(10_000),
  'of a replaced authority': (site) => site.post('/shoal/v1/users/rotate-ca'),
  'on a demoted manager': (site) => Object.assign(site.api.backend, { swarmRole: 'worker' }),
};

for (const [how, end] of Object.entries(endings)) {
  test(`user: ${how} → its stream ends, and its idle connection is refused`, async (t) => {
    const site = await start(t);
    const ana = await site.issue('create', { Name: 'ana', Role: 'admin', ValidSeconds: 5 });
    const ended = assert.rejects(text(await ana.open('GET /events')), /aborted/);
    await ana.ok(whoami);
    await end(site);
    await ana.refused(401, /certificate|manager/, whoami);
    site.clock.advance(recheckMs);
    await ended;
  });
}

test('user: a lesser role → applies at once, with the same certificate', async (t) => {
  const site = await start(t);
  const ana = await site.user('ana', 'admin');
  const ended = assert.rejects(text(await ana.open('GET /events?audit=1')), /aborted/);
  const { Version } = await ana.ok('GET /shoal/v1/users/ana');
  const update = 'POST /shoal/v1/users/ana/update?version=';
  await ana.refused(500, /out of sequence/, `${update}1`, { Role: 'viewer' });
  await ana.ok(`${update}${Version.Index}`, { Role: 'viewer' });
  await ana.refused(403, /needs the role admin/, 'GET /shoal/v1/users');
  site.clock.advance(recheckMs);
  await ended;
});

test('renew: old certificates kept → all work, up to the limit', async (t) => {
  const site = await start(t);
  const first = await site.user('ana', 'viewer');
  for (let count = 1; count < 10; count++)
    await (await site.issue('ana/renew', { KeepOld: true })).ok(whoami);
  await first.ok(whoami);
  await assert.rejects(site.issue('ana/renew', { KeepOld: true }), /10 valid certificates/);
});

test('create: bad input → the reason', async (t) => {
  const ana = await (await start(t)).user('ana', 'admin');
  for (const [status, reason, fields] of [
    [409, /already exists/, { Name: 'ana' }],
    [400, /invalid user name/, { Name: 'a\nb' }],
    [400, /invalid role/, { Role: 'root' }],
    [400, /invalid stack name/, { Stacks: [''] }],
    [400, /cannot be limited/, { Role: 'admin', Stacks: ['shop'] }],
    [400, /KIND:NAME/, { Shared: ['proxy'] }],
    [400, /3650 days/, { ValidSeconds: 2 ** 31 }],
    [400, /certificate request/i, { CSR: 'text' }],
  ] as const) {
    await ana.refused(status, reason, 'POST /shoal/v1/users/create', {
      Name: 'bo',
      Role: 'viewer',
      ...fields,
    });
  }
});

test("the authority's key → in no answer of the control service", async (t) => {
  const site = await start(t);
  await site.user('ana', 'admin');
  const { resources } = await site.api.backend.control.listResources(ListResourcesRequest.create());
  assert.equal(resources.length, 2);
  for (const { payload } of resources)
    assert.ok(!Buffer.from(payload?.value ?? []).includes('KEY'));
});

test('--tlscacert: its clients → admins or their named role; all others → refused', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-tls-'));
  t.after(() => rm(folder, { recursive: true }));
  const root = newRoot();
  const server = issueServerPair(root, ['127.0.0.1'], nowMs, random);
  const [caFile, bothFile] = [join(folder, 'ca'), join(folder, 'both')];
  await writeFile(caFile, `\ufeff${root.certPem.replaceAll('\n', '\r\n')}`, 'utf16le');
  await writeFile(bothFile, server.certPem + server.keyPem);
  const site = await start(t, { caFile, certFile: bothFile, keyFile: bothFile });
  const ana = await site.user('ana', 'admin');
  await ana.ok(whoami);
  const far = { Name: 'bo', Role: 'viewer', ServerName: 'swarm.example.com' };
  await ana.refused(400, /--tlscert lacks/, 'POST /shoal/v1/users/create', far);
  const scoped = await signedBy(root, 'shoal:viewer:a:b', ana).ok(whoami);
  assert.deepEqual(scoped, { Name: 'CN=ana', Role: 'viewer', Stacks: ['a', 'b'], Shared: [] });
  await signedBy(root, 'shoal:veiwer', ana).refused(401, /invalid role/, whoami);
  await signedBy(root, 'swarm-manager', ana).refused(401, /of a node/, whoami);
  for (const issuer of [newRoot(), must(authorityIn(site.api.backend.store.view), 'it exists')]) {
    await signedBy(issuer, 'staff', ana).refused(401, /not from an authority/, whoami);
    await signedBy(issuer, userUnit, ana).refused(401, /not valid in this swarm/, whoami);
  }
  site.api.backend.swarmRole = 'outside';
  assert.equal((await signedBy(root, 'staff', ana).ok(whoami)).Role, 'admin');
});

test("a silent connection without a certificate → closed; a user's stream stays", async (t) => {
  const site = await start(t);
  const ana = await site.user('ana', 'viewer');
  const events = await ana.open('GET /events');
  const socket = connect({ host: '127.0.0.1', port: Number(ana.options.port), ca: ana.options.ca });
  await once(socket.resume(), 'secureConnect');
  const closed = new Promise((resolve) => socket.on('close', resolve).on('error', resolve));
  site.clock.advance(strangerMs);
  await closed;
  await site.post('/secrets/create', { Name: 'late', Data: 'eA==' });
  assert.match(String(await once(events, 'data')), /late/);
});

test('browser: a request that another site causes → refused, even for an admin', async (t) => {
  const ana = await (await start(t)).user('ana', 'admin');
  const socket = { connection: 'Upgrade', upgrade: 'websocket', origin: 'https://other.test' };
  await ana.refused(403, /another web site/, 'GET /containers/x/attach/ws', undefined, socket);
  for (const headers of [
    { origin: 'null' },
    { origin: 'https://127.0.0.1:1' },
    { 'sec-fetch-site': 'same-site' },
  ]) {
    await ana.refused(403, /another web site/, 'POST /swarm/leave?force=1', undefined, headers);
  }
  await ana.ok(whoami, undefined, { origin: `https://127.0.0.1:${ana.options.port}` });
  const link = { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' };
  assert.deepEqual([isCrossSite(link, true), isCrossSite(link, false)], [false, true]);
  assert.ok(isCrossSite({ ...link, 'sec-fetch-dest': 'iframe' }, true));
});

test('an operator restores a volume → refused in words', async (t) => {
  const olga = await (await start(t)).user('olga', 'operator');
  const reason = /may not restore a volume: this needs the role admin/;
  await olga.refused(403, reason, 'POST /shoal/v1/volumes/data/restore', {});
});
