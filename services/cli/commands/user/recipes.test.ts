/** Runs the recipes of the guide to logins against stand-ins for the providers. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import type { Claims } from '#lib/oidc/tokens';
import { ownLevel } from '#model/levels/table';
import { Site } from '#services/daemon/api/access/testing/site';
import { Client } from '#services/shared/client/client';
import { endpointOf } from '#services/shared/client/endpoint';
import { startPrivateServer } from '#test/support/private-server';
import { slowTest } from '#test/support/slow-test';
import { type RunOptions, shoal } from '../../testing/shoal.ts';
import {
  authentik,
  entra,
  github,
  gitlab,
  google,
  keycloak,
  type Profile,
} from './testing/providers.ts';
import { StandIn } from './testing/stand-in.ts';

const guide = readFileSync(join(import.meta.dirname, '../../../../docs/guides/login.md'), 'utf8');
const admitted = /\(operator of shop\)/;

/** The short run has one recipe for people and one for pipelines. */
function testOf(profile: Profile): typeof slowTest {
  return profile === entra || profile === github ? test : slowTest;
}

function found(pattern: RegExp, text: string): string {
  return pattern.exec(text)?.[1] ?? assert.fail(`no ${pattern} in: ${text}`);
}

/** A fixed port is replaced by a free one. */
async function sectionOf(title: string): Promise<string> {
  const section = found(new RegExp(`\n### ${title}\n(.*?)\n##`, 's'), guide);
  const port = /--redirect-port (\d+)/.exec(section)?.[1];
  if (port === undefined) return section;
  const { url, stop } = await startPrivateServer();
  await stop();
  return section.replaceAll(port, new URL(url).port);
}

/** Registers the section's redirect URI, and runs its command with the stand-in as the issuer. */
async function follow(t: TestContext, title: string, profile: Profile) {
  const [site, server] = [await Site.start(), await startPrivateServer()];
  const folder = await mkdtemp(join(tmpdir(), 'shoal-recipe-'));
  t.after(() => Promise.all([site.stop(), server.stop(), rm(folder, { recursive: true })]));
  await site.setLevel(ownLevel);
  const env = { DOCKER_CONFIG: folder };
  const run = async (line: string, options: RunOptions = {}): Promise<string> => {
    const socket = site.api.socketPath;
    const { out, err } = await shoal(line.split(/ +/), { socket, env, ...options });
    return out + err;
  };

  const section = await sectionOf(title);
  const command = found(/^\$ shoal (user trust .*)/m, section.replaceAll('\\\n', ''));
  const redirectUri = profile.browser ? found(/`(http:.*?)`/, section) : '';
  const client = { clientId: found(/--client-id (\S+)/, command), secret: 'sesame', redirectUri };
  const standIn = new StandIn(server, profile, client);
  await writeFile(join(folder, 'secret.txt'), client.secret);
  assert.equal(found(/--issuer (\S+)/, command), profile.issuer);
  const local = command
    .replaceAll(/--issuer[ =]\S+/g, `--issuer ${standIn.issuer} --issuer-ca -`)
    .replace('secret.txt', join(folder, 'secret.txt'));
  const said = await run(local, { input: server.caPem });
  assert.doesNotMatch(said, /warning/i);
  const login = found(/shoal (user login .*)/, said);

  const person = (name: string, isMember = true): Promise<string> => {
    const whenPrinted = async (link: string): Promise<void> => {
      await (await fetch(standIn.signIn(link.trim(), name, isMember))).text();
    };
    return run(`${login} --no-open`, { whenPrinted });
  };
  const job = async (claims: Claims): Promise<string> => {
    const workflow = JSON.stringify(parse(found(/```yaml\n(.*?)```/s, section)));
    const aud = found(/(?:&audience=|"aud":")([\w-]+)/, workflow);
    return run(login, { input: await standIn.token({ aud, ...claims }) });
  };
  const whoami = async (): Promise<unknown> =>
    (await new Client(endpointOf({ context: 'swarm' }, env)).get('/shoal/v1/whoami')).Name;
  return { standIn, run, person, job, whoami };
}

for (const [title, profile, name] of [
  ['Google', google, 'ana@example.com'],
  ['Entra ID', entra, 'ana@example.com~id-of-ana'],
  ['Keycloak', keycloak, 'ana@example.com'],
  ['Authentik', authentik, 'ana@example.com~id-of-ana'],
] as const) {
  testOf(profile)(
    `the recipe for ${title} → admits members, except while their address is excluded`,
    async (t) => {
      const { standIn, run, person, whoami } = await follow(t, title, profile);
      assert.match(await person('ana'), admitted);
      assert.equal(await whoami(), `shop-team/${name}`);
      const said = await run('user update shop-team --exclude-add ana@example.com');
      assert.match(said, /Also exclude its subject: id-of-ana/);
      await assert.rejects(whoami(), /excludes ana@/);
      assert.match(await person('ana'), /an admin has excluded it/);
      await run('user update shop-team --exclude-rm ana@example.com --exclude-add cy@example.com');
      await assert.rejects(whoami(), /has ended the login/);
      await person('ana');
      await whoami();
      assert.equal(standIn.userInfoRequests, 0);
      assert.match(await person('bo', false), /no rule accepts the login of bo@/);
    },
  );
}

for (const [title, profile] of [
  ['GitHub Actions', github],
  ['GitLab CI', gitlab],
] as const) {
  testOf(profile)(
    `the recipe for ${title} → admits only the main branch of the repository`,
    async (t) => {
      const { job } = await follow(t, title, profile);
      assert.match(await job(profile.job), admitted);
      for (const [what, claims] of Object.entries(profile.others)) {
        assert.match(await job({ ...profile.job, ...claims }), /no rule accepts/, what);
      }
    },
  );
}

slowTest('Google without the secret → the error names the flag', async (t) => {
  const { run, person } = await follow(t, 'Google', google);
  await run('user update shop-team --client-secret-file=');
  assert.match(await person('ana'), /invalid_request.*--client-secret-file/);
});

slowTest('Keycloak: --scopes adds to the guess → the error names --only-scopes', async (t) => {
  const { run, person } = await follow(t, 'Keycloak', keycloak);
  await run('user update shop-team --scopes roles');
  const said = await person('ana');
  assert.match(said, /scope=openid\+profile\+email\+groups\+roles&/);
  assert.match(said, /invalid_scope.*--only-scopes/);
  assert.match(await run('user update shop-team --scopes a --only-scopes b'), /conflicting/);
  await run('user update shop-team --only-scopes profile');
  assert.match(await run('user update shop-team --exclude-add a@b'), /without the scope email/);
  await run('user update shop-team --only-scopes=');
  assert.match(await person('ana'), /scope=openid\+profile\+email\+groups&/);
});

slowTest("GitLab with GitHub's ref → the refusal names the claims to use", async (t) => {
  const { run, job } = await follow(t, 'GitLab CI', gitlab);
  await run('user update shop-ci --claim-add ref=refs/heads/main');
  assert.match(await job(gitlab.job), /prefer ref_path=refs\/heads\/main and ref_protected=true/);
});
