import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { memoize } from './memoize.ts';

describe('memoize', () => {
  it('memoize: repeated texts → computed once, and again after newer ones displaced them', () => {
    const computed: string[] = [];
    const upper = memoize(2, (text) => {
      computed.push(text);
      return text.toUpperCase();
    });
    assert.deepEqual([...'ababcca'].map(upper), [...'ABABCCA']);
    assert.deepEqual(computed, [...'abca']);
  });

  it('memoize: the function throws → each call runs it and gets the error', () => {
    let calls = 0;
    const failing = memoize<string>(2, () => {
      throw new Error(`call ${++calls}`);
    });
    assert.throws(() => failing('a'), /call 1/);
    assert.throws(() => failing('a'), /call 2/);
  });
});
