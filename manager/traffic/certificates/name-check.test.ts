/** The check of a name behind redirects and proxies. No request leaves the process. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { unavailable, type WebResponse } from '#lib/http/web';
import { FakeClock } from '#lib/testing/fake-clock';
import { checkName, type NameCheckDeps } from './name-check.ts';
import type { NameProblem } from './name-problems.ts';

const path = '/.well-known/acme-challenge/token';
const ours: WebResponse = { status: 200, headers: {}, body: 'answer\n' };
const silent = '203.0.113.3';
const addresses: Readonly<Record<string, readonly string[]>> = {
  'example.com': ['203.0.113.1'],
  'www.example.com': [silent, '203.0.113.4'],
  'down.example.com': [silent],
  'inside.example.com': ['10.0.0.1'],
  'link.example.com': ['203.0.113.4', '169.254.1.1'],
};

function redirect(location: string, status = 301): WebResponse {
  return { status, headers: { location }, body: '' };
}

/** The requests get `answers` in turn, and then the token. Each of `requests` is `ADDRESS URL`. */
async function check(
  ...answers: WebResponse[]
): Promise<Partial<NameProblem> & { requests: string[] }> {
  const requests: string[] = [];
  const network: NameCheckDeps['network'] = {
    addressesOf: async (host) => addresses[host] ?? [],
    getFrom: async (address, url) => {
      if (address === silent) throw unavailable(`cannot reach ${address}`);
      requests.push(`${address} ${url}`);
      return answers.shift() ?? ours;
    },
  };
  const problem = await checkName(
    { host: 'example.com', challenge: { token: 'token', answer: 'answer' }, isPublic: true },
    { network, clock: new FakeClock() },
    new AbortController().signal,
  );
  return { ...problem, requests };
}

test('name check: redirects to HTTPS, other hosts, paths and addresses → followed to the token', async () => {
  const result = await check(
    redirect(`https://example.com:443${path}`, 308),
    redirect(`//WWW.example.com${path}`, 302),
    redirect('/en/?a=b', 307),
    redirect('http://[2001:db8::1]/x'),
    redirect(`http://inside.example.com${path}`),
  );
  const requests = [
    `203.0.113.1 http://example.com${path}`,
    `203.0.113.1 https://example.com${path}`,
    `203.0.113.4 https://www.example.com${path}`,
    '203.0.113.4 https://www.example.com/en/?a=b',
    '2001:db8::1 http://[2001:db8::1]/x',
    `10.0.0.1 http://inside.example.com${path}`,
  ];
  assert.deepEqual(result, { requests });
});

test('name check: ten redirects, or eleven → the token, or advice', async () => {
  const chain = Array.from({ length: 11 }, (_, index) => redirect(`/${index}`));
  assert.equal((await check(...chain.slice(1))).message, undefined);
  assert.match(`${(await check(...chain)).message}`, /redirects more than 10 times: exempt/);
});

test('name check: a redirect that no authority follows → no request, and no blame on DNS', async () => {
  const cases: readonly (readonly [WebResponse, RegExp])[] = [
    [redirect(`https://example.com${path}`, 303), /do not follow HTTP 303/],
    [redirect(`https://u:word@example.com:8443${path}`), /to https:\/\/example.com:8443, but/],
    [redirect('ftp://example.com/'), /only to HTTP and HTTPS/],
    [redirect('http://['), /an invalid URL/],
    [redirect(`https://example.com${path.slice(1)}`), /com.well-known, which has no address/],
    [redirect(`http://link.example.com${path}`), /which cannot be a node/],
    [redirect(`http://10.0.0.1${path}`), /in a private network/],
    [redirect('http://inside.example.com/admin'), /in a private network/],
  ];
  for (const [answer, cause] of cases) {
    const { message = '', isInconclusive, requests } = await check(answer);
    assert.match(message, cause);
    assert.match(message, /: exempt \S+ from the redirect, or use --acme-dns$/);
    assert.deepEqual([isInconclusive, requests.length], [false, 1]);
  }
});

test('name check: the target of a redirect is silent, or a login → the authority may try, or not', async () => {
  const down = await check(redirect(`https://down.example.com${path}`));
  assert.match(
    `${down.message}`,
    /to https:\/\/down.example.com, which does not answer the leader/,
  );
  const login = await check(redirect('https://www.example.com/?nonce=1'), { ...ours, body: 'Hi' });
  assert.match(`${login.message}`, /to https:\/\/www.example.com, where another .*200\): exempt/);
  assert.deepEqual([down.isInconclusive, login.isInconclusive], [true, false]);
});

test('name check: any redirects → no link-local address, and only the token from private ones', async () => {
  const location = fc.tuple(
    fc.constantFrom(
      ...['', '//www.example.com', '//inside.example.com', '//link.example.com', '//0xa000001'],
      ...['//169.254.1.1', '//0xa9fe0101', '//[::ffff:169.254.1.1]', '//[fe80::1]', '//0'],
    ),
    fc.constantFrom(path, `${path}?x`, `${path}/../../../admin`, '/'),
  );
  const property = fc.property(fc.array(location), async (locations) => {
    const { requests } = await check(...locations.map((parts) => redirect(parts.join(''))));
    for (const request of requests.filter((one) => !one.startsWith('203.0.113.'))) {
      assert.equal(request, `10.0.0.1 http://inside.example.com${path}`);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test("name check: Cloudflare's own answers → their cause, and no blame on the public records", async () => {
  const cases: readonly (readonly [number, RegExp])[] = [
    [520, /gets no valid answer from the origin/],
    [521, /cannot connect to the origin .* open port 443 to Cloudflare$/],
    [522, /cannot connect to the origin/],
    [525, /TLS handshake with the origin fails/],
    [526, /strict mode .*: use --acme-dns cloudflare, or let \S+ reach the nodes by plain HTTP/],
    [530, /cannot find the origin/],
    [403, /refuses the leader's request .* skip its security rules/],
    [404, /another server answers through Cloudflare .* the records at Cloudflare/],
  ];
  for (const [status, cause] of cases) {
    const answer = { status, headers: { server: 'cloudflare', 'cf-ray': '1-AMS' }, body: '' };
    const { message = '', isInconclusive } = await check(
      redirect(`https://example.com${path}`),
      answer,
    );
    assert.match(message, cause);
    assert.doesNotMatch(message, /AAAA/);
    assert.equal(isInconclusive, status === 403);
  }
});
