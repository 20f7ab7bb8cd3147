/** "Sign in" over TLS, with the real control service and oidc-provider. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { nextTurn } from '#lib/slices';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { NodeConditions } from '#machine/conditions/node-conditions';
import { hostCertificates } from '#model/edge/certificates';
import { HostCertificate } from '#proto/gen/swarm';
import { closeServer } from '../../http/listener.ts';
import type { Loose } from '../../testing/harness.ts';
import { recheckMs } from '../open-requests.ts';
import { LoginSite } from '../testing/login-site.ts';
import { Visitor } from '../testing/site.ts';
import { dayMs } from '../tls/credentials.ts';
import { strangerMs } from '../tls/strangers.ts';
import { lookPeriodMs } from './keeper.ts';
import { sessionOf } from './sessions.ts';

const name = 'shoal.example.com';
const whoami = 'GET /shoal/v1/whoami';
const finish = 'POST /dashboard/session';

type Headers = Readonly<Record<string, string>>;

/** The setting allows none of the ports that the kernel would choose. */
async function takePort(): Promise<{ readonly holder: Server; readonly port: number }> {
  const port = 20_000 + systemRandom.integer(10_000);
  const holder = createServer().listen(port, '127.0.0.1').unref();
  return once(holder, 'listening').then(() => ({ holder, port }), takePort);
}

class Dashboard {
  readonly at: LoginSite;
  readonly host: string;
  readonly #port: number;
  browser = new Visitor({});

  private constructor(at: LoginSite, port: number) {
    this.at = at;
    this.host = `${name}:${port}`;
    this.#port = port;
  }

  /** The port is taken at first, which must be a condition of the node until it is free. */
  static async start(t: TestContext): Promise<Dashboard> {
    const { holder, port } = await takePort();
    const at = await LoginSite.start(t, { redirectUris: [`https://${name}:${port}/dashboard/`] });
    const conditions = new NodeConditions({ log: nullLogger });
    Object.assign(at.site.api.backend, { conditions });
    const nextCondition = (): Promise<unknown> =>
      new Promise((resolve) => {
        conditions.watch(resolve);
        at.site.clock.advance(2 * lookPeriodMs);
      });
    const dashboard = new Dashboard(at, port);
    await at.trust('staff');
    await dashboard.setHost(dashboard.host);
    await dashboard.certify();
    await nextCondition();
    assert.match(conditions.all[0]?.message ?? '', /cannot serve the dashboard.*EADDRINUSE/);
    await closeServer(holder);
    await nextTurn();
    await nextCondition();
    return dashboard;
  }

  async setHost(host: string): Promise<void> {
    const { Version, Spec } = await this.at.admin.ok('GET /swarm');
    const Labels = { 'shoal.dashboard.host': host };
    await this.at.site.post(`/swarm/update?version=${Version.Index}`, { ...Spec, Labels });
  }

  /** The browser then trusts only the new certificate. */
  async certify(): Promise<void> {
    const { clock, api } = this.at.site;
    const { leaf, intermediate, key, root } = serverCertificate([name], clock.now() + dayMs);
    const record = HostCertificate.create({ host: name, chain: leaf + intermediate, key });
    await api.backend.store.update((tx) => hostCertificates.put(tx, name, record));
    this.browser = new Visitor({ ca: root, port: this.#port, servername: name });
  }

  /** Returns the body that finishes the login. */
  async begin(person: string): Promise<Loose> {
    const { browser, host } = this;
    const [{ ID }] = await browser.ok('GET /dashboard/login', undefined, { host });
    const begun = await browser.ok(`POST /dashboard/login?provider=${ID}`, {}, { host });
    const { search } = new URL(await this.at.issuer.signIn(begun.URL, person));
    return { Provider: ID, Verifier: begun.Verifier, Answer: search };
  }

  async signIn(): Promise<Headers> {
    const { browser, host } = this;
    const { Session } = await browser.ok(finish, await this.begin('ana'), { host });
    return { host, authorization: `Bearer ${Session}` };
  }
}

test("sign in: a member → the rule's stacks, also with a new certificate and no provider", async (t) => {
  const dashboard = await Dashboard.start(t);
  const { site, issuer, admin } = dashboard.at;
  for (const stack of ['shop', 'blog']) await site.deploy(stack);
  const session = await dashboard.signIn();
  const stream = await dashboard.browser.open('GET /events', undefined, session);
  await issuer.stop();
  await dashboard.certify();
  await site.clock.advanceAsync(2 * strangerMs);
  const services = await dashboard.browser.ok('GET /services', undefined, session);
  assert.deepEqual(
    services.map(({ Spec }: Loose) => Spec.Name),
    ['shop_app'],
  );
  await admin.ok(whoami);
  assert.equal(stream.destroyed, false);
  await dashboard.setHost('');
  await Promise.allSettled([text(stream), site.clock.advanceAsync(strangerMs)]);
  await assert.rejects(dashboard.browser.call(whoami, undefined, session));
});

test('sign in: an outsider, the answer or code of another login, a used code → no session', async (t) => {
  const dashboard = await Dashboard.start(t);
  const { browser, host } = dashboard;
  await browser.refused(403, /groups/, finish, await dashboard.begin('bo'), { host });
  const [one, other] = [await dashboard.begin('ana'), await dashboard.begin('ana')];
  await browser.refused(
    401,
    /not begun in this tab/,
    finish,
    { ...one, Answer: other.Answer },
    { host },
  );
  const Answer = one.Answer.replace(/code=[^&]*/, /code=[^&]*/.exec(other.Answer)?.[0]);
  await browser.refused(401, /invalid_grant/, finish, { ...one, Answer }, { host });
  await browser.ok(finish, one, { host });
  await browser.refused(401, /invalid_grant/, finish, one, { host });
});

test('sign in: another origin or host, or a changed token → refused, also as a WebSocket', async (t) => {
  const dashboard = await Dashboard.start(t);
  const { browser, host } = dashboard;
  const session = await dashboard.signIn();
  const token = session.authorization?.slice('Bearer '.length) ?? '';
  const upgrade = { host, connection: 'upgrade', upgrade: 'websocket' };
  const socket = { ...upgrade, 'sec-websocket-protocol': `shoal, ${token}` };
  const terminal = 'GET /shoal/v1/exec/none/ws';
  await browser.refused(404, /none/, terminal, undefined, { ...socket, origin: `https://${host}` });
  await browser.refused(401, /not signed in/, terminal, undefined, upgrade);
  await browser.refused(401, /not signed in/, whoami, undefined, { host });
  await browser.refused(421, /open the dashboard at/, whoami, undefined, {
    ...session,
    host: name,
  });
  for (const origin of ['https://shop.example.com', `https://${name}`, `http://${host}`, 'null']) {
    await browser.refused(403, /other sites/, terminal, undefined, { ...socket, origin });
    for (const line of [whoami, finish, 'POST /dashboard/login', 'DELETE /dashboard/session']) {
      await browser.refused(403, /other sites/, line, undefined, { ...session, origin });
    }
  }
  const facts = { view: dashboard.at.site.api.backend.store.view, origin: `https://${host}` };
  assert.ok(sessionOf(facts, token));
  assert.equal(sessionOf({ ...facts, origin: 'https://other.example.com:2443' }, token), undefined);
  const isRefused = (at: number, removed: number, added: string): boolean => {
    const changed = token.slice(0, at) + added + token.slice(at + removed);
    return changed === token || sessionOf(facts, changed) === undefined;
  };
  const edits = fc.property(
    fc.nat(token.length),
    fc.nat(2),
    fc.string({ maxLength: 2 }),
    isRefused,
  );
  await fc.assert(edits, { seed: 1, numRuns: 50 });
});

test('sign in: an unverified address is excluded for a while → only a new session works', async (t) => {
  const dashboard = await Dashboard.start(t);
  const { at, browser } = dashboard;
  const Claims = ['groups=shop'];
  at.issuer.accounts.set('ana', { email: 'ana@example.com', groups: ['shop'] });
  const session = await dashboard.signIn();
  await at.update('staff', { Trust: { Claims, Excluded: ['ana@example.com'] } });
  await browser.refused(401, /excludes ana@/, whoami, undefined, session);
  await assert.rejects(dashboard.signIn(), /has excluded/);
  await at.update('staff', { Trust: { Claims } });
  await browser.refused(401, /has ended the login/, whoami, undefined, session);
  await browser.ok(whoami, undefined, await dashboard.signIn());
});

const ends: readonly [string, RegExp, (dashboard: Dashboard, session: Headers) => unknown][] = [
  [
    'sign out',
    /signed out/,
    ({ browser }, session) => browser.ok('DELETE /dashboard/session', undefined, session),
  ],
  ['the rule is removed', /was removed/, ({ at }) => at.admin.ok('DELETE /shoal/v1/users/staff')],
  ['rotate-ca', /not signed in/, ({ at }) => at.site.post('/shoal/v1/users/rotate-ca')],
  ['12 hours pass', /expired/, ({ at }) => at.site.clock.jump(dayMs / 2)],
];

for (const [situation, reason, end] of ends) {
  test(`sign in: ${situation} → the session and its streams end`, async (t) => {
    const dashboard = await Dashboard.start(t);
    const session = await dashboard.signIn();
    const stream = await dashboard.browser.open('GET /events', undefined, session);
    const broken = assert.rejects(text(stream));
    await end(dashboard, session);
    dashboard.at.site.clock.advance(recheckMs);
    await broken;
    await dashboard.browser.refused(401, reason, whoami, undefined, session);
  });
}
