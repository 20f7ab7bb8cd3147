import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { sha256Digest } from '../registry-client/registry.ts';
import { signatureInBundle } from './find.ts';
import { isSignedBy } from './signature.ts';

/** What `sign-blob` and `attest-blob` of cosign 3 have made of `bytes`. */
interface Sample {
  readonly name: string;
  readonly key: string;
  readonly signature: string;
  readonly bundle: { readonly dsseEnvelope: { readonly payload: string } };
}

const samples: readonly Sample[] = JSON.parse(
  readFileSync(new URL('testing/cosign.json', import.meta.url), 'utf8'),
);
const bytes = Buffer.from('image');
const digest = sha256Digest(bytes);
const otherDigest = `sha256:${'a'.repeat(64)}`;

function approves(dsseEnvelope: object, wanted: string, key: string): boolean {
  const signature = signatureInBundle(Buffer.from(JSON.stringify({ dsseEnvelope })), wanted);
  return signature !== undefined && isSignedBy(signature, key);
}

for (const { name, key, signature, bundle } of samples) {
  const envelope = bundle.dsseEnvelope;

  test(`signature: ${name}, both formats of cosign → valid only with its own key`, () => {
    const damaged = `${key.slice(0, 60)}AAAA${key.slice(64)}`;
    for (const tried of [...samples.map((sample) => sample.key), damaged, '']) {
      assert.equal(isSignedBy({ bytes, signature }, tried), tried === key);
      assert.equal(approves(envelope, digest, tried), tried === key);
    }
  });

  test(`signature: ${name}, another image or a changed bundle → not valid`, () => {
    assert.ok(!isSignedBy({ bytes: Buffer.from('other'), signature }, key));
    assert.ok(!approves(envelope, otherDigest, key));
    const payload = btoa(atob(envelope.payload).replace(digest.slice(7), otherDigest.slice(7)));
    assert.ok(!approves({ ...envelope, payload }, otherDigest, key));
    const changes = [
      { payloadType: 'text' },
      { signatures: [] },
      { signatures: [{ sig: 'AAAA' }] },
    ];
    for (const change of changes) assert.ok(!approves({ ...envelope, ...change }, digest, key));
  });
}
