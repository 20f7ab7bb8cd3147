import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseAccessLine } from './access-line.ts';

test('access line: any values → words of visible ASCII, and a time that a date can hold', async () => {
  const value = fc.oneof(fc.string({ unit: 'binary' }), fc.maxSafeInteger(), fc.jsonValue());
  const property = fc.property(fc.array(value, { minLength: 12, maxLength: 13 }), (values) => {
    const line = parseAccessLine(JSON.stringify(values));
    assert.ok(line !== undefined);
    const { user: _, timeMs, ...words } = line;
    assert.match(new Date(timeMs).toISOString() + Object.values(words).join(''), /^[!-~]*$/);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('access line: cut, or too short → undefined', () => {
  for (const line of ['', '[1,"a.te', '[1]', 'null'])
    assert.equal(parseAccessLine(line), undefined);
});
