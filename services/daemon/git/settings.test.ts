/** The real git with these settings, outside the sandbox. Only the proxy knows the servers' names. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { systemClock } from '#lib/clock';
import { remoteOf } from '#lib/git/remote';
import { runProgram } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { sandbox } from '#model/git/order';
import { proxyLogin, tunnelProxy } from '#test/support/tunnel-proxy';
import { gitFiles } from './settings.ts';

const home = mkdtempSync(join(tmpdir(), 'shoal-git-'));
let proxyPort = 0;

const refs = `${'a'.repeat(40)}\trefs/heads/main\n`;
const { leaf, intermediate, key, root } = serverCertificate(
  ['git.test', 'other.test'],
  systemClock.now() + 86_400_000,
);

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

const server = createServer({ key, cert: leaf + intermediate }, ({ url = '', headers }, answer) => {
  if (url.startsWith('/moved/')) {
    answer.writeHead(302, { location: url.replace('/moved', 'https://other.test/shop') }).end();
  } else if (headers.authorization !== `Basic ${btoa('ann:t0ken')}`) {
    answer.writeHead(401, { 'www-authenticate': 'Basic realm="git"' }).end();
  } else answer.end(url.includes('/info/refs') ? refs : '');
});

async function look(
  url: string,
  login = proxyLogin,
  remote = remoteOf('https://git.test/shop', `ann:t0ken\n${root}`),
): Promise<string> {
  const files = gitFiles(remote, `http://${login}@127.0.0.1:${proxyPort}`);
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(home, name), `${text.replaceAll(sandbox.home, home)}\n`);
  }
  const { PATH = '' } = process.env;
  const { stdout, stderr } = await runProgram(['git', '-C', home, 'ls-remote', '--heads', url], {
    ...smallJob,
    deadlineMs: 120_000,
    env: { PATH, HOME: home, GIT_CONFIG_NOSYSTEM: '1', GIT_TERMINAL_PROMPT: '0' },
  });
  return stdout + stderr;
}

describe("git's settings", () => {
  before(async () => {
    proxyPort = await portOf(tunnelProxy(await portOf(server)));
  });
  after(() => rmSync(home, { recursive: true }));

  test('a proxy with a password, a private authority and a token → the branches', async () => {
    assert.equal(await look('https://git.test/shop'), refs);
  });

  test('a user in the URL → it logs in, unless the secret names another', async () => {
    for (const [url, secret] of [
      ['https://ann@git.test/My%20Shop/_git/@web', 't0ken'],
      ['https://team@git.test/shop', 'ann:t0ken'],
    ] as const) {
      assert.equal(await look(url, proxyLogin, remoteOf(url, `${secret}\n${root}`)), refs);
    }
  });

  test('the proxy refuses its password → the error does not quote that', async () => {
    const said = await look('https://git.test/shop', 'shoal:outdated');
    assert.match(said, /407/);
    assert.doesNotMatch(said, /outdated/);
  });

  test('the repository has moved to another server → that gets no token', async () => {
    assert.match(await look('https://git.test/moved'), /could not read Username for .*other\.test/);
  });

  test('plain HTTP, or a directory → refused', async () => {
    for (const url of ['http://git.test/shop', home]) {
      assert.match(await look(url), /transport '\w+' not allowed/);
    }
  });
});
