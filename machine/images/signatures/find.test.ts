import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { never } from '../../runtime/testing/runtime-suite.ts';
import { signaturesOf } from './find.ts';

test('signatures: only a mirror answers → its signature comes first, and then the failure', async () => {
  const digest = `sha256:${'a'.repeat(64)}`;
  const json = (value: object): Buffer => Buffer.from(JSON.stringify(value));
  const annotations = { 'dev.cosignproject.cosign/signature': 'c2ln' };
  const blob = { mediaType: 'application/json', digest, size: 1 };
  const bytes = json({ schemaVersion: 2, config: blob, layers: [{ ...blob, annotations }] });
  const away = (): Promise<never> => Promise.reject(new ShoalError('unavailable', 'away'));
  const source = {
    referrers: away,
    manifest: async (target: string) =>
      target.endsWith('.sig') ? { mediaType: '', digest, bytes } : away(),
    document: async () => json({ critical: { image: { 'docker-manifest-digest': digest } } }),
  };
  const found = signaturesOf(source, digest, never);
  assert.equal((await found.next()).value?.signature, 'c2ln');
  await assert.rejects(found.next(), /away/);
});
