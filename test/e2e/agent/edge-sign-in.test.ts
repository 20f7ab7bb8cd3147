/** Chromium signs in to oauth2-proxy behind a real HAProxy, with the flags of the manual. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { backendOf } from '#machine/edge/testing/samples';
import { launchBrowser } from '../../support/browser.ts';
import { clientPath, skipWithoutClients } from '../../support/current-clients.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { Edge, freePorts, startApp } from './edge-fixture.ts';
import { routeWith, serving, startServer } from './edge-options-fixture.ts';

const manual = join(import.meta.dirname, '../../../docs/reference/route-options.md');
const deadlineMs = 60_000;

/** An OpenID provider whose only user is ann. */
function provider(): RequestListener {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const tokenOf = (iss: string): string => {
    const claims = { iss, aud: 'site', sub: 'ann', email: 'ann@example.com', exp: 2 ** 32 };
    const signed = [{ alg: 'RS256' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
  };
  return ({ url = '', headers }, response) => {
    const { origin, pathname, searchParams } = new URL(url, `http://${headers.host}`);
    const documents: Record<string, object> = {
      '/.well-known/openid-configuration': {
        issuer: origin,
        authorization_endpoint: `${origin}/form`,
        token_endpoint: `${origin}/token`,
        jwks_uri: `${origin}/keys`,
      },
      '/keys': { keys: [publicKey.export({ format: 'jwk' })] },
      '/token': {
        access_token: 'a',
        refresh_token: 'r',
        expires_in: 3600,
        id_token: tokenOf(origin),
      },
    };
    const query = new URLSearchParams({ code: 'c', state: searchParams.get('state') ?? '' });
    const form = `<a href="${searchParams.get('redirect_uri')}?${query}">Sign in as ann</a>`;
    response.setHeader('content-type', pathname in documents ? 'application/json' : 'text/html');
    response.end(JSON.stringify(documents[pathname]) ?? form);
  };
}

test('auth: a browser signs in → it returns to its page, and its session is renewed', {
  skip: skipWithoutClients,
  ...long,
}, async (t) => {
  const [edge, app] = await Promise.all([Edge.open(t), startApp(t, 'app')]);
  const issuer = await startServer(t, 'provider', createServer(provider()));
  const [port = 0] = await freePorts(1);
  const [, example = ''] =
    /OAUTH2_PROXY_IMAGE(.*?)\nshoal/s.exec(readFileSync(manual, 'utf8')) ?? [];
  const flags =
    example.replace(':4180', `127.0.0.1:${port}`).match(/--\S+/g) ?? assert.fail('no example');
  const env = {
    OAUTH2_PROXY_PROVIDER: 'oidc',
    OAUTH2_PROXY_OIDC_ISSUER_URL: `http://127.0.0.1:${issuer.port}`,
    OAUTH2_PROXY_CLIENT_ID: 'site',
    OAUTH2_PROXY_CLIENT_SECRET: 'secret',
    OAUTH2_PROXY_EMAIL_DOMAINS: 'example.com',
    OAUTH2_PROXY_COOKIE_SECRET: 'c'.repeat(32),
    OAUTH2_PROXY_COOKIE_REFRESH: '1ms',
  };
  const login = spawn(clientPath('oauth2-proxy'), flags, { env, stdio: 'ignore' });
  t.after(() => login.kill());
  const asking = {
    authHost: 'login.example.com',
    authPath: '/',
    authHeaders: ['x-auth-request-user'],
  };
  await edge.proxy.apply(
    serving([
      routeWith('www.example.com', app.backend, asking),
      routeWith(asking.authHost, backendOf('login', { port })),
    ]),
  );
  await waitFor(
    'the login',
    deadlineMs,
    async () => (await edge.who('login.example.com/ping')) === 200,
  );

  const browser = await launchBrowser({ '*.example.com': edge.ports.https });
  t.after(() => browser.close());
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  page.setDefaultTimeout(deadlineMs);
  const address = 'https://www.example.com/orders?page=2';
  await page.goto(address);
  await page.getByText('Sign in as ann').click();
  await page.waitForURL(address);
  assert.match(await page.content(), /"x-auth-request-user":"ann"/);
  const session = async (): Promise<string> => JSON.stringify(await page.context().cookies());
  const first = await session();
  await waitFor('a new cookie', deadlineMs, async () => {
    await page.reload();
    return (await session()) !== first;
  });
  assert.equal(page.url(), address);
});
