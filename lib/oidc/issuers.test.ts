/** Answers that oidc-provider never gives. The tests of the login routes use that library. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import type { WebRequest, WebResponse } from '#lib/http/web';
import { FakeClock } from '#lib/testing/fake-clock';
import { answerMsMax, Issuers, requestsMax } from './issuers.ts';
import type { Claims } from './tokens.ts';

const issuer = 'https://id.test';
const provider = {
  issuer,
  clientId: 'shoal',
  clientSecret: 'sesame',
  caPem: '',
  scopes: '',
  onlyScopes: false,
};
const grant = { code: 'c', verifier: 'v', redirectUri: 'r', nonce: 'n' };

async function redeem(claims: Claims, info: Claims): Promise<Claims> {
  const { privateKey, publicKey } = await generateKeyPair('ES256');
  const usual = { iss: issuer, aud: 'shoal', sub: 'ana', iat: 1, exp: 9, nonce: 'n' };
  const token = new SignJWT({ ...usual, ...claims }).setProtectedHeader({ alg: 'ES256' });
  const answers: Claims = {
    '/.well-known/openid-configuration': {
      issuer,
      jwks_uri: `${issuer}/keys`,
      token_endpoint: `${issuer}/token`,
      userinfo_endpoint: `${issuer}/me`,
      token_endpoint_auth_methods_supported: ['client_secret_post'],
    },
    '/keys': { keys: [await exportJWK(publicKey)] },
    '/token': { id_token: await token.sign(privateKey) },
    '/me': { sub: 'ana', ...info },
  };
  const fetch = async ({ url, body }: WebRequest): Promise<WebResponse> => {
    if (body !== undefined) assert.match(body, /client_secret=sesame/);
    return { status: 200, headers: {}, body: JSON.stringify(answers[new URL(url).pathname]) };
  };
  const issuers = new Issuers({ clock: new FakeClock(1_000), web: { fetch } });
  return (await issuers.redeem(provider, grant)).userInfo();
}

test('a code: the token or info of another issuer, client or person → refused', async () => {
  await assert.rejects(redeem({ iss: `${issuer}/` }, {}), /"iss"/);
  await assert.rejects(redeem({ aud: 'other' }, {}), /"aud"/);
  await assert.rejects(redeem({ aud: ['shoal', 'other'], azp: 'other' }, {}), /audiences/);
  await assert.rejects(redeem({ nonce: undefined }, {}), /another key/);
  await assert.rejects(redeem({}, { sub: 'bo' }), /another subject/);
  await redeem({ aud: ['shoal', 'other'], azp: 'shoal' }, {});
});

test('many requests wait for an issuer → the next is refused at once, until they end', async () => {
  const clock = new FakeClock();
  const issuers = new Issuers({ clock, web: { fetch: () => new Promise(() => {}) } });
  for (let round = 0; round < 2; round++) {
    const waiting = Array.from({ length: requestsMax }, () =>
      assert.rejects(issuers.check(provider, true), /did not answer/),
    );
    await assert.rejects(issuers.check(provider, true), /32 requests wait/);
    clock.advance(answerMsMax);
    await Promise.all(waiting);
  }
});
