/** `shoal user trust` and `login` against the real API and oidc-provider. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { systemRandom } from '#lib/random';
import { createRoot } from '#lib/tls/certificate';
import { generateKey } from '#lib/tls/keys';
import { rulesOf } from '#model/access/trust';
import { users } from '#model/access/users';
import { ownLevel } from '#model/levels/table';
import { User } from '#proto/gen/swarm';
import { Site } from '#services/daemon/api/access/testing/site';
import { dayMs, issueServerPair } from '#services/daemon/api/access/tls/credentials';
import { Client } from '#services/shared/client/client';
import { endpointOf } from '#services/shared/client/endpoint';
import { TestIssuer } from '#test/support/issuer';
import { type RunOptions, shoal } from '../../testing/shoal.ts';

let site: Site;
let issuer: TestIssuer;
let env: { readonly DOCKER_CONFIG: string };

async function user(line: string, options: RunOptions = {}): Promise<string> {
  const words = ['user', ...line.split(' ')];
  const { out, err } = await shoal(words, { socket: site.api.socketPath, env, ...options });
  return out + err;
}

async function addRule(flags: string): Promise<string> {
  await site.setLevel(ownLevel);
  const line = `trust --issuer ${issuer.url} --issuer-ca - --client-id shoal ${flags}`;
  return user(line, { input: issuer.caPem });
}

/** Returns the command that it prints. */
async function trust(flags: string): Promise<string> {
  const text = await addRule(flags);
  return /shoal user (login .*)/.exec(text)?.[1] ?? assert.fail(text);
}

function asAna(line: string, edit = (url: string): string => url): Promise<string> {
  const whenPrinted = async (link: string): Promise<void> => {
    const url = await issuer.signIn(link.trim(), 'ana');
    assert.equal((await fetch(url.replace('state=', 'state=x'))).status, 404);
    assert.match(await (await fetch(edit(url))).text(), /close this page/);
  };
  return user(`${line} --no-open`, { whenPrinted });
}

async function whoami(): Promise<unknown> {
  return (await new Client(endpointOf({ context: 'swarm' }, env)).get('/shoal/v1/whoami')).Name;
}

describe('shoal user login', () => {
  beforeEach(async () => {
    [site, issuer] = [await Site.start(), await TestIssuer.start()];
    env = { DOCKER_CONFIG: await mkdtemp(join(tmpdir(), 'shoal-login-')) };
  });
  afterEach(() =>
    Promise.all([site.stop(), issuer.stop(), rm(env.DOCKER_CONFIG, { recursive: true })]),
  );

  test('a rule from a backup → no login until an admin updates it', async () => {
    const login = await trust('all --claim sub=ana --role viewer');
    await site.api.backend.store.update((tx) => {
      for (const { id, spec, trust: old } of rulesOf(tx)) {
        const restored = { spec, trust: { ...old, isSuspended: true } };
        users.write(tx, id, User.create(restored), tx.resource.get(id)?.annotations);
      }
    });
    assert.match(await user('ls'), /all .* suspended/);
    assert.match(await asAna(login), /restored from a backup/);
    assert.match(await user('update all'), /admits logins again/);
    assert.match(await asAna(login), /viewer of the whole swarm/);
  });

  test('two rules match → the strongest, or the one that the context remembers', async () => {
    const login = await trust('all --claim sub=ana --role viewer');
    await trust('shop --claim groups=shop --role operator --stack shop');
    assert.match(await asAna(login), /operator of shop.*also use: all/s);
    assert.equal(await whoami(), 'shop/ana@example.com');
    await asAna('login swarm --rule all');
    assert.match(await asAna('login swarm'), /viewer of the whole swarm/);
    assert.match(await user('rm user:all/ana'), /user update all --exclude-add ana"/);
    assert.match(await user('update all --exclude-add ana'), /ana@example.com has lost the access/);
    await assert.rejects(whoami(), /excludes/);
    assert.match(await user('ls'), /all +viewer .* people of https.* with sub=ana \(1 excluded\)/);
    assert.match(await asAna('login swarm'), /choose one of shop/);
    assert.match(await asAna(login, (url) => url.replace('iss=', 'iss=x')), /another issuer/);
    await trust('more --claim sub=ana --role viewer --client-id second');
    assert.match(await user(login), /choose where to log in: .*--client-id second/);
  });

  test('an exclusion that matches no login → a warning, with the subject of such an account', async () => {
    issuer.accounts.set('ana', { preferred_username: 'ana-account', groups: ['shop'] });
    await asAna(await trust('all --claim groups=shop --role viewer'));
    assert.match(
      await user('update all --exclude-add Ana-Account'),
      /warning: .*its subject: ana$/m,
    );
    assert.match(await user('update all --exclude-add anna'), /warning: no login with the subject/);
    await trust('other --claim sub=bo --role viewer');
    assert.match(await user('update other --exclude-add ana'), /warning: no login/);
  });

  test('an exclusion by address → the login ends, and a warning names the subject', async () => {
    await asAna(await trust('all --claim groups=shop --role viewer'));
    assert.match(
      await user('update all --exclude-add Ana@example.com'),
      /warning: .* until that address changes. .*its subject: ana$/m,
    );
    await assert.rejects(whoami(), /excludes/);
  });

  test('an exclusion by address, when the subject is excluded too → no warning', async () => {
    await asAna(await trust('all --claim groups=shop --role viewer'));
    await user('update all --exclude-add ana');
    const said = await user('update all --exclude-add ana@example.com');
    assert.match(said, /ana@example.com has lost the access/);
    assert.doesNotMatch(said, /warning/);
  });

  test('an exclusion whose check is refused → says so, and succeeds', async () => {
    await trust('all --claim sub=ana --role viewer');
    const answers = {
      'GET /shoal/v1/users/all': { body: await site.api.get('/shoal/v1/users/all') },
      'POST /shoal/v1/users/all/update': {},
      'GET /shoal/v1/followed-stacks': { body: { Stacks: [] } },
      'GET /info': { status: 403, body: { message: 'excluded' } },
      'GET /shoal/v1/users': { status: 403, body: { message: 'excluded' } },
    };
    const { code, err } = await shoal('user update all --exclude-add ana'.split(' '), { answers });
    assert.match(err, /cannot read the audit log/);
    assert.match(err, /cannot list the other rules to check whether one admits ana/);
    assert.equal(code, 0);
  });

  test('a role for a stack that an admin follows → warns that pushes exceed it', async () => {
    await trust('all --claim sub=ana --role viewer');
    const User = await site.api.get('/shoal/v1/users/all');
    const Stacks = ['shop', 'blog', 'wiki'].map((Stack) => ({ Stack, ByAdmin: Stack !== 'blog' }));
    const answers = {
      'GET /shoal/v1/followed-stacks': { body: { Stacks } },
      'GET /shoal/v1/users/all': { body: User },
      'POST /shoal/v1/users/all/update': {},
      'POST /shoal/v1/users/trust': { body: { User, Hosts: [] } },
    };
    for (const line of [
      'user update all --stack-add shop --stack-add blog',
      'user trust all --issuer i --client-id c --role operator --stack shop --stack blog',
    ]) {
      const { err } = await shoal(line.split(' '), { answers });
      assert.deepEqual(err.match(/\w+(?= still deploy as an admin)/g), ['shop']);
    }
  });

  test('pasted exclusions, two at once → all are stored as they are meant', async () => {
    await asAna(await trust('all --claim groups=shop --role viewer'));
    const exclude = (text: string) =>
      shoal(['user', 'update', 'all', '--exclude-add', text], { socket: site.api.socketPath });
    await Promise.all(['Ana <ANA@example.com> , bo@x', ' ana ', 'CN=cy,E=cy@x'].map(exclude));
    const [{ Trust }] = JSON.parse(await user('inspect all'));
    assert.deepEqual(Trust.Excluded.sort(), ['ANA@example.com', 'CN=cy,E=cy@x', 'ana', 'bo@x']);
    assert.match(await user('update all --exclude-rm ana@EXAMPLE.com'), /still excluded as ana\./);
  });

  test('an exclusion from one of two rules → a warning names the other', async () => {
    await asAna(await trust('low --claim groups=shop --role viewer'));
    await asAna(await trust('high --claim groups=shop --role admin'));
    assert.match(await user('update low --exclude-add ana'), /also logged in by rule high/);
    assert.doesNotMatch(await user('update high --exclude-add ana'), /warning/);
  });

  test('UserInfo fails, and a weaker rule admits → a warning', async (t) => {
    await trust('high --claim groups=shop --role admin');
    const login = await trust('low --claim sub=ana --role viewer');
    assert.doesNotMatch(await asAna(login), /not checked/);
    issuer.before.set('/me', () => Promise.reject(new Error('out of order')));
    t.after(() => issuer.before.clear());
    assert.match(await asAna(login), /viewer of.*some rules were not checked/s);
  });

  test('a rule for any repository → needs consent, and status lists it for admins', async () => {
    const cause = /rule ci.* names no repository or owner/;
    const status = async (): Promise<string> =>
      (await shoal(['status'], { socket: site.api.socketPath })).out;
    const refusal = /names no repository or owner.*nothing was changed.*--yes/s;
    const wide = 'ci --pipeline --claim environment=prod --role operator';
    assert.match(await addRule(wide), refusal);
    assert.doesNotMatch(await user('ls'), /^ci /m);
    assert.match(await addRule(`${wide} --yes`), cause);
    assert.match(await user('update ci --role admin'), refusal);
    assert.match(await user('update ci --role viewer'), /^ci$/m);
    assert.match(await status(), cause);
    const [viewer, admin] = [await site.user('vi', 'viewer'), await site.user('ad', 'admin')];
    assert.doesNotMatch(JSON.stringify(await viewer.ok('GET /shoal/v1/status')), /rule-too-wide/);
    assert.match(JSON.stringify(await admin.ok('GET /shoal/v1/status')), /rule-too-wide/);
    assert.doesNotMatch(await user('update ci --claim-add repository_id=7'), cause);
    assert.doesNotMatch(await status(), cause);
    assert.match(await user('update ci --claim-rm repository_id=7'), refusal);
    assert.doesNotMatch(await status(), cause);
  });

  test('a new rule with addresses → says when they count', async () => {
    const said = await addRule('all --claim email=a@b --exclude c@d --role viewer');
    assert.match(said, /only verified addresses.*only until it changes/s);
  });

  test('an unverified manager, or a context of another kind → the token is not sent', async () => {
    const login = await trust('ci --claim id=7 --role viewer --pipeline --yes');
    const input = `${await issuer.token({ id: 7 })}\r\n`;
    await user('add bo --role viewer');
    for (const [line, reason] of [
      [login.replace(/\w{64}/, '0'.repeat(64)), /does not match --ca-hash/],
      [login.replace(/ --ca-hash \w+/, ''), /cannot verify/],
      [login.replace('swarm', 'bo'), /not from a login/],
      [login.replace(' --token-stdin', ''), /only pipelines/],
      ['login swarm', /give --address/],
      ['update bo --exclude-add ana', /has no claims/],
    ] as const) {
      assert.match(await user(line, { input }), reason);
    }
    assert.match(await user(login), /input is empty/);
    await user(login, { input });
    assert.equal(await whoami(), 'ci/repo:shop');
  });

  test('a manager with --tlscert → the hash verifies it, too', async () => {
    const nowMs = site.clock.now();
    const validity = { notBeforeMs: nowMs - dayMs, notAfterMs: nowMs + dayMs };
    const root = createRoot(generateKey(), { commonName: 'company' }, validity, systemRandom);
    const { certPem, keyPem } = issueServerPair(root, ['127.0.0.1'], nowMs, systemRandom);
    const file = join(env.DOCKER_CONFIG, 'server.pem');
    await writeFile(file, certPem + keyPem);
    await site.stop();
    site = await Site.start({ certFile: file, keyFile: file });
    await asAna(await trust('all --claim groups=shop --role viewer'));
    assert.equal(await whoami(), 'all/ana@example.com');
  });

  test('an issuer that wants a secret and one port → works once that port is free', async (t) => {
    const other = createServer().listen(0, '127.0.0.1');
    t.after(() => void other.close());
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    await issuer.stop();
    issuer = await TestIssuer.start({ redirectPort: port, clientSecret: 'sesame' });
    const login = await trust(`all --claim sub=ana --role viewer --redirect-port ${port}`);
    await user('update all --client-secret-file -', { input: 'sesame\n' });
    assert.match(await user(login), /needs port \d+ of this machine/);
    other.close();
    assert.match(await asAna(login), /The login is valid/);
  });
});
