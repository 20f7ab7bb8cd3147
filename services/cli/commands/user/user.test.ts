/** `shoal user` against the real API, and connections with the contexts that it writes. */
import assert from 'node:assert/strict';
import { mkdtemp, rename, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { Site, Visitor } from '#services/daemon/api/access/testing/site';
import type { Json } from '#services/shared/client/api';
import { Client } from '#services/shared/client/client';
import { contextPaths } from '#services/shared/client/contexts';
import { type ConnectionFlags, defaultHost, endpointOf } from '#services/shared/client/endpoint';
import { type Outcome, shoal } from '../../testing/shoal.ts';

let site: Site;
let env: { readonly DOCKER_CONFIG: string };

function user(line: string): Promise<Outcome> {
  return shoal(['user', ...line.split(' ')], { socket: site.api.socketPath, env });
}

async function prints(line: string, expected: RegExp): Promise<void> {
  const { out, err } = await user(line);
  assert.match(out + err, expected);
}

function whoami(flags: ConnectionFlags, more = {}): Promise<Json> {
  return new Client(endpointOf(flags, { ...env, ...more })).get('/shoal/v1/whoami');
}

describe('shoal user', () => {
  beforeEach(async () => {
    site = await Site.start();
    env = { DOCKER_CONFIG: await mkdtemp(join(tmpdir(), 'shoal-user-')) };
    assert.equal((await user('add ana --role operator --stack shop')).out, 'ana\n');
  });
  afterEach(async () => {
    await site.stop();
    await rm(env.DOCKER_CONFIG, { recursive: true });
  });

  test('user add: its context, or its files → connect as the user', async () => {
    const { tlsFolder } = contextPaths(env.DOCKER_CONFIG, 'ana');
    assert.equal((await stat(join(tlsFolder, 'key.pem'))).mode & 0o777, 0o600);
    assert.deepEqual((await whoami({ context: 'ana' })).Stacks, ['shop']);
    const { host } = endpointOf({}, { ...env, DOCKER_CONTEXT: 'ana' });
    const variables = { DOCKER_CERT_PATH: tlsFolder, DOCKER_TLS_VERIFY: '1' };
    assert.equal((await whoami({ host }, variables)).Name, 'ana');
    await assert.rejects(whoami({ host }), /expects TLS/);
    await assert.rejects(whoami({ host, tlsverify: true }), /another swarm/);
  });

  test("no ca.pem → the machine's authorities are trusted", async (t) => {
    const { tlsFolder } = contextPaths(env.DOCKER_CONFIG, 'ana');
    const moved = join(env.DOCKER_CONFIG, 'machine.pem');
    await rename(join(tlsFolder, 'ca.pem'), moved);
    await assert.rejects(whoami({ context: 'ana' }), /another swarm/);
    const before = process.env.SSL_CERT_FILE;
    t.after(() => {
      if (before === undefined) delete process.env.SSL_CERT_FILE;
      else process.env.SSL_CERT_FILE = before;
    });
    process.env.SSL_CERT_FILE = moved;
    assert.equal((await whoami({ context: 'ana' })).Name, 'ana');
  });

  test("Docker's current context: only that of a user → followed, after the variables", async () => {
    await writeFile(join(env.DOCKER_CONFIG, 'config.json'), '\ufeff{"currentContext":"ana"}\r\n');
    assert.match(endpointOf({}, env).host, /^tcp:/);
    assert.equal(endpointOf({}, { ...env, DOCKER_HOST: 'unix:///x' }).host, 'unix:///x');
    const meta = { Name: 'ana', Endpoints: { docker: { Host: 'unix:///engine' } } };
    await writeFile(contextPaths(env.DOCKER_CONFIG, 'ana').metaFile, JSON.stringify(meta));
    assert.equal(endpointOf({}, env).host, defaultHost);
    assert.throws(() => endpointOf({ context: 'nope' }, env), /context "nope" not found/);
  });

  test("user add --address → the daemon's certificate has that name", async () => {
    const asks = (servername: string) =>
      new Visitor({ ...bo.options, servername, agent: undefined }).ok('GET /shoal/v1/whoami');
    const bo = await site.user('bo', 'viewer');
    await assert.rejects(asks('swarm.example.com'), /altnames/);
    assert.doesNotMatch(
      (await user('add cy --role viewer --address swarm.example.com')).err,
      /warn/,
    );
    assert.equal((await asks('swarm.example.com')).Name, 'bo');
    await prints('add di --role viewer --address *.example.com', /neither a DNS name|invalid/);
  });

  test('user add -o, then context import → connects as the user', async () => {
    const file = join(env.DOCKER_CONFIG, 'bo.tar');
    await prints(`add bo --role viewer -o ${file}`, /shoal context import bo bo.tar/);
    assert.equal((await shoal(['context', 'import', 'prod', file], { env })).out, 'prod\n');
    assert.equal((await whoami({ context: 'prod' })).Name, 'bo');
  });

  test('user add: a context that cannot be saved → no user', async () => {
    for (const [flags, reason] of [
      ['--context-name ana', /another user or swarm/],
      ['--context-name default', /cannot be the name/],
      [`-o ${env.DOCKER_CONFIG}/missing/bo.tar`, /cannot write/],
      ['--expiry 0d', /invalid --expiry/],
      ['--address https://m1', /invalid --address/],
    ] as const) {
      await prints(`add bo --role viewer ${flags}`, reason);
    }
    assert.equal((await user('ls -q')).out, 'ana\n');
  });

  test('user update: removing the last stack → never widens the role', async () => {
    await prints('update ana --stack-rm shop', /would have all of them/);
    await prints('update ana --stack-rm shp', /no entry shp/);
    await user('update ana --role viewer --stack-add blog --share-add network:proxy');
    await prints('ls', /ana +viewer +blog, shop +network:proxy +\d{4}-/);
  });

  test('user rotate-ca, then renew → the context works again', async () => {
    await user('rotate-ca -f');
    await prints('ls', /revoked/);
    await assert.rejects(whoami({ context: 'ana' }), /authority was replaced/);
    await user('renew ana --expiry 400d');
    assert.equal((await whoami({ context: 'ana' })).Name, 'ana');
  });
});
