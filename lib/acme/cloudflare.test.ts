/** Records of DNS challenges at a stand-in for Cloudflare's API, and the files of its tokens. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { WebRequest, WebResponse } from '#lib/http/web';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { cloudflarePublisher } from './cloudflare.ts';
import { parseCloudflareTokens } from './cloudflare-token.ts';
import { failure, StubCloudflare, type StubToken } from './testing/stub-cloudflare.ts';

const token = 'Test-token_0123456789abcdefghijklmnopqrs';
const name = '_acme-challenge.a.shop.example.com';
const full: StubToken = { permissions: ['Zone:Read', 'DNS:Edit'] };

function stubWith(rights = full, ...zones: string[]): StubCloudflare {
  const stub = new StubCloudflare();
  stub.tokens.set(token, rights);
  for (const zone of zones) stub.addZone(zone);
  return stub;
}

/** Each call has a new publisher, as a new leader does. */
function publish(
  stub: StubCloudflare,
  action: 'present' | 'cleanup',
  value = 'one',
  text = token,
): Promise<void> {
  const network = {
    fetch: async (request: WebRequest) => stub.fetch(request),
    exchange: () => assert.fail('the API needs no DNS'),
  };
  const deps = { network, clock: new FakeClock(), random: seededRandom(1) };
  const publisher = cloudflarePublisher({ tokens: parseCloudflareTokens(text), ca: '' }, deps);
  return publisher(action, { name, value }, new AbortController().signal);
}

test('Cloudflare: nested, inactive and foreign zones → the record is in the closest one that is served', async () => {
  const stub = stubWith(full, 'example.com', 'hop.example.com');
  stub.addZone('a.shop.example.com', { status: 'pending' });
  stub.addZone('shop.example.com', { type: 'internal' });
  for (let count = 0; count < 60; count++) stub.addZone('shop.example.com', { status: 'moved' });
  const { id } = stub.addZone('shop.example.com');
  await publish(stub, 'present');
  assert.deepEqual(
    stub.records.map((one) => [one.zoneId, one.name, one.content]),
    [[id, name, '"one"']],
  );
});

test('Cloudflare: a token for one zone, or another one for the zones → the record is added', async () => {
  for (const denies of [false, true]) {
    const stub = stubWith({ ...full, zones: ['example.com'] }, 'example.org', 'example.com');
    stub.deniesOtherZones = denies;
    await publish(stub, 'present');
    assert.deepEqual(stub.textsOf(name), ['one']);
  }
  const stub = stubWith({ permissions: ['DNS:Edit'] }, 'example.com');
  const reader = 'R'.repeat(40);
  stub.tokens.set(reader, { permissions: ['Zone:Read'] });
  await publish(stub, 'present', 'one', `CF_ZONE_API_TOKEN=${reader}\nCF_DNS_API_TOKEN=${token}`);
  assert.deepEqual(stub.textsOf(name), ['one']);
});

test('Cloudflare: any sequence of actions → the name has the present values once, and all foreign ones', async () => {
  const step = fc.tuple(fc.constantFrom('present', 'cleanup'), fc.constantFrom('one', 'ONE', 'on'));
  const property = fc.property(fc.array(step), fc.nat(120), async (steps, count) => {
    const stub = stubWith();
    const zone = stub.addZone('example.com');
    const foreign = Array.from({ length: count }, (_, index) => `one${index}`);
    for (const value of foreign) stub.addRecord(zone, name, `"${value}"`);
    stub.addRecord(zone, 'example.com', '"one"');
    const expected = new Set(foreign);
    for (const [action, value] of steps) {
      await publish(stub, action, value);
      expected[action === 'present' ? 'add' : 'delete'](value);
    }
    assert.deepEqual(stub.textsOf(name), [...expected]);
    assert.deepEqual(stub.textsOf('example.com'), ['one']);
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('Cloudflare: a record without quotes, in parts, or removed meanwhile → the cleanup succeeds', async () => {
  const stub = stubWith();
  const zone = stub.addZone('example.com');
  for (const content of ['one', '"o" "ne"']) stub.addRecord(zone, name, content);
  await publish(stub, 'cleanup');
  assert.deepEqual(stub.textsOf(name), []);
  await publish(stub, 'present');
  stub.intercept = ({ method }) => {
    if (method === 'DELETE') stub.records = [];
    return undefined;
  };
  await publish(stub, 'cleanup');
  assert.match(stub.requests.at(-1) ?? '', /^DELETE/);
});

test('Cloudflare: a token or zone that cannot serve → the cause, and the permission that is needed', async () => {
  const pending = stubWith();
  pending.addZone('example.com', { status: 'pending' });
  const cases: readonly (readonly [StubCloudflare, RegExp])[] = [
    [new StubCloudflare(), /Invalid access token \(code 9109\); the token .* must be valid/],
    [
      stubWith({ permissions: ['DNS:Edit'] }, 'example.com'),
      /find the zone .* permission Zone:Read/,
    ],
    [
      stubWith({ permissions: ['Zone:Read'] }, 'example.com'),
      /add the record .* permission DNS:Edit/,
    ],
    [stubWith({ ...full, zones: ['example.org'] }, 'example.com'), /shows no zone for _acme-chall/],
    [pending, /does not serve the zone example.com: give the domain Cloudflare's name servers/],
  ];
  for (const [stub, message] of cases) {
    await assert.rejects(publish(stub, 'present'), { code: 'unavailable', message });
  }
});

test('Cloudflare: errors and answers of any shape → a message without the token', async () => {
  const plain = (status: number, body: string): WebResponse => ({ status, headers: {}, body });
  const chain = { error_chain: [{ code: 6111, message: `Bad: Bearer ${token}\u001b` }] };
  const endless = JSON.stringify({ success: true, result: [{}], result_info: { per_page: 1 } });
  const cases: readonly (readonly [WebResponse, RegExp])[] = [
    [failure(400, 6003, 'Headers', chain), /6003\), Bad: Bearer \[token\]\\u001b .*Zone:Read/],
    [failure(200, 1000, 'No'), /refuses to find the zone of \S+ No \(code 1000\)$/],
    [failure(429, 971, 'Wait'), /^a rate limit of Cloudflare is reached: Wait \(code 971\)$/],
    [plain(502, `<html>${token}`), /has failed to find the zone of \S+ HTTP 502$/],
    [plain(200, 'null'), /HTTP 200$/],
    [plain(200, '{"success":true,"result":null}'), /has no list/],
    [plain(200, endless), /has over 20 pages/],
  ];
  for (const [response, message] of cases) {
    const stub = stubWith();
    stub.intercept = () => response;
    await assert.rejects(publish(stub, 'cleanup'), { message });
  }
});

test('Cloudflare token: alone, or as other clients keep it → the token', () => {
  const texts = [
    ` ${token}\r\n\r\n`,
    `# rotated yearly\n"${token}" # expires: never`,
    `CF_API_EMAIL=ops@example.com\rCF_DNS_API_TOKEN=${token}\rTZ=UTC`,
    `export CLOUDFLARE_DNS_API_TOKEN='${token}';`,
    `CF_API_TOKEN=${'x'.repeat(40)}\nCF_ZONE_API_TOKEN=\nCF_DNS_API_TOKEN=${token} # DNS`,
    `CF_API_KEY=${'a'.repeat(37)}\nCF_Token="${token}"`,
    `dns_cloudflare_api_token = ${token}`,
    `environment:\n  - "CF_DNS_API_TOKEN=${token}"`,
    `CF_DNS_API_TOKEN: ${token}`,
  ];
  for (const text of texts) {
    assert.deepEqual(parseCloudflareTokens(text), { dns: token, zones: token }, text);
  }
  assert.equal(parseCloudflareTokens(`cfut_${token}0a1b2c3d`).dns, `cfut_${token}0a1b2c3d`);
});

test('Cloudflare token: something else → refused by its name, without quoting it', () => {
  const hex = '0123456789abcdef'.repeat(3);
  const cases: Readonly<Record<string, readonly string[]>> = {
    'a Global API Key': [
      ...[hex.slice(0, 37), `cfk_${token}0a1b2c3d`, `CF_DNS_API_TOKEN=${hex.slice(0, 45)}`],
      `CF_API_EMAIL=ops@example.com\nCF_API_KEY=${token}`,
    ],
    'an Origin CA Key': [`v1.0-${hex}-${hex}`],
    'the ID of a token': [hex.slice(0, 32)],
    'no token of': [token.slice(0, 30), `Bearer ${token}`, 'CF_DNS_API_TOKEN=$TOKEN'],
    'neither a token alone': ['', `${token}\n${token}`, 'CF_DNS_API_TOKEN_FILE=/run/secrets/cf'],
  };
  for (const [what, texts] of Object.entries(cases)) {
    const message = new RegExp(`^(?!.*0123)it has ${what}.*Zone:Read and DNS:Edit$`);
    for (const text of texts) assert.throws(() => parseCloudflareTokens(text), { message }, text);
  }
});
