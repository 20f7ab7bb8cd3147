/** DNS updates, checked against an exchange with BIND 9.18, and the files of their keys. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decode } from 'dns-packet';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { authorizationOf } from '#lib/text/secret-text';
import { readMessage, uint16 } from './dns-message.ts';
import { type DnsPublisher, updatePublisher } from './dns-publishers.ts';
import { parseTsigKey, signatureOf, signMessage } from './tsig.ts';

const secret = 'c2VjcmV0IG9mIGEgdGVzdCwgMzIgYnl0ZXMgbG9uZyE=';
const keyFile = `key "acme" {\n\talgorithm hmac-sha256;\n\tsecret "${secret}";\n};\n`;
const key = parseTsigKey(keyFile);
const record = { name: '_acme-challenge.example.test', value: 'one' };
const { signal } = new AbortController();

const recordedAtMs = 1_798_361_589_154;
/** The query for the zone and the update that BIND accepted, each with its answer. */
const recorded: readonly (readonly [string, string])[] = [
  [
    'oIcAAAABAAAAAAABD19hY21lLWNoYWxsZW5nZQdleGFtcGxlBHRlc3QAAAYAAQRhY21lAAD6AP8AAAAAAD0L' +
      'aG1hYy1zaGEyNTYAAABrMNH1ASwAIFvHN5O4WaHJipuORBqmtR1e+mqz+q6cEKFPG+7T+75qoIcAAAAA',
    'oIeEAwABAAAAAQABD19hY21lLWNoYWxsZW5nZQdleGFtcGxlBHRlc3QAAAYAAcAcAAYAAQAAAAAAIANuczHA' +
      'HANvcHPAHAAAAAEAAAA8AAAAPAAAADwAAAA8BGFjbWUAAPoA/wAAAAAAPQtobWFjLXNoYTI1NgAAAGsw0fUB' +
      'LAAg/0edfWtIMQQ+25gtMTfuuofgStW0TFyov4rwbiRYvLyghwAAAAA=',
  ],
  [
    'hwYoAAABAAAAAQABB2V4YW1wbGUEdGVzdAAABgABD19hY21lLWNoYWxsZW5nZQdleGFtcGxlBHRlc3QAABAA' +
      'AQAAAB4ABANvbmUEYWNtZQAA+gD/AAAAAAA9C2htYWMtc2hhMjU2AAAAazDR9QEsACCIIfTiQMDS8bL9Pjqy' +
      'nl8l2Bz9VwPlvQJdskO0iVw4rYcGAAAAAA==',
    'hwaoAAABAAAAAAABB2V4YW1wbGUEdGVzdAAABgABBGFjbWUAAPoA/wAAAAAAPQtobWFjLXNoYTI1NgAAAGsw' +
      '0fUBLAAgXAxWF9sBE+CH+J99NnvaqZvozKth3ylKJVMybpfOf7SHBgAAAAA=',
  ],
];

function publisher(respond: (message: Buffer) => Buffer, zone = ''): DnsPublisher {
  const network = {
    fetch: () => assert.fail('an update needs no HTTP'),
    exchange: async (_server: unknown, message: Buffer) => respond(message),
  };
  const deps = { network, clock: new FakeClock(recordedAtMs), random: seededRandom(1) };
  return updatePublisher({ host: 'ns1', port: 53, zone, key }, deps);
}

function answerTo(message: Buffer, code: number): Buffer {
  const request = readMessage(message);
  const answer = uint16(request.id, 0xa800 | code, 0, 0, 0, 0);
  return signMessage(answer, key, recordedAtMs, signatureOf(request, key)?.mac).signed;
}

test('DNS update: no zone is given → the bytes that BIND accepted, and its answers verify', async () => {
  const left = [...recorded];
  await publisher((message) => {
    const [request, answer = ''] = left.shift() ?? [];
    assert.equal(message.toString('base64'), request);
    return Buffer.from(answer, 'base64');
  })('present', record, signal);
  assert.equal(left.length, 0);
});

test('DNS update: cleaning up → deletes only the record with that value', async () => {
  const changes: unknown[] = [];
  await publisher((message) => {
    changes.push(...(decode(message).authorities ?? []));
    return answerTo(message, 0);
  }, 'example.test')('cleanup', record, signal);
  const deletion = { type: 'TXT', class: 'UNKNOWN_254', ttl: 0, flush: false };
  assert.deepEqual(changes, [{ ...deletion, name: record.name, data: [Buffer.from('one')] }]);
});

test('DNS update: a refusal, a forged or cut answer, or another zone → an error', async () => {
  const present = (respond: (message: Buffer) => Buffer, zone = 'example.test'): Promise<void> =>
    publisher(respond, zone)('present', record, signal);
  await assert.rejects(
    present((message) => answerTo(message, 5)),
    /ns1:53 rejects .* REFUSED/,
  );
  await assert.rejects(
    present((message) => answerTo(message, 5).fill(0, 3, 4)),
    /does not match/,
  );
  await assert.rejects(
    present((one) => uint16(one.readUInt16BE(0), 0, 0, 0, 0, 0)),
    /not match/,
  );
  await assert.rejects(
    present((message) => answerTo(message, 0), 'ample.test'),
    /in no zone/,
  );
  await assert.rejects(
    present(() => uint16(0, 0, 1, 0, 0, 0, 0xc00c)),
    /malformed/,
  );
  for (let length = 0; length < 80; length++) {
    const cut = present((message) => answerTo(message, 0).subarray(0, length));
    await assert.rejects(cut, { code: 'unavailable' });
  }
});

test('TSIG key: the usual ways to write it → the same key; others → an error without it', () => {
  const texts = [
    `# for ACME\r\n${keyFile.replaceAll('\n', '\r\n')}`,
    `key acme{secret "${secret}";algorithm HMAC-SHA256;}; // rotated yearly`,
    `hmac-sha256:ACME:${secret}\n`,
    `acme:${secret}`,
    keyFile.replace(
      secret,
      `${secret.slice(0, 20)} ${secret.slice(20, 40)}\n\t${secret.slice(40)}`,
    ),
    keyFile.replace('";\n}', '"; // keep this secret safe\n}'),
    `${keyFile}# the algorithm is fixed; secret "AAAA"; {`,
    `/* key "old" {\n secret "AAAA"; }; */ KEY acme/**/{ Algorithm "hmac-sha256"; SECRET ${secret};};`,
    `acme:${secret} # for ns1`,
  ];
  for (const text of texts) assert.deepEqual(parseTsigKey(text), key);
  assert.equal(key.secret.length, 32);
  for (const text of ['key a { algorithm hmac-sha1; secret "//8A//8A"; };', 'a://8A//8A']) {
    assert.deepEqual([...parseTsigKey(text).secret], [255, 255, 0, 255, 255, 0]);
  }
  const wrong = [
    ...['', secret, keyFile + keyFile, `hmac-md5:acme:${secret}`, 'acme:no base64'],
    ...[`a..b:${secret}`, `x:hmac-sha256:acme:${secret}`, `acme:${secret.slice(0, 41)}`],
    keyFile.replace(`"${secret}"`, `${secret.slice(0, 20)} ${secret.slice(20)}`),
    keyFile.slice(0, keyFile.indexOf(secret) + 20),
    `key:\n  - id: acme\n    algorithm: hmac-sha256\n    secret: ${secret}\n`,
  ];
  for (const text of wrong) {
    assert.throws(() => parseTsigKey(text), { code: 'invalid_argument', message: /^(?!.*c2Vj)it/ });
  }
});

test('hook credentials: a token, none, or several lines → a bearer, no header, an error', () => {
  assert.deepEqual(authorizationOf('token\r\n'), { authorization: 'Bearer token' });
  assert.deepEqual(authorizationOf('"a:b" \r\n'), authorizationOf('a:b'));
  assert.deepEqual(authorizationOf(''), {});
  assert.throws(() => authorizationOf('user: a\npassword: b'), /neither USER:PASSWORD/);
  assert.throws(() => authorizationOf('user:caf\uFFFD'), /in UTF-8/);
});
