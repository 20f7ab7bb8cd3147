import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { jsonDepthMax, parseNestedJson } from './nested-json.ts';

const parse = (text: string, valuesMax = 30_000): unknown =>
  parseNestedJson(text, { valuesMax, entriesMax: 1_000 });

const nested = (depth: number): string => `${'[{"a":'.repeat(depth / 2)}1${'}]'.repeat(depth / 2)}`;

test('nested JSON: at the depth limit → parsed; deeper → refused, even if never closed', () => {
  assert.ok(Array.isArray(parse(nested(jsonDepthMax))));
  const refusal = { code: 'invalid_argument', message: /^the JSON has more than 100 nested lists/ };
  assert.throws(() => parse(nested(jsonDepthMax + 2)), refusal);
  assert.throws(() => parse('['.repeat(1_000_000)), refusal);
});

test('nested JSON: brackets in strings, many sibling lists → do not count as depth', () => {
  const sideBySide = Array.from({ length: 500 }, () => []);
  const value = ['['.repeat(1_000), `\\"${'{'.repeat(1_000)}`, ...sideBySide];
  assert.deepEqual(parse(JSON.stringify(value)), value);
});

test('nested JSON: more values than allowed → refused; commas in strings do not count', () => {
  assert.deepEqual(parse('[1,",,\\",,\\\\",3]', 3), [1, ',,",,\\', 3]);
  assert.throws(() => parse('[1,2,3,4]', 3), /the JSON has more than 3 values/);
  assert.throws(() => parse(`[${'[1,2],'.repeat(1_000)}1]`), /more than 1000 entries in one list/);
});

test('property: any value of usual depth → the result of JSON.parse', async () => {
  await fc.assert(
    fc.property(fc.json({ maxDepth: 8 }), (text) => {
      assert.deepEqual(parse(text), JSON.parse(text));
    }),
  );
});
