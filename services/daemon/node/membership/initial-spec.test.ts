import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import {
  createClusterRoot,
  createClusterSecurity,
  rootCaOf,
} from '#manager/nodes/ca/cluster-security';
import { initialSpec, withOwnRoot } from './initial-spec.ts';

test('initial spec: autolock as option or in the spec → locked; in neither → not locked', () => {
  const isLocked = (spec: unknown, autoLockManagers: boolean): boolean =>
    initialSpec({ spec, autoLockManagers }).encryptionConfig?.autoLockManagers === true;
  const locking = { EncryptionConfig: { AutoLockManagers: true } };
  assert.deepEqual(
    [isLocked(undefined, true), isLocked({}, true), isLocked(locking, false)],
    [true, true, true],
  );
  assert.deepEqual(
    [isLocked({}, false), isLocked({ EncryptionConfig: {} }, false)],
    [false, false],
  );
});

test('initial root CA: a root in the settings → used, its key stored once; external CA → refused', () => {
  const [random, nowMs] = [seededRandom(1), Date.UTC(2026, 0, 1)];
  const rootCa = rootCaOf(createClusterSecurity(random, nowMs));
  const begin = (CAConfig: object) => {
    const spec = initialSpec({ spec: { CAConfig }, autoLockManagers: false });
    return withOwnRoot({ rootCa, spec }, nowMs, random);
  };
  assert.equal(begin({}).rootCa, rootCa);
  const { certPem, keyPem } = createClusterRoot(random, nowMs);
  const own = begin({ SigningCACert: certPem, SigningCAKey: keyPem });
  assert.equal(Buffer.from(own.rootCa.rootRotation?.caKey ?? []).toString(), keyPem);
  assert.equal(own.spec.caConfig?.signingCaKey.length, 0);
  const ExternalCAs = [{ Protocol: 'cfssl', URL: 'https://192.0.2.1/sign' }];
  assert.throws(() => begin({ ExternalCAs }), { code: 'unimplemented' });
});
