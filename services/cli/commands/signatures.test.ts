import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import { publicKeysOf } from './signatures.ts';

const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const pem = String(publicKey.export({ format: 'pem', type: 'spki' }));
const der = publicKey.export({ format: 'der', type: 'spki' });

test('key file: DER, or PEM as Windows saves it → the same key', () => {
  const windows = `\ufeff${pem.replaceAll('\n', '\r\n')}`;
  for (const bytes of [der, Buffer.from(windows), Buffer.from(windows, 'utf16le')]) {
    assert.deepEqual(publicKeysOf(bytes, 'f'), [der.toString('base64')]);
  }
});

test('key file: private, cut off or of another kind → refused', () => {
  const other = generateKeyPairSync('ed25519').publicKey.export({ format: 'der', type: 'spki' });
  const cases = [
    [`${pem}${privateKey.export({ format: 'pem', type: 'pkcs8' })}`, /f has a private key/],
    [privateKey.export({ format: 'der', type: 'pkcs8' }), /f has no readable public key/],
    [`${pem}${pem.slice(0, 60)}`, /cut off/],
    [other, /neither ECDSA P-256 nor RSA/],
  ] as const;
  for (const [content, error] of cases) {
    assert.throws(() => publicKeysOf(Buffer.from(content), 'f'), error);
  }
});

test('key file: an RSA key as PKCS #1, also beside another key → read', () => {
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).publicKey;
  const text = String(rsa.export({ format: 'pem', type: 'pkcs1' }));
  const key = rsa.export({ format: 'der', type: 'spki' }).toString('base64');
  assert.deepEqual(publicKeysOf(Buffer.from(text), 'f'), [key]);
  assert.deepEqual(publicKeysOf(Buffer.from(pem + text), 'f'), [der.toString('base64'), key]);
  assert.throws(() => publicKeysOf(Buffer.from(pem + text.slice(0, 60)), 'f'), /cut off/);
});
