/** Logins over TLS, with the real control service and oidc-provider. */
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { decodeJwt, SignJWT, UnsecuredJWT } from 'jose';
import { answerMsMax, cachedMs, retryMs } from '#lib/oidc/issuers';
import { systemRandom } from '#lib/random';
import { certificateInfo, createRoot, issueLeaf, parseCertificate } from '#lib/tls/certificate';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { spentTokensMax } from '#manager/control/users/spent';
import { providerSettings, spentTokens } from '#model/access/trust';
import { TestIssuer } from '#test/support/issuer';
import { recheckMs } from '../open-requests.ts';
import { LoginSite } from '../testing/login-site.ts';
import { serviceOf, Visitor } from '../testing/site.ts';

const whoami = 'GET /shoal/v1/whoami';
const ci = { Pipeline: true, Claims: ['ref=main'] };
const hourMs = 3_600_000;

test("a person: the rule's rights, in the audit log by name → until the login expires", async (t) => {
  const at = await LoginSite.start(t);
  await at.trust('staff');
  const audit = createInterface({ input: await at.admin.open('GET /events?audit=1') });
  const lines = audit.on('error', () => {})[Symbol.asyncIterator]();
  const ana = await at.person('ana');
  await ana.ok('POST /services/create', serviceOf('shop', 'app'));
  for (const expected of [/"login".*"subject":"ana"/, /"service".*shop_app/]) {
    const { value = '' } = await lines.next();
    assert.match(value, expected);
    assert.match(value, /user:staff\/ana@example.com/);
  }
  await ana.refused(403, /operator of shop/, 'POST /services/create', serviceOf('blog', 'app'));
  at.site.clock.advance(11.9 * hourMs);
  await ana.ok(whoami);
  at.site.clock.advance(0.2 * hourMs);
  await ana.refused(401, /expired: run ."shoal user login prod."/, whoami);
});

test('a person: another group, key or verifier → refused, and nothing is stored', async (t) => {
  const at = await LoginSite.start(t);
  await at.trust('staff');
  const { store } = at.site.api.backend;
  const { version } = store;
  await assert.rejects(at.person('bo'), /403.*it has groups=blog; its claims are .*email/);
  await assert.rejects(at.person('nobody'), /refused the login: access_denied/);
  const CSR = createCsr(generateKey(), { commonName: 'other' });
  await assert.rejects(at.person('ana', { CSR }), /401.*another key/);
  await assert.rejects(at.person('ana', { CSR: '' }), /400.*certificate request/);
  await assert.rejects(at.person('ana', { Verifier: 'w'.repeat(43) }), /401.*invalid_grant/);
  await assert.rejects(at.pipeline({ groups: ['shop'] }), /401.*no rule with --pipeline/);
  assert.equal(store.version, version);
});

test('a pipeline: a wrong or used token → refused, and nothing is stored', async (t) => {
  const at = await LoginSite.start(t);
  await at.trust('ci', ci);
  const Token = await at.issuer.token({ ref: 'main' }, at.site.clock.now());
  const both = await Promise.allSettled([at.finish({ Token }), at.finish({ Token })]);
  assert.deepEqual(both.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  const { store } = at.site.api.backend;
  const { version } = store;
  const now = at.site.clock.now() / 1000;
  for (const [claims, reason] of [
    [{ iss: `${at.issuer.url}/` }, /no rule with --pipeline/],
    [{ aud: 'other' }, /client id ."other/],
    [{ aud: ['shoal', 'other'] }, /no rule with --pipeline/],
    [{ ref: 'main2' }, /it has ref=main2/],
    [{ exp: now - 62 }, /has expired/],
    [{ iat: now - 90_000 }, /has expired/],
    [{ exp: undefined }, /missing required ."exp/],
    [{ sub: '' }, /its subject/],
    [{ more: 'x'.repeat(30_000) }, /over 32768 bytes/],
  ] as const) {
    await assert.rejects(at.pipeline(claims), reason);
  }
  const long = { 'content-length': '70000' };
  await at.stranger.refused(413, /65536 bytes/, 'POST /shoal/v1/login', {}, long);
  const claims = { ...decodeJwt(Token), jti: 'new' };
  const [head, , signature] = Token.split('.');
  const unsigned = new UnsecuredJWT(claims).encode();
  const symmetric = await new SignJWT(claims)
    .setProtectedHeader({ alg: 'HS256' })
    .sign(Buffer.alloc(32));
  at.site.clock.advance(650_000);
  for (const [token, reason] of [
    [Token, /used before/],
    [`${Token}==`, /401/],
    [`${head}.${unsigned.split('.')[1]}.${signature}`, /no key of/],
    [unsigned, /private key/],
    [symmetric, /private key/],
    ['text', /not an ID token/],
  ] as const) {
    await assert.rejects(at.finish({ Token: token }), reason);
  }
  assert.equal(store.version, version);
});

test('a pipeline: an hour later → the certificate and the record of its token end', async (t) => {
  const at = await LoginSite.start(t);
  await at.trust('ci', ci);
  const job = await at.pipeline({ sub: 'a, "ü" & b' });
  assert.equal((await job.ok(whoami)).Name, 'ci/a, "ü" & b');
  at.site.clock.advance(hourMs + 1);
  await job.refused(401, /login prod --token-stdin/, whoami);
  await at.pipeline();
  assert.equal(spentTokens.all(at.site.api.backend.store.view).length, 1);
});

test('a rule with too many used tokens → refuses more, and other rules work', async (t) => {
  const at = await LoginSite.start(t);
  const { User } = await at.trust('ci', ci);
  await at.trust('next', { ...ci, Claims: ['ref=next'] });
  const token = { userId: User.ID, keptUntilMs: Math.floor(at.site.clock.now()) };
  for (let count = 0; count < spentTokensMax; count++) {
    await at.site.api.backend.store.update((tx) => spentTokens.put(tx, String(count), token));
  }
  await assert.rejects(at.pipeline(), /1000 used tokens/);
  await at.pipeline({ ref: 'next' });
  at.site.clock.advance(hourMs);
  await at.pipeline();
});

test('a rule: changed, narrowed, or removed and made again → applies to open logins', async (t) => {
  const at = await LoginSite.start(t);
  await at.trust('staff', { Claims: ['groups=shop', 'sub=ana'] });
  const first = await at.person('ana');
  await at.update('staff', { Role: 'viewer' });
  assert.equal((await first.ok(whoami)).Role, 'viewer');
  for (const name of ['Ana@example.com', 'staff/ana@example.com', 'user:staff/ana']) {
    await at.update('staff', { Trust: { Claims: ['sub=ana'], Excluded: [name] } });
    await first.refused(401, /excludes ana@/, whoami);
    await assert.rejects(at.person('ana'), /excluded/);
  }
  await at.update('staff', { Trust: { Claims: ['sub=ana'] } });
  await first.refused(401, /an exclusion from rule staff has ended/, whoami);
  const readmitted = await at.person('ana');
  await readmitted.ok(whoami);
  await at.update('staff', { Trust: { Claims: ['sub=ana', 'groups=shop'] } });
  await readmitted.refused(401, /ended all its logins/, whoami);
  const second = await at.person('ana');
  const ended = assert.rejects(text(await second.open('GET /events')), /aborted/);
  await at.admin.ok('DELETE /shoal/v1/users/staff');
  assert.deepEqual(providerSettings.all(at.site.api.backend.store.view), []);
  await at.trust('staff');
  at.site.clock.advance(recheckMs);
  await ended;
  await second.refused(401, /was removed/, whoami);
});

test('an address that only UserInfo has is excluded → logins without an address end', async (t) => {
  const at = await LoginSite.start(t);
  const Claims = ['sub=ana'];
  await at.trust('staff', { Claims });
  const first = await at.person('ana');
  assert.equal((await first.ok(whoami)).Name, 'staff/ana');
  await at.update('staff', { Trust: { Claims, Excluded: ['bo@example.com'] } });
  await first.refused(401, /has ended the login/, whoami);
  const second = await at.person('ana');
  await at.update('staff', { Trust: { Claims, Excluded: ['cy@example.com'] } });
  assert.equal((await second.ok(whoami)).Name, 'staff/ana@example.com');
});

test('an address is excluded while the issuer answers → that login is refused', async (t) => {
  const at = await LoginSite.start(t);
  const Trust = { Claims: ['sub=ana'], Excluded: ['ana@example.com'] };
  await at.trust('staff', { Claims: Trust.Claims });
  at.issuer.before.set('/token', () => at.update('staff', { Trust }));
  await assert.rejects(at.person('ana'), /403.*exclusion/);
});

test('UserInfo fails → only the rules that need it refuse', async (t) => {
  const at = await LoginSite.start(t);
  const userInfo = t.mock.fn(() => Promise.reject(new Error('out of order')));
  at.issuer.before.set('/me', userInfo);
  await at.trust('plain', { Claims: ['sub=ana'], Excluded: ['bo'] });
  await at.person('ana');
  assert.equal(userInfo.mock.callCount(), 0);
  await at.trust('group');
  await at.trust('except', { Claims: ['sub=ana'], Excluded: ['ana@example.com'] });
  const ana = await at.person('ana');
  assert.equal((await ana.ok(whoami)).Name, 'plain/ana');
  for (const Rule of ['group', 'except']) {
    await assert.rejects(at.person('ana', { Rule }), /503.*status 500/);
  }
});

test('the certificate of a login: signed by another or a replaced authority → refused', async (t) => {
  const at = await LoginSite.start(t);
  await at.trust('ci', ci);
  const job = await at.pipeline();
  await job.ok(whoami);
  const info = certificateInfo(String(job.options.cert));
  // Versions without logins accept this unit only with a stored fingerprint.
  assert.equal(info.organizationalUnit, 'shoal-user');
  const { commonName } = certificateInfo(String(job.options.ca));
  const root = createRoot(generateKey(), { commonName }, info, systemRandom);
  const uri = parseCertificate(String(job.options.cert)).subjectAltName?.slice('URI:'.length);
  const cert = issueLeaf({ ...info, subject: info, names: [], uri }, root, systemRandom);
  await new Visitor({ ...job.options, cert }).refused(401, /not valid in this swarm/, whoami);
  await at.site.post('/shoal/v1/users/rotate-ca');
  await job.refused(401, /not valid in this swarm/, whoami);
});

test('the issuer changes its keys → the new one works at once, the old one ends', async (t) => {
  const at = await LoginSite.start(t);
  await at.trust('ci', ci);
  await at.pipeline();
  const Token = await at.issuer.token({ ref: 'main' });
  at.issuer.rotateKeys();
  await at.pipeline();
  const { requests } = at.issuer;
  await assert.rejects(at.finish({ Token }), /no key of/);
  assert.equal(at.issuer.requests, requests);
});

test('an issuer hangs or answers badly → refused; users and other issuers work', async (t) => {
  const at = await LoginSite.start(t);
  const { issuer, site } = at;
  const other = await TestIssuer.start();
  t.after(() => other.stop());
  await at.trust('ci', ci);
  await at.trust('other', { ...ci, Issuer: other.url }, { CA: other.caPem });
  const job = await at.pipeline();
  site.clock.advance(cachedMs);
  const refused = assert.rejects(at.pipeline(), /503.*did not answer within 5 s/);
  await new Promise((resolve) => (issuer.fault = resolve));
  await Promise.all([job.ok(whoami), at.admin.ok(whoami), at.pipeline({}, other)]);
  site.clock.advance(answerMsMax);
  await refused;
  const plain = { issuer: issuer.url, jwks_uri: issuer.url.replace('https', 'http') };
  for (const [status, body, reason] of [
    [200, 'x'.repeat(300_000), /over 262144 bytes/],
    [200, 'null', /no JSON/],
    [302, '', /status 302/],
    [200, JSON.stringify(plain), /no jwks_uri with HTTPS/],
  ] as const) {
    issuer.fault = (_, response) => response.writeHead(status).end(body);
    site.clock.advance(retryMs);
    await assert.rejects(at.pipeline(), reason);
  }
  issuer.fault = undefined;
  site.clock.advance(retryMs);
  await at.pipeline();
});

test('a client secret → shared by the rules of its client, and never shown', async (t) => {
  const ClientSecret = 'sesame +:%';
  const at = await LoginSite.start(t, { clientSecret: ClientSecret });
  await at.trust('staff');
  await assert.rejects(at.person('ana'), /invalid_client.*--client-secret-file/);
  await at.update('staff', { Provider: { ClientSecret } });
  await at.trust('blog', { Claims: ['groups=blog'] }, { CA: undefined });
  await at.admin.ok('DELETE /shoal/v1/users/staff');
  await at.person('bo');
  const all = await at.site.api.backend.swarm.control().listUsers({});
  assert.doesNotMatch(JSON.stringify(all), /sesame/);
});

test('a new rule: bad input → the reason', async (t) => {
  const at = await LoginSite.start(t);
  for (const [trust, provider, reason] of [
    [{ Claims: [] }, {}, /needs a claim/],
    [{ Claims: ['email_verified=true'] }, {}, /needs a claim/],
    [{ Claims: ['groups='] }, {}, /want NAME=VALUE/],
    [{ Excluded: [''] }, {}, /invalid subject/],
    [{ Issuer: at.issuer.url.replace('https', 'http') }, {}, /invalid issuer/],
    [{ Issuer: `${at.issuer.url}/` }, {}, /calls itself/],
    [{}, { CA: '' }, /give its root with --issuer-ca/],
    [{}, { CA: 'text' }, /no certificate/],
    [{}, { RedirectHost: 'example.com' }, /invalid redirect host/],
    [{}, { RedirectPort: 70_000 }, /invalid redirect port/],
  ] as const) {
    await assert.rejects(at.trust('staff', trust, provider), reason);
  }
  await at.trust('staff');
  await assert.rejects(at.trust('staff'), /rule staff already exists/);
  await assert.rejects(at.site.issue('staff/renew', {}), /is a rule/);
  await assert.rejects(at.update('staff', { Trust: ci }), /cannot change/);
  await assert.rejects(at.update('staff', { Trust: {} }), /needs a claim/);
});
