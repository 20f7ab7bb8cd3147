import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { bytes, duration, float32, textMap } from './values.ts';

describe('values', () => {
  test('float32: any multiple of 0.001 → shown as it was sent', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 100_000 }), (thousandths) => {
        const sent = thousandths / 1000;
        assert.equal(float32.encode(float32.decode(sent, '')), sent);
      }),
    );
  });

  test('duration: any number of nanoseconds → the same number', async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), (ns) => {
        assert.equal(duration.encode(duration.decode(ns, '')), ns);
      }),
    );
  });

  test('duration: whole seconds up to 100 years → stored exactly; more → refused', async () => {
    const secondsMax = 100 * 365 * 86_400;
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: secondsMax }), (seconds) => {
        const stored = duration.decode(JSON.parse(`${BigInt(seconds) * 10n ** 9n}`), '');
        assert.deepEqual({ ...stored }, { seconds, nanos: 0 });
        assert.equal(BigInt(JSON.stringify(duration.encode(stored))), BigInt(seconds) * 10n ** 9n);
      }),
    );
    assert.throws(() => duration.decode((secondsMax + 1) * 1e9, ''), /between/);
  });

  test('bytes: any bytes → base64 and back', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (data) => {
        assert.deepEqual(bytes.decode(bytes.encode(data), ''), data);
      }),
    );
  });

  test('bytes: base64 with line breaks → accepted; other characters → refused', () => {
    assert.deepEqual(bytes.decode('YWJj\r\nZA==\n', ''), new Uint8Array(Buffer.from('abcd')));
    assert.throws(() => bytes.decode('YWJj ZA==', 'Data'), /Data: want base64 text/);
  });

  test('map: a key named __proto__ → an ordinary entry', () => {
    const decoded = textMap.decode(JSON.parse('{"__proto__":"a"}'), '');
    assert.equal(JSON.stringify(textMap.encode(decoded)), '{"__proto__":"a"}');
    assert.equal(Object.getPrototypeOf(decoded), Object.prototype);
  });
});
