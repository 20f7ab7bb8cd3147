import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { tryParseJson } from './objects.ts';

describe('objects', () => {
  it('tryParseJson: JSON → its value, also null', () => {
    assert.deepEqual(['{"a":[1]}', 'null', '0'].map(tryParseJson), [{ a: [1] }, null, 0]);
  });

  it('tryParseJson: empty, cut or plain text → undefined', () => {
    for (const text of ['', '{"a":', 'word']) assert.equal(tryParseJson(text), undefined);
  });
});
