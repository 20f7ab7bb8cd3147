/** Files with a certificate and its key, as users put them together. */
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { coversHost, pemText, readBundle } from './bundle.ts';
import { generateKey, privateKeyOf } from './keys.ts';
import { serverCertificate } from './testing/server-certificate.ts';

const endMs = 2e12;
const { leaf, intermediate, root, key, formerIntermediate } = serverCertificate(
  ['A.com', '*.b.com'],
  endMs,
);

test('bundle: any order, encoding, line end and form of the key → the same chain and key', async () => {
  const sec1 = privateKeyOf(key).export({ type: 'sec1', format: 'pem' }).toString();
  const encodings = [
    (text: string) => Buffer.from(text),
    (text: string) => Buffer.from(`\uFEFF${text}`),
    (text: string) => Buffer.from(text, 'latin1'),
    (text: string) => Buffer.from(text, 'utf16le'),
    (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
  ];
  const parts = [leaf, intermediate, root, 'key', 'Bag Attributes: Zürich\n'];
  const files = fc.tuple(
    fc.shuffledSubarray(parts, { minLength: parts.length }),
    fc.constantFrom(key, sec1),
    fc.constantFrom('\n', '\r\n', '\r', ' \n  '),
    fc.constantFrom(...encodings),
  );
  const property = fc.property(files, ([order, keyText, lineEnd, encode]) => {
    const text = order.map((part) => (part === 'key' ? keyText : part)).join('');
    const bundle = readBundle(pemText(encode(text.replaceAll('\n', lineEnd))));
    assert.deepEqual([bundle.chain, bundle.key], [leaf + intermediate, key]);
    assert.deepEqual([bundle.names, bundle.notAfterMs], [['a.com', '*.b.com'], endMs]);
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('bundle: the old and the renewed certificate of one key → the renewed one', () => {
  const renewed = serverCertificate(['a.com'], endMs + 1000, key).leaf;
  assert.equal(readBundle(leaf + renewed + key).chain, renewed);
});

test('bundle: an unusable file → the cause', () => {
  const locked = { format: 'pem', cipher: 'aes-128-cbc', passphrase: 'word' } as const;
  const { privateKey: weak } = generateKeyPairSync('rsa', { modulusLength: 1024 });
  const cases: readonly (readonly [string, RegExp])[] = [
    ['', /no certificate in PEM/],
    [leaf, /no complete private key/],
    [leaf + generateKey(), /belongs to none/],
    [leaf + key + generateKey(), /2 private keys/],
    [leaf + key + intermediate.slice(0, 200), /cut off/],
    [leaf.replace('MII', 'AAA') + key, /number 1 is damaged/],
    [leaf + key.replace('MIG', 'AAA'), /key is damaged/],
    [leaf + privateKeyOf(key).export({ ...locked, type: 'pkcs8' }), /passphrase/],
    [leaf + privateKeyOf(key).export({ ...locked, type: 'sec1' }), /passphrase/],
    [leaf + weak.export({ type: 'pkcs1', format: 'pem' }), /at least 2048 bits/],
    [leaf.repeat(11) + key, /11 certificates, 10 are allowed/],
  ];
  for (const [text, message] of cases) {
    assert.throws(() => readBundle(text), { code: 'invalid_argument', message });
  }
});

test('bundle: a wildcard → covers one label and itself', () => {
  const hosts = ['a.com', 'x.a.com', '*.a.com', 'b.com', 'x.b.com', '*.b.com', 'y.x.b.com'];
  const covered = hosts.filter((host) => coversHost({ names: ['a.com', '*.b.com'] }, host));
  assert.deepEqual(covered, ['a.com', 'x.b.com', '*.b.com']);
});

test('bundle: an intermediate that ends early → its renewal if the file has one, or else its end', () => {
  const old = formerIntermediate(endMs - 5_000);
  for (const text of [old + intermediate, intermediate + old]) {
    const { chain, notAfterMs } = readBundle(leaf + text + key);
    assert.deepEqual([chain, notAfterMs], [leaf + intermediate, endMs]);
  }
  const { notAfterMs, endsWithIssuer } = readBundle(leaf + old + key);
  assert.deepEqual([notAfterMs, endsWithIssuer], [endMs - 5_000, true]);
});

test('bundle: no intermediate, or that of another certificate → its issuer is missing', () => {
  const other = serverCertificate(['a.com'], endMs).intermediate;
  assert.deepEqual(
    ['', other, intermediate].map((issuer) => readBundle(leaf + issuer + key).missingIssuer),
    ['unknown', 'unknown', undefined],
  );
});
