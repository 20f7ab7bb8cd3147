import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemRandom } from '#lib/random';
import { generateKey } from '#lib/tls/keys';
import { nodeSealing } from './node-sealing.ts';

const plain = Buffer.from('m4rker m4rker m4rker');

test('node sealing: same private key → opens; the data is not visible', () => {
  const keyPem = generateKey();
  const sealed = nodeSealing(() => keyPem, systemRandom).seal(plain);
  assert.equal(Buffer.from(sealed).includes('m4rker'), false);
  assert.deepEqual(Buffer.from(nodeSealing(() => keyPem, systemRandom).open(sealed)), plain);
});

test('node sealing: another private key, or altered data → refused', () => {
  let keyPem = generateKey();
  const sealing = nodeSealing(() => keyPem, systemRandom);
  const sealed = sealing.seal(plain);
  const altered = Buffer.from(sealed);
  altered[altered.length - 1] = (altered.at(-1) ?? 0) ^ 1;
  assert.throws(() => sealing.open(altered), { code: 'data_loss' });
  keyPem = generateKey();
  assert.throws(() => sealing.open(sealed), { code: 'data_loss' });
});
